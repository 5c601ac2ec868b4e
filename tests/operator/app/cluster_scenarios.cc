#include "operator/api/names.h"
#include "operator/kube/client.h"
#include "tests/operator/app/saved_objects.h"
#include "tests/operator/app/scenarios.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using Ended = Scenario::Ended;
namespace resources = kube::resources;

Ended Serves(Scene& scene, std::size_t members) {
  return [&scene, members] { return scene.Settled(members); };
}

Ended And(Ended one, Ended other) {
  return [one = std::move(one), other = std::move(other)] { return one() && other(); };
}

std::string OnlyPod(const Scene& scene) {
  const auto names = scene.Names(resources::kPods);
  return names.empty() ? "" : names.front();
}

// The only member is serving, with a different pod than it has now.
Ended ServesWithAnotherPod(Scene& scene) {
  const std::string before = kube::Uid(scene.Get(resources::kPods, OnlyPod(scene)));
  return And(Serves(scene, 1), [&scene, before] {
    return kube::Uid(scene.Get(resources::kPods, OnlyPod(scene))) != before;
  });
}

// Bootstraps a cluster with its own spec.
std::function<Ended(Scene&)> Made(Json spec) {
  return [spec = std::move(spec)](Scene& scene) {
    Json whole = {{"replicas", 1}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}};
    whole.update(spec);
    scene.Put(resources::kEtcdClusters, "a", whole);
    return Serves(scene, 1);
  };
}

std::function<Ended(Scene&)> Changed(const std::function<void(Json&)>& change,
                                     std::size_t members = 1) {
  return [=](Scene& scene) {
    scene.ChangeSpec(change);
    return Serves(scene, members);
  };
}

std::function<Ended(Scene&)> Rolled(const std::function<void(Json&)>& change) {
  return [=](Scene& scene) {
    Ended ended = ServesWithAnotherPod(scene);
    scene.ChangeSpec(change);
    return ended;
  };
}

// One of the cluster's objects is deleted, and the operator recreates it.
std::function<Ended(Scene&)> Lost(const kube::Resource& resource, const std::string& name) {
  return [=](Scene& scene) {
    scene.api.Remove(resource, {"default", name});
    return And(Serves(scene, 1),
               [&scene, resource, name] { return !scene.Get(resource, name).is_null(); });
  };
}

Ended IsGone(Scene& scene) {
  return [&scene] { return scene.Cluster().is_null() && scene.Names(resources::kPods).empty(); };
}

Ended Deleted(Scene& scene) {
  scene.api.Delete(resources::kEtcdClusters, Scene::kRef);
  return IsGone(scene);
}

Ended DeletedWithVolumes(Scene& scene) {
  scene.ChangeSpec([](Json& spec) { spec["storage"]["reclaim"]["onDelete"] = "Delete"; });
  scene.api.Delete(resources::kEtcdClusters, Scene::kRef);
  return And(IsGone(scene),
             [&scene] { return scene.Names(resources::kPersistentVolumeClaims).empty(); });
}

Ended DeletedInForeground(Scene& scene) {
  kube::Client user_client(scene.api, scene.clock(), {});
  kube::DeleteOptions options;
  options.propagation = kube::Propagation::kForeground;
  static_cast<void>(user_client.Delete(resources::kEtcdClusters, Scene::kRef, options));
  return IsGone(scene);
}

Ended CreatedAgain(Scene& scene) {
  scene.api.Delete(resources::kEtcdClusters, Scene::kRef);
  scene.Until(IsGone(scene));
  return Made({{"bootstrap", {{"adopt", true}}}})(scene);
}

Ended NamespaceRestored(Scene& scene) {
  const SavedObjects saved = SaveObjects(scene);
  RemoveObjects(scene, saved);
  RestoreObjects(scene, saved);
  return Serves(scene, 1);
}

