// Evict: the eviction of a pod, as the simulated API server answers it.
//
// Thread: that of the store.
#pragma once

#include "tests/sim/kube_store.h"

namespace quorate::sim {

// Deletes the pod, unless a PodDisruptionBudget forbids it. Budgets are counted here, not by a
// controller; `options` are those of the deletion.
KubeAnswer Evict(KubeStore& store, const KubeKind& pods, const op::kube::ObjectRef& ref,
                 const op::kube::Json& options);

}  // namespace quorate::sim
