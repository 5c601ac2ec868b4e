#include "operator/app/register.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/json_text.h"
#include "foundation/base/mutex.h"
#include "operator/api/names.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/restorable_facts.h"
#include "operator/controllers/cluster/cluster_stores.h"
#include "operator/controllers/listing.h"
#include "operator/model/backup_tracking.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using kube::ObjectRef;
using runtime::Controller;
using runtime::ControlLoops;
namespace resources = kube::resources;

std::vector<ObjectRef> Itself(const Json& object) {
  return {kube::RefOf(object)};
}

// The object in the same namespace that a text field names; none if the field is empty.
ControlLoops::Map Named(const std::string& pointer) {
  return [pointer](const Json& object) {
    const std::string name = kube::Text(object, pointer);
    if (name.empty()) return std::vector<ObjectRef>();
    return std::vector<ObjectRef>{{kube::Namespace(object), name}};
  };
}

ControlLoops::Map Labelled(std::string_view label) {
  return [key = std::string(label)](const Json& object) {
    const std::string name = kube::Label(object, key);
    if (name.empty()) return std::vector<ObjectRef>();
    return std::vector<ObjectRef>{{kube::Namespace(object), name}};
  };
}

bool IsAny(const Json& /*object*/) {
  return true;
}

// Whether the EtcdBackup, its trial restore or its copy may wait for a cluster or a store. Most
// EtcdBackups are old and wait for nothing, and their controller makes requests for each one.
bool IsUnfinished(const Json& backup) {
  const auto goes_on = [&](const char* pointer) {
    const std::string phase = kube::Text(backup, pointer);
    return phase == "Pending" || phase == "Running";
  };
  const bool is_new = kube::Text(backup, "/status/phase").empty();
  return is_new || kube::IsDeleting(backup) || goes_on("/status/phase") ||
         goes_on("/status/verification/phase") || goes_on("/status/copy/phase");
}

// The objects of a kind, in the same namespace, whose field names the changed object, and for which
// `waits` is true.
ControlLoops::Map NamedBy(kube::Reader& reader, const kube::Resource& resource,
                          const std::string& pointer, bool (*waits)(const Json&) = IsAny) {
  return [&reader, resource, pointer, waits](const Json& object) {
    std::vector<ObjectRef> refs;
    const auto all =
        reader.ListByField(resource, kube::Namespace(object), pointer, kube::Name(object));
    if (!all.ok()) return refs;
    for (const kube::ObjectPtr& one : *all) {
      if (waits(*one)) refs.push_back(kube::RefOf(*one));
    }
    return refs;
  };
}

// All EtcdBackups of a store whose spec or keys have changed. Its status also changes with every
// backup, which does not concern the others.
ControlLoops::Map BackupsOfChangedStore(kube::Reader& reader) {
  struct Seen {
    Mutex mutex;
    std::map<ObjectRef, std::string> stores QUORATE_GUARDED_BY(mutex);
  };
  return [all = NamedBy(reader, resources::kEtcdBackups, "/spec/storeRef/name"),
          seen = std::make_shared<Seen>()](const Json& store) {
    std::string state = kube::Uid(store);
    for (const char* pointer : {"/metadata/generation", "/status/keys"}) {
      if (const Json* part = kube::Find(store, pointer)) state += DumpJson(*part);
    }
    Seen& known = *seen;
    const MutexLock lock(known.mutex);
    const bool is_same = std::exchange(known.stores[kube::RefOf(store)], state) == state;
    return is_same ? std::vector<ObjectRef>() : all(store);
  };
}

// Every EtcdBackup in the namespace of an EtcdRestore that has found damage.
ControlLoops::Map BackupsBesideDamage(kube::Reader& reader) {
  return [&reader](const Json& restore) {
    std::vector<ObjectRef> refs;
    if (!controllers::backup::HasFailedForDamage(restore)) return refs;
    const auto backups = reader.List(resources::kEtcdBackups, kube::Namespace(restore), "");
    if (!backups.ok()) return refs;
    for (const kube::ObjectPtr& backup : *backups) refs.push_back(kube::RefOf(*backup));
    return refs;
  };
}

