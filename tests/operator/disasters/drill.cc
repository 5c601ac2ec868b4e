#include "tests/operator/disasters/drill.h"

#include <algorithm>
#include <utility>

#include "backup/legacy/use_count.h"
#include "operator/api/names.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

Drill::Drill(std::uint64_t seed, const DrillOptions& options)
    : options_(options), random_(seed), git_(MakeManifests(options)) {
  model_.writes_origins = !options.begins_with_0_6;
  legacy_uses_ = backup::legacy::UseCount();
  site_ = MakeSite("db");
  planned_.source_folder = site_->folder();
  expected_ = {.event = "creation", .exactly = 0};
  Log("* creating " + spec().dump());
  for (const Json& manifest : git_) site_->Apply(manifest);
  AwaitAllMembers();
  CheckPasswords();
  TakeBackup();
  debts_ = {.calm_from = scene().clock().Now()};  // no earlier point has a base backup
}

void Drill::Work(std::uint64_t seconds) {
  for (; seconds > 0 && !is_over_; --seconds) Tick(true);
}

void Drill::Await(const std::string& what, const std::function<bool()>& condition) {
  for (int second = 0; !is_over_ && !condition(); ++second) {
    if (second == 400) return Fail("timed out waiting for " + what);
    Tick(true);
  }
}

void Drill::AwaitAllMembers() {
  Await("all members", [&] { return scene().Settled(spec()["replicas"].get<std::size_t>()); });
  GiveUpOtherData();
}

void Drill::TakeBackup() {
  if (is_over_) return;
  Json backup = {{"clusterRef", RefTo("a")}, {"storeRef", RefTo(kFirstStore)}};
  if (options_.copies) backup["copyStoreRef"] = RefTo(kSecondStore);
  if (random_.Chance(300)) backup["verify"] = "Restore";
  scene().Put(resources::kEtcdBackups, "b" + std::to_string(++objects_), backup);
  Work(4);
}

void Drill::HoldBaseBackups(bool hold) {
  holds_base_backups_ = hold;
  Log(hold ? "* base backups are held up" : "* base backups can run");
  scene().api.SetAdmission([hold](const kube::Resource&, const Json& object) {
    const bool is_refused = hold && kube::Text(object, "/kind") == "EtcdBackup" &&
                            kube::Name(object).starts_with("a-base") && !object.contains("status");
    return is_refused ? "exceeded quota" : "";
  });
}

void Drill::SuspendSchedule() {
  Log("* the schedule is suspended");
  scene().api.Mutate(resources::kEtcdBackupSchedules, {site_->ns(), kSchedule},
                     [](Json& schedule) { schedule["spec"]["suspend"] = true; });
  Disturb(io::Clock::Instant::max());
}

void Drill::DamageObject() {
  if (const auto path = model_.DamageObject(random_)) Log("* damaged " + *path);
}

void Drill::LoseKey() {
  if (!options_.encrypts) return;
  Log("* the key is overwritten");
  model_.ReplaceKey();
  site_->UpdateKey();
  if (other_site_) other_site_->UpdateKey();
  if (peer_) peer_->UpdateKey();
}

void Drill::DisconnectStore(std::uint64_t seconds) {
  Log("* the store is unreachable for " + std::to_string(seconds) + " s");
  outage_end_ = scene().clock().Now() + std::chrono::seconds(seconds);
  model_.SetStoreReachable(false);
}

void Drill::CrashOperator() {
  Log("* the operator crashes after one of its next writes");
  scene().api.StopAfterWrites(1 + random_.Below(12));
}

void Drill::ReplaceCluster() {
  Log("* kubectl replace");
  scene().api.Mutate(resources::kEtcdClusters, scene().cluster_ref, [](Json& cluster) {
    for (const char* field : {"annotations", "labels", "finalizers"})
      cluster["metadata"].erase(field);
  });
}

void Drill::ChangeSpec(const Json& patch) {
  AwaitAllMembers();
  Log("* the spec changes: " + patch.dump());
  spec().merge_patch(patch);
  scene().ChangeSpec([&](Json& live) { live.merge_patch(patch); });
  Work(3);
  AwaitAllMembers();
}

void Drill::Upgrade() {
  AwaitAllMembers();
  Log("* upgrading from 0.6");
  model_.writes_origins = true;
  for (Site* site : {site_.get(), other_site_.get(), peer_.get()}) {
    if (site != nullptr) site->ForgetOrigins();
  }
  Work(3);
  if (WarnsOfOtherData()) Fail("the upgrade raises a warning");
}

