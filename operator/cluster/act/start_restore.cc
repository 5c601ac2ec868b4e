#include "operator/api/etcd_restore.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"
#include "operator/model/approval.h"

namespace quorate::op::act {

// RestoreController carries the EtcdRestore out as if the user had created and approved it. There
// is nothing left for a safety backup. Like every EtcdRestore, it is kept as a record.
Status Do(const Context& context, const plan::StartRestore& step) {
  kube::Json restore = context.MakeLabelled(kube::resources::kEtcdRestores, step.restore);
  api::EtcdRestore wanted;
  wanted.meta.name = step.restore;
  wanted.meta.labels = kube::TextMap(restore, "/metadata/labels");
  wanted.spec.cluster_ref.name = context.desired.name();
  wanted.spec.source = step.source;
  wanted.spec.undo = !step.source;
  wanted.spec.safety_backup.policy = api::SafetyBackup::kSkip;
  restore["spec"] = api::ToJson(wanted)["spec"];
  restore["metadata"]["annotations"] = {
      {std::string(api::kAnnotationApprove), model::RequestIdOf(wanted)}};
  if (step.skips_test) {
    restore["metadata"]["annotations"][std::string(api::kAnnotationTotalLoss)] =
        context.desired.uid();
  }
  const auto made = context.kube.Create(kube::resources::kEtcdRestores, restore);
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return {};
}

}  // namespace quorate::op::act