// The EtcdBackupSchedules that make backups of the changed cluster.
ControlLoops::Map SchedulesOf(kube::Reader& reader) {
  return [&reader](const Json& object) {
    std::vector<ObjectRef> refs;
    api::EtcdCluster cluster;
    cluster.meta.name = kube::Name(object);
    cluster.meta.labels = kube::TextMap(object, "/metadata/labels");
    cluster.meta.namespace_name = kube::Namespace(object);
    const auto all = controllers::backup::ListSchedulesOf(reader, cluster);
    if (!all.ok()) return refs;
    for (const api::EtcdBackupSchedule& one : *all) {
      refs.push_back({kube::Namespace(object), one.meta.name});
    }
    return refs;
  };
}

// The clusters that the changed EtcdBackupSchedule makes backups of.
ControlLoops::Map ScheduledClusters(kube::Reader& reader) {
  return [&reader](const Json& object) {
    std::vector<ObjectRef> refs;
    const auto schedule = api::FromJson<api::EtcdBackupSchedule>(object);
    if (!schedule.ok()) return refs;
    if (!schedule->spec.cluster_selector) {
      refs.push_back({kube::Namespace(object), schedule->spec.cluster_ref.name});
      return refs;
    }
    const auto all = controllers::ListObjects<api::EtcdCluster>(reader, resources::kEtcdClusters,
                                                                kube::Namespace(object));
    if (!all.ok()) return refs;
    for (const api::EtcdCluster& one : *all) {
      if (backup_plan::Selects(schedule->spec, one))
        refs.push_back({kube::Namespace(object), one.meta.name});
    }
    return refs;
  };
}

// The EtcdUsers that have the changed EtcdRole.
ControlLoops::Map UsersWithRole(kube::Reader& reader) {
  return [&reader](const Json& role) {
    std::vector<ObjectRef> refs;
    const auto users = reader.List(resources::kEtcdUsers, kube::Namespace(role), "");
    if (!users.ok()) return refs;
    for (const kube::ObjectPtr& user : *users) {
      const Json* roles = kube::Find(*user, "/spec/roles");
      if (roles == nullptr || !roles->is_array()) continue;
      if (std::ranges::find(*roles, Json(kube::Name(role))) != roles->end()) {
        refs.push_back(kube::RefOf(*user));
      }
    }
    return refs;
  };
}

// The EtcdFleets that a change of a cluster, a fleet or a Namespace can concern: all of its
// namespace, and all cross-namespace fleets. A cluster may have left one.
ControlLoops::Map FleetsOver(ControlLoops& loops) {
  return [&loops](const Json& changed) {
    kube::Reader& reader = loops.caches();
    std::vector<ObjectRef> refs;
    const std::string own = kube::Namespace(changed);
    for (const std::string& ns : {own, std::string(reader.own_namespace())}) {
      if (ns.empty()) continue;
      const auto fleets = reader.List(resources::kEtcdFleets, ns, "");
      if (!fleets.ok()) continue;
      for (const kube::ObjectPtr& fleet : *fleets) {
        if ((ns == own && loops.IsWatched(ns)) ||
            kube::Find(*fleet, "/spec/namespaceSelector") != nullptr)
          refs.push_back(kube::RefOf(*fleet));
      }
    }
    return refs;
  };
}

