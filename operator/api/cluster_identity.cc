#include "operator/api/cluster_identity.h"

#include <algorithm>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/truncated_name.h"

namespace quorate::op::api {
namespace {

std::string ScopeDigest(const EtcdCluster& cluster, std::string_view identity) {
  return ShortHash(cluster.meta.namespace_name + "/" + cluster.meta.name + "/" +
                   std::string(identity));
}

// The UIDs in the annotation, the oldest first; empty if it is absent or not for this cluster.
std::vector<std::string_view> RecordedUids(const EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(kAnnotationIdentity));
  if (found == cluster.meta.annotations.end()) return {};
  const std::string_view record = found->second;
  const std::size_t colon = record.find(':');
  if (colon == std::string_view::npos) return {};
  std::vector<std::string_view> uids;
  for (std::size_t begin = colon + 1; begin < record.size();) {
    const std::size_t end = std::min(record.find(',', begin), record.size());
    uids.push_back(record.substr(begin, end - begin));
    begin = end + 1;
  }
  if (uids.empty() || record.substr(0, colon) != ScopeDigest(cluster, uids.front())) return {};
  return uids;
}

}  // namespace

IdentityState IdentityStateOf(const EtcdCluster& cluster) {
  if (!cluster.meta.annotations.contains(std::string(kAnnotationIdentity))) {
    return IdentityState::kUnrecorded;
  }
  const auto uids = RecordedUids(cluster);
  // If the cluster is already running, a foreign annotation does not imply that its other
  // annotations were copied too.
  const bool runs = !cluster.status.cluster_id.empty();
  if (uids.empty()) return runs ? IdentityState::kUnrecorded : IdentityState::kCopied;
  return uids.back() == cluster.meta.uid ? IdentityState::kCurrent : IdentityState::kRecreated;
}

std::string IdentityOf(const EtcdCluster& cluster) {
  const auto uids = RecordedUids(cluster);
  return uids.empty() ? cluster.meta.uid : std::string(uids.front());
}

std::string UidsOf(const EtcdCluster& cluster) {
  std::string uids;
  for (const std::string_view uid : RecordedUids(cluster)) {
    if (uid != cluster.meta.uid) uids.append(uid).append(",");
  }
  return uids + cluster.meta.uid;
}

bool HadUid(const EtcdCluster& cluster, std::string_view uid) {
  const auto uids = RecordedUids(cluster);
  return uid == cluster.meta.uid || std::ranges::find(uids, uid) != uids.end();
}

bool AwaitsAdoption(const EtcdCluster& cluster) {
  return IdentityStateOf(cluster) == IdentityState::kRecreated;
}

std::string MakeIdentityRecord(const EtcdCluster& cluster, const std::string& identity) {
  std::string record = ScopeDigest(cluster, identity) + ":" + identity;
  const auto uids = RecordedUids(cluster);
  if (uids.empty()) return record;
  for (const std::string_view uid : uids) {
    if (uid != identity && uid != cluster.meta.uid) record.append(",").append(uid);
  }
  return identity == cluster.meta.uid ? record : record + "," + cluster.meta.uid;
}

}  // namespace quorate::op::api
