#include "tests/sim/kube_nodes.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate::sim {
namespace {

using op::kube::Json;
using op::kube::ObjectRef;
namespace resources = op::kube::resources;

constexpr const char* kHostname = "kubernetes.io/hostname";

// Sets one condition of a status; its time moves only when it flips.
void SetCondition(Json& object, const std::string& type, const std::string& status,
                  const std::string& now) {
  Json& conditions = object["status"]["conditions"];
  if (!conditions.is_array()) conditions = Json::array();
  for (Json& condition : conditions) {
    if (condition["type"] != type) continue;
    if (condition["status"] == status) return;
    condition["status"] = status;
    condition["lastTransitionTime"] = now;
    return;
  }
  conditions.push_back({{"type", type}, {"status", status}, {"lastTransitionTime", now}});
}

bool HasCondition(const Json& object, const std::string& type, bool value) {
  const Json* conditions = op::kube::Find(object, "/status/conditions");
  return conditions != nullptr && std::ranges::any_of(*conditions, [&](const Json& one) {
           return one["type"] == type && one["status"] == (value ? "True" : "False");
         });
}

void SetCondition(Json& object, const std::string& type, bool value, const std::string& now) {
  SetCondition(object, type, std::string(value ? "True" : "False"), now);
}

bool Restores(const Json& pod) {
  return op::kube::Text(pod, "/spec/containers/0/name") == "restore";
}

// After a reboot, a pod first needs its sandbox and its volumes again.
bool IsBooting(const Json& pod, const io::Clock& clock) {
  const Json* exit = op::kube::Find(pod, "/status/containerStatuses/0/state/terminated");
  return exit != nullptr && op::kube::Text(*exit, "/reason") == "Unknown" &&
         op::kube::Text(*exit, "/finishedAt") >
             op::kube::FormatTime(clock.WallNow() - std::chrono::seconds(3));
}

// The servers know a volume by the UID of the claim that it was provisioned for, so a claim that is
// re-created with the volume's name finds the data again.
std::string VolumeKeyOf(const Json& claim) {
  const std::string name = op::kube::Text(claim, "/spec/volumeName");
  return name.starts_with("pv-") ? name.substr(3) : op::kube::Uid(claim);
}

}  // namespace

KubeNodes::KubeNodes(KubeApi& api, EtcdServers& etcd, const io::Clock& clock,
                     const std::vector<std::string>& nodes)
    : api_(api), etcd_(etcd), clock_(clock) {
  is_member = [this](const Json& pod) { return !ClaimOf(pod).empty() && !Restores(pod); };
  for (const std::string& node : nodes) AddNode(node);
}

void KubeNodes::AddNode(const std::string& node) {
  nodes_.insert(node);
  Json object = op::kube::MakeObject(resources::kNodes, {"", node});
  object["metadata"]["labels"][kHostname] = node;
  api_.Put(resources::kNodes, object);
  StartNode(node);
}

void KubeNodes::Tick() {
  BindClaims();
  GrowClaims();
  for (const KubeObjectPtr& pod : api_.List(resources::kPods, "")) RunPod(pod->json());
  const auto exits = etcd_.Tick();
  for (const KubeObjectPtr& stored : api_.List(resources::kPods, "")) {
    const Json& pod = stored->json();
    const auto exit = exits.find(op::kube::Uid(pod));
    if (exit != exits.end()) {
      api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
        object["status"]["containerStatuses"][0]["state"] = {
            {"terminated", {{"exitCode", exit->second.code}, {"message", exit->second.message}}}};
      });
    }
    if (op::kube::Text(pod, "/status/phase") == "Running" && is_member(pod) &&
        !silent_.contains(op::kube::Text(pod, "/spec/nodeName"))) {
      SetReady(pod, etcd_.Ready(op::kube::Uid(pod)));
    }
  }
  api_.CollectGarbage();
}

