#include "tests/operator/disasters/manifests.h"

#include <utility>

#include "foundation/base/check.h"
#include "tests/operator/disasters/data_model.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

Manifests MakeManifests(const DrillOptions& options) {
  Manifests manifests;
  const auto add = [&](const kube::Resource& resource, const std::string& name, Json spec) {
    manifests.push_back(kube::MakeObject(resource, {"", name}));
    manifests.back()["spec"] = std::move(spec);
  };
  Json stores = {{"storeRef", RefTo(kFirstStore)}};
  if (options.copies) stores["copyStoreRef"] = RefTo(kSecondStore);

  Json cluster = {{"replicas", options.replicas}, {"version", options.version}};
  cluster["resources"]["requests"]["cpu"] = "1";
  cluster["storage"]["reclaim"]["onScaleDown"] = "Retain";
  if (options.archives) cluster["archive"] = stores;
  if (options.continues) cluster["bootstrap"] = ContinueFrom(kFirstStore, "");
  if (options.authenticates) {
    cluster["auth"]["enabled"] = true;
  } else {
    cluster["tls"]["mode"] = "None";
  }
  add(resources::kEtcdClusters, "a", cluster);

  for (const Json& ref : stores) {
    Json store = {{"pvc", {{"claimName", ref["name"]}, {"subPath", ref["name"]}}}};
    if (options.encrypts) store["encryption"] = {{"secretRef", RefTo("keys")}, {"key", "key"}};
    add(resources::kEtcdBackupStores, kube::Text(ref, "/name"), store);
  }
  Json schedule = {{"clusterRef", RefTo("a")}, {"schedule", "* * * * *"}};
  schedule["retention"]["keepLast"] = kKeptBackups;
  schedule.update(stores);
  add(resources::kEtcdBackupSchedules, kSchedule, schedule);
  if (options.authenticates) {
    add(resources::kEtcdRoles, kUser,
        {{"clusterRef", RefTo("a")}, {"permissions", {{{"type", "ReadWrite"}, {"prefix", "k"}}}}});
    add(resources::kEtcdUsers, kUser, {{"clusterRef", RefTo("a")}, {"roles", {kUser}}});
  }
  return manifests;
}

const kube::Resource& ResourceOf(const Json& manifest) {
  const std::string kind = kube::Text(manifest, "/kind");
  for (const kube::Resource* resource :
       {&resources::kEtcdBackupStores, &resources::kEtcdBackupSchedules, &resources::kEtcdRoles,
        &resources::kEtcdUsers, &resources::kSecrets, &resources::kPersistentVolumeClaims}) {
    if (kind == resource->kind) return *resource;
  }
  CHECK(kind == resources::kEtcdClusters.kind);
  return resources::kEtcdClusters;
}

Json ContinueFrom(const std::string& store, const std::string& path) {
  Json bootstrap = {{"continueFrom", {{"storeRef", RefTo(store)}}}};
  if (!path.empty()) bootstrap["continueFrom"]["path"] = path;
  return bootstrap;
}

Json RefTo(const std::string& name) {
  return {{"name", name}};
}

}  // namespace quorate::op::disasters