// The clusters whose turn it is, and those whose spec was refused. All others look at the changed
// EtcdFleet within --poll-period.
ControlLoops::Map ClustersThatWaitFor(kube::Reader& reader) {
  return [&reader](const Json& fleet) {
    std::vector<ObjectRef> refs;
    const bool crosses = kube::Find(fleet, "/spec/namespaceSelector") != nullptr;
    if (crosses && kube::Namespace(fleet) != reader.own_namespace()) return refs;
    for (const Json& entry : fleet.value("/status/updating"_json_pointer, Json::array())) {
      const auto name = entry.get<std::string>();
      const std::size_t slash = crosses ? name.find('/') : std::string::npos;
      refs.push_back(slash == std::string::npos
                         ? ObjectRef{kube::Namespace(fleet), name}
                         : ObjectRef{name.substr(0, slash), name.substr(slash + 1)});
    }
    const auto refused =
        reader.ListByField(resources::kEtcdClusters, crosses ? "" : kube::Namespace(fleet),
                           "/status/phase", "InvalidSpec");
    if (!refused.ok()) return refs;
    for (const kube::ObjectPtr& cluster : *refused) refs.push_back(kube::RefOf(*cluster));
    return refs;
  };
}

// The object of this kind that the changed one belongs to.
ControlLoops::Map OwnerOf(const kube::Resource& resource) {
  return [kind = std::string(resource.kind)](const Json& owned) {
    std::vector<ObjectRef> refs;
    const Json* const owners = kube::Find(owned, "/metadata/ownerReferences");
    if (owners == nullptr || !owners->is_array()) return refs;
    for (const Json& owner : *owners) {
      if (kube::Text(owner, "/kind") != kind) continue;
      refs.push_back({kube::Namespace(owned), kube::Text(owner, "/name")});
    }
    return refs;
  };
}

// The clusters that have a pod on the changed node.
ControlLoops::Map ClustersOnNode(kube::Reader& reader) {
  return [&reader](const Json& node) {
    std::vector<ObjectRef> refs;
    const auto pods = reader.ListByField(resources::kPods, "", "/spec/nodeName", kube::Name(node));
    if (!pods.ok()) return refs;
    for (const kube::ObjectPtr& pod : *pods) {
      const std::string cluster = kube::Label(*pod, api::kLabelCluster);
      if (cluster.empty()) continue;
      const ObjectRef ref{kube::Namespace(*pod), cluster};
      if (std::ranges::find(refs, ref) == refs.end()) refs.push_back(ref);
    }
    return refs;
  };
}

void RegisterStrandedPods(ControlLoops& loops, const Controllers& controllers) {
  kube::Reader& cached = loops.caches();
  Controller& stranded = loops.AddController("stranded-pod", controllers.stranded_pod);
  loops.Watch(resources::kPods, OwnSelector(), stranded, [&cached](const Json& pod) {
    return controllers::backup::IsStrandedPod(cached, pod) ? Itself(pod) : std::vector<ObjectRef>();
  });
  loops.Watch(resources::kNodes, "", stranded, [&cached](const Json& node) {
    std::vector<ObjectRef> refs;
    const auto pods = cached.ListByField(resources::kPods, "", "/spec/nodeName", kube::Name(node));
    if (!pods.ok()) return refs;
    for (const kube::ObjectPtr& pod : *pods) {
      if (controllers::backup::IsStrandedPod(cached, *pod)) refs.push_back(kube::RefOf(*pod));
    }
    return refs;
  });
}

void RegisterTracking(ControlLoops& loops, const Controllers& controllers) {
  Controller& tracking = loops.AddController("tracking", controllers.tracking);
  loops.Watch(resources::kEtcdClusters, "", tracking, Itself);
  loops.Watch(resources::kPods, OwnSelector(), tracking, Labelled(model::kTrackedBackups));
  loops.Watch(resources::kEtcdBackups, "", tracking, Named("/spec/clusterRef/name"));
  loops.Watch(resources::kEtcdBackupSchedules, "", tracking, ScheduledClusters(loops.caches()));
}

void RegisterWaits(ControlLoops& loops, const Controllers& controllers) {
  Controller& waits = loops.AddController("waiting", controllers.waits);
  for (const kube::Resource& resource : controllers::kWaitingKinds) {
    const bool is_pod = resource == resources::kPods;
    loops.Watch(resource, is_pod ? OwnSelector() : "", waits, [resource](const Json& object) {
      return std::vector{controllers::WaitReporter::KeyOf(resource, object)};
    });
  }
}