void Drill::RequestUpdate() {
  ChangeSpec({{"update", {{"policy", "Manual"}}}});
  LetStoresCatchUp();
  Log("* an update is requested");
  scene().ChangeSpec([](Json& live) { live["resources"]["requests"]["cpu"] = "64"; });
  Work(3);
}

Json Drill::StoreSource(Json target) const {
  target["storeRef"] = RefTo(kFirstStore);
  target["path"] = site_->folder();
  return target;
}

void Drill::RestoreEarlierWrite() {
  if (acknowledged_.empty()) return;
  const auto write = model_.FindNewestRestorable(
      acknowledged_[random_.Below(acknowledged_.size())].write, kFirstStore);
  const auto target = std::ranges::find(acknowledged_, write.value_or(0), &Acknowledged::write);
  if (target == acknowledged_.end() || !model_.HasRevision(target->write, target->revision)) return;
  if (target->is_in_later_timeline) return;
  // Its backup may be of the other timeline.
  if (!options_.archives && ledger_.IsFork(target->revision, target->write)) return;
  // Retention may delete it before the restore has found it.
  if (!options_.archives && model_.IsExpiring(target->write, kKeptBackups - 1)) return;
  expected_ = {.event = "restore", .exactly = write};
  // The first backup is later than its last write.
  const WriteId parent = model_.ParentOf(target->write);
  const bool has_earlier_base = model_.FindNewestRestorable(parent, kFirstStore) == parent;
  const bool by_time = options_.archives && random_.Chance(300) && target->is_timed &&
                       options_.clock_skew.count() == 0 && has_earlier_base;
  if (by_time) Count("restore by time");
  const Json point = by_time ? Json{{"time", kube::FormatTime(target->time)}}
                             : Json{{"revision", target->revision}, {"timeline", target->timeline}};
  RunRestore({{"source", StoreSource(point)}});
}

void Drill::RestoreNewest() {
  expected_ = {.event = "restore of the newest state",
               .at_least = model_.FindNewestRestorable(last_write_, kFirstStore)};
  RunRestore({{"source", StoreSource({{"newest", true}})}});
}

void Drill::UndoRestore() {
  if (!before_restore_) return;
  expected_ = {.event = "undo", .exactly = before_restore_, .is_undo = true};
  RunRestore({{"undo", true}});
}

void Drill::RunRestore(Json restore_spec) {
  const std::string name = "r" + std::to_string(++objects_);
  const bool was_whole = scene().Settled(spec()["replicas"].get<std::size_t>());
  if (random_.Chance(500)) {
    restore_spec["safetyBackup"]["policy"] = "Skip";
  } else {
    restore_spec["safetyBackup"]["storeRef"] = RefTo(kFirstStore);
  }
  Log("* EtcdRestore " + name + " at " + Describe(last_write_) + ": " + restore_spec.dump());
  restore_spec["clusterRef"] = RefTo("a");
  scene().Put(resources::kEtcdRestores, name, std::move(restore_spec));
  const std::shared_ptr<Database> before = served_;
  AwaitService();
  const Json restore = scene().Get(resources::kEtcdRestores, name);
  if (kube::Text(restore, "/status/phase") != "Completed") return;  // see CheckFailedRestore
  if (served_ == before) Fail(name + " is Completed, but clients have the old database");
  can_undo_ = was_whole;
}

// All but those that were retained with an earlier database.
std::vector<Site::Volume> Drill::CurrentVolumes() const {
  std::vector<Site::Volume> volumes = site_->Volumes();
  std::erase_if(volumes, [&](const Site::Volume& volume) {
    return volume.database && volume.database != served_;
  });
  return volumes;
}

void Drill::MakeLag(const Site::Volume& volume, std::uint64_t revisions) {
  const std::shared_ptr<Database> lagging = served_->Copy();
  lagging->lags_behind = served_;
  if (revisions > 0) lagging->is_closed = false;
  backup::Era& history = lagging->history;
  for (; revisions > 0 && history.revision() > first_revision_; --revisions)
    history.log.erase(history.revision());
  site_->servers.volumes[volume.id] = lagging;
}

