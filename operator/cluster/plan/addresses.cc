#include "operator/cluster/plan/addresses.h"

#include <algorithm>
#include <vector>

#include "operator/api/names.h"
#include "operator/model/urls.h"

namespace quorate::op::plan {

std::string PeerUrl(const Desired& desired, std::string_view member) {
  return model::PeerUrl(desired.cluster, member);
}

std::string ListedUrl(const Desired& desired, const MemberView& member) {
  for (const std::string& url : member.listed->peer_urls) {
    if (api::HasPeerUrl({url}, desired.cluster, member.name)) return url;
  }
  return PeerUrl(desired, member.name);
}

std::string InitialCluster(const View& view, std::string_view joining) {
  std::vector<std::string> entries;
  bool seen = false;
  for (const MemberView& member : view.members()) {
    if (member.listed == nullptr) continue;
    seen = seen || member.name == joining;
    for (const std::string& url : member.listed->peer_urls)
      entries.push_back(member.name + "=" + url);
  }
  if (!seen) entries.push_back(std::string(joining) + "=" + PeerUrl(view.desired(), joining));
  // So that the same members always produce the same string.
  std::sort(entries.begin(), entries.end());
  std::string text;
  for (const std::string& entry : entries) text += (text.empty() ? "" : ",") + entry;
  return text;
}

}  // namespace quorate::op::plan
