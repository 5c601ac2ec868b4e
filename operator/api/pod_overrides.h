// PodOverrides: what a spec adds to the pods that the operator makes, and how it is merged into
// them.
//
// A person writes it as a piece of a pod's spec. What makes the pod work (its name, its command,
// its data) stays the operator's: such fields are left out, and `refused` says which and what to do
// instead. So a mistake there holds up no repair.
//
// Thread: pure functions.
// Source: patchStrategy and patchMergeKey in k8s.io/api/core/v1/types.go.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "operator/api/validate.h"
#include "operator/api/values.h"

namespace quorate::op::api {

struct PodOverrides {
  RawObject usable;  // "": there is nothing to merge
  std::vector<Violation> refused;
};

// Of spec.pod.spec of an EtcdCluster. The member's own container is `server`.
PodOverrides MemberPodOverrides(const RawObject& spec);

// Of spec.pod.spec of an EtcdBackupStore. The pod's own container is `quoratectl`.
PodOverrides StorePodOverrides(const RawObject& spec);

// Merges a piece of a pod's spec into another as Kubernetes' strategic merge does: maps field by
// field, lists such as containers, volumes and env by name; any other value is replaced. null
// removes a field.
void MergePodSpec(nlohmann::json& base, const nlohmann::json& more);

}  // namespace quorate::op::api
