#include <memory>

#include "tests/operator/app/scenarios.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using Ended = Scenario::Ended;
namespace resources = kube::resources;

const Json kCluster = {{"name", "a"}};
const Json kStore = {{"name", "s"}};

void PutStore(Scene& scene, const std::string& name = "s") {
  scene.Put(resources::kEtcdBackupStores, name, {{"pvc", {{"claimName", "backups"}}}});
}

Ended HasPhase(Scene& scene, const kube::Resource& resource, const std::string& name,
               const std::string& phase) {
  return [=, &scene] { return kube::Text(scene.Get(resource, name), "/status/phase") == phase; };
}

// An EtcdBackup of the cluster, with additional spec fields.
Ended BackedUp(Scene& scene, const std::string& name, const Json& more = Json::object()) {
  Json spec = {{"clusterRef", kCluster}, {"storeRef", kStore}};
  spec.update(more);
  scene.Put(resources::kEtcdBackups, name, spec);
  return HasPhase(scene, resources::kEtcdBackups, name, "Completed");
}

Ended Backup(Scene& scene) {
  PutStore(scene);
  return BackedUp(scene, "b");
}

Ended BackupBeforeItsStore(Scene& scene) {
  Ended ended = BackedUp(scene, "b");
  scene.Pass(3);
  PutStore(scene);
  return ended;
}

// Its first attempt fails.
Ended BackupThatFailsOnce(Scene& scene) {
  PutStore(scene);
  const auto failed = std::make_shared<bool>(false);
  const auto usual = scene.nodes.run_job;
  scene.nodes.run_job = [=](const Json& pod) -> std::optional<sim::EtcdWorld::Exit> {
    if (std::exchange(*failed, true)) return usual(pod);
    return sim::EtcdWorld::Exit{1, R"({"reason":"StoreUnreachable","message":"no route"})"};
  };
  return BackedUp(scene, "b");
}

Ended VerifiedBackup(Scene& scene) {
  PutStore(scene);
  BackedUp(scene, "b", {{"verify", "Restore"}});
  return [&scene] { return scene.ConditionOf(resources::kEtcdBackups, "b", "Verified") == "True"; };
}

Ended CopiedBackup(Scene& scene) {
  PutStore(scene);
  PutStore(scene, "second");
  BackedUp(scene, "b", {{"copyStoreRef", {{"name", "second"}}}});
  return [&scene] { return scene.ConditionOf(resources::kEtcdBackups, "b", "Copied") == "True"; };
}

Ended DeletedBackup(Scene& scene) {
  PutStore(scene);
  scene.Until(BackedUp(scene, "b", {{"deletionPolicy", "Delete"}}));
  scene.api.Delete(resources::kEtcdBackups, {"default", "b"});
  return [&scene] { return scene.Get(resources::kEtcdBackups, "b").is_null(); };
}

Ended Scheduled(Scene& scene) {
  PutStore(scene);
  scene.Put(resources::kEtcdBackupSchedules, "often",
            {{"clusterRef", kCluster}, {"storeRef", kStore}, {"schedule", "* * * * *"}});
  return [&scene] { return scene.Condition("BackupHealthy") == "True"; };
}

// The older of two backups is deleted.
Ended Retained(Scene& scene) {
  PutStore(scene);
  scene.Put(resources::kEtcdBackupSchedules, "often",
            {{"clusterRef", kCluster},
             {"storeRef", kStore},
             {"schedule", "* * * * *"},
             {"retention", {{"keepLast", 1}}}});
  scene.Until([&scene] { return scene.Names(resources::kEtcdBackups).size() == 1; });
  const std::string first = scene.Names(resources::kEtcdBackups).front();
  return [&scene, first] { return scene.Get(resources::kEtcdBackups, first).is_null(); };
}

Ended Fleet(Scene& scene) {
  PutStore(scene);
  scene.Put(resources::kEtcdBackupSchedules, "fleet",
            {{"clusterSelector", {{"matchLabels", {{"backup", "yes"}}}}},
             {"storeRef", kStore},
             {"schedule", "* * * * *"}});
  scene.Pass(2);
  scene.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                   [](Json& cluster) { cluster["metadata"]["labels"]["backup"] = "yes"; });
  return [&scene] { return scene.Condition("BackupHealthy") == "True"; };
}

Ended UpdatedAfterABackup(Scene& scene) {
  PutStore(scene);
  const std::string before = kube::Uid(scene.api.List(resources::kPods, "default").front()->json());
  scene.ChangeSpec([](Json& spec) {
    spec["update"]["backupStoreRef"] = kStore;
    spec["version"] = "0.1.1";
  });
  return [&scene, before] {
    const auto pods = scene.api.List(resources::kPods, "default");
    return scene.Settled(1) && !scene.Names(resources::kEtcdBackups).empty() &&
           std::ranges::none_of(pods,
                                [&](const auto& pod) { return kube::Uid(pod->json()) == before; });
  };
}

Ended Archived(Scene& scene) {
  PutStore(scene);
  scene.ChangeSpec([](Json& spec) { spec["archive"]["storeRef"] = kStore; });
  return [&scene] { return !scene.Get(resources::kPods, "a-archive").is_null(); };
}

Ended NotArchivedAnyMore(Scene& scene) {
  scene.Until(Archived(scene));
  scene.ChangeSpec([](Json& spec) { spec.erase("archive"); });
  return [&scene] { return scene.Get(resources::kPods, "a-archive").is_null(); };
}

