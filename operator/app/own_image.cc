#include "operator/app/own_image.h"

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/api/pod_overrides.h"
#include "operator/kube/find_object.h"

namespace quorate::op::app {

using kube::Json;

OwnImage OwnImageOf(const Json& operator_pod) {
  OwnImage own;
  const Json spec = operator_pod.value("spec", Json::object());
  for (const Json& container : spec.value("containers", Json::array())) {
    if (kube::Text(container, "/name") == "operator")
      own.reference = kube::Text(container, "/image");
  }
  for (const Json& secret : spec.value("imagePullSecrets", Json::array())) {
    own.pull_secrets.push_back(kube::Text(secret, "/name"));
  }
  std::erase(own.pull_secrets, "");
  return own;
}

Status UseOwnImage(const OwnImage& own, const std::string& default_repository, kube::Reader& live,
                   Json& pod) {
  if (own.reference.empty() || !pod.contains("spec")) return {};
  const std::string release = api::RepositoryOf(own.reference) + ":" + QUORATE_VERSION;
  bool needs_secrets = false;
  for (const char* list : {"initContainers", "containers"}) {
    if (!pod["spec"].contains(list)) continue;
    for (Json& container : pod["spec"][list]) {
      const std::string image = kube::Text(container, "/image");
      needs_secrets |= api::RepositoryOf(image) == default_repository;
      if (image != release || image == own.reference) continue;
      container["image"] = own.reference;
      if (kube::Text(container, "/name") == "server") {
        pod["metadata"]["annotations"][std::string(api::kAnnotationImageAlias)] = release;
      }
    }
  }
  if (!needs_secrets) return {};
  // Naming a Secret that is missing would do harm: a pod that names any gets none from its
  // ServiceAccount.
  for (const std::string& name : own.pull_secrets) {
    if (!TRY(kube::FindObject(live, kube::resources::kSecrets, {kube::Namespace(pod), name})))
      continue;
    api::MergePodSpec(pod["spec"], {{"imagePullSecrets", Json::array({{{"name", name}}})}});
  }
  return {};
}

}  // namespace quorate::op::app
