// EtcdRestore: a restore of a cluster, or of some of its keys, to a backup or a point in time.
//
// The structs are generated from crds/etcdrestores.yaml.
#pragma once

#include <string_view>

#include "operator/api/etcd_cluster.h"
#include "operator/api/generated/etcdrestores.h"
#include "operator/api/names.h"

namespace quorate::op::api {

// On an EtcdRestore that the operator created because no member has data: the cluster's UID.
inline constexpr std::string_view kAnnotationTotalLoss = "quorate.dev/total-loss";
// On a PVC that is kept after a restore, beside kAnnotationKeptFor: the name of the EtcdRestore.
inline constexpr std::string_view kAnnotationKeptForName = "quorate.dev/kept-for-name";

// Whether the restore writes spec.keys into the running cluster.
inline bool RestoresKeys(const EtcdRestoreSpec& spec) {
  return spec.mode == RestoreMode::kKeys || spec.mode == RestoreMode::kMissingKeys;
}

}  // namespace quorate::op::api
