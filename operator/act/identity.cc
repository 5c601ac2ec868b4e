#include "act/steps.h"
#include "api/cluster_identity.h"
#include "api/names.h"
#include "kube/adopt.h"
#include "kube/find_object.h"
#include "kube/resource.h"

namespace quorate::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

const kube::Resource& ResourceOf(plan::ObjectKind kind) {
  switch (kind) {
    case plan::ObjectKind::kMember:
      return resources::kEtcdMembers;
    case plan::ObjectKind::kPod:
      return resources::kPods;
    case plan::ObjectKind::kVolumeClaim:
      return resources::kPersistentVolumeClaims;
    case plan::ObjectKind::kService:
      return resources::kServices;
    case plan::ObjectKind::kDisruptionBudget:
      return resources::kPodDisruptionBudgets;
    case plan::ObjectKind::kNetworkPolicy:
      break;
  }
  return resources::kNetworkPolicies;
}

// The object, read from the API server; nullopt: it is gone, or not this cluster's.
Result<std::optional<Json>> FindOwnObject(const Context& context, const plan::ObjectName& name) {
  auto object = TRY(kube::FindObject(context.kube, ResourceOf(name.kind), context.Ref(name.name)));
  if (object && kube::Label(*object, api::kLabelClusterUid) != context.desired.identity()) {
    object.reset();
  }
  return object;
}

}  // namespace

// A copy loses all records of its original. A re-created cluster loses only the approvals that
// name one of its earlier UIDs.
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
  annotations[std::string(api::kAnnotationIdentity)] =
      api::MakeIdentityRecord(cluster, step.identity);
  return context.Merge(
      resources::kEtcdClusters, cluster.meta.name,
      {{"metadata",
        {{"annotations", annotations}, {"resourceVersion", cluster.meta.resource_version}}}});
}

// The garbage collector deletes objects whose owner does not exist, so the owner is read first.
Status Do(const Context& context, const plan::AdoptObjects& step) {
  TRY(context.LiveCluster());
  for (const plan::ObjectName& name : step.objects) {
    const auto object = TRY(FindOwnObject(context, name));
    if (object) TRY(kube::Adopt(context.kube, ResourceOf(name.kind), *object, context.Owner()));
  }
  return {};
}

// A value that somebody else has set stays.
Status Do(const Context& context, const plan::AnnotateObjects& step) {
  for (const plan::ObjectName& name : step.objects) {
    const auto object = TRY(FindOwnObject(context, name));
    if (!object) continue;
    api::Labels missing = name.kind == plan::ObjectKind::kPod
                              ? api::MemberPodAnnotations()
                              : api::VolumeAnnotations(context.desired.ns());
    for (const auto& [key, value] : kube::TextMap(*object, "/metadata/annotations")) {
      missing.erase(key);
    }
    TRY(context.MergeOnce(ResourceOf(name.kind), name.name, kube::Uid(*object),
                          {{"metadata", {{"annotations", missing}}}}));
  }
  return {};
}

}  // namespace quorate::act