Ended Hibernated(Scene& scene) {
  scene.Apply(0);
  return [&scene] {
    return scene.Names(resources::kPods).empty() && scene.Condition("Ready") == "True";
  };
}

Ended ResumedFromHibernation(Scene& scene) {
  scene.Until(Hibernated(scene));
  scene.Apply(1);
  return Serves(scene, 1);
}

Ended ClaimDeleted(Scene& scene) {
  const std::string claim = scene.Names(resources::kPersistentVolumeClaims).front();
  scene.api.Delete(resources::kPersistentVolumeClaims, {"default", claim});
  return And(Serves(scene, 1), [&scene, claim] {
    return scene.Get(resources::kPersistentVolumeClaims, claim).is_null();
  });
}

Ended PodDeleted(Scene& scene) {
  Ended ended = ServesWithAnotherPod(scene);
  scene.api.Delete(resources::kPods, {"default", OnlyPod(scene)});
  return ended;
}

Ended AllPodsDeleted(Scene& scene) {
  for (const std::string& pod : scene.Names(resources::kPods)) {
    scene.api.Delete(resources::kPods, {"default", pod});
  }
  scene.Pass(2);
  return Serves(scene, 3);
}

Ended VolumeLost(Scene& scene) {
  const std::string claim = scene.Names(resources::kPersistentVolumeClaims).front();
  scene.nodes.LoseVolume({"default", claim});
  scene.Pass(2);
  return Serves(scene, 3);
}

Ended TwoVolumesLost(Scene& scene) {
  const auto claims = scene.Names(resources::kPersistentVolumeClaims);
  for (const std::size_t lost : {0U, 1U}) scene.nodes.LoseVolume({"default", claims[lost]});
  scene.Pass(5);
  scene.Annotate(std::string(api::kAnnotationRecover), kube::Uid(scene.Cluster()));
  return Serves(scene, 3);
}

// The machine is lost with its pods, and its volumes become unusable.
void LoseMachineOf(Scene& scene, const std::string& pod) {
  const std::string node = kube::Text(scene.Get(resources::kPods, pod), "/spec/nodeName");
  scene.nodes.RemoveNode(node);
  for (const std::string& name : scene.Names(resources::kPods)) {
    if (kube::Text(scene.Get(resources::kPods, name), "/spec/nodeName") != node) continue;
    scene.api.Remove(resources::kPods, {"default", name});
  }
}

// From now on only this machine can use the volume of the member.
void TieVolume(Scene& scene, const std::string& member, const std::string& machine) {
  const Json claim = scene.Get(resources::kPersistentVolumeClaims, api::VolumeName(member));
  Json volume =
      kube::MakeObject(resources::kPersistentVolumes, {"", kube::Text(claim, "/spec/volumeName")});
  volume["spec"]["local"]["path"] = "/disk";
  const Json host = {{"key", "kubernetes.io/hostname"}, {"operator", "In"}, {"values", {machine}}};
  Json term;
  term["matchExpressions"] = Json::array({host});
  volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"] = Json::array({term});
  scene.api.Put(resources::kPersistentVolumes, volume);
}

// Two of three machines are lost, and the cluster is recovered from the third. When they are back,
// the user undoes the recovery.
Ended RecoveryUndone(Scene& scene) {
  const std::map<std::string, std::uint64_t> before = scene.Ids();
  std::vector<std::string> lost;
  std::vector<std::string> machines;
  for (const auto& [name, id] : before) {
    if (lost.size() == 2) break;
    lost.push_back(name);
    machines.push_back(kube::Text(scene.Get(resources::kPods, name), "/spec/nodeName"));
    TieVolume(scene, name, machines.back());
  }
  for (const std::string& name : lost) LoseMachineOf(scene, name);
  scene.Until([&] {
    return kube::Text(scene.Cluster(), "/status/plan/waitingFor").find("approve=") !=
           std::string::npos;
  });
  scene.Annotate(std::string(api::kAnnotationRecover), kube::Uid(scene.Cluster()));
  scene.Until(Serves(scene, 3));
  for (const std::string& machine : machines) scene.nodes.AddNode(machine);
  scene.Until([&] { return scene.Condition("RecoveryCanBeUndone") == "True"; });
  scene.Put(resources::kEtcdTasks, "undo",
            {{"clusterRef", {{"name", "a"}}}, {"undoRecovery", Json::object()}});
  return [&scene, lost, before] {
    const auto ids = scene.Ids();
    return kube::Text(scene.Get(resources::kEtcdTasks, "undo"), "/status/phase") == "Succeeded" &&
           scene.Settled(3) && std::ranges::all_of(lost, [&](const std::string& name) {
             return ids.contains(name) && ids.at(name) == before.at(name);
           });
  };
}

