#include "operator/controllers/inherited_metadata.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/served_cluster.h"
#include "operator/kube/find_object.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::controllers {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr const char* kAnnotationInherited = "quorate.dev/inherited";

// The merge patch for the object's metadata; null if it needs none.
Json InheritancePatch(const std::optional<api::InheritedMetadata>& inherited, const Json& object) {
  const std::string recorded = kube::Annotation(object, kAnnotationInherited);
  Json patch;
  if (!inherited && recorded.empty()) return patch;
  const Json before = ParseJson(recorded);
  Json record;
  const auto inherit = [&](const std::string& map, const api::Labels& wanted) {
    const api::Labels current = kube::TextMap(object, "/metadata/" + map);
    api::Labels own = current;
    for (const auto& [key, value] : kube::TextMap(before, "/" + map)) {
      if (!own.contains(key) || own[key] != value) continue;
      own.erase(key);
      if (!wanted.contains(key)) patch[map][key] = nullptr;
    }
    for (const auto& [key, value] : wanted) {
      if (own.contains(key) || api::IsReservedKey(key)) continue;
      record[map][key] = value;
      if (!current.contains(key) || current.at(key) != value) patch[map][key] = value;
    }
  };
  const auto wanted = inherited.value_or(api::InheritedMetadata());
  inherit("labels", wanted.labels);
  inherit("annotations", wanted.annotations);
  const std::string text = record.is_null() ? "" : DumpJson(record);
  if (text != recorded)
    patch["annotations"][kAnnotationInherited] = text.empty() ? Json() : Json(text);
  return patch;
}

// Once the object's cluster is gone, its retained PVCs still show what they have inherited.
Result<std::optional<api::InheritedMetadata>> FindInheritance(kube::Reader& cached,
                                                              const Json& object) {
  if (const auto cluster = TRY(FindServedCluster(cached, object)))
    return cluster->spec.inherited_metadata;
  const std::string name = kube::Label(object, api::kLabelCluster);
  std::optional<api::InheritedMetadata> inherited;
  if (name.empty()) return inherited;
  const auto claims = TRY(cached.List(resources::kPersistentVolumeClaims, kube::Namespace(object),
                                      std::string(api::kLabelCluster) + "=" + name));
  if (claims.empty()) return inherited;
  const Json record = ParseJson(kube::Annotation(*claims.front(), kAnnotationInherited));
  inherited = {.labels = kube::TextMap(record, "/labels"),
               .annotations = kube::TextMap(record, "/annotations")};
  return inherited;
}

Status UpdateUnwatched(kube::Client& live, const api::EtcdCluster& cluster,
                       const kube::Resource& resource, const std::string& name) {
  auto object = TRY(kube::FindObject(live, resource, {cluster.meta.namespace_name, name}));
  if (!object || kube::Label(*object, api::kLabelManagedBy) != api::kManagedBy) return {};
  const Json patch = InheritancePatch(cluster.spec.inherited_metadata, *object);
  if (patch.is_null()) return {};
  (*object)["metadata"].merge_patch(patch);
  TRY(live.Update(resource, *object));
  return {};
}

Status UpdateSecretsAndPolicy(kube::Client& live, kube::Reader& cached,
                              const api::EtcdCluster& cluster) {
  const std::string& name = cluster.meta.name;
  std::vector<std::string> secrets = pki::RetainedSecretNames(name);
  secrets.push_back(api::MembersSecretName(name));
  secrets.push_back(api::ConnectionSecretName(name));
  for (const auto& user : TRY(cached.ListByField(resources::kEtcdUsers, cluster.meta.namespace_name,
                                                 kClusterRefField, name))) {
    secrets.push_back(api::ConnectionSecretName(kube::Name(*user)));
  }
  for (const std::string& secret : secrets) {
    TRY(UpdateUnwatched(live, cluster, resources::kSecrets, secret));
  }
  return UpdateUnwatched(live, cluster, resources::kNetworkPolicies, name);
}

}  // namespace

Status InheritMetadata(kube::Reader& cached, Json& object) {
  const auto inherited = TRY(FindInheritance(cached, object));
  const Json patch = InheritancePatch(inherited, object);
  if (!patch.is_null()) object["metadata"].merge_patch(patch);
  return {};
}

Status UpdateInheritedMetadata(kube::Client& live, kube::Reader& cached,
                               const api::EtcdCluster& cluster) {
  bool has_begun = false;
  for (const auto& [resource, label] :
       {std::pair(resources::kPersistentVolumeClaims, api::kLabelCluster),
        {resources::kEtcdMembers, api::kLabelCluster},
        {resources::kServices, api::kLabelCluster},
        {resources::kPodDisruptionBudgets, api::kLabelCluster},
        {resources::kPods, api::kLabelCluster},
        {resources::kPods, api::kLabelArchive}}) {
    const std::string selector = std::string(label) + "=" + cluster.meta.name;
    for (const auto& object : TRY(cached.List(resource, cluster.meta.namespace_name, selector))) {
      Json patch = InheritancePatch(cluster.spec.inherited_metadata, *object);
      if (patch.is_null() || kube::IsDeleting(*object)) continue;
      // These go first, because only an outdated object in the cache causes another attempt.
      if (!std::exchange(has_begun, true)) TRY(UpdateSecretsAndPolicy(live, cached, cluster));
      patch["resourceVersion"] = kube::ResourceVersion(*object);
      TRY(live.Patch(resource, kube::RefOf(*object), kube::PatchType::kMerge, {{"metadata", patch}},
                     {}));
    }
  }
  return {};
}

}  // namespace quorate::op::controllers
