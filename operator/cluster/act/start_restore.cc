#include "operator/api/etcd_restore.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"

namespace quorate::op::act {

// RestoreController carries the EtcdRestore out as if the user had created and approved it. There
// is nothing left for a safety backup. Like every EtcdRestore, it is kept as a record.
Status Do(const Context& context, const plan::StartRestore& step) {
  kube::Json restore = context.MakeLabelled(kube::resources::kEtcdRestores, step.restore);
  restore["metadata"]["annotations"] = {
      {std::string(api::kAnnotationApprove), context.desired.name()}};
  restore["spec"] = {{"clusterRef", {{"name", context.desired.name()}}},
                     {"source", {{"backupRef", {{"name", step.backup}}}}},
                     {"safetyBackup", {{"policy", "Skip"}}}};
  if (step.until) restore["spec"]["source"]["time"] = api::FormatPreciseTime(*step.until);
  if (step.until_revision != 0) restore["spec"]["source"]["revision"] = step.until_revision;
  if (step.total_loss) {
    restore["metadata"]["annotations"][std::string(api::kAnnotationTotalLoss)] =
        context.desired.uid();
  }
  const auto made = context.kube.Create(kube::resources::kEtcdRestores, restore);
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return {};
}

}  // namespace quorate::op::act
