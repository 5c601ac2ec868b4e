#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"

namespace quorate::op::act {

// The backup has no owner, so it stays when the cluster is deleted.
Status Do(const Context& context, const plan::StartBackup& step) {
  kube::Json backup = context.MakeLabelled(kube::resources::kEtcdBackups, step.backup);
  backup["spec"] = {{"clusterRef", {{"name", context.desired.name()}}},
                    {"storeRef", {{"name", step.store}}}};
  if (step.closes_for)
    backup["metadata"]["annotations"][model::kAnnotationClosesFor] = *step.closes_for;
  const auto made = context.kube.Create(kube::resources::kEtcdBackups, backup);
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return {};
}

Status Do(const Context& context, const plan::CancelBackup& step) {
  return context.DeleteOnce(kube::resources::kEtcdBackups, step.backup, step.uid);
}

}  // namespace quorate::op::act
