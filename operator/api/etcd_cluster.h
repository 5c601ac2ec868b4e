// EtcdCluster: the cluster that a user asks for, and its status.
//
// The structs (ClusterSpec, ClusterStatus and their parts) are generated from
// crds/etcdclusters.yaml. Defaults that depend on several fields are in cluster_defaults.h.
//
// Invariants: every field has an effect. An edit is either rolled out, or refused by validation
// with a text that says so.
#pragma once

#include "operator/api/generated/etcdclusters.h"
