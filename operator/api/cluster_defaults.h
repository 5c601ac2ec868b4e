// ImageOf, ToolsImageOf, RequestsOf, QuotaBytesOf, IpFamilyPolicyOf: defaults that depend on
// several fields. They are never written back into a spec.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::api {

// Whether clients and members speak TLS.
inline bool IsEncrypted(const ClusterSpec& spec) {
  return spec.tls.mode != TlsMode::kNone;
}

// The server image: spec.image as far as it is set, else <default_repository>:<spec.version>, or
// etcd's own "quay.io/coreos/etcd:v3.6.5".
std::string ImageOf(const ClusterSpec& spec, std::string_view default_repository);

// "registry:5000/quorate" of "registry:5000/quorate:0.1.0" and "...@sha256:...".
std::string RepositoryOf(const std::string& image);

// The image with quoratectl, for backups and the guards of etcd: that of Quorate's server, or the
// one that belongs to this operator.
std::string ToolsImageOf(const ClusterSpec& spec, std::string_view default_repository);

// The requests of a member's pod: spec.resources.requests. If the default of 100m or 256Mi is above
// the limit, the limit takes its place, as Kubernetes does for a pod that names only a limit.
std::map<std::string, Quantity> RequestsOf(const ClusterSpec& spec);

// The largest quota that follows from storage.size.
inline constexpr std::int64_t kQuotaBytesMax = std::int64_t{8} << 30;

// --quota-backend-bytes: spec.config.quotaBackend, or 80 % of storage.size and at most 8 GiB, or 80
// % of storage.autoGrow.limit.
std::int64_t QuotaBytesOf(const ClusterSpec& spec);

// ipFamilyPolicy of the cluster's Services: "PreferDualStack", or "SingleStack" while a member may
// run Quorate's server 0.1, which listens on IPv4 alone.
std::string_view IpFamilyPolicyOf(const EtcdCluster& cluster);

}  // namespace quorate::op::api