void KubeNodes::BindClaims() {
  if (hold_claims_) return;
  for (const KubeObjectPtr& stored : api_.List(resources::kPersistentVolumeClaims, "")) {
    const Json& claim = stored->json();
    if (op::kube::Text(claim, "/status/phase") != "Pending" || op::kube::IsDeleting(claim))
      continue;
    const bool provisioned = !op::kube::Text(claim, "/spec/volumeName").empty();
    if (local_volumes_ && !provisioned) MakeLocalVolume(claim);
    api_.Mutate(resources::kPersistentVolumeClaims, op::kube::RefOf(claim), [&](Json& object) {
      if (!provisioned) object["spec"]["volumeName"] = "pv-" + op::kube::Uid(object);
      object["status"]["phase"] = "Bound";
      if (object["spec"].contains("resources")) {
        object["status"]["capacity"] = object["spec"]["resources"]["requests"];
      }
    });
  }
}

void KubeNodes::GrowClaims() {
  for (const KubeObjectPtr& stored : api_.List(resources::kPersistentVolumeClaims, "")) {
    const Json& claim = stored->json();
    const Json* asked = op::kube::Find(claim, "/spec/resources/requests");
    const Json* present = op::kube::Find(claim, "/status/capacity");
    if (asked == nullptr || present == nullptr || *asked == *present) continue;
    api_.Mutate(resources::kPersistentVolumeClaims, op::kube::RefOf(claim), [](Json& object) {
      object["status"]["capacity"] = object["spec"]["resources"]["requests"];
    });
  }
}

void KubeNodes::MakeLocalVolume(const Json& claim) {
  const std::vector<std::string> able = NodesFor(Json());
  if (able.empty()) return;
  const Json node = api_.Peek(resources::kNodes, {"", able[turn_++ % able.size()]});
  const Json host = {
      {"key", kHostname}, {"operator", "In"}, {"values", {op::kube::Label(node, kHostname)}}};
  Json term;
  term["matchExpressions"] = Json::array({host});
  Json volume =
      op::kube::MakeObject(resources::kPersistentVolumes, {"", "pv-" + op::kube::Uid(claim)});
  volume["spec"]["local"]["path"] = "/disk";
  volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"] = Json::array({term});
  api_.Put(resources::kPersistentVolumes, volume);
}

std::vector<std::string> KubeNodes::NodesFor(const Json& volume) const {
  const std::string host = op::kube::Text(
      volume, "/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values/0");
  std::vector<std::string> able;
  for (const std::string& node : nodes_) {
    const Json object = api_.Peek(resources::kNodes, {"", node});
    if (silent_.contains(node) || op::kube::Flag(object, "/spec/unschedulable")) continue;
    if (host.empty() || op::kube::Label(object, kHostname) == host) able.push_back(node);
  }
  return able;
}

void KubeNodes::RunPod(const Json& pod) {
  const std::string node = op::kube::Text(pod, "/spec/nodeName");
  if (node.empty()) {
    Schedule(pod);
    return;
  }
  if (silent_.contains(node)) return;
  if (op::kube::IsDeleting(pod)) {
    EndPod(pod);
    return;
  }
  const std::string phase = op::kube::Text(pod, "/status/phase");
  if (phase == "Succeeded" || phase == "Failed") return;
  if (Restores(pod)) return RunRestore(pod);
  if (is_member(pod)) {
    if (!etcd_.Running(op::kube::Uid(pod)) && !IsBooting(pod, clock_)) StartMember(pod);
    return;
  }
  const auto exit = run_job ? run_job(pod) : std::nullopt;
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
    object["status"]["phase"] = !exit ? "Running" : exit->code == 0 ? "Succeeded" : "Failed";
    if (!exit) return;
    Json state{{"terminated",
                {{"exitCode", exit->code}, {"message", exit->message}, {"finishedAt", now}}}};
    object["status"]["containerStatuses"] =
        Json::array({{{"name", object["spec"]["containers"][0]["name"]}, {"state", state}}});
  });
}

