// RestoreTargetArguments, RestoreImageOf: how quoratectl is asked for a restore point.
//
// Thread: pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// Empty if the source is a backup alone, without its archive.
std::vector<std::string> RestoreTargetArguments(const api::RestoreSpec& source);

// The cluster's timelines for kTimelinesVariable, because the store may not have the newest record
// yet. Empty if it has none, or if the source is neither among its own backups nor the start of its
// current timeline.
std::string TimelinesForSource(const api::EtcdCluster& cluster, const std::string& path,
                               const api::RestoreSpec& source);

// An image whose quoratectl has the resolver: the cluster's own, unless that is too old.
std::string ResolverImageOf(const api::ClusterSpec& spec, std::string_view default_repository);

// Whether the cluster's own image has the resolver, or the source needs it.
bool UsesResolver(const api::ClusterSpec& spec, const api::RestoreSpec& source);
// The image that restores the source.
std::string RestoreImageOf(const api::ClusterSpec& spec, const api::RestoreSpec& source,
                           std::string_view default_repository);

}  // namespace quorate::op::model
