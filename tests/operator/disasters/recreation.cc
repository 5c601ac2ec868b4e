// The events of a Drill in which an EtcdCluster is created over earlier data.
#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "tests/operator/disasters/drill.h"

namespace quorate::op::disasters {

using kube::Json;
namespace resources = kube::resources;

namespace {

Json TakeAny(Manifests& manifests, sim::Prng& random) {
  std::swap(manifests[random.Below(manifests.size())], manifests.back());
  Json taken = std::move(manifests.back());
  manifests.pop_back();
  return taken;
}

}  // namespace

std::unique_ptr<Site> Drill::MakeSite(const std::string& name_space) {
  const std::string prefix = "[" + std::to_string(++objects_) + "] ";
  auto site = std::make_unique<Site>(
      random_.Next(), site_ ? scene().clock().Now() : io::Clock::Instant(), name_space, model_,
      [this, prefix](const std::string& line) { log_ += prefix + line + "\n"; });
  if (site_ && site_->scene.clock().WallNow() == site->scene.clock().WallNow())
    site->scene.clock().JumpWall(options_.clock_skew);
  site->scene.amend_answer = [this](app::MemberReport& report) {
    if (!report.version.empty()) report.version = report.server.version = options_.version;
  };
  site->pods.after_job = [this] {
    if (planned_.is_running) Write();
  };
  return site;
}

// Nobody can know of a restore or a recovery that the stores have had no chance to learn of.
void Drill::LetStoresCatchUp() {
  const bool had_outage = scene().clock().Now() < outage_end_ + std::chrono::seconds(30);
  outage_end_ = {};
  Work(had_outage ? 40 : 10);
  if (options_.archives || served_->is_backed_up) return;
  AwaitAllMembers();
  TakeBackup();
}

// Clients whose Secrets are lost read their passwords again.
Manifests Drill::SaveCredentials() {
  Manifests secrets;
  if (options_.authenticates && random_.Chance(600)) {
    for (const char* name : {"a-ca", "a-root", "shop-connection"})
      secrets.push_back(scene().Get(resources::kSecrets, name));
  } else {
    passwords_.clear();
  }
  return secrets;
}

void Drill::DeleteInAnyOrder(Manifests manifests) {
  while (!manifests.empty()) {
    const Json manifest = TakeAny(manifests, random_);
    Log("* deleting " + kube::Text(manifest, "/kind") + " " + kube::Name(manifest));
    site_->Delete(manifest);
    if (random_.Chance(500)) Work(random_.Below(5));
  }
}

void Drill::ApplyInAnyOrder(Manifests manifests) {
  while (!manifests.empty()) {
    const Json manifest = TakeAny(manifests, random_);
    const std::string name = kube::Text(manifest, "/kind") + " " + kube::Name(manifest);
    Log("* applying " + name);
    Await("the deletion of " + name, [&] { return site_->Apply(manifest); });
    has_late_objects_ = site_->servers.running() != nullptr;
    if (random_.Chance(250)) Work(random_.Below(5));
  }
}

Manifests Drill::GitWithSource(const std::string& store) {
  Manifests manifests = git_;
  if (options_.continues && planned_.handover.empty()) {
    const bool has_moved = planned_.source_folder != site_->folder();
    manifests.front()["spec"]["bootstrap"] =
        ContinueFrom(store, has_moved ? planned_.source_folder : "");
    return manifests;
  }
  manifests.front()["spec"]["bootstrap"] = {
      {random_.Chance(500) ? "adopt" : "adoptIfPresent", true},
      {"restore",
       {{"storeRef", RefTo(store)}, {"path", planned_.source_folder}, {"newest", true}}}};
  if (!planned_.handover.empty())
    manifests.front()["spec"]["bootstrap"]["handover"] = planned_.handover;
  return manifests;
}

void Drill::Recreate(Manifests manifests) {
  const std::shared_ptr<Database> before = served_;
  const std::string event = expected_.event;
  can_undo_ = false;
  ApplyInAnyOrder(std::move(manifests));
  AwaitService();
  if (!is_over_ && served_ == before) Count(event + ": resumed");
  before_restore_.reset();
  served_->is_backed_up = false;
}

std::vector<Site::Volume> Drill::ChooseSurvivors(const Deletion& deletion) {
  std::uint64_t current = deletion.current_volumes;
  std::uint64_t old = deletion.old_volumes;
  std::vector<Site::Volume> survivors;
  for (Site::Volume& volume : site_->Volumes()) {
    std::uint64_t& mask = volume.database == served_ ? current : old;
    if (mask % 2 == 1) survivors.push_back(std::move(volume));
    mask /= 2;
  }
  return survivors;
}

void Drill::DeleteAndApply(const Deletion& deletion) {
  AwaitAllMembers();
  LetStoresCatchUp();
  if (is_over_) return;
  const bool knows_other_data = WarnsOfOtherData();
  const std::vector<Site::Volume> survivors = ChooseSurvivors(deletion);
  if (deletion.scope == Deletion::Scope::kNamespace) {
    Manifests saved = SaveCredentials();
    // Their PersistentVolumes are retained, and a tool such as Velero brings the PVCs back.
    for (const Site::Volume& volume : survivors) saved.push_back(volume.claim);
    Log("* deleting the namespace");
    Await("the deletion of the namespace", [&] { return site_->DeleteNamespace(); });
    if (is_over_) return;
    site_->CreateNamespace();
    for (const Json& object : saved) site_->Apply(object);
  } else {
    DeleteInAnyOrder(deletion.scope == Deletion::Scope::kRelease ? git_
                                                                 : Manifests(1, git_.front()));
    Await("the deletion of the cluster",
          [&] { return !site_->Exists(git_.front()) && !site_->servers.running(); });
    for (const Site::Volume& volume : site_->Volumes()) {
      if (std::ranges::count(survivors, volume.id, &Site::Volume::id) == 0)
        site_->Delete(volume.claim);
    }
  }
  Work(2 + random_.Below(20));
  std::vector<Site::Volume> current = CurrentVolumes();
  // A failed restore leaves an empty volume behind.
  std::erase_if(current, [](const Site::Volume& volume) { return !volume.database; });
  const bool is_complete = std::ssize(current) >= kube::Number(spec(), "/replicas");
  if (current.size() == 1 && !is_complete) MakeLag(current.front(), deletion.survivor_lag);
  ExpectNewest("re-creation");
  // Volumes that lack writes of their stopped source may be those of a trial move.
  expected_.needs_no_approval =
      is_complete && rehearsals_ == 0 && !planned_.source_has_more && !knows_other_data;
  if (deletion.outage_seconds > 0) DisconnectStore(deletion.outage_seconds);
  Recreate(GitWithSource(kFirstStore));
}

void Drill::RollBackVolumes(bool with_objects, bool copies_are_closed) {
  AwaitAllMembers();
  if (copies_are_closed) Hibernate({.has_final_backup = false});
  if (is_over_) return;
  Log("* the volumes are copied at " + Describe(last_write_));
  std::vector<Site::Volume> copies = CurrentVolumes();
  std::erase_if(copies, [](const Site::Volume& volume) { return !volume.database; });
  const std::shared_ptr<Database> copy = served_->Copy();
  Json cluster = scene().Cluster();
  cluster["spec"]["replicas"] = spec()["replicas"];
  if (copies_are_closed) Wake();
  Work(20);
  if (!options_.archives) TakeBackup();
  LetStoresCatchUp();
  const Manifests secrets = SaveCredentials();
  Log("* deleting the namespace");
  Await("the deletion of the namespace", [&] { return site_->DeleteNamespace(); });
  if (is_over_) return;
  site_->CreateNamespace();
  for (const Json& secret : secrets) site_->Apply(secret);
  for (const Site::Volume& volume : copies) {
    site_->Apply(volume.claim);
    site_->servers.volumes[volume.id] = copy;
  }
  Work(2);
  ExpectNewest("rollback of the volumes");
  Manifests manifests = GitWithSource(kFirstStore);
  if (with_objects) manifests.front() = std::move(cluster);
  Recreate(std::move(manifests));
}

void Drill::DeleteProtectedRelease() {
  ChangeSpec({{"deletionProtection", true}});
  Disturb(scene().clock().Now() + std::chrono::minutes(1));  // the schedule may miss a run
  DeleteInAnyOrder({git_.begin() + 1, git_.end()});
  Work(2 + random_.Below(20));
  expected_ = {.event = "refused deletion", .needs_no_approval = true};
  Recreate(git_);
  ChangeSpec({{"deletionProtection", nullptr}});
}

std::unique_ptr<Site> Drill::ReplaceSite(const std::string& name_space) {
  const Manifests secrets = SaveCredentials();
  std::unique_ptr<Site> old = std::exchange(site_, MakeSite(name_space));
  for (const Json& secret : secrets) site_->Apply(secret);
  HoldBaseBackups(holds_base_backups_);
  return old;
}

void Drill::LoseKubernetes() {
  LetStoresCatchUp();
  if (is_over_) return;
  Log("* Kubernetes is lost");
  ReplaceSite(site_->ns())->pods.KillArchiver();
}

void Drill::RecreateFromStore() {
  LoseKubernetes();
  ExpectNewest("re-creation");
  Recreate(GitWithSource(kFirstStore));
}

void Drill::LoseRegion() {
  if (!options_.copies) return RecreateFromStore();
  StopOtherSite();
  served_->is_backed_up = false;  // a safety backup has no copy
  LetStoresCatchUp();
  Work(10);
  LoseKubernetes();
  Log("* the first store is lost");
  model_.EraseStore(kFirstStore);
  acknowledged_.clear();
  ExpectNewest("loss of the region");
  Recreate(GitWithSource(kSecondStore));
}

void Drill::SwitchToCopy(bool old_cluster_runs) {
  LetStoresCatchUp();
  // Nothing ends the writes, so the clients have to stop.
  for (int second = 0; second < 15; ++second) Tick(false);
  if (is_over_) return;
  planned_.source_folder = site_->folder();
  planned_.handover.clear();
  other_site_ = ReplaceSite("db" + std::to_string(++objects_));
  if (!old_cluster_runs) StopOtherSite();
  Log("* moving to " + site_->folder() + (old_cluster_runs ? " beside the old cluster" : ""));
  acknowledged_.clear();
  ExpectNewest("move");
  const WriteId last_of_source = last_write_;
  Recreate(GitWithSource(kFirstStore));
  planned_.source_has_more = !model_.Includes(last_write_, last_of_source);
  // The old cluster stores those writes only after the user has chosen.
  has_unseen_copy_ |= old_cluster_runs && planned_.source_has_more && !options_.archives;
}

Json Drill::Resolve(const std::string& folder) {
  std::vector<std::string> words = {"backup", "resolve", folder, "--write-out=json",
                                    "--store=dir://" + DirectoryOf(kFirstStore)};
  if (options_.encrypts)
    words.push_back(
        backup_contract::Argument(backup_contract::kEncryptionKeysFlag, kKeysDirectory));
  const Json answer = ParseJson(site_->pods.RunCommand(words));
  return answer.is_object() ? answer : Json::object();
}

void Drill::Rebuild() {
  // Only the next backup stores a new user, role or schedule.
  if (has_late_objects_) {
    LetStoresCatchUp();
    AwaitAllMembers();
    TakeBackup();
  }
  LoseKubernetes();
  if (is_over_) return;
  ExpectNewest("rebuild");
  const Json answer = Resolve(site_->folder());
  const Json* items = kube::Find(answer, "/manifests/items");
  if (answer.contains("obstacle") || items == nullptr) {
    // The plugin refuses, and the user falls back on Git.
    // The store may have the record of a recovery before it owes the recovered state.
    if (!model_.has_lost_objects() && rehearsals_ == 0 && expected_.at_least >= first_own_state_)
      return Fail("the cluster cannot be rebuilt from an intact store");
    expected_.event = "refused rebuild";
    return Recreate(GitWithSource(kFirstStore));
  }
  Manifests stored(items->begin(), items->end());
  CheckStoredManifests(stored);
  stored.front()["spec"]["bootstrap"]["restore"] = StoreSource({{"newest", true}});
  // The plugin creates the cluster last.
  for (std::size_t i = 1; i < stored.size(); ++i) site_->Apply(stored[i]);
  stored.resize(1);
  Recreate(std::move(stored));
}

void Drill::StartRehearsal(bool writes) {
  if (planned_.shared_folder == site_->folder()) return;  // it would be refused as HandedOver
  LetStoresCatchUp();
  if (is_over_ || model_.has_lost_objects() || rehearsals_ > 0 || has_unseen_copy_) return;
  Log(writes ? "* a rehearsal starts, and writes" : "* a rehearsal starts");
  other_site_ = MakeSite(site_->ns());
  Site& other = *other_site_;
  Manifests manifests = git_;
  manifests.front()["spec"]["replicas"] = 1;
  manifests.front()["spec"]["bootstrap"] = {{"restore", StoreSource({{"newest", true}})}};
  for (const Json& manifest : manifests) other.Apply(manifest);
  Await("the rehearsal", [&] { return other.scene.Settled(1); });
  if (is_over_) return;
  ++rehearsals_;
  const std::shared_ptr<Database> copy = other.servers.running();
  ledger_.NoteState(other.Timeline(), copy->history.revision(), LastWriteIn(copy->State()));
  // Only production's later writes tell a rehearsal from a real recovery.
  const WriteId fork = last_write_;
  Await("a write", [&] { return last_write_ != fork; });
  if (!options_.archives) TakeBackup();
  Work(12);
  if (writes) WriteAt(other, LastWriteIn(copy->State()));
  has_rehearsal_written_ = writes;
  other.scene.Put(resources::kEtcdBackups, "rehearsed",
                  {{"clusterRef", RefTo("a")}, {"storeRef", RefTo(kFirstStore)}});
  for (int second = 0; second < 5; ++second) Tick(false);
  Count("rehearsal");
}

}  // namespace quorate::op::disasters
