#include "server/apply/v2_requests.h"

#include <string>

#include "foundation/base/bytes.h"
#include "server/apply/request.h"
#include "server/apply/state.h"
#include "server/membership/member.h"
#include "server/membership/v2_store.h"

namespace quorate::server::apply {
namespace {

constexpr std::string_view kVersionPath = "/0/version";
constexpr std::string_view kMembersPath = "/0/members/";
constexpr std::string_view kAttributes = "/attributes";

// The id in "/0/members/8211f1d0f64f3269/attributes".
std::optional<std::uint64_t> MemberIn(std::string_view path) {
  if (!path.starts_with(kMembersPath) || !path.ends_with(kAttributes)) return std::nullopt;
  path.remove_prefix(kMembersPath.size());
  if (path.size() <= kAttributes.size()) return std::nullopt;
  path.remove_suffix(kAttributes.size());
  return ParseHex(path);
}

}  // namespace

Result<etcdserverpb::InternalRaftRequest> TranslateV2(std::string_view entry) {
  etcdserverpb::InternalRaftRequest request;
  etcdserverpb::Request old;
  // The entry is either a bare v2 request, or wraps one in a field of InternalRaftRequest.
  if (ParseEntry(entry, &request)) {
    old = request.v2();
  } else if (!old.ParseFromArray(entry.data(), static_cast<int>(entry.size()))) {
    return Unsupported("an entry that is not a request (" + ToHex(entry.substr(0, 16)) + "...)");
  }
  const Error unsupported =
      Unsupported("a request of the v2 store (" + old.method() + " " + old.path() + ")");
  request.Clear();
  if (old.method() == "QGET" || old.method() == "SYNC") return request;
  if (old.path().starts_with("/1") || old.path().starts_with("/2")) {
    if (old.method() == "DELETE") return request;
    return membership::V2DataError(old.path());
  }
  if (old.method() != "PUT") return unsupported;
  if (old.path() == kVersionPath) {
    request.mutable_cluster_version_set()->set_ver(old.val());
    return request;
  }
  const auto id = MemberIn(old.path());
  const auto attributes = membership::ParseAttributes(old.val());
  if (!id || !attributes.ok()) return unsupported;
  auto& set = *request.mutable_cluster_member_attr_set();
  set.set_member_id(*id);
  set.mutable_member_attributes()->set_name(attributes->name);
  for (const std::string& url : attributes->client_urls) {
    set.mutable_member_attributes()->add_client_urls(url);
  }
  return request;
}

}  // namespace quorate::server::apply
