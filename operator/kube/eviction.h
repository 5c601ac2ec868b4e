// Evict: evicts a pod, unless its PodDisruptionBudget forbids that.
//
// Errors: kResourceExhausted while the PodDisruptionBudget blocks the eviction, kNotFound, kAborted
//   if the pod has another uid, kInternal if the pod has several budgets.
// Thread: any.
// Source: Kubernetes' documentation, "API-initiated Eviction", and
//   pkg/registry/core/pod/storage/eviction.go.
#pragma once

#include <string>

#include "operator/kube/client.h"

namespace quorate::op::kube {

// uid: a precondition; "": none.
inline Status Evict(Client& client, const ObjectRef& pod, const std::string& uid) {
  Json eviction{{"apiVersion", "policy/v1"},
                {"kind", "Eviction"},
                {"metadata", {{"namespace", pod.ns}, {"name", pod.name}}}};
  if (!uid.empty()) eviction["deleteOptions"]["preconditions"]["uid"] = uid;
  TRY(client.Create(resources::kPods, eviction));
  return {};
}

}  // namespace quorate::op::kube
