// EtcdTask: a one-time maintenance operation on a cluster.
//
// Exactly one of the optional operations in TaskSpec is set. The status records the progress, so
// an operator that restarts continues from there.
//
// The structs are generated from crds/etcdtasks.yaml.
#pragma once

#include "operator/api/generated/etcdtasks.h"