Ended RemovedByHand(Scene& scene) {
  const auto victim = scene.etcd.members().back();
  auto user_client = scene.etcd.Connect({"http://a-client.default.svc:2379"});
  static_cast<void>(user_client->MemberRemove(MemberId{victim.id}));
  scene.Pass(3);
  return Serves(scene, 3);
}

Ended NodeCordoned(Scene& scene) {
  const std::string node =
      kube::Text(scene.Get(resources::kPods, OnlyPod(scene)), "/spec/nodeName");
  scene.nodes.Cordon(node, true);
  return And(Serves(scene, 1), [&scene, node] {
    const auto pods = scene.api.List(resources::kPods, "default");
    return pods.size() == 1 && kube::Text(pods.front()->json(), "/spec/nodeName") != node;
  });
}

Ended NodeRestarted(Scene& scene) {
  const std::string node =
      kube::Text(scene.Get(resources::kPods, OnlyPod(scene)), "/spec/nodeName");
  scene.nodes.StopNode(node);
  scene.Pass(20);
  scene.nodes.StartNode(node);
  return Serves(scene, 1);
}

Ended NodeLost(Scene& scene) {
  const std::string node =
      kube::Text(scene.Get(resources::kPods, OnlyPod(scene)), "/spec/nodeName");
  scene.nodes.RemoveNode(node);
  for (const std::string& pod : scene.Names(resources::kPods)) {
    const Json object = scene.Get(resources::kPods, pod);
    if (kube::Text(object, "/spec/nodeName") == node) {
      scene.api.Remove(resources::kPods, {"default", pod});  // as the garbage collector does
    }
  }
  return Serves(scene, 3);
}

Ended PausedAndResumed(Scene& scene) {
  scene.ChangeSpec([](Json& spec) { spec["paused"] = true; });
  scene.Pass(2);
  Ended ended = ServesWithAnotherPod(scene);
  scene.ChangeSpec([](Json& spec) {
    spec["paused"] = false;
    spec["config"]["logLevel"] = "Debug";
  });
  return ended;
}

Ended UpdatedAfterApproval(Scene& scene) {
  Ended ended = ServesWithAnotherPod(scene);
  scene.ChangeSpec([](Json& spec) {
    spec["update"]["policy"] = "Manual";
    spec["config"]["logLevel"] = "Debug";
  });
  scene.Until([&] { return scene.Condition("UpdateWaits") == "True"; }, 60);
  const std::string message = kube::Text(scene.Cluster(), "/status/plan/waitingFor");
  const std::size_t at = message.rfind('=');
  if (at != std::string::npos) {
    scene.Annotate(std::string(api::kAnnotationUpdate), message.substr(at + 1));
  }
  return ended;
}

Ended StatusWiped(Scene& scene) {
  scene.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                   [](Json& cluster) { cluster.erase("status"); });
  return Serves(scene, 1);
}

Ended RecordLost(Scene& scene) {
  const std::string record = scene.Names(resources::kEtcdMembers).front();
  return Lost(resources::kEtcdMembers, record)(scene);
}

