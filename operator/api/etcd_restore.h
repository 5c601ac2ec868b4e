// EtcdRestore: a restore of a cluster, or of some of its keys, to a backup or a point in time.
//
// The structs are generated from crds/etcdrestores.yaml.
#pragma once

#include <string_view>

#include "operator/api/etcd_cluster.h"
#include "operator/api/generated/etcdrestores.h"

namespace quorate::op::api {

// The approval of an EtcdRestore or EtcdTask: the ID of its plan, or the name of the cluster.
inline constexpr std::string_view kAnnotationApprove = "quorate.dev/approve";

// On an EtcdRestore that the operator created because no member has data: the cluster's UID.
inline constexpr std::string_view kAnnotationTotalLoss = "quorate.dev/total-loss";
// On a PVC that is kept after a restore, beside kAnnotationKeptFor: the name of the EtcdRestore.
inline constexpr std::string_view kAnnotationKeptForName = "quorate.dev/kept-for-name";

}  // namespace quorate::op::api
