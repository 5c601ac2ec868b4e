#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

// Records on the EtcdCluster that a policy exists or may exist, so that it is deleted later.
Status RecordPolicy(const Context& context, const Json& value) {
  return context.MergeOnce(
      resources::kEtcdClusters, context.desired.name(), context.desired.uid(),
      {{"metadata", {{"annotations", {{std::string(api::kAnnotationNetworkPolicy), value}}}}}});
}

}  // namespace

Status Do(const Context& context, const plan::EnsureNetworkPolicy&) {
  const std::string& name = context.desired.name();
  const auto present = context.kube.Get(resources::kNetworkPolicies, context.Ref(name));
  if (!present.ok() && !kube::IsNotFound(present.error())) return present.error();
  const bool ours =
      present.ok() && kube::Label(*present, api::kLabelClusterUid) == context.desired.identity();
  const std::string& asked = context.observed.network_policy.asked;
  if (asked.empty()) {
    if (ours) TRY(context.DeleteOnce(resources::kNetworkPolicies, name, kube::Uid(*present)));
    return RecordPolicy(context, nullptr);
  }
  if (present.ok() && !ours)
    return OutOfDate("NetworkPolicy " + name + " exists and does not belong to this cluster");
  TRY(RecordPolicy(context, "true"));
  Json policy = context.MakeOwned(resources::kNetworkPolicies, name);
  policy["spec"] = ParseJson(asked);
  const auto applied = context.kube.Apply(resources::kNetworkPolicies, policy, {});
  if (!applied.ok()) return applied.error();
  return {};
}

}  // namespace quorate::op::act
