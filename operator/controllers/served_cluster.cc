#include "operator/controllers/served_cluster.h"

#include <string>
#include <utility>

#include "operator/api/names.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/listing.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers {
namespace {

namespace resources = kube::resources;
using MaybeObject = std::optional<kube::Json>;

Result<MaybeObject> FindClusterOfStore(kube::Reader& cached, const kube::ObjectRef& store) {
  for (const kube::Resource& resource :
       {resources::kEtcdBackupSchedules, resources::kEtcdBackups}) {
    for (const auto& user :
         TRY(cached.ListByField(resource, store.ns, "/spec/storeRef/name", store.name))) {
      const std::string name = kube::Text(*user, kClusterRefField);
      if (name.empty()) continue;
      auto cluster = TRY(kube::FindObject(cached, resources::kEtcdClusters, {store.ns, name}));
      if (cluster) return cluster;
    }
  }
  const auto clusters = TRY(cached.List(resources::kEtcdClusters, store.ns, ""));
  if (clusters.empty()) return MaybeObject();
  return std::make_optional(*clusters.front());
}

Result<MaybeObject> FindOwner(kube::Reader& cached, const kube::Json& object) {
  const std::string kind = kube::Text(object, "/metadata/ownerReferences/0/kind");
  const std::string name = kube::Text(object, "/metadata/ownerReferences/0/name");
  for (const kube::Resource& resource :
       {resources::kEtcdClusters, resources::kEtcdBackups, resources::kEtcdBackupStores,
        resources::kEtcdRestores, resources::kEtcdUsers}) {
    if (resource.kind == kind)
      return kube::FindObject(cached, resource, {kube::Namespace(object), name});
  }
  return MaybeObject();
}

Result<MaybeObject> FindNamedCluster(kube::Reader& cached, const kube::Json& object) {
  const std::string kind = kube::Text(object, "/kind");
  if (kind == resources::kEtcdClusters.kind) return std::make_optional(object);
  if (kind == resources::kEtcdBackupStores.kind)
    return FindClusterOfStore(cached, kube::RefOf(object));
  std::string name = kube::Text(object, kClusterRefField);
  if (name.empty()) name = kube::Label(object, api::kLabelCluster);
  if (name.empty()) return MaybeObject();
  return kube::FindObject(cached, resources::kEtcdClusters, {kube::Namespace(object), name});
}

}  // namespace

Result<std::optional<api::EtcdCluster>> FindServedCluster(kube::Reader& cached,
                                                          const kube::Json& object) {
  MaybeObject found = TRY(FindNamedCluster(cached, object));
  if (!found) {
    if (const MaybeObject owner = TRY(FindOwner(cached, object)))
      found = TRY(FindNamedCluster(cached, *owner));
  }
  if (!found) return std::optional<api::EtcdCluster>();
  auto cluster = ReadCluster(cached, *found);
  return cluster.ok() ? std::make_optional(*std::move(cluster)) : std::nullopt;
}

}  // namespace quorate::op::controllers
