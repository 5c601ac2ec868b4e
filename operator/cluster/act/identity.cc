#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/api/written_fields.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/adopt.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"
#include "operator/model/origin.h"
#include "operator/model/restore_record.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

const kube::Resource& ResourceOf(plan::ObjectKind kind) {
  switch (kind) {
    case plan::ObjectKind::kMember:
      return resources::kEtcdMembers;
    case plan::ObjectKind::kPod:
      return resources::kPods;
    case plan::ObjectKind::kService:
      return resources::kServices;
    case plan::ObjectKind::kDisruptionBudget:
      break;
  }
  return resources::kPodDisruptionBudgets;
}

// The peer Service, if this very EtcdCluster owns it.
Result<std::optional<Json>> FindOwnService(const Context& context,
                                           const api::EtcdCluster& cluster) {
  auto service = TRY(kube::FindObject(context.kube, resources::kServices,
                                      context.Ref(api::PeerServiceName(cluster.meta.name))));
  if (service && kube::ControllerUid(*service) != cluster.meta.uid) service.reset();
  return service;
}

// kubectl replace drops the record. If the cluster had taken over an identity, its Service still
// has that one, also when no PVC is left to show it.
Result<std::string> IdentityToRecord(const Context& context, const api::EtcdCluster& cluster,
                                     const std::string& planned) {
  if (api::IdentityStateOf(cluster) != api::IdentityState::kUnrecorded) return planned;
  const auto service = TRY(FindOwnService(context, cluster));
  if (!service) return planned;
  const std::string in_use = kube::Label(*service, api::kLabelClusterUid);
  return in_use.empty() || in_use == cluster.meta.uid ? planned : in_use;
}

// A backup tool has brought the EtcdCluster back with its records. After kubectl replace, the UID
// is the same although the record of the identity has lost it.
Status AddResumedOrigin(const Context& context, const api::EtcdCluster& cluster,
                        Json& annotations) {
  model::History history = TRY(model::ReadHistory(cluster));
  const std::string id = model::RecordedClusterId(cluster, history);
  const std::string folder = model::FolderOf(cluster);
  if (id.empty() || history.position.origin.folder == folder ||
      TRY(FindOwnService(context, cluster)))
    return {};
  if (!history.position.comparison.offer.empty())
    annotations[std::string(api::kAnnotationNewerBackup)] = nullptr;
  model::ResumeOrigin(history, folder, id,
                      std::chrono::floor<std::chrono::seconds>(context.clock.WallNow()));
  for (const auto& [key, value] : model::WriteHistory(history))
    annotations[key] = value ? Json(*value) : Json();
  return {};
}

}  // namespace

// A copied cluster loses all annotations of its original. A re-created cluster loses only the
// approvals that name one of its earlier UIDs.
Status Do(const Context& context, const plan::RecordIdentity& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const api::IdentityState state = api::IdentityStateOf(cluster);
  if (state == api::IdentityState::kCurrent) return {};
  Json annotations = Json::object();
  for (const auto& [key, value] : cluster.meta.annotations) {
    const bool stale = state == api::IdentityState::kCopied ||
                       (value != cluster.meta.uid && api::HadUid(cluster, value));
    if (stale && key.starts_with(api::kAnnotationPrefix)) annotations[key] = nullptr;
  }
  std::string overridden;
  for (const std::string& path : api::OverriddenFields(cluster)) {
    overridden += (overridden.empty() ? "" : ",") + path;
  }
  if (!overridden.empty() && state == api::IdentityState::kUnrecorded) {
    annotations[std::string(api::kAnnotationFleetOverrides)] = overridden;
  }
  if (state == api::IdentityState::kRecreated) TRY(AddResumedOrigin(context, cluster, annotations));
  context.cert_store.Forget(cluster.meta.uid);  // it may have cached the Secrets as foreign
  const std::string identity = TRY(IdentityToRecord(context, cluster, step.identity));
  annotations[std::string(api::kAnnotationIdentity)] = api::MakeIdentityRecord(cluster, identity);
  return context.Merge(
      resources::kEtcdClusters, cluster.meta.name,
      {{"metadata",
        {{"annotations", annotations}, {"resourceVersion", cluster.meta.resource_version}}}});
}

// The garbage collector deletes objects whose owner does not exist, so the owner is read first.
Status Do(const Context& context, const plan::AdoptObjects& step) {
  TRY(context.LiveCluster());
  for (const plan::ObjectName& name : step.objects) {
    const kube::Resource& resource = ResourceOf(name.kind);
    const auto object = TRY(kube::FindObject(context.kube, resource, context.Ref(name.name)));
    if (!object || kube::Label(*object, api::kLabelClusterUid) != context.desired.identity()) {
      continue;
    }
    TRY(kube::Adopt(context.kube, resource, *object, context.Owner()));
  }
  return {};
}

}  // namespace quorate::op::act
