#include "tests/operator/app/saved_objects.h"

#include "operator/api/names.h"

namespace quorate::op::app {

SavedObjects SaveObjects(const Scene& scene) {
  namespace resources = kube::resources;
  SavedObjects saved;
  for (const kube::Resource& resource :
       {resources::kPersistentVolumeClaims, resources::kSecrets, resources::kPods,
        resources::kEtcdBackups, resources::kEtcdBackupSchedules, resources::kEtcdBackupStores,
        resources::kEtcdClusters, resources::kEtcdFleets, resources::kEtcdMembers,
        resources::kEtcdRestores, resources::kEtcdRoles, resources::kEtcdTasks,
        resources::kEtcdUsers, resources::kNetworkPolicies, resources::kPodDisruptionBudgets,
        resources::kServices}) {
    for (kube::Json& object : scene.api.All(resource, "default")) {
      const std::string phase = kube::Text(object, "/status/phase");
      const bool is_pod = resource == resources::kPods;
      const bool finished = is_pod && (phase == "Succeeded" || phase == "Failed");
      if (kube::IsDeleting(object) || finished || phase == "Lost") continue;
      object.erase("status");
      for (const char* field : {"uid", "resourceVersion", "generation", "ownerReferences"}) {
        object["metadata"].erase(field);
      }
      if (is_pod) object["spec"].erase("nodeName");
      // The simulated API server adds a PVC's finalizer even if it is there.
      if (resource == resources::kPersistentVolumeClaims) object["metadata"].erase("finalizers");
      saved.push_back({resource, std::move(object)});
    }
  }
  return saved;
}

void RemoveObjects(Scene& scene, const SavedObjects& objects) {
  namespace resources = kube::resources;
  for (const auto& [resource, object] : objects) {
    if (resource == resources::kPods || resource == resources::kPersistentVolumeClaims) {
      const std::string pod = resource == resources::kPods ? kube::Name(object)
                                                           : kube::Label(object, api::kLabelMember);
      scene.servers().Stop(kube::Uid(scene.Get(resources::kPods, pod)));
      scene.api.Remove(resources::kPods, {"default", pod});
    }
    scene.api.Remove(resource, kube::RefOf(object));
  }
}

void RestoreObjects(Scene& scene, const SavedObjects& objects) {
  for (const auto& [resource, object] : objects) {
    if (scene.api.Find(resource, kube::RefOf(object)) == nullptr) scene.api.Put(resource, object);
  }
}

}  // namespace quorate::op::app