void RegisterAccess(ControlLoops& loops, const Controllers& controllers) {
  kube::Reader& cached = loops.caches();
  Controller& authentication = loops.AddController("authentication", controllers.authentication);
  Controller& role = loops.AddController("role", controllers.role);
  Controller& user = loops.AddController("user", controllers.user);
  loops.Watch(resources::kEtcdClusters, "", authentication, Itself);
  loops.Watch(resources::kEtcdRoles, "", role, Itself);
  loops.Watch(resources::kEtcdUsers, "", user, Itself);
  // Roles and users that wait for a cluster, and users that wait for a role, go on when it changes.
  loops.Watch(resources::kEtcdClusters, "", role,
              NamedBy(cached, resources::kEtcdRoles, "/spec/clusterRef/name"));
  loops.Watch(resources::kEtcdClusters, "", user,
              NamedBy(cached, resources::kEtcdUsers, "/spec/clusterRef/name"));
  loops.Watch(resources::kEtcdRoles, "", user, UsersWithRole(cached));
  loops.MarkOptional(resources::kEtcdRoles);
  loops.MarkOptional(resources::kEtcdUsers);
}

void RegisterFleets(ControlLoops& loops, Controller& cluster, const Controllers& controllers) {
  kube::Reader& cached = loops.caches();
  Controller& fleet = loops.AddController("fleet", controllers.fleet);
  loops.Watch(resources::kEtcdFleets, "", cluster, ClustersThatWaitFor(cached));
  for (const kube::Resource& resource :
       {resources::kEtcdFleets, resources::kEtcdClusters, resources::kNamespaces})
    loops.Watch(resource, "", fleet, FleetsOver(loops));
  loops.MarkOptional(resources::kEtcdFleets);
  loops.WatchOwnNamespace(resources::kEtcdFleets);
  loops.AllowForbidden(resources::kNamespaces);
}

// The controllers of EtcdTasks, EtcdRestores, archives, base backups and stored manifests.
void RegisterErrands(ControlLoops& loops, const Controllers& controllers) {
  kube::Reader& cached = loops.caches();
  Controller& archive = loops.AddController("archive", controllers.archive);
  Controller& restore = loops.AddController("restore", controllers.restore);
  Controller& task = loops.AddController("task", controllers.task);
  loops.Watch(resources::kEtcdClusters, "", archive, Itself);
  loops.Watch(resources::kPods, OwnSelector(), archive, Labelled(api::kLabelArchive));
  Controller& base_backup = loops.AddController("base-backup", controllers.base_backup);
  loops.Watch(resources::kEtcdClusters, "", base_backup, Itself);
  loops.Watch(resources::kPods, OwnSelector(), base_backup, Labelled(api::kLabelArchive));
  Controller& manifests = loops.AddController("manifests", controllers.manifests);
  loops.Watch(resources::kEtcdClusters, "", manifests, Itself);
  loops.Watch(resources::kPods, OwnSelector(), manifests,
              Labelled(controllers::backup::kLabelStoresManifests));
  loops.Watch(resources::kEtcdRestores, "", restore, Itself);
  loops.Watch(resources::kEtcdBackups, "", restore,
              NamedBy(cached, resources::kEtcdRestores, "/status/safetyBackup"));
  loops.Watch(resources::kPods, OwnSelector(), restore, OwnerOf(resources::kEtcdRestores));
  loops.Watch(resources::kEtcdClusters, "", restore,
              NamedBy(cached, resources::kEtcdRestores, "/spec/clusterRef/name"));
  loops.Watch(resources::kEtcdTasks, "", task, Itself);
  loops.Watch(resources::kEtcdClusters, "", task,
              NamedBy(cached, resources::kEtcdTasks, "/spec/clusterRef/name"));
  // The operator may be newer than its chart and the CustomResourceDefinitions. The clusters that
  // exist need it all the same.
  loops.MarkOptional(resources::kEtcdRestores);
  loops.MarkOptional(resources::kEtcdTasks);
}

}  // namespace

