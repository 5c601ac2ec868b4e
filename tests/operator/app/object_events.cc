#include "tests/operator/app/object_events.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/names.h"
#include "tests/operator/app/saved_objects.h"

namespace quorate::op::app {
namespace {

bool HasFinished(const kube::Json& object) {
  const std::string phase = kube::Text(object, "/status/phase");
  return phase == "Completed" || phase == "Succeeded" || phase == "Failed";
}

std::string OutcomeOf(const kube::Json& object) {
  return kube::Text(object, "/status/phase") + " " + kube::Text(object, "/status/startTime");
}

}  // namespace

ObjectEvents::ObjectEvents(Scene& scene, sim::Prng& dice)
    : scene_(scene),
      dice_(dice),
      cluster_id_(kube::Annotation(scene.Cluster(), api::kAnnotationClusterId)),
      specs_({scene.Cluster()["spec"]}) {
  CheckOneShotObjects(/*at_start=*/true);
  scene_.after_each_second = [this] {
    CheckOneShotObjects(/*at_start=*/false);
    CheckData();
  };
}

ObjectEvents::~ObjectEvents() {
  scene_.after_each_second = {};
}

std::string ObjectEvents::Happen() {
  specs_.push_back(scene_.Cluster()["spec"]);
  switch (dice_.Below(8)) {
    case 0:
      return DeleteSecret();
    case 1:
      return JumpPastRenewal();
    case 2:
      return AddTask();
    case 3:
      return ChangeFleet();
    case 4:
      return RevertSpec();
    default:
      return Recreate();
  }
}

// Objects outside the subset stay, unless the garbage collector deletes them with their owner.
std::string ObjectEvents::Recreate() {
  SavedObjects objects = SaveObjects(scene_);
  if (dice_.Below(3) != 0) {
    std::erase_if(objects, [&](const SavedObject&) { return dice_.Below(2) == 0; });
  }
  for (std::size_t left = objects.size(); left > 1; --left) {
    std::swap(objects[left - 1], objects[dice_.Below(left)]);
  }
  RemoveObjects(scene_, objects);
  std::string description = "re-created:";
  for (const SavedObject& saved : objects) {
    if (dice_.Below(4) == 0) {
      scene_.Second();
      description += " (1 s)";
    }
    RestoreObjects(scene_, {saved});
    description += " " + std::string(saved.resource.kind) + "/" + kube::Name(saved.object);
  }
  return description;
}

std::string ObjectEvents::DeleteSecret() {
  const auto secrets = scene_.Names(kube::resources::kSecrets);
  if (secrets.empty()) return "no Secret to delete";
  const std::string& name = secrets[dice_.Below(secrets.size())];
  scene_.api.Delete(kube::resources::kSecrets, {"default", name});
  return "Secret deleted: " + name;
}

std::string ObjectEvents::JumpPastRenewal() {
  if (kube::Text(scene_.Cluster(), "/spec/tls/mode") == "None") return "no certificate to renew";
  scene_.clock().Advance(api::TlsSpec().cert_duration * 7 / 10);
  time_jumped_ = true;
  return "the time jumps past the renewal of the certificates";
}

void ObjectEvents::RetryUpdateAfterTimeJump() {
  const std::string reason = kube::Text(scene_.Cluster(), "/status/update/reason");
  const bool was_starting = reason == "its server is not responding" ||
                            reason.starts_with("its server container has not been created");
  if (!time_jumped_ || !was_starting) return;
  scene_.ChangeSpec([](kube::Json& spec) { spec["update"]["rollback"] = "Manual"; });
}

std::string ObjectEvents::AddTask() {
  const std::string name = "restart-" + std::to_string(++tasks_);
  scene_.Put(kube::resources::kEtcdTasks, name,
             {{"clusterRef", {{"name", "a"}}}, {"restart", kube::Json::object()}});
  return "EtcdTask " + name + " arrives";
}

std::string ObjectEvents::ChangeFleet() {
  if (scene_.api.Delete(kube::resources::kEtcdFleets, {"default", "all"})) {
    return "the fleet is deleted";
  }
  kube::Json defaults;
  defaults["config"]["maxTxnOps"] = 200 + static_cast<int>(dice_.Below(2));
  defaults["storage"]["reclaim"]["onDelete"] = "Delete";
  scene_.Put(kube::resources::kEtcdFleets, "all", {{"defaults", defaults}});
  return "a fleet arrives with " + defaults.dump();
}

std::string ObjectEvents::RevertSpec() {
  const kube::Json& earlier = specs_[dice_.Below(specs_.size())];
  scene_.ChangeSpec([&](kube::Json& spec) { spec = earlier; });
  return "the spec is reverted to " + earlier.dump();
}

// An outcome counts once the operator has had the chance to record it on the object.
void ObjectEvents::CheckOneShotObjects(bool at_start) {
  for (const auto& resource : {kube::resources::kEtcdBackups, kube::resources::kEtcdTasks}) {
    for (const auto& stored : scene_.api.List(resource, "default")) {
      const kube::Json& object = stored->json();
      if (kube::Text(object, "/status/phase").empty()) continue;
      const std::string key = std::string(resource.kind) + " " + kube::Name(object);
      const std::string outcome = OutcomeOf(object);
      const auto known = outcomes_.find(key);
      if (known != outcomes_.end() && known->second != outcome) {
        std::string text = key + " acted again: it was ";
        broken_.insert(text.append(known->second).append(", and is ").append(outcome));
      }
      const bool recorded =
          OutcomeOf(ParseJson(kube::Annotation(object, "quorate.dev/outcome"))) == outcome;
      if (HasFinished(object) && (at_start || recorded)) outcomes_.emplace(key, outcome);
    }
  }
}

void ObjectEvents::CheckData() {
  const auto cluster = scene_.api.Find(kube::resources::kEtcdClusters, Scene::kRef);
  if (cluster && kube::Annotation(cluster->json(), api::kAnnotationClusterId) != cluster_id_) {
    broken_.insert("the EtcdCluster no longer records cluster " + cluster_id_);
  }
  for (const auto& member : scene_.etcd.members()) {
    const auto claim = scene_.api.Find(kube::resources::kPersistentVolumeClaims,
                                       {"default", api::VolumeName(member.name)});
    if (claim == nullptr || member.learner) continue;
    const bool retained = !kube::Annotation(claim->json(), api::kAnnotationRetained).empty();
    if (retained || kube::IsDeleting(claim->json())) {
      broken_.insert("the PVC of voter " + member.name + " was deleted or set aside");
    }
  }
}

std::size_t ObjectEvents::WantedMembers() const {
  return static_cast<std::size_t>(kube::Number(scene_.Cluster(), "/spec/replicas"));
}

bool ObjectEvents::AreTasksFinished() const {
  return std::ranges::all_of(scene_.api.List(kube::resources::kEtcdTasks, "default"),
                             [](const auto& task) { return HasFinished(task->json()); });
}

std::string ObjectEvents::BrokenInvariants() const {
  std::string lines;
  for (const std::string& line : broken_) lines += line + "\n";
  return lines;
}

bool CreateClusterWithHistory(Scene& scene, int members, bool secured) {
  namespace resources = kube::resources;
  const kube::Json cluster = {{"name", "a"}};
  scene.Apply(members);
  if (secured) {
    scene.ChangeSpec([](kube::Json& spec) {
      spec["tls"] = {{"caOverlap", "10s"}};
      spec["auth"]["enabled"] = true;
    });
    scene.Put(resources::kEtcdUsers, "orders", {{"clusterRef", cluster}});
  }
  if (!scene.Until([&] { return scene.Settled(static_cast<std::size_t>(members)); })) return false;
  scene.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene.Put(resources::kEtcdBackups, "monday",
            {{"clusterRef", cluster}, {"storeRef", {{"name", "s"}}}});
  scene.Put(resources::kEtcdTasks, "compact",
            {{"clusterRef", cluster}, {"compact", {{"revision", 5}}}});
  const bool done = scene.Until([&] {
    return HasFinished(scene.Get(resources::kEtcdBackups, "monday")) &&
           HasFinished(scene.Get(resources::kEtcdTasks, "compact")) &&
           (!secured || scene.ConditionOf(resources::kEtcdUsers, "orders", "Ready") == "True");
  });
  scene.Pass(2);
  return done;
}

}  // namespace quorate::op::app
