// The events of a Drill in which a busy cluster is stopped on purpose, and comes back in its place.
#include <algorithm>
#include <utility>

#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

void Drill::BeginPlannedEvent(const std::string& event) {
  planned_.is_running = true;
  AwaitAllMembers();
  Work(3);
  Log("* " + event + " at " + Describe(last_write_));
}

void Drill::EndPlannedEvent(const std::string& event, bool may_ask) {
  if (is_over_) return;
  const std::shared_ptr<Database> before = served_;
  expected_ = {
      .event = event, .at_least = last_write_, .needs_no_approval = !may_ask, .is_planned = true};
  AwaitService();
  if (!is_over_ && served_ == before) Count(event + ": resumed");
  Work(2);
  before_restore_.reset();
  planned_.is_running = false;
}

void Drill::AwaitStop(const std::function<bool()>& has_stopped) {
  Await("the planned stop", [&] {
    // The status asks the user to delete a final backup that has failed.
    for (const auto& backup : scene().api.List(resources::kEtcdBackups, site_->ns())) {
      if (model_.store_reachable() && kube::Text(backup->json(), "/status/phase") == "Failed")
        scene().api.Delete(resources::kEtcdBackups, kube::RefOf(backup->json()));
    }
    return has_stopped();
  });
}

void Drill::Hibernate(const PlannedStop& stop) {
  if (stop.outage_seconds > 0) DisconnectStore(stop.outage_seconds);
  scene().ChangeSpec([&](Json& live) {
    live["replicas"] = 0;
    if (stop.has_final_backup) live["deletion"]["backupStoreRef"] = RefTo(kFirstStore);
  });
  AwaitStop([&] {
    if (stop.has_final_backup && !model_.store_reachable() && !site_->AcceptsWrites())
      Fail("the cluster does not serve while its final backup waits for the store");
    return site_->HasStopped();
  });
  const std::int64_t closed = kube::Number(scene().Cluster(), "/status/closedRevision");
  if (closed != served_->history.revision())
    Fail("the writes did not end at the closed revision " + std::to_string(closed));
}

void Drill::Wake() {
  Log("* waking");
  scene().ChangeSpec([&](Json& live) {
    live["replicas"] = spec()["replicas"];
    live.erase("deletion");
  });
  Await("the cluster to wake", [&] { return site_->AcceptsWrites(); });
}

void Drill::HibernateAndWake(const PlannedStop& stop) {
  BeginPlannedEvent("hibernation");
  Hibernate(stop);
  DisconnectStore(100'000);
  Wake();
  outage_end_ = scene().clock().Now();
  EndPlannedEvent("hibernation");
}

void Drill::DeleteWithFinalBackup(bool hibernates_first, std::uint64_t outage_seconds) {
  BeginPlannedEvent("deletion");
  if (hibernates_first) Hibernate({.has_final_backup = false});
  const WriteId before = last_write_;
  if (outage_seconds > 0) DisconnectStore(outage_seconds);
  scene().ChangeSpec([](Json& live) {
    live["deletion"]["backupStoreRef"] = RefTo(kFirstStore);
    live["storage"]["reclaim"]["onDelete"] = "Delete";
  });
  site_->Delete(git_.front());
  AwaitStop([&] { return !site_->Exists(git_.front()); });
  if (hibernates_first && last_write_ != before)
    Fail("the cluster accepted writes when it woke for its final backup");
  Work(3);
  passwords_.clear();  // their Secrets are deleted with the data
  const bool has_older_volumes = !site_->Volumes().empty();
  site_->Apply(GitWithSource(kFirstStore).front());
  EndPlannedEvent("deletion", has_older_volumes || options_.has_mishaps || rehearsals_ > 0);
}

void Drill::DeleteWithArchive(std::uint64_t outage_seconds) {
  BeginPlannedEvent("deletion");
  if (outage_seconds > 0) DisconnectStore(outage_seconds);
  scene().ChangeSpec([](Json& live) { live["storage"]["reclaim"]["onDelete"] = "Delete"; });
  Work(5);
  site_->Delete(git_.front());
  AwaitStop([&] { return !site_->Exists(git_.front()); });
  Work(3 + outage_seconds);
  const bool has_volumes = !site_->Volumes().empty();
  const bool is_warned =
      std::ranges::any_of(scene().api.All(resources::kEvents, site_->ns()), [](const Json& event) {
        return event["reason"] == "RetainVolume" && event["type"] == "Warning";
      });
  if (has_volumes != is_warned) return Fail("the events do not say whether PVCs were retained");
  if (!has_volumes) passwords_.clear();  // their Secrets are deleted with the data
  site_->Apply(GitWithSource(kFirstStore).front());
  EndPlannedEvent("deletion");
}

void Drill::RestoreVolumeCopies(bool first_is_closed) {
  constexpr int kSecondsToAwaitPeers = 60;
  BeginPlannedEvent("copying the volumes");
  if (first_is_closed) Hibernate({.has_final_backup = false});
  std::vector<Site::Volume> copies = CurrentVolumes();
  std::erase_if(copies, [](const Site::Volume& volume) { return !volume.database; });
  if (is_over_) return;
  std::swap(copies[random_.Below(copies.size())], copies.back());
  for (Site::Volume& copy : copies) {
    copy.claim = scene().Get(resources::kPersistentVolumeClaims, kube::Name(copy.claim));
    if (&copy == &copies.back()) break;
    copy.database = served_->Copy();
    copy.database->lags_behind = served_;
    copy.database->seconds_to_await_peers = kSecondsToAwaitPeers;
    if (std::exchange(first_is_closed, false)) Wake();
    Work(1 + random_.Below(5));
  }
  const Manifests secrets = SaveCredentials();
  Await("the deletion of the namespace", [&] { return site_->DeleteNamespace(); });
  if (is_over_) return;
  site_->CreateNamespace();
  for (const Json& secret : secrets) site_->Apply(secret);
  for (const Site::Volume& copy : copies) {
    site_->Apply(copy.claim);
    site_->servers.volumes[copy.id] = copy.database;
  }
  Work(2);
  for (const Json& manifest : GitWithSource(kFirstStore)) site_->Apply(manifest);
  EndPlannedEvent("restore of the volumes");
}

}  // namespace quorate::op::disasters
