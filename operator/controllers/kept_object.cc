#include "operator/controllers/kept_object.h"

#include <algorithm>
#include <optional>
#include <set>

#include "foundation/base/json_text.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers {
namespace {

// On an EtcdCluster, the chart writes {"objects": ["KIND/NAME", ...]}. On an object that has been
// in that list, the operator writes CLUSTER/NAME, which does not fit a copy with another name.
constexpr const char* kAnnotationRelease = "helm.quorate.dev/release";

// Somebody who keeps one object by hand sets the annotation of one tool only.
bool IsKeptByChart(const api::ObjectMeta& meta) {
  return meta.annotations.contains("helm.sh/resource-policy") &&
         meta.annotations.contains("kustomize.toolkit.fluxcd.io/prune");
}

std::optional<std::set<std::string>> ListedObjects(const kube::Json& cluster) {
  const kube::Json release = ParseJson(kube::Annotation(cluster, kAnnotationRelease));
  const kube::Json* list = kube::Find(release, "/objects");
  if (list == nullptr || !list->is_array()) return std::nullopt;
  std::set<std::string> entries;
  for (const kube::Json& entry : *list) {
    if (!entry.is_string()) return std::nullopt;
    entries.insert(entry.get<std::string>());
  }
  return entries;
}

// The cached cluster can be older than the object's mark, for example after a restart.
Status DeleteUnlisted(kube::Client& live, runtime::EventRecorder& events,
                      const kube::Resource& resource, const api::ObjectMeta& meta,
                      const std::string& cluster) {
  const std::string entry = std::string(resource.kind) + "/" + meta.name;
  const auto owner = TRY(live.Get(kube::resources::kEtcdClusters, {meta.namespace_name, cluster}));
  const auto list = ListedObjects(owner);
  if (!list || list->contains(entry)) return {};
  TRY(live.Delete(resource, {meta.namespace_name, meta.name},
                  {.uid = meta.uid, .resource_version = meta.resource_version}));
  events.Record(owner, runtime::EventType::kNormal, "Pruned", "Prune",
                "deleted " + entry + ", because it was removed from the chart's values");
  return {};
}

}  // namespace

bool ListsNoUsers(const kube::Json& cluster) {
  const auto list = ListedObjects(cluster);
  return list && std::ranges::none_of(*list, [](const std::string& entry) {
           return entry.starts_with("EtcdUser/");
         });
}

Result<bool> SyncKeptObject(kube::Client& live, kube::Reader& cached,
                            runtime::EventRecorder& events, const kube::Resource& resource,
                            const api::ObjectMeta& meta, const std::string& cluster) {
  if (!IsKeptByChart(meta) || meta.deleted || cluster.empty()) return false;
  const kube::ObjectRef ref{meta.namespace_name, meta.name};
  const auto object = TRY(kube::FindObject(cached, resource, ref));
  const auto owner =
      TRY(kube::FindObject(cached, kube::resources::kEtcdClusters, {ref.ns, cluster}));
  if (!object || !owner) return false;
  const auto list = ListedObjects(*owner);
  if (!list) return false;

  const std::string entry = std::string(resource.kind) + "/" + ref.name;
  const std::string mark = cluster + "/" + ref.name;
  const bool is_listed = list->contains(entry);
  const bool was_listed = kube::Annotation(*object, kAnnotationRelease) == mark;
  const auto warn = [&](const std::string& note) {
    events.Record(*object, runtime::EventType::kWarning, "NotRemoved", "Prune", note);
    return false;
  };
  if (is_listed && was_listed) return false;
  // The chart keeps nothing of an unprotected release, so those annotations are the user's own.
  const kube::Json* protection = kube::Find(*owner, "/spec/deletionProtection");
  if (is_listed && (protection == nullptr || *protection != true)) return false;
  if (!is_listed && !was_listed) {
    if (resource != kube::resources::kEtcdUsers || !meta.labels.contains("helm.sh/chart"))
      return false;
    return warn("the release of EtcdCluster " + cluster +
                " does not list this user; if you have removed it, delete it with kubectl");
  }
  Status written;
  if (is_listed) {
    kube::Json patch;
    patch["metadata"]["annotations"][kAnnotationRelease] = mark;
    const auto patched = live.Patch(resource, ref, kube::PatchType::kMerge, patch, {});
    if (!patched.ok()) written = patched.error();
  } else {
    written = DeleteUnlisted(live, events, resource, meta, cluster);
  }
  if (written.ok() || kube::IsNotFound(written.error())) return true;
  const kube::Reason reason = kube::ReasonOf(written.error());
  if (reason != kube::Reason::kForbidden && reason != kube::Reason::kInvalid)
    return written.error();
  return warn(
      "after removing this object from its release, delete it with kubectl, because the "
      "operator cannot: " +
      written.error().message);
}

}  // namespace quorate::op::controllers