void KubeNodes::Schedule(const Json& pod) {
  const std::string claim = ClaimOf(pod);
  const Json bound =
      api_.Peek(resources::kPersistentVolumeClaims, {op::kube::Namespace(pod), claim});
  if (!claim.empty() && op::kube::Text(bound, "/status/phase") != "Bound") return;
  std::vector<std::string> able = NodesFor(
      api_.Peek(resources::kPersistentVolumes, {"", op::kube::Text(bound, "/spec/volumeName")}));
  std::erase_if(able, [&](const std::string& node) {
    return !std::ranges::includes(
        op::kube::TextMap(api_.Peek(resources::kNodes, {"", node}), "/metadata/labels"),
        op::kube::TextMap(pod, "/spec/nodeSelector"));
  });
  if (able.empty()) return;
  int fewest = Neighbours(pod, able.front());
  for (const std::string& node : able) fewest = std::min(fewest, Neighbours(pod, node));
  std::erase_if(able, [&](const std::string& node) { return Neighbours(pod, node) > fewest; });
  const std::string node = able[turn_++ % able.size()];
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
    object["spec"]["nodeName"] = node;
    SetCondition(object, "PodScheduled", true, now);
  });
}

int KubeNodes::Neighbours(const Json& pod, const std::string& node) const {
  const auto pods = api_.List(resources::kPods, op::kube::Namespace(pod));
  const std::string exempt = op::kube::Text(
      pod,
      "/spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/0/"
      "podAffinityTerm/labelSelector/matchExpressions/0/values/0");  // NotIn
  return static_cast<int>(std::ranges::count_if(pods, [&](const KubeObjectPtr& stored) {
    const Json& other = stored->json();
    if (op::kube::Name(other) == exempt) return false;
    return op::kube::Text(other, "/spec/nodeName") == node && !ClaimOf(other).empty() &&
           op::kube::Text(other, "/spec/subdomain") == op::kube::Text(pod, "/spec/subdomain");
  }));
}

void KubeNodes::RunRestore(const Json& pod) {
  const Json claim =
      api_.Peek(resources::kPersistentVolumeClaims, {op::kube::Namespace(pod), ClaimOf(pod)});
  if (op::kube::Text(claim, "/status/phase") != "Bound") return;
  const Json* before = op::kube::Find(pod, "/status/containerStatuses/0");
  const bool has_ended = before != nullptr && op::kube::Find(*before, "/state/running") == nullptr;
  const EtcdServers::Exit exit = run_restore ? run_restore(pod) : EtcdServers::Exit();
  if (exit.code == 0) etcd_.NoteRestore(pod, VolumeKeyOf(claim));
  Json status = {
      {"name", "restore"},
      {"restartCount",
       before == nullptr ? 0 : op::kube::Number(*before, "/restartCount") + (has_ended ? 1 : 0)},
      {"state", {{"terminated", {{"exitCode", exit.code}, {"message", exit.message}}}}}};
  // A negative code stands for a container that has not exited yet.
  if (exit.code < 0) status["state"] = {{"running", Json::object()}};
  api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
    object["status"]["containerStatuses"] = Json::array({status});
    object["status"]["phase"] = exit.code == 0 ? "Succeeded" : "Running";
    SetCondition(object, "Ready", exit.code < 0, op::kube::FormatTime(clock_.WallNow()));
  });
}

void KubeNodes::StartMember(const Json& pod) {
  const Json claim =
      api_.Peek(resources::kPersistentVolumeClaims, {op::kube::Namespace(pod), ClaimOf(pod)});
  if (op::kube::Text(claim, "/status/phase") != "Bound") return;
  const auto exit = etcd_.Start(pod, VolumeKeyOf(claim));
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
    object["status"]["phase"] = "Running";
    object["status"]["podIP"] = "10.0.0." + std::to_string(1 + turn_ % 250);
    Json& status = object["status"]["containerStatuses"][0];
    status["name"] = object["spec"]["containers"][0]["name"];
    if (status.contains("state")) {
      status["restartCount"] = op::kube::Number(status, "/restartCount") + 1;
      if (status["state"].contains("terminated")) {
        status["lastState"]["terminated"] = status["state"]["terminated"];
      }
    }
    if (exit) {
      status["state"] = {{"terminated", {{"exitCode", exit->code}, {"message", exit->message}}}};
    } else {
      status["state"] = {{"running", {{"startedAt", now}}}};
    }
    SetCondition(object, "Ready", false, now);
  });
}

