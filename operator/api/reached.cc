#include "operator/api/reached.h"

#include <algorithm>

#include "operator/api/release.h"

namespace quorate::op::api {

bool IsBehind(const std::string& version, const ReachedStatus& reached) {
  const Release wanted = ReleaseOf(version);
  const Release ran = ReleaseOf(reached.version);
  return wanted.major == ran.major && wanted.minor < ran.minor;
}

void KeepReachedVersion(EtcdCluster& cluster) {
  const ReachedStatus& reached = cluster.status.reached;
  ClusterSpec& spec = cluster.spec;
  if (!IsBehind(spec.version, reached)) return;
  spec.version = reached.version;
  spec.image.repository = reached.image_repository;
  spec.image.tag = reached.image_tag;
  spec.image.digest = reached.image_digest;
}

Quantity StorageSizeOf(const EtcdCluster& cluster) {
  const ClusterStatus& status = cluster.status;
  return std::ranges::max(
      {cluster.spec.storage.size, status.growth.size, status.reached.storage_size}, {},
      &Quantity::Units);
}

std::string SourceNameOf(const RestoreSpec& source) {
  return source.backup_ref ? source.backup_ref->name : source.path;
}

}  // namespace quorate::op::api
