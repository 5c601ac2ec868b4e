// WritePodParts, ReadPodParts: serialise the parts of a cluster's spec that its pods are created
// from.
//
// status.update stores this text for the last spec with which all members were serving, so that a
// member that fails with a later one can be rolled back (operator/cluster/plan/rollback.h). TLS
// settings are not included, because they change in phases that cannot be abandoned halfway.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// Returns "" if the text would be too long for a status.
std::string WritePodParts(const api::ClusterSpec& spec);

// Replaces these parts of `spec` and keeps the others. Returns false, and leaves `spec` unchanged,
// if the text cannot be parsed.
bool ReadPodParts(const std::string& text, api::ClusterSpec& spec);

// The cluster with the pod parts of its served spec, if it has one.
api::EtcdCluster WithServedSpec(api::EtcdCluster cluster);

// The cluster with its served spec, if an update is waiting for approval.
api::EtcdCluster WithoutUnapprovedUpdate(api::EtcdCluster cluster);

// The fields that differ between two such texts: `version from "0.3.0" to "0.4.0", ...`.
std::string DescribeChanges(const std::string& before, const std::string& after);

}  // namespace quorate::op::model