void Drill::LoseQuorum(std::uint64_t survivor_lag) {
  if (spec()["replicas"] == 1) return LoseAllVolumes();
  AwaitAllMembers();
  if (is_over_) return;
  const auto members = site_->servers.members();
  const std::string kept = api::VolumeName(members[random_.Below(members.size())].name);
  for (const Site::Volume& volume : CurrentVolumes()) {
    if (kube::Name(volume.claim) == kept) {
      MakeLag(volume, survivor_lag);
    } else {
      scene().nodes.LoseVolume(kube::RefOf(volume.claim));
    }
  }
  if (random_.Chance(400)) site_->pods.KillArchiver();
  can_undo_ = false;
  ExpectNewest("quorum loss");
  AwaitService();
}

void Drill::LoseAllVolumes() {
  for (const Site::Volume& volume : CurrentVolumes())
    scene().nodes.LoseVolume(kube::RefOf(volume.claim));
  if (random_.Chance(400)) site_->pods.KillArchiver();
  can_undo_ = false;
  ExpectNewest("total loss");
  AwaitService();
}

void Drill::EmptyAllVolumes() {
  for (const Site::Volume& volume : CurrentVolumes()) site_->servers.EraseVolume(volume.id);
  for (const Json& pod : scene().api.All(resources::kPods, site_->ns()))
    site_->servers.Stop(kube::Uid(pod));
  can_undo_ = false;
  ExpectNewest("total loss");
  AwaitService();
}

WriteId Drill::WriteAt(Site& site, WriteId parent) {
  const KeyValues changes = model_.AddWrite(parent);
  site.servers.Write(changes);
  const WriteId write = LastWriteIn(changes);
  ledger_.Acknowledge(write, site.scene.clock().WallNow());
  ledger_.NoteState(site.Timeline(), site.servers.running()->history.revision(), write);
  return write;
}

void Drill::Write() {
  if (is_pausing_ || site_->servers.running() != served_ || !site_->AcceptsWrites() ||
      !site_->Exists(git_.front()))
    return;
  last_write_ = WriteAt(*site_, last_write_);
  highest_revision_ = std::max(highest_revision_, served_->history.revision());
  if (planned_.is_running) return;  // a restore by time cannot tell the writes of one second apart
  // A new line has times only from the end of its first segment on.
  const bool is_timed = site_->pods.IsArchiving(site_->Timeline()) &&
                        scene().clock().Now() - std::chrono::seconds(10) >= debts_.calm_from;
  acknowledged_.push_back({last_write_, served_->history.revision(), site_->Timeline(),
                           scene().clock().WallNow(), is_timed});
}

void Drill::Tick(bool may_write) {
  if (!model_.store_reachable() && scene().clock().Now() >= outage_end_)
    model_.SetStoreReachable(true);
  if (planned_.is_running || (may_write && random_.Chance(500))) Write();
  if (planned_.is_running && options_.has_mishaps) {
    if (random_.Chance(150)) CrashOperator();
    if (peer_ && random_.Chance(150)) peer_->scene.api.StopAfterWrites(1 + random_.Below(12));
  }
  for (Site* other : {other_site_.get(), peer_.get()}) {
    if (other == nullptr) continue;
    sim::Clock& clock = other->scene.clock();
    clock.Advance(scene().clock().Now() - clock.Now());
    other->scene.Second();
  }
  scene().Second();
  if (peer_) {
    if (!planned_.peer_may_write && peer_->AcceptsWrites() && site_->AcceptsWrites())
      Fail("both sides of the move accept writes");
    if (!peer_->scene.rests) Fail("the operator of the peer never becomes idle");
    if (!peer_->servers.violations().empty()) Fail(peer_->scene.Violations());
  }
  if (site_->servers.running() != served_ && site_->IsReachable()) CheckNewDatabase();
  OweWrites();
  if (!options_.begins_with_0_6 && options_.version == DrillOptions().version &&
      backup::legacy::UseCount() != legacy_uses_)
    Fail("data of this release has needed the inference of 0.6");
  if (!scene().rests) Fail("the operator never becomes idle");
  if (!site_->servers.violations().empty()) Fail(scene().Violations());
}

void Drill::Log(const std::string& text) {
  log_ += kube::FormatTime(scene().clock().WallNow()) + " " + text + "\n";
}

void Drill::Count(const std::string& outcome) {
  Log("outcome: " + outcome);
  ++outcomes_[outcome];
}

void Drill::Fail(const std::string& why) {
  if (std::exchange(is_over_, true)) return;
  failure_ = why;
  Log("failure: " + why + "\n" + kube::Annotation(scene().Cluster(), model::kAnnotationPosition) +
      "\n" + scene().Diagnostics());
  if (peer_) Log("the peer: " + peer_->scene.Diagnostics());
}

}  // namespace quorate::op::disasters
