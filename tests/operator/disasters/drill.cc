#include "tests/operator/disasters/drill.h"

#include <algorithm>
#include <utility>

#include "foundation/base/base64.h"
#include "foundation/base/check.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/model/timeline.h"

namespace quorate::op::disasters {
namespace {

using app::Scene;
using kube::Json;
namespace resources = kube::resources;

constexpr const char* kServerVersion = "0.4.0";
constexpr const char* kApprove = "quorate.dev/approve";

Json RefTo(const char* name) {
  return {{"name", name}};
}

Json StoreSource(Json target) {
  target["storeRef"] = RefTo("s");
  target["path"] = "default/a";
  return target;
}

std::string Describe(const std::optional<WriteId>& write) {
  return write ? "write " + std::to_string(*write) : "nothing";
}

}  // namespace

Drill::Drill(std::uint64_t seed, const DrillOptions& options) : options_(options), random_(seed) {
  expected_ = {.event = "creation", .exactly = 0};
  CreateKubernetes(Json::object());
  AwaitAllMembers();
  TakeBackup();
}

void Drill::CreateKubernetes(Json cluster_spec) {
  const auto elapsed =
      scene_ ? scene_->clock().Now().time_since_epoch() : std::chrono::nanoseconds(0);
  pods_.reset();
  scene_ = std::make_unique<Scene>(random_.Next(), [&](sim::Clock& clock) {
    clock.Advance(elapsed);
    auto servers = std::make_unique<DataServers>();
    servers_ = servers.get();
    return servers;
  });
  scene_->amend_answer = [](app::MemberReport& report) {
    if (!report.version.empty()) report.version = report.server.version = kServerVersion;
  };
  pods_ = std::make_unique<BackupPods>(*scene_, *servers_, model_,
                                       [this](const std::string& text) { Log(text); });
  Json store = {{"pvc", {{"claimName", "backups"}, {"subPath", kStoreSubPath}}}};
  if (options_.encrypts) {
    store["encryption"] = {{"secretRef", RefTo("keys")}, {"key", "key"}};
    scene_->api.Put(resources::kSecrets,
                    kube::MakeObject(resources::kSecrets, {"default", "keys"}));
    WriteKey();
  }
  scene_->Put(resources::kEtcdBackupStores, "s", store);
  cluster_spec["replicas"] = options_.replicas;
  cluster_spec["version"] = kServerVersion;
  cluster_spec["tls"]["mode"] = "None";
  if (options_.archives) cluster_spec["archive"]["storeRef"] = RefTo("s");
  scene_->Put(resources::kEtcdClusters, "a", std::move(cluster_spec));
}

void Drill::WriteKey() {
  const std::string key(32, static_cast<char>('a' + lost_keys_));
  CHECK(io::WriteFile(model_.disk, io::JoinPath(kKeysDirectory, "key"), AsBytes(key)).ok());
  scene_->api.Mutate(resources::kSecrets, {"default", "keys"},
                     [&](Json& secret) { secret["data"]["key"] = EncodeBase64(key); });
}

void Drill::Work(std::uint64_t seconds) {
  for (; seconds > 0 && !is_over_; --seconds) Tick(true);
}

void Drill::AwaitAllMembers() {
  for (int i = 0; !is_over_ && !scene_->Settled(static_cast<std::size_t>(options_.replicas)); ++i) {
    if (i == 600) Fail("the cluster does not get all its members");
    Tick(true);
  }
}

void Drill::TakeBackup() {
  Json spec = {{"clusterRef", RefTo("a")}, {"storeRef", RefTo("s")}};
  if (random_.Chance(300)) spec["verify"] = "Restore";
  scene_->Put(resources::kEtcdBackups, "b" + std::to_string(++objects_), spec);
  Work(4);
}

void Drill::HoldBaseBackups(bool hold) {
  Log(hold ? "* base backups are held up" : "* base backups can run");
  scene_->api.SetAdmission([hold](const kube::Resource&, const Json& object) {
    const bool is_refused = hold && kube::Text(object, "/kind") == "EtcdBackup" &&
                            kube::Name(object).starts_with("a-base") && !object.contains("status");
    return is_refused ? "exceeded quota" : "";
  });
}

void Drill::DamageObject() {
  if (const auto path = model_.DamageObject(random_)) Log("* damaged " + *path);
}

void Drill::LoseKey() {
  if (!options_.encrypts) return;
  Log("* the key is overwritten");
  ++lost_keys_;
  WriteKey();
  model_.LoseAllObjects();
}

void Drill::DisconnectStore(std::uint64_t seconds) {
  Log("* the store is unreachable for " + std::to_string(seconds) + " s");
  outage_end_ = scene_->clock().Now() + std::chrono::seconds(seconds);
  pods_->SetStoreReachable(false);
}

void Drill::CrashOperator() {
  Log("* the operator crashes after one of its next writes");
  scene_->api.StopAfterWrites(1 + random_.Below(12));
}

void Drill::ReplaceCluster() {
  Log("* kubectl replace");
  scene_->api.Mutate(resources::kEtcdClusters, Scene::kRef, [](Json& cluster) {
    for (const char* field : {"annotations", "labels", "finalizers"})
      cluster["metadata"].erase(field);
  });
}

void Drill::RestoreEarlierWrite() {
  if (acknowledged_.empty()) return;
  const auto write =
      model_.FindNewestRestorable(acknowledged_[random_.Below(acknowledged_.size())].write);
  const auto target = std::ranges::find(acknowledged_, write.value_or(0), &Acknowledged::write);
  if (target == acknowledged_.end()) return;
  expected_ = {.event = "restore", .exactly = write};
  const bool by_time = options_.archives && random_.Chance(300);
  const Json point = by_time ? Json{{"time", kube::FormatTime(target->time)}}
                             : Json{{"revision", target->revision}, {"timeline", target->timeline}};
  RunRestore({{"source", StoreSource(point)}});
}

void Drill::RestoreNewest() {
  expected_ = {.event = "restore of the newest state",
               .at_least = model_.FindNewestRestorable(last_write_)};
  RunRestore({{"source", StoreSource({{"newest", true}})}});
}

void Drill::UndoRestore() {
  if (!before_restore_) return;
  expected_ = {.event = "undo", .exactly = before_restore_, .is_undo = true};
  RunRestore({{"undo", true}});
}

void Drill::RunRestore(Json spec) {
  const std::string name = "r" + std::to_string(++objects_);
  const std::string event = expected_.event;
  if (random_.Chance(500)) {
    spec["safetyBackup"]["policy"] = "Skip";
  } else {
    spec["safetyBackup"]["storeRef"] = RefTo("s");
  }
  Log("* EtcdRestore " + name + " at " + Describe(last_write_) + ": " + spec.dump());
  spec["clusterRef"] = RefTo("a");
  scene_->Put(resources::kEtcdRestores, name, std::move(spec));
  const std::shared_ptr<Database> before = served_;
  AwaitService();
  const Json restore = scene_->Get(resources::kEtcdRestores, name);
  if (kube::Text(restore, "/status/phase") == "Completed") {
    if (served_ == before) Fail(name + " is Completed, but clients have the old database");
    return;
  }
  Log(name + ": " + kube::Text(restore, "/status/message"));
  Count(event + (model_.has_lost_objects() ? ": failed after damage" : ": failed"));
}

// All but those that were retained with an earlier database.
std::vector<Json> Drill::CurrentClaims() const {
  std::vector<Json> claims = scene_->api.All(resources::kPersistentVolumeClaims, "default");
  std::erase_if(claims, [&](const Json& claim) {
    const auto volume = servers_->volumes.find(kube::Uid(claim));
    return kube::Text(claim, "/status/phase") != "Bound" ||
           (volume != servers_->volumes.end() && volume->second != served_);
  });
  return claims;
}

void Drill::LoseQuorum(std::uint64_t survivor_lag) {
  if (options_.replicas == 1) return LoseAllVolumes();
  AwaitAllMembers();
  if (is_over_) return;
  const auto survivor = std::make_shared<Database>(Database{served_->history, std::nullopt});
  backup::Era& history = survivor->history;
  for (; survivor_lag > 0 && history.revision() > first_revision_; --survivor_lag)
    history.log.erase(history.revision());
  expected_ = {.event = "quorum loss", .on_volume = LastWriteIn(survivor->State())};
  Log("* quorum loss at " + Describe(last_write_) + "; the survivor has " +
      Describe(expected_.on_volume));
  const auto members = servers_->members();
  const std::string kept = api::VolumeName(members[random_.Below(members.size())].name);
  for (const Json& claim : CurrentClaims()) {
    if (kube::Name(claim) == kept) {
      servers_->volumes[kube::Uid(claim)] = survivor;
    } else {
      scene_->nodes.LoseVolume(kube::RefOf(claim));
    }
  }
  if (random_.Chance(400)) pods_->KillArchiver();
  AwaitService();
}

void Drill::LoseAllVolumes() {
  Log("* total loss at " + Describe(last_write_));
  expected_ = {.event = "total loss"};
  for (const Json& claim : CurrentClaims()) scene_->nodes.LoseVolume(kube::RefOf(claim));
  if (random_.Chance(400)) pods_->KillArchiver();
  AwaitService();
}

void Drill::RecreateFromStore() {
  // Nobody can know of a restore or a recovery that the store has had no chance to learn of.
  const bool had_outage = scene_->clock().Now() < outage_end_ + std::chrono::seconds(30);
  outage_end_ = {};
  Work(had_outage ? 40 : 10);
  if (!options_.archives) {
    AwaitAllMembers();
    TakeBackup();
  }
  Log("* Kubernetes is lost at " + Describe(last_write_));
  pods_->KillArchiver();
  expected_ = {.event = "re-creation", .at_least = model_.FindNewestRestorable(last_write_)};
  CreateKubernetes({{"bootstrap", {{"restore", StoreSource({{"newest", true}})}}}});
  AwaitService();
  before_restore_.reset();
}

void Drill::Tick(bool may_write) {
  if (!pods_->store_reachable() && scene_->clock().Now() >= outage_end_)
    pods_->SetStoreReachable(true);
  if (may_write && IsReachable() && random_.Chance(500)) {
    const KeyValues changes = model_.AddWrite(last_write_);
    served_->Write(changes);
    last_write_ = LastWriteIn(changes);
    highest_revision_ = std::max(highest_revision_, served_->history.revision());
    const auto cluster = api::FromJson<api::EtcdCluster>(scene_->Cluster());
    acknowledged_.push_back({last_write_, served_->history.revision(),
                             model::CurrentTimelineId(*cluster), scene_->clock().WallNow()});
  }
  scene_->Second();
  if (servers_->running() != served_ && IsReachable()) CheckNewDatabase();
  if (!scene_->rests) Fail("the operator never becomes idle");
  if (!servers_->violations().empty()) Fail(scene_->Violations());
}

// Whether the client Service has a ready endpoint.
bool Drill::IsReachable() const {
  const auto service = scene_->api.Find(resources::kServices, {"default", "a-client"});
  if (!service) return false;
  const auto selector = kube::TextMap(service->json(), "/spec/selector");
  for (const auto& pod : scene_->api.List(resources::kPods, "default")) {
    if (kube::IsDeleting(pod->json()) || !servers_->Ready(kube::Uid(pod->json()))) continue;
    if (std::ranges::includes(kube::TextMap(pod->json(), "/metadata/labels"), selector))
      return true;
  }
  return false;
}

void Drill::CheckNewDatabase() {
  const Expectation expected = std::exchange(expected_, {});
  served_ = servers_->running();
  first_revision_ = served_->history.revision();
  const KeyValues state = served_->State();
  const WriteId before = std::exchange(last_write_, LastWriteIn(state));
  const std::string result =
      "after the " + expected.event + ", clients get " + Describe(last_write_);
  Log("* " + result + " at revision " + std::to_string(first_revision_));
  if (expected.event.empty()) return Fail("the database was replaced without a cause");
  if (state != model_.StateAfter(last_write_)) return Fail(result + " with wrong keys or values");
  const bool is_restored = served_->restored_hash && !expected.is_undo;
  if (is_restored && first_revision_ <= highest_revision_)
    return Fail(result + " below revision " + std::to_string(highest_revision_) +
                ", which they have seen");
  highest_revision_ = std::max(highest_revision_, first_revision_);
  if (is_restored || expected.is_undo) before_restore_ = before;
  if (expected.exactly) {
    if (last_write_ != expected.exactly) Fail(result + " instead of " + Describe(expected.exactly));
    return Count(expected.event + ": exact");
  }
  if (model_.Includes(before, last_write_) && last_write_ >= expected.at_least)
    return Count(expected.event +
                 (is_restored ? ": newest, from the store" : ": newest, from a volume"));
  const auto warns = [&](const char* text) {
    return expected.warning.find(text) != std::string::npos;
  };
  if (!model_.Includes(before, last_write_) && !warns("an earlier restore or recovery discarded"))
    Fail(result + ", which was abandoned, but the warning is: " + expected.warning);
  const bool names_newer_data =
      warns("loses less") ||
      (expected.at_least == expected.on_volume ? warns("may have newer data")
                                               : warns("EtcdBackupStore s may have newer data"));
  if (last_write_ < expected.at_least && !names_newer_data)
    Fail(result + " instead of " + Describe(expected.at_least) +
         ", but the warning is: " + expected.warning);
  Log("the newest state was " + Describe(expected.at_least));
  Count(expected.event + ": another state, with a warning");
}

void Drill::AwaitService() {
  sim::Clock& clock = scene_->clock();
  const auto begin = clock.Now();
  auto last_activity = begin;
  for (int round = 0; !is_over_; ++round) {
    // Timeouts of many minutes pass in larger steps.
    const bool is_early = round < 100;
    if (!is_early) clock.Advance(std::chrono::seconds(9));
    if (is_early && options_.has_mishaps) CauseMishap();
    Tick(round > 0 && round < 20);
    const bool is_restoring = ApproveRestores();
    if (!is_restoring && IsReachable()) break;
    if (ApproveFirstChoice() || is_restoring || !pods_->store_reachable() ||
        scene_->Condition("Stalled") != "True")
      last_activity = clock.Now();
    if (clock.Now() - last_activity > std::chrono::minutes(3)) CheckDeadEnd();
    if (clock.Now() - begin > std::chrono::hours(1))
      Fail("the " + expected_.event + " does not end");
  }
  expected_ = {};
}

bool Drill::ApproveRestores() {
  bool is_running = false;
  for (const auto& object : scene_->api.List(resources::kEtcdRestores, "default")) {
    const Json& restore = object->json();
    const std::string phase = kube::Text(restore, "/status/phase");
    is_running = is_running || (phase != "Completed" && phase != "Failed");
    const std::string id = kube::Text(restore, "/status/choices/0/id");
    if (id.empty() || id == kube::Annotation(restore, kApprove)) continue;
    Log("approving " + restore["status"]["choices"].dump());
    expected_.warning += kube::Text(restore, "/status/choices/0/warning");
    scene_->api.Mutate(resources::kEtcdRestores, kube::RefOf(restore),
                       [&](Json& approved) { approved["metadata"]["annotations"][kApprove] = id; });
    if (options_.has_mishaps && random_.Chance(150)) DamageObject();  // after the test restore
  }
  return is_running;
}

bool Drill::ApproveFirstChoice() {
  const auto object = scene_->api.Find(resources::kEtcdClusters, Scene::kRef);
  const Json& cluster = object->json();
  const std::string id = kube::Text(cluster, "/status/choices/0/id");
  const std::string action = kube::Text(cluster, "/status/choices/0/action");
  if (id.empty() || action == "UndoRecovery") return false;
  if (id == kube::Annotation(cluster, kApprove)) return true;
  Log("approving the first of " + cluster["status"]["choices"].dump());
  Count("choice: " + action);
  if (++expected_.approvals > 12) Fail("no choice ends the " + expected_.event);
  // A failed in-place restore leaves the volumes from before it.
  for (const auto& [claim, database] : servers_->volumes) {
    if (database == served_) expected_.on_volume = last_write_;
  }
  expected_.exactly.reset();
  expected_.is_undo = action == "Undo";
  expected_.at_least = std::max(expected_.on_volume, model_.FindNewestRestorable(last_write_));
  expected_.warning = kube::Text(cluster, "/status/choices/0/warning");
  scene_->Annotate(kApprove, id);
  return true;
}

void Drill::CauseMishap() {
  if (random_.Chance(40)) CrashOperator();
  if (random_.Chance(25)) ReplaceCluster();
  if (random_.Chance(3)) DisconnectStore(5 + random_.Below(60));
}

// The cluster is stalled and offers no choice.
void Drill::CheckDeadEnd() {
  const Json cluster = scene_->Cluster();
  Log("stalled: " + kube::Text(cluster, "/status/message"));
  const auto newest = std::max(expected_.on_volume, model_.FindNewestRestorable(last_write_));
  // A manifest that asks for the newest state must not get an older one.
  const bool is_refused = kube::Text(cluster, "/status/plan/waitReason") == "RestoreFailed";
  if (newest && !is_refused)
    return Fail("nothing is offered, although " + Describe(newest) + " is left");
  Count(expected_.event + (!newest                     ? ": nothing is left"
                           : model_.has_lost_objects() ? ": refused after damage"
                                                       : ": refused"));
  is_over_ = true;
}

void Drill::Log(const std::string& text) {
  log_ += kube::FormatTime(scene_->clock().WallNow()) + " " + text + "\n";
}

void Drill::Count(const std::string& outcome) {
  Log("outcome: " + outcome);
  ++outcomes_[outcome];
}

void Drill::Fail(const std::string& why) {
  if (std::exchange(is_over_, true)) return;
  failure_ = why;
  Log("failure: " + why + "\n" + scene_->Diagnostics());
}

}  // namespace quorate::op::disasters
