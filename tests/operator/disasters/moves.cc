// The events of a Drill in which a busy cluster moves to another Kubernetes (docs/operate/move.md).
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

namespace {

// Null if it is not offered.
Json FindReopenChoice(const Site& site) {
  Json cluster = site.scene.Cluster();
  const bool is_offered = kube::Text(cluster, "/status/choices/0/action") == "Reopen";
  return is_offered ? cluster["status"]["choices"][0] : Json();
}

bool NamesTwoWriters(const Json& choice) {
  return choice.contains("risks") &&
         choice["risks"].get<std::set<std::string>>().contains("TwoWriters");
}

}  // namespace

void Drill::CreatePeer(bool has_same_namespace) {
  peer_ = MakeSite(has_same_namespace ? site_->ns() : "db" + std::to_string(++objects_));
  Log("* the peer is " + peer_->folder());
  planned_.peer_has_own_writes = false;
  planned_.manifest_of_peer = nullptr;
}

void Drill::DeletePeerCluster() {
  peer_->Delete(git_.front());
  AwaitStop([&] { return !peer_->Exists(git_.front()) && !peer_->servers.running(); });
  Work(2);
}

void Drill::ErasePeerFolder() {
  Log("* the objects below " + peer_->folder() + " are deleted");
  model_.EraseFolder(peer_->folder());
  acknowledged_.clear();
}

void Drill::StartTarget(const std::string& handover) {
  Log("* creating the target " + peer_->folder());
  planned_.manifest_of_peer = nullptr;
  for (const Json& secret : SaveCredentials()) {
    peer_->scene.api.Remove(resources::kSecrets, {peer_->ns(), kube::Name(secret)});
    peer_->Apply(secret);
  }
  Manifests manifests = git_;
  Json& bootstrap = manifests.front()["spec"]["bootstrap"];
  bootstrap = {{"adoptIfPresent", true}, {"restore", StoreSource({{"newest", true}})}};
  if (!handover.empty()) bootstrap["handover"] = handover;
  // A staging copy keeps its released manifest.
  if (handover.empty() && options_.continues && !planned_.peer_may_write)
    bootstrap = ContinueFrom(kFirstStore, site_->folder());
  for (const Json& manifest : manifests) peer_->Apply(manifest);
}

void Drill::SwitchToTarget(const std::string& event, const std::string& handover) {
  if (is_over_) return;
  if (!handover.empty()) planned_.manifest_of_peer = GitWithSource(kFirstStore).front();
  planned_.source_folder = site_->folder();
  planned_.handover = handover;
  if (!handover.empty() && site_->folder() == peer_->folder())
    planned_.shared_folder = site_->folder();
  std::swap(site_, peer_);
  acknowledged_.clear();
  const bool has_own_writes = std::exchange(planned_.peer_has_own_writes, handover.empty());
  const bool has_earlier_data = handover.empty() && !site_->Volumes().empty();
  EndPlannedEvent(event,
                  has_own_writes || has_earlier_data || options_.has_mishaps || rehearsals_ > 0);
}

void Drill::TryMove(bool writes) {
  CreatePeer(false);
  LetStoresCatchUp();
  BeginPlannedEvent(writes ? "a trial move with writes" : "a trial move");
  planned_.peer_may_write = true;
  const auto is_ready = [&] {
    return peer_->AcceptsWrites() && peer_->scene.Settled(spec()["replicas"].get<std::size_t>());
  };
  StartTarget("");
  Await("the copy", is_ready);
  if (is_over_) return;
  ++rehearsals_;
  const std::shared_ptr<Database> copy = peer_->servers.running();
  ledger_.NoteState(peer_->Timeline(), copy->history.revision(), LastWriteIn(copy->State()));
  if (writes) WriteAt(*peer_, LastWriteIn(copy->State()));
  copy->has_served = writes;
  planned_.peer_has_own_writes = writes;
  DeletePeerCluster();
  StartTarget("");
  Await("the copy to resume without an approval", is_ready);
  if (writes && peer_->servers.running() != copy)
    Fail("the copy has not resumed on its own volumes");
  if (is_over_) return;
  const std::shared_ptr<Database> resumed = peer_->servers.running();
  ledger_.NoteState(peer_->Timeline(), resumed->history.revision(), LastWriteIn(resumed->State()));
  DeletePeerCluster();
  Count("trial move: resumed");
  planned_.peer_may_write = planned_.is_running = false;
}

