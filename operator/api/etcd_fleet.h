// EtcdFleet: shared defaults for many clusters, and a limit on how many are updated at once.
//
// The structs are generated from crds/etcdfleets.yaml. operator/model/fleet_defaults.h applies the
// defaults to a cluster.
#pragma once

#include "operator/api/generated/etcdfleets.h"