Ended FormedFromABackup(Scene& scene) {
  PutStore(scene);
  scene.Put(resources::kEtcdBackups, "monday", {{"clusterRef", kCluster}, {"storeRef", kStore}});
  scene.api.Mutate(resources::kEtcdBackups, {"default", "monday"}, [](Json& backup) {
    backup["status"] = {
        {"phase", "Completed"}, {"revision", 7}, {"location", "default/a/u/20260101T000000Z-7"}};
  });
  scene.Put(resources::kEtcdClusters, "a",
            {{"replicas", 1},
             {"version", "0.1.0"},
             {"tls", {{"mode", "None"}}},
             {"bootstrap", {{"restore", {{"backupRef", {{"name", "monday"}}}}}}}});
  return [&scene] { return scene.Settled(1); };
}

// An in-place restore, approved once it has a plan.
Ended Restore(Scene& scene, const std::string& name, const Json& what) {
  Json spec = {{"clusterRef", kCluster}};
  spec.update(what);
  scene.Put(resources::kEtcdRestores, name, spec);
  scene.Until(HasPhase(scene, resources::kEtcdRestores, name, "AwaitingApproval"), 120);
  scene.api.Mutate(resources::kEtcdRestores, {"default", name}, [](Json& restore) {
    restore["metadata"]["annotations"]["quorate.dev/approve"] = "a";
  });
  return [=, &scene] {
    const Json restore = scene.Get(resources::kEtcdRestores, name);
    return kube::Text(restore, "/status/phase") == "Completed" && scene.Settled(1);
  };
}

Ended RestoredInPlace(Scene& scene) {
  scene.Until(Backup(scene));
  return Restore(scene, "back", {{"source", {{"backupRef", {{"name", "b"}}}}}});
}

Ended RestoreUndone(Scene& scene) {
  scene.Until(RestoredInPlace(scene));
  return Restore(scene, "undo", {{"undo", true}});
}

std::function<Ended(Scene&)> Task(const std::string& name, const Json& how = Json::object()) {
  return [=](Scene& scene) {
    PutStore(scene);
    scene.Put(resources::kEtcdTasks, "t", {{"clusterRef", kCluster}, {name, how}});
    return HasPhase(scene, resources::kEtcdTasks, "t", "Succeeded");
  };
}

Ended ReplacedByTask(Scene& scene) {
  const std::string member = scene.etcd.members().front().name;
  scene.Put(resources::kEtcdTasks, "t",
            {{"clusterRef", kCluster}, {"replace", {{"member", member}}}});
  return [&scene, member] {
    return kube::Text(scene.Get(resources::kEtcdTasks, "t"), "/status/phase") == "Succeeded" &&
           !scene.Ids().contains(member) && scene.Settled(3);
  };
}

Ended LeaderMoved(Scene& scene) {
  const std::string leader = kube::Text(scene.Cluster(), "/status/leader");
  std::string next;
  for (const auto& [name, id] : scene.Ids()) next = name == leader ? next : name;
  return Task("moveLeader", {{"to", next}})(scene);
}

// Everything at once, with authentication.
Ended UserMade(Scene& scene) {
  scene.Put(resources::kEtcdUsers, "orders", {{"clusterRef", kCluster}, {"roles", {"orders"}}});
  scene.Put(resources::kEtcdRoles, "orders",
            {{"clusterRef", kCluster}, {"permissions", {{{"type", "Read"}, {"prefix", "/o/"}}}}});
  scene.Put(resources::kEtcdClusters, "a",
            {{"replicas", 1}, {"version", "0.1.0"}, {"auth", {{"enabled", true}}}});
  return [&scene] {
    return scene.Condition("Ready") == "True" &&
           scene.ConditionOf(resources::kEtcdRoles, "orders", "Ready") == "True" &&
           scene.ConditionOf(resources::kEtcdUsers, "orders", "Ready") == "True";
  };
}

Ended UserDeleted(Scene& scene) {
  scene.Until(UserMade(scene));
  scene.api.Delete(resources::kEtcdUsers, {"default", "orders"});
  return [&scene] { return scene.Get(resources::kEtcdUsers, "orders").is_null(); };
}

}  // namespace

std::vector<Scenario> BackupAndTaskScenarios() {
  return {
      {"a backup", 1, Backup},
      {"a backup before its store", 1, BackupBeforeItsStore},
      {"a backup whose first attempt fails", 1, BackupThatFailsOnce},
      {"a verified backup", 1, VerifiedBackup},
      {"a copied backup", 1, CopiedBackup},
      {"a deleted backup", 1, DeletedBackup},
      {"a schedule", 1, Scheduled},
      {"a schedule that keeps one backup", 1, Retained},
      {"a schedule of many clusters", 1, Fleet},
      {"a new version after a backup", 1, UpdatedAfterABackup},
      {"an archive", 1, Archived},
      {"no archive any more", 1, NotArchivedAnyMore},
      {"formed from a backup", 0, FormedFromABackup},
      {"an in-place restore", 1, RestoredInPlace},
      {"an undone restore", 1, RestoreUndone},
      {"task: restart", 3, Task("restart")},
      // The PodDisruptionBudget of the only member must not block this task.
      {"task: restart the only member", 1, Task("restart")},
      {"task: compact", 1, Task("compact", {{"revision", 5}})},
      {"task: backup", 1, Task("backup", {{"storeRef", kStore}})},
      {"task: replace", 3, ReplacedByTask},
      {"task: move the leader", 3, LeaderMoved},
      {"task: disarm an alarm", 1, Task("disarmAlarm", {{"type", "NoSpace"}})},
      {"a user and its role", 0, UserMade},
      {"a deleted user", 0, UserDeleted},
  };
}

}  // namespace quorate::op::app