std::string OwnSelector() {
  return std::string(api::kLabelManagedBy) + "=" + std::string(api::kManagedBy);
}

void Register(ControlLoops& loops, const Controllers& controllers) {
  kube::Reader& cached = loops.caches();
  Controller& cluster = loops.AddController("cluster", controllers.cluster);
  Controller& backup = loops.AddController("backup", controllers.backup);
  Controller& schedule = loops.AddController("schedule", controllers.schedule);
  Controller& store = loops.AddController("store", controllers.store);

  loops.Watch(resources::kEtcdClusters, "", cluster, Itself);
  loops.Watch(resources::kEtcdMembers, "", cluster, Named("/spec/clusterName"));
  for (const kube::Resource& resource :
       {resources::kPods, resources::kPersistentVolumeClaims, resources::kServices}) {
    loops.Watch(resource, OwnSelector(), cluster, Labelled(api::kLabelCluster));
  }
  loops.Watch(resources::kPods, OwnSelector(), cluster,
              Labelled(controllers::cluster::kLabelResolves));
  // Also those of others, which may select the members.
  loops.Watch(resources::kPodDisruptionBudgets, "", cluster, Labelled(api::kLabelCluster));
  loops.Watch(resources::kNodes, "", cluster, ClustersOnNode(cached));
  loops.AllowForbidden(resources::kNodes);
  loops.Watch(resources::kEtcdTasks, "", cluster, Named("/spec/clusterRef/name"));

  loops.Watch(resources::kEtcdBackups, "", backup, Itself);
  loops.Watch(resources::kPods, OwnSelector(), backup, Labelled(api::kLabelBackup));
  loops.Watch(resources::kEtcdBackups, "", cluster, Named("/spec/clusterRef/name"));
  loops.Watch(resources::kEtcdBackups, "", store, Named("/spec/storeRef/name"));
  loops.Watch(resources::kEtcdBackups, "", store, Named("/spec/copyStoreRef/name"));
  loops.Watch(resources::kEtcdBackups, "", schedule, Labelled(api::kLabelSchedule));
  // A waiting backup waits for changes of these objects.
  loops.Watch(resources::kEtcdClusters, "", backup,
              NamedBy(cached, resources::kEtcdBackups, "/spec/clusterRef/name", IsUnfinished));
  loops.Watch(resources::kEtcdClusters, "", schedule, SchedulesOf(cached));
  loops.Watch(resources::kEtcdBackupStores, "", backup,
              NamedBy(cached, resources::kEtcdBackups, "/spec/storeRef/name", IsUnfinished));
  loops.Watch(resources::kEtcdBackupStores, "", backup,
              NamedBy(cached, resources::kEtcdBackups, "/spec/copyStoreRef/name", IsUnfinished));
  // These withdraw or renew a verification.
  loops.Watch(resources::kEtcdBackupStores, "", backup, BackupsOfChangedStore(cached));
  loops.Watch(resources::kEtcdRestores, "", backup, BackupsBesideDamage(cached));
  loops.Watch(resources::kEtcdClusters, "", backup, Named("/status/backup/lastVerifiedName"));

  loops.Watch(resources::kEtcdBackupStores, "", store, Itself);
  loops.Watch(resources::kEtcdBackupSchedules, "", schedule, Itself);
  loops.Watch(resources::kEtcdBackupSchedules, "", cluster, ScheduledClusters(cached));
  RegisterAccess(loops, controllers);
  RegisterErrands(loops, controllers);
  RegisterStrandedPods(loops, controllers);
  RegisterTracking(loops, controllers);
  RegisterFleets(loops, cluster, controllers);
  RegisterWaits(loops, controllers);
}

}  // namespace quorate::op::app