Ended StoreFilled(Scene& scene) {
  scene.etcd.FillStore();
  return And(Serves(scene, 1), [&scene] {
    return !kube::Text(scene.Cluster(), "/status/fullStore/disarmed").empty();
  });
}

void NewConfiguration(Json& spec) {
  spec["config"]["logLevel"] = "Debug";
}

}  // namespace

std::vector<Scenario> ClusterScenarios() {
  return {
      {"a member is formed", 0, Made(Json::object())},
      {"an encrypted member is formed", 0, Made({{"tls", {{"mode", "SelfSigned"}}}})},
      {"a member with a network policy is formed", 0,
       Made({{"networkPolicy", {{"enabled", true}}}})},
      {"a member without a disruption budget is formed", 0,
       Made({{"disruption", {{"pdb", false}}}})},
      {"one becomes two", 1,
       [](Scene& scene) {
         scene.Apply(2);
         return Serves(scene, 2);
       }},
      {"three become one", 3,
       [](Scene& scene) {
         scene.Apply(1);
         return Serves(scene, 1);
       }},
      {"new configuration", 1, Rolled(NewConfiguration)},
      {"new version", 1, Rolled([](Json& spec) { spec["version"] = "0.1.1"; })},
      {"new resources", 1,
       Rolled([](Json& spec) { spec["resources"]["requests"]["memory"] = "300Mi"; })},
      {"new labels of pods", 1, Rolled([](Json& spec) { spec["pod"]["labels"]["team"] = "shop"; })},
      {"a new termination grace period", 1,
       Rolled([](Json& spec) { spec["pod"]["terminationGracePeriodSeconds"] = 60; })},
      {"new heartbeat", 1,
       Rolled([](Json& spec) { spec["config"]["heartbeatInterval"] = "200ms"; })},
      {"an approved update", 1, UpdatedAfterApproval},
      {"paused and resumed", 1, PausedAndResumed},
      {"new labels of the Service", 1,
       Changed([](Json& spec) { spec["services"]["client"]["labels"]["team"] = "shop"; })},
      {"new annotations of the Service", 1,
       Changed([](Json& spec) { spec["services"]["client"]["annotations"]["team"] = "shop"; })},
      {"no disruption budget any more", 1,
       Changed([](Json& spec) { spec["disruption"]["pdb"] = false; })},
      {"larger volumes", 1, Changed([](Json& spec) { spec["storage"]["size"] = "16Gi"; })},
      {"another storage class", 1,
       Changed([](Json& spec) { spec["storage"]["storageClassName"] = "fast"; })},
      {"hibernated", 1, Hibernated},
      {"woken", 1, ResumedFromHibernation},
      {"deleted", 1, Deleted},
      {"deleted with its volumes", 1, DeletedWithVolumes},
      {"deleted in the foreground", 1, DeletedInForeground},
      {"created again on its volumes", 1, CreatedAgain},
      {"namespace restored with new UIDs", 1, NamespaceRestored},
      {"pod deleted", 1, PodDeleted},
      {"all pods deleted", 3, AllPodsDeleted},
      {"PVC deleted under a running pod", 1, ClaimDeleted},
      {"volume lost", 3, VolumeLost},
      {"two of three volumes lost, and an approved recovery", 3, TwoVolumesLost},
      {"an undone recovery", 3, RecoveryUndone},
      {"removed by hand", 3, RemovedByHand},
      {"node cordoned", 1, NodeCordoned},
      {"node restarted", 1, NodeRestarted},
      {"node lost", 3, NodeLost},
      {"status wiped", 1, StatusWiped},
      {"record lost", 1, RecordLost},
      {"Service lost", 1, Lost(resources::kServices, "a-client")},
      {"disruption budget lost", 1, Lost(resources::kPodDisruptionBudgets, "a")},
      {"database full", 1, StoreFilled},
  };
}

}  // namespace quorate::op::app