void Drill::FailOver() {
  AwaitAllMembers();
  DeletePeerCluster();
  LetStoresCatchUp();
  if (is_over_) return;
  Log("* Kubernetes is lost, and the peer takes over");
  site_->pods.KillArchiver();
  for (const Json& secret : SaveCredentials()) {
    peer_->scene.api.Remove(resources::kSecrets, {peer_->ns(), kube::Name(secret)});
    peer_->Apply(secret);
  }
  planned_ = {.source_folder = site_->folder(), .shared_folder = planned_.shared_folder};
  const std::string lost = site_->ns();
  site_ = std::move(peer_);
  peer_ = MakeSite(lost);
  acknowledged_.clear();
  ExpectNewest("failover");
  Recreate(GitWithSource(kFirstStore));
}

void Drill::MoveByHibernation(const PlannedStop& stop) {
  BeginPlannedEvent("move by hibernation");
  DeletePeerCluster();
  Hibernate(stop);
  outage_end_ = scene().clock().Now();
  if (!kube::Flag(scene().Cluster(), "/status/history/position/closing/stored")) {
    Count("hibernation: the status says that the store lacks writes");
    Wake();
    Hibernate({});
  }
  StartTarget("");
  SwitchToTarget("move by hibernation", "");
}

std::string Drill::StartHandover(bool target_first, std::uint64_t outage_seconds) {
  std::string name = "h" + std::to_string(++objects_);
  BeginPlannedEvent("handover " + name);
  DeletePeerCluster();
  if (target_first) {
    StartTarget(name);
    Work(6);
  }
  scene().ChangeSpec([&](Json& live) {
    live["handover"] = {{"name", name}, {"storeRef", RefTo(kFirstStore)}};
  });
  if (outage_seconds > 0) {
    Work(random_.Below(6));
    DisconnectStore(outage_seconds);
  }
  return name;
}

void Drill::HandOver(bool target_first, std::uint64_t outage_seconds) {
  const std::string name = StartHandover(target_first, outage_seconds);
  AwaitStop([&] { return site_->HasStopped() && model_.store_reachable(); });
  if (!target_first) StartTarget(name);
  SwitchToTarget("handover", name);
}

void Drill::AbortHandover(bool target_first, std::uint64_t after_seconds) {
  const std::string name = StartHandover(target_first, 0);
  Work(after_seconds);
  Log("* aborting the handover");
  scene().ChangeSpec([](Json& live) { live.erase("handover"); });
  bool is_taken = false;
  Await("the abort", [&] {
    const Json choice = FindReopenChoice(*site_);
    is_taken = choice.contains("side");
    const std::string id = kube::Text(choice, "/id");
    // The source warns if no target has written to the store, but the user knows that none runs.
    const bool is_safe = !choice.contains("risks") || !target_first ||
                         peer_->scene.Names(kube::resources::kEtcdMembers).empty();
    if (!id.empty() && is_safe && id != kube::Annotation(scene().Cluster(), kApprove)) {
      Count("choice: Reopen");
      scene().Annotate(kApprove, id);
    }
    return is_taken || site_->AcceptsWrites();
  });
  if (is_taken) return SwitchToTarget("late abort", name);
  if (!target_first) StartTarget(name);
  Work(10);
  DeletePeerCluster();
  EndPlannedEvent("abort");
}

void Drill::RevertSource(bool recreates) {
  if (planned_.manifest_of_peer.is_null()) return;
  BeginPlannedEvent(recreates ? "re-creating the source" : "reverting the source");
  if (recreates) {
    DeletePeerCluster();
    peer_->Apply(planned_.manifest_of_peer);
  } else {
    peer_->scene.ChangeSpec([](Json& live) { live.erase("handover"); });
  }
  Await("the source to ask for an approval",
        [&] { return NamesTwoWriters(peer_->scene.Cluster()["status"]["choices"][0]); });
  Work(5);
  Count("old manifest: the source stays stopped");
  planned_.is_running = false;
}

void Drill::ReopenSource() {
  const Json choice = FindReopenChoice(*peer_);
  planned_.peer_may_write = NamesTwoWriters(choice);
  peer_->scene.Annotate(kApprove, kube::Text(choice, "/id"));
  Await("two writers", [&] { return peer_->AcceptsWrites() && site_->AcceptsWrites(); });
  Count("two writers, as approved");
}

}  // namespace quorate::op::disasters
