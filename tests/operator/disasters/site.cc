#include "tests/operator/disasters/site.h"

#include <algorithm>
#include <utility>

#include "foundation/base/base64.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/model/timeline.h"
#include "tests/operator/disasters/manifests.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

Site::Site(std::uint64_t seed, io::Clock::Instant now, const std::string& name_space,
           DataModel& model, BackupPods::Logger log)
    : scene(seed,
            [&](sim::Clock& clock) {
              if (now > clock.Now()) clock.Advance(now - clock.Now());
              return std::make_unique<DataServers>();
            }),
      servers(dynamic_cast<DataServers&>(scene.servers())),
      pods(scene, servers, model, std::move(log)),
      model_(model) {
  scene.cluster_ref.ns = name_space;
  CreateNamespace();
}

void Site::CreateNamespace() {
  Json name_space = kube::MakeObject(resources::kNamespaces, {"", ns()});
  name_space["metadata"]["finalizers"] = {"kubernetes"};
  scene.api.Put(resources::kNamespaces, name_space);
  for (const char* store : {kFirstStore, kSecondStore}) {
    Json claim = kube::MakeObject(resources::kPersistentVolumeClaims, {ns(), store});
    claim["spec"]["accessModes"] = {"ReadWriteMany"};
    Apply(claim);
  }
  Apply(kube::MakeObject(resources::kSecrets, {ns(), "keys"}));
  UpdateKey();
}

void Site::UpdateKey() {
  scene.api.Mutate(resources::kSecrets, {ns(), "keys"},
                   [&](Json& secret) { secret["data"]["key"] = EncodeBase64(model_.key()); });
}

void Site::ForgetOrigins() {
  const auto forget = [](Json& object) {
    Json& annotations = object["metadata"]["annotations"];
    Json position = ParseJson(kube::Annotation(object, model::kAnnotationPosition));
    if (!position.is_object()) return;
    position.erase("origin");
    position.erase("comparison");
    annotations[model::kAnnotationPosition] = DumpJson(position);
    if (position.empty() && object["kind"] == "EtcdCluster")
      annotations.erase(model::kAnnotationPosition);
    annotations.erase("quorate.dev/newer-backup");
    if (object.contains("/status/history"_json_pointer))
      object["status"]["history"].erase("position");
  };
  for (const kube::Resource& resource :
       {resources::kEtcdClusters, resources::kPersistentVolumeClaims}) {
    for (const auto& object : scene.api.List(resource, ns()))
      scene.api.Mutate(resource, kube::RefOf(object->json()), forget);
  }
  pods.KillArchiver();
}

bool Site::DeleteNamespace() {
  scene.api.Delete(resources::kNamespaces, {"", ns()});
  bool is_empty = true;
  for (const kube::Resource& resource :
       {resources::kPods, resources::kPersistentVolumeClaims, resources::kServices,
        resources::kSecrets, resources::kConfigMaps, resources::kServiceAccounts,
        resources::kPodDisruptionBudgets, resources::kEtcdClusters, resources::kEtcdMembers,
        resources::kEtcdBackupStores, resources::kEtcdBackups, resources::kEtcdBackupSchedules,
        resources::kEtcdRestores, resources::kEtcdUsers, resources::kEtcdRoles}) {
    for (const auto& object : scene.api.List(resource, ns())) {
      is_empty = false;
      scene.api.Delete(resource, kube::RefOf(object->json()));
    }
  }
  return is_empty && scene.api.Remove(resources::kNamespaces, {"", ns()});
}

bool Site::Apply(const Json& manifest) {
  const kube::Resource& resource = ResourceOf(manifest);
  if (const auto found = scene.api.Find(resource, {ns(), kube::Name(manifest)}))
    return !kube::IsDeleting(found->json());
  Json object = manifest;
  object.erase("status");
  for (const char* field : {"uid", "resourceVersion", "ownerReferences", "managedFields",
                            "creationTimestamp", "finalizers"})
    object["metadata"].erase(field);
  object["metadata"]["namespace"] = ns();
  scene.api.Put(resource, std::move(object));
  return true;
}

bool Site::Exists(const Json& manifest) const {
  return scene.api.Find(ResourceOf(manifest), {ns(), kube::Name(manifest)}) != nullptr;
}

void Site::Delete(const Json& manifest) {
  scene.api.Delete(ResourceOf(manifest), {ns(), kube::Name(manifest)});
}

std::vector<Site::Volume> Site::Volumes() const {
  std::vector<Volume> volumes;
  for (const auto& object : scene.api.List(resources::kPersistentVolumeClaims, ns())) {
    const Json& claim = object->json();
    if (kube::Label(claim, api::kLabelCluster).empty() || kube::IsDeleting(claim) ||
        kube::Text(claim, "/status/phase") != "Bound")
      continue;
    const std::string id = VolumeIdOf(claim);
    volumes.push_back({claim, id, servers.volumes.contains(id) ? servers.volumes.at(id) : nullptr});
  }
  return volumes;
}

bool Site::IsReachable() const {
  const auto service = scene.api.Find(resources::kServices, {ns(), "a-client"});
  if (!service) return false;
  const auto selector = kube::TextMap(service->json(), "/spec/selector");
  for (const auto& pod : scene.api.List(resources::kPods, ns())) {
    if (kube::IsDeleting(pod->json()) || !servers.Ready(kube::Uid(pod->json()))) continue;
    if (std::ranges::includes(kube::TextMap(pod->json(), "/metadata/labels"), selector))
      return true;
  }
  return false;
}

bool Site::AcceptsWrites() const {
  return IsReachable() && !servers.running()->is_closed;
}

bool Site::Continues() const {
  return scene.Cluster().contains("/spec/bootstrap/continueFrom"_json_pointer);
}

bool Site::HasStopped() const {
  return !servers.running() && kube::Text(scene.Cluster(), "/status/phase") == "Hibernated";
}

std::string Site::Timeline() const {
  const auto cluster = scene.api.Find(resources::kEtcdClusters, scene.cluster_ref);
  return model::CurrentTimelineId(api::FromJson<api::EtcdCluster>(cluster->json()).value());
}

std::string Site::PasswordIn(const std::string& secret) const {
  return DecodeBase64(kube::Text(scene.Get(resources::kSecrets, secret), "/data/password")).value();
}

}  // namespace quorate::op::disasters
