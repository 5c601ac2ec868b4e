#include "operator/controllers/backup/owned_pods.h"

#include <algorithm>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/pod_shape.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
namespace resources = kube::resources;

std::string AnnotationOf(const api::EtcdBackup& backup, const char* key) {
  const auto it = backup.meta.annotations.find(key);
  return it == backup.meta.annotations.end() ? "" : it->second;
}

}  // namespace

OwnedPods::OwnedPods(kube::Client& live, kube::Reader& cached, runtime::EventRecorder& events,
                     std::string default_repository, api::UserIds default_ids)
    : live_(live),
      cached_(cached),
      events_(events),
      default_repository_(std::move(default_repository)),
      default_ids_(default_ids) {}

Result<std::optional<Json>> OwnedPods::Find(const api::EtcdBackup& backup,
                                            const std::string& name) {
  auto pod = live_.Get(resources::kPods, {backup.meta.namespace_name, name});
  if (!pod.ok() && kube::IsNotFound(pod.error())) return std::optional<Json>();
  if (!pod.ok()) return std::move(pod).error();
  if (kube::ControllerUid(*pod) != backup.meta.uid) return std::optional<Json>();
  return std::optional<Json>(std::move(pod).value());
}

Result<bool> OwnedPods::MayExist(const api::EtcdBackup& backup, const std::string& name) {
  if (name.empty()) return false;
  // A list is served from the cache alone, whereas a Get of an uncached pod makes a request.
  const auto pods = TRY(cached_.List(resources::kPods, backup.meta.namespace_name,
                                     std::string(api::kLabelBackup) + "=" + backup.meta.name));
  return std::ranges::any_of(pods,
                             [&](const kube::ObjectPtr& pod) { return kube::Name(*pod) == name; });
}

Result<std::string> OwnedPods::Create(const api::EtcdBackup& backup, const Json& pod) {
  const auto created = live_.Create(resources::kPods, pod);
  if (created.ok()) return std::string();
  if (IsPodRefusal(created.error())) {
    const std::string why = "the API server rejected the backup pod: " + created.error().message;
    events_.Record(api::ToJson(backup), runtime::EventType::kWarning, "PodRefused", "Backup", why);
    return why;
  }
  if (!kube::IsAlreadyExists(created.error())) return created.error();
  const auto existing = TRY(kube::FindObject(live_, resources::kPods, kube::RefOf(pod)));
  // An earlier reconcile created the pod and was interrupted before it wrote the status.
  if (existing && kube::ControllerUid(*existing) == backup.meta.uid) return std::string();
  const std::string name = kube::Name(pod);
  if (existing && !IsOrphanedPod(*existing)) {
    return "pod " + name +
           " already exists and does not belong to this EtcdBackup; delete it, or give the backup "
           "another name";
  }
  if (existing) TRY(Delete(*existing));
  return "an earlier pod " + name + " is being deleted";
}

Status OwnedPods::Delete(const Json& pod) {
  return DeletePod(live_, pod);
}

Result<BackupPodRequest> OwnedPods::MakeStoredBackupRequest(const api::EtcdBackup& backup) {
  BackupPodRequest request;
  request.user_ids = default_ids_;
  const auto object = cached_.Get(resources::kEtcdClusters,
                                  {backup.meta.namespace_name, backup.spec.cluster_ref.name});
  if (object.ok()) {
    const auto cluster = TRY(ReadCluster(cached_, *object));
    request.image = api::ToolsImageOf(cluster.spec, default_repository_);
    request.placement = PlacementOf(cluster, default_ids_);
    return request;
  }
  if (!kube::IsNotFound(object.error())) return object.error();
  request.image = AnnotationOf(backup, kAnnotationImage);
  if (request.image.empty()) request.image = default_repository_ + ":" + QUORATE_VERSION;
  Json placement = ParseJson(AnnotationOf(backup, kAnnotationPlacement));
  if (api::CheckPodShape(placement, "").empty()) request.placement = std::move(placement);
  return request;
}

bool IsOrphanedPod(const Json& pod) {
  const std::string component = kube::Label(pod, api::kLabelComponent);
  return kube::ControllerUid(pod).empty() &&
         kube::Label(pod, api::kLabelManagedBy) == api::kManagedBy &&
         (component == "backup" || component == "archive");
}

Status DeletePod(kube::Client& live, const Json& pod) {
  kube::DeleteOptions options;
  options.uid = kube::Uid(pod);
  const auto done = live.Delete(resources::kPods, kube::RefOf(pod), options);
  if (!done.ok() && !kube::IsNotFound(done.error())) return done.error();
  return {};
}

bool IsPodRefusal(const Error& error) {
  const kube::Reason reason = kube::ReasonOf(error);
  return reason == kube::Reason::kForbidden || reason == kube::Reason::kInvalid ||
         reason == kube::Reason::kNamespaceTerminating;
}

}  // namespace quorate::op::controllers::backup
