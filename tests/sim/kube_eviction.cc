#include "tests/sim/kube_eviction.h"

#include <algorithm>

namespace quorate::sim {

using op::kube::Json;
using op::kube::ObjectRef;

KubeAnswer Evict(KubeStore& store, const KubeKind& pods, const ObjectRef& ref,
                 const Json& options) {
  const Json* pod = store.Find(pods.resource, ref);
  const auto matches = [](const Json& budget, const Json& one) {
    const auto labels = op::kube::TextMap(one, "/metadata/labels");
    return std::ranges::all_of(op::kube::TextMap(budget, "/spec/selector/matchLabels"),
                               [&](const auto& wanted) {
                                 const auto found = labels.find(wanted.first);
                                 return found != labels.end() && found->second == wanted.second;
                               });
  };
  for (const KubeObjectPtr& stored :
       store.List(op::kube::resources::kPodDisruptionBudgets, ref.ns)) {
    const Json& budget = stored->json();
    if (pod == nullptr || !matches(budget, *pod)) continue;
    const auto all = store.List(pods.resource, ref.ns);
    const auto healthy = std::ranges::count_if(all, [&](const KubeObjectPtr& other) {
      const Json& one = other->json();
      const Json* conditions = op::kube::Find(one, "/status/conditions");
      return matches(budget, one) && !op::kube::IsDeleting(one) && conditions != nullptr &&
             std::ranges::any_of(*conditions, [](const Json& condition) {
               return op::kube::Text(condition, "/type") == "Ready" &&
                      op::kube::Text(condition, "/status") == "True";
             });
    });
    if (healthy <= op::kube::Number(budget, "/spec/minAvailable")) {
      return Refuse(429, "TooManyRequests",
                    "Cannot evict pod as it would violate the pod's disruption budget.");
    }
  }
  return store.Delete(pods, ref, options);
}

}  // namespace quorate::sim
