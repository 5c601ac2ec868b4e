#include "operator/controllers/cluster/volume_protection.h"

#include <string>

#include "operator/api/names.h"
#include "operator/kube/api_error.h"

namespace quorate::op::controllers::cluster {

Status ProtectVolumes(kube::Client& live, kube::Reader& cached, const kube::ObjectRef& cluster) {
  const kube::Resource& claims = kube::resources::kPersistentVolumeClaims;
  const std::string selector = std::string(api::kLabelCluster) + "=" + cluster.name + "," +
                               std::string(api::kLabelComponent) + "=member";
  for (const kube::ObjectPtr& claim : TRY(cached.List(claims, cluster.ns, selector))) {
    api::Labels missing = api::VolumeAnnotations(cluster.ns);
    std::erase_if(missing, [&](const auto& annotation) {
      return !kube::Annotation(*claim, annotation.first).empty();
    });
    if (missing.empty() || kube::IsDeleting(*claim)) continue;
    kube::Json patch;
    patch["metadata"]["resourceVersion"] = kube::ResourceVersion(*claim);
    patch["metadata"]["annotations"] = missing;
    const auto patched =
        live.Patch(claims, kube::RefOf(*claim), kube::PatchType::kMerge, patch, {});
    // A change to the PVC triggers a watch event, which causes a retry.
    if (patched.ok() || kube::IsNotFound(patched.error()) || kube::IsConflict(patched.error())) {
      continue;
    }
    return patched.error();
  }
  return {};
}

}  // namespace quorate::op::controllers::cluster
