// PodOverrides: the partial pod spec that a user adds to the pods that the operator creates.
//
// The fields that a pod needs in order to work (its name, command and data) cannot be overridden.
// They are removed, and `refused` lists them with what to do instead. Such a mistake therefore
// never blocks a repair. Overrides with a wrong shape (pod_shape.h) are not usable at all, and make
// the object invalid.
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

// Filters spec.pod.spec of an EtcdCluster. The member's own container is `server`.
PodOverrides MemberPodOverrides(const RawObject& spec);
// The usable part of it as an object, which is empty if there is nothing to merge.
nlohmann::json UsableMemberPodSpec(const RawObject& spec);

// Filters spec.pod.spec of an EtcdBackupStore. The pod's own container is `quoratectl`.
PodOverrides StorePodOverrides(const RawObject& spec);

// Merges a partial pod spec into another like Kubernetes' strategic merge patch: maps field by
// field, and lists such as containers, volumes and env by their merge key. Any other value is
// replaced, and null removes a field.
void MergePodSpec(nlohmann::json& base, const nlohmann::json& more);

}  // namespace quorate::op::api