void KubeNodes::EndPod(const Json& pod) {
  etcd_.Stop(op::kube::Uid(pod));
  const Json* finalizers = op::kube::Find(pod, "/metadata/finalizers");
  if (finalizers == nullptr || finalizers->empty()) {
    api_.Remove(resources::kPods, op::kube::RefOf(pod));
  }
}

void KubeNodes::SetReady(const Json& pod, bool ready) {
  const bool known = op::kube::Flag(pod, "/status/containerStatuses/0/ready") == ready;
  if (known && HasCondition(pod, "Ready", ready)) return;
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
    SetCondition(object, "Ready", ready, now);
    object["status"]["containerStatuses"][0]["ready"] = ready;
  });
}

std::string KubeNodes::ClaimOf(const Json& pod) const {
  const Json* volumes = op::kube::Find(pod, "/spec/volumes");
  if (volumes == nullptr) return {};
  for (const Json& volume : *volumes) {
    const std::string claim = op::kube::Text(volume, "/persistentVolumeClaim/claimName");
    if (!claim.empty() && op::kube::Text(volume, "/name") == "data") return claim;
  }
  return {};
}

void KubeNodes::LoseVolume(const ObjectRef& claim) {
  const Json object = api_.Peek(resources::kPersistentVolumeClaims, claim);
  etcd_.EraseVolume(VolumeKeyOf(object));
  api_.Mutate(resources::kPersistentVolumeClaims, claim,
              [](Json& lost) { lost["status"]["phase"] = "Lost"; });
}

void KubeNodes::StopNode(const std::string& node) {
  silent_.insert(node);
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  // What the node controller writes about a kubelet that says nothing.
  api_.Mutate(resources::kNodes, {"", node},
              [&](Json& object) { SetCondition(object, "Ready", std::string("Unknown"), now); });
  for (const KubeObjectPtr& stored : api_.List(resources::kPods, "")) {
    const Json& pod = stored->json();
    if (op::kube::Text(pod, "/spec/nodeName") != node) continue;
    etcd_.Stop(op::kube::Uid(pod));
    SetReady(pod, false);
  }
}

void KubeNodes::StartNode(const std::string& node) {
  const bool has_rebooted = silent_.erase(node) > 0;
  const std::string now = op::kube::FormatTime(clock_.WallNow());
  api_.Mutate(resources::kNodes, {"", node},
              [&](Json& object) { SetCondition(object, "Ready", true, now); });
  if (!has_rebooted) return;
  // What containerd reports about the servers that it has lost.
  for (const KubeObjectPtr& stored : api_.List(resources::kPods, "")) {
    const Json& pod = stored->json();
    if (op::kube::Text(pod, "/spec/nodeName") != node || !is_member(pod) ||
        op::kube::Find(pod, "/status/containerStatuses/0/state/running") == nullptr)
      continue;
    api_.Mutate(resources::kPods, op::kube::RefOf(pod), [&](Json& object) {
      object["status"]["containerStatuses"][0]["state"] = {
          {"terminated", {{"exitCode", 255}, {"reason", "Unknown"}, {"finishedAt", now}}}};
    });
  }
}

void KubeNodes::Cordon(const std::string& node, bool cordoned) {
  api_.Mutate(resources::kNodes, {"", node},
              [&](Json& object) { object["spec"]["unschedulable"] = cordoned; });
}

void KubeNodes::RemoveNode(const std::string& node) {
  StopNode(node);
  nodes_.erase(node);
  api_.Remove(resources::kNodes, {"", node});
}

}  // namespace quorate::sim
