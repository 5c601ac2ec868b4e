// WritePodParts, ReadPodParts: the parts of a cluster's spec that its pods are made from, as text.
//
// status.update keeps this text of the spec with which all members served last, so that a member
// that fails with a later one can go back (plan/rollback.h). Certificates are not among these
// parts, because a change of them goes through phases that cannot be left in the middle.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// "": the text would be too long for a status.
std::string WritePodParts(const api::ClusterSpec& spec);

// Puts these parts into the spec; the others stay. False: the text cannot be read, and the spec is
// unchanged.
bool ReadPodParts(const std::string& text, api::ClusterSpec& spec);

}  // namespace quorate::op::model
