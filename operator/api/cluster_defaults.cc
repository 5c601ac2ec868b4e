#include "operator/api/cluster_defaults.h"

#include <algorithm>

#include "operator/api/release.h"

namespace quorate::op::api {
namespace {

// Where etcd's own releases are pushed (its scripts/release.sh), with tags such as v3.6.5.
constexpr std::string_view kEtcdRepository = "quay.io/coreos/etcd";
constexpr Release kListensOnIpv6{0, 2, 0};

}  // namespace

std::string ImageOf(const ClusterSpec& spec, std::string_view default_repository) {
  const bool of_etcd = spec.server == ServerKind::kEtcd;
  std::string image(of_etcd ? kEtcdRepository : default_repository);
  if (!spec.image.repository.empty()) image = spec.image.repository;
  if (!spec.image.digest.empty()) return image + "@" + spec.image.digest;
  if (!spec.image.tag.empty()) return image + ":" + spec.image.tag;
  return image + (of_etcd ? ":v" : ":") + spec.version;
}

std::string RepositoryOf(const std::string& image) {
  const std::string name = image.substr(0, image.find('@'));
  const std::size_t colon = name.rfind(':');
  const std::size_t slash = name.rfind('/');
  const bool has_tag = colon != std::string::npos && (slash == std::string::npos || colon > slash);
  return has_tag ? name.substr(0, colon) : name;
}

std::string ToolsImageOf(const ClusterSpec& spec, std::string_view default_repository) {
  if (spec.server == ServerKind::kQuorate) return ImageOf(spec, default_repository);
  return std::string(default_repository) + ":" + QUORATE_VERSION;
}

std::map<std::string, Quantity> RequestsOf(const ClusterSpec& spec) {
  const ResourcesSpec usual;
  std::map<std::string, Quantity> requests = spec.resources.requests;
  for (auto& [name, request] : requests) {
    const auto known = usual.requests.find(name);
    const auto limit = spec.resources.limits.find(name);
    if (known == usual.requests.end() || limit == spec.resources.limits.end()) continue;
    if (request == known->second && request.Value() > limit->second.Value()) {
      request = limit->second;
    }
  }
  return requests;
}

std::int64_t QuotaBytesOf(const ClusterSpec& spec) {
  if (const auto given = spec.config.quota_backend.Units()) return *given;
  // Quorate's server takes no writes while its disk is nearly full, so its quota need not protect
  // the volume, and can be that of the largest one. Then no member restarts when volumes grow.
  if (spec.storage.auto_grow && spec.server == ServerKind::kQuorate) {
    return spec.storage.auto_grow->limit.Units().value_or(0) / 10 * 8;
  }
  return std::min(spec.storage.size.Units().value_or(0) / 10 * 8, kQuotaBytesMax);
}

// The first servers do not tell their version, and the operator of that time wrote no newest one.
std::string_view IpFamilyPolicyOf(const EtcdCluster& cluster) {
  const ClusterStatus& status = cluster.status;
  const auto listens = [](std::string_view version) {
    return ReleaseOf(version) >= kListensOnIpv6;
  };
  const bool all_listen =
      status.cluster_id.empty()
          ? listens(cluster.spec.version)
          : !status.newest_version.empty() &&
                std::ranges::all_of(status.members, listens, &MemberSummary::version);
  return all_listen ? "PreferDualStack" : "SingleStack";
}

}  // namespace quorate::op::api
