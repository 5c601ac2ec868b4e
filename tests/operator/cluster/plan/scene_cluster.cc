// The keywords of "cluster ..." lines, in three tables: what the user requests, what is recorded,
// and what is observed.
#include "tests/operator/cluster/plan/scene_cluster.h"

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/model/origin.h"
#include "tests/operator/cluster/plan/words.h"

namespace quorate::op::plan {

using std::chrono::minutes;

void SceneCluster::Word(const std::string& word, const std::string& value) {
  if (Request(word, value) || Record(word, value) || Observation(word, value)) return;
  ADD_FAILURE() << "unknown word: " << word;
}

bool SceneCluster::Tell(const Meanings& meanings, const std::string& word) {
  const auto found = meanings.find(word);
  if (found == meanings.end()) return false;
  found->second();
  return true;
}

// The spec, and the metadata that users write.
bool SceneCluster::Request(const std::string& word, const std::string& value) {
  api::EtcdCluster& cluster = desired_.cluster;
  const auto bootstrap = [&]() -> api::BootstrapSpec& {
    return cluster.spec.bootstrap ? *cluster.spec.bootstrap : cluster.spec.bootstrap.emplace();
  };
  const Meanings meanings = {
      {"adopt", [&] { bootstrap().adopt = value != "false"; }},
      {"adopt-if-present", [&] { bootstrap().adopt_if_present = true; }},
      {"newest",
       [&] {
         bootstrap().restore.emplace().newest = true;
         observed_.restore.store_name = "s3";
       }},
      {"continue-from", [&] { bootstrap().continue_from.emplace().store_ref.name = "s3"; }},
      {"replicas", [&] { cluster.spec.replicas = Number(value); }},
      {"deleted",
       [&] { cluster.meta.deleted = kNow - minutes(value.empty() ? 0 : Number(value)); }},
      {"quota", [&] { cluster.spec.config.quota_backend = {value}; }},
      {"paused", [&] { cluster.spec.paused = true; }},
      {"recover", [&] { cluster.meta.annotations[std::string(api::kAnnotationRecover)] = value; }},
      {"undo",
       [&] { cluster.meta.annotations[std::string(api::kAnnotationUndoRecovery)] = value; }},
      {"quorum-loss",
       [&] { cluster.spec.repair.quorum_loss = *api::FromWord<api::Automation>(value); }},
      {"policy", [&] { cluster.spec.repair.policy = api::Automation::kOff; }},
      {"keep",
       [&] {
         cluster.spec.storage.reclaim = {api::Reclaim::kRetain, api::Reclaim::kRetain,
                                         api::Reclaim::kRetain};
       }},
      {"drop",
       [&] {
         cluster.spec.storage.reclaim = {api::Reclaim::kDelete, api::Reclaim::kDelete,
                                         api::Reclaim::kDelete};
       }},
      {"foreign-members",
       [&] { cluster.spec.repair.foreign_members = *api::FromWord<api::ForeignMembers>(value); }},
      {"tls", [&] { cluster.spec.tls.mode = *api::FromWord<api::TlsMode>(value); }},
      {"returns", [&] { Order(value, api::RestoreSpec()); }},
      {"takes-back", [&] { Order(value, std::nullopt); }},
      {"rebalance",
       [&] { cluster.spec.scheduling.rebalance = api::FromWord<api::Automation>(value); }},
      {"first-release",  // api::Defaults::kFirst
       [&] {
         cluster.spec.scheduling.rebalance.reset();
         cluster.spec.maintenance.no_space.reset();
       }},
      {"affinity",
       [&] { cluster.spec.scheduling.anti_affinity = *api::FromWord<api::AntiAffinity>(value); }},
      {"size", [&] { cluster.spec.storage.size = {value}; }},
      {"class", [&] { cluster.spec.storage.storage_class_name = value; }},
      {"no-space",
       [&] { cluster.spec.maintenance.no_space = api::FromWord<api::Automation>(value); }},
      {"no-pdb", [&] { cluster.spec.disruption.pdb = false; }},
      {"update", [&] { cluster.spec.update.policy = *api::FromWord<api::Automation>(value); }},
      {"agreed", [&] { cluster.meta.annotations[std::string(api::kAnnotationUpdate)] = value; }},
      {"canary", [&] { cluster.spec.update.canary = minutes(Number(value)); }},
      {"foreground", [&] { cluster.meta.finalizers.emplace_back("foregroundDeletion"); }},
      {"total-loss",
       [&] { cluster.spec.repair.total_loss = *api::FromWord<api::Automation>(value); }},
      {"version", [&] { cluster.spec.version = value; }},
      {"etcd", [&] { cluster.spec.server = api::ServerKind::kEtcd; }},
      {"plaintext-clients",
       [&] { cluster.spec.tls.plaintext_clients = *api::FromWord<api::PlaintextClients>(value); }},
  };
  return Tell(meanings, word);
}

// What earlier passes of the operator have left in the object.
bool SceneCluster::Record(const std::string& word, const std::string& value) {
  api::EtcdCluster& cluster = desired_.cluster;
  const Meanings meanings = {
      {"unlatched",
       [&] {
         observed_.annotated_cluster_id.clear();
         cluster.status.cluster_id = ToHex(kCluster);
       }},
      {"deleting-for",
       [&] {
         cluster.status.plan.operation = api::Operation::kDelete;
         cluster.status.plan.since = kNow - minutes(Number(value));
       }},
      {"backup",
       [&] {
         cluster.status.backup = {value, kNow - minutes(30), 4700};
       }},
      {"others-on-record", [&] { others_on_record_ = true; }},
      {"left-behind", [&] { LeaveBehind(value, /*voters=*/3); }},  // names of members
      {"returning", [&] { BringBack(value); }},
      {"restored-by", [&] { Begin(value, api::RestoreSpec()); }},
      {"goes-back", [&] { Begin(value, std::nullopt); }},
      {"was", [&] { cluster.status.plan.operation = *api::FromWord<api::Operation>(value); }},
      {"blocked-for",
       [&] {
         cluster.status.plan.operation = api::Operation::kBlocked;
         cluster.status.plan.since = kNow - minutes(Number(value));
       }},
      {"full-for", [&] { cluster.status.full_store.since = kNow - minutes(Number(value)); }},
      {"compacted", [&] { cluster.status.full_store.compacted = kNow - minutes(Number(value)); }},
      {"up-to", [&] { cluster.status.full_store.revision = Number(value); }},
      {"gave-up",  // the member failed with a changed spec, r3
       [&] {
         desired_.given_up = "r3";
         cluster.status.update = {.served = "r2",
                                  .served_spec = "{}",
                                  .failed = "r3",
                                  .member = value,
                                  .reason = "it failed"};
       }},
      {"phase",  // of operator/model/encryption.h
       [&] {
         cluster.status.cluster_id = ToHex(kCluster);
         cluster.meta.annotations[std::string(api::kAnnotationEncryption)] = value;
       }},
      {"told-for",
       [&] {
         cluster.meta.annotations[std::string(api::kAnnotationEncryption)] +=
             " " + api::FormatTime(kNow - minutes(Number(value)));
       }},
      {"down-for",  // in seconds; it had three voters
       [&] {
         cluster.status.voters = 3;
         api::Condition& available = cluster.status.conditions.emplace_back();
         available.type = "Available";
         available.status = api::ConditionStatus::kFalse;
         available.last_transition = kNow - std::chrono::seconds(Number(value));
       }},
      {"resumed", [&] { Resume(value); }},  // at this revision, or nothing: it is not read yet
      {"restore-failed", [&] { desired_.history.last_restore.failure = value; }},
      {"ran", [&] { cluster.status.newest_version = value; }},
  };
  return Tell(meanings, word);
}

// What the operator observes besides the object. A few keywords also set the spec field that makes
// it look.
bool SceneCluster::Observation(const std::string& word, const std::string& value) {
  api::EtcdCluster& cluster = desired_.cluster;
  const Meanings meanings = {
      {"unformed", [&] { observed_.annotated_cluster_id.clear(); }},
      {"certificates-problem", [&] { observed_.certificates.problem = value; }},
      {"certificates-due", [&] { observed_.certificates.due = value; }},
      {"restore",
       [&] {
         cluster.spec.bootstrap.emplace().restore.emplace();
         observed_.restore.problem = value;
       }},
      {"migrate",
       [&] {
         if (!cluster.spec.bootstrap) cluster.spec.bootstrap.emplace();
         cluster.spec.bootstrap->migrate_from = {{"http://etcd.old.svc:2379"}, {}};
         observed_.outside.cluster_id = ClusterId{kCluster};
         observed_.outside.problem = value;
       }},
      {"migrate-from-pruned", [&] { observed_.data_source.migrate_from_pruned = true; }},
      {"continue-from-pruned",
       [&] {
         cluster.meta.annotations["kubectl.kubernetes.io/last-applied-configuration"] =
             R"({"spec":{"bootstrap":{"continueFrom":{"storeRef":{"name":"s"}}}}})";
       }},
      {"source-managed-by", [&] { observed_.data_source.managed_by = value; }},
      {"source-gone",  // with this many voters
       [&] {
         observed_.outside = {.problem = "no member is responding",
                              .remembered = Number(value) > 0,
                              .remembered_voters = Number(value),
                              .is_silent = true};
       }},
      {"remembers-others", [&] { observed_.outside.remembered = true; }},
      {"no-backup", [&] { observed_.restore.problem = value; }},
      {"no-finalizer", [&] { observed_.has_finalizer = false; }},
      {"no-services", [&] { observed_.client_service = false; }},
      {"no-budget", [&] { no_budget_ = true; }},
      {"budget",
       [&] {
         no_budget_ = true;
         observed_.budget = Number(value);
       }},
      {"nodes", [&] { observed_.member_nodes = Number(value); }},
      {"free", [&] { observed_.free_nodes = Number(value); }},
      {"service-problem", [&] { observed_.service_problem = value; }},
      {"backup-first",  // its phase, or nothing: there is none yet
       [&] {
         cluster.spec.update.backup_store_ref = api::LocalRef{"s3"};
         observed_.update_backup = {"x-update-r2", api::FromWord<api::BackupPhase>(value), ""};
       }},
      {"backup-problem",
       [&] { observed_.update_backup.problem = observed_.last_backup.problem = value; }},
      {"last-backup",  // its phase, or nothing: there is none yet
       [&] {
         cluster.spec.deletion.backup_store_ref = api::LocalRef{"s3"};
         observed_.last_backup = {"x-last", api::FromWord<api::BackupPhase>(value), ""};
       }},
      {"backup-store", [&] { cluster.spec.deletion.backup_store_ref = api::LocalRef{"s3"}; }},
      {"comeback",
       [&] { AddRestoreCandidates(value); }},  // names of backups; one with ! is verified
      {"copy", [&] { AddCopy(value); }},  // the revision of the earlier folder; nothing: no answer
      {"comeback-is",
       [&] {
         api::EtcdRestore& restore = observed_.loss.restores.emplace_back();
         restore.meta.name = "x-total-loss";
         restore.meta.created = kNow;
         restore.status.message = "its own message";
         restore.status.phase = api::FromWord<api::RestorePhase>(value).value();
       }},
      {"opens-in",
       [&] {
         observed_.window = {true, kNow + minutes(Number(value)), ""};
       }},
      {"fleet-allows",  // the number of clusters; this one has no turn
       [&] {
         observed_.fleet = {{.name = "f"}, true, Number(value)};
       }},
      {"never-opens",
       [&] {
         observed_.window = {true, std::nullopt, value};
       }},
      {"former-client",
       [&] {
         observed_.former_clients.from.push_back(value);
         observed_.former_clients.last = kNow;
       }},
      {"silent-about-clients", [&] { observed_.former_clients.silent = value; }},
      {"authenticated", [&] { observed_.former_clients.authenticated = true; }},
      {"policy-due",
       [&] {
         observed_.network_policy = {false, value, ""};
       }},
  };
  return Tell(meanings, word);
}

// One store's answer. After a name, ! means verified, ~ abandoned, | a side of a fork, and ? that
// newer data lacks its key.
void SceneCluster::AddRestoreCandidates(const std::string& names) {
  backup_contract::Resolution answer{.newest_revision = 4700};
  std::istringstream words(names);
  for (std::string word; words >> word;) {
    const auto has = [&](char mark) { return word.find(mark) != std::string::npos; };
    const std::string name = word.substr(0, word.find_first_of("!~?|"));
    if (has('!')) desired_.cluster.status.backup.last_verified_name = name;
    if (has('?')) answer = {answer.points, 4800, {{"KeyMissing", "key k2 is missing"}}};
    const auto older = std::ssize(answer.points);
    answer.points.push_back({name, "initial", 4700 - 100 * older,
                             api::FormatTime(kNow - minutes(30 + older)), has('~')});
    if (has('|')) {
      answer.points.back().side = "db/x/" + name;
      answer.obstacle = {"AmbiguousSource", "both went on"};
    }
    observed_.loss.backups.push_back(name);
  }
  observed_.loss.stores.push_back({"s3", answer});
}

// The cluster was created again on the volumes of the folder db/x/earlier.
void SceneCluster::Resume(const std::string& revision) {
  model::History& history = desired_.history;
  model::BeginOrigin(history, "db/x/earlier", backup_contract::kOriginEmpty);
  model::ResumeOrigin(history, model::FolderOf(desired_.cluster), ToHex(kCluster), kNow);
  if (!revision.empty()) model::RecordRevision(history, Number(revision));
}

void SceneCluster::AddCopy(const std::string& revision) {
  StoreAnswer& answer = observed_.loss.stores.emplace_back(StoreAnswer{.store = "s3"});
  answer.is_named = desired_.cluster.spec.bootstrap.has_value();
  if (revision.empty()) return;
  backup_contract::Resolution& found = answer.resolution.emplace();
  found.newest_revision = Number(revision);
  found.newest = backup_contract::MakePosition({}, "initial", ToHex(kCluster), Number(revision));
  found.points = {{"db/x/earlier/b", "initial", Number(revision),
                   api::FormatTime(kNow - minutes(30)), false, "", found.newest}};
  found.copies = {{.folder = "db/x/earlier", .position = found.newest, .has_origin = true}};
}

// An EtcdRestore was approved, and waits to be carried out.
void SceneCluster::Order(const std::string& name, std::optional<api::RestoreSpec> source) {
  desired_.history.order = model::RestoreOrder{"uid-of-" + name, name, std::move(source)};
  if (!desired_.history.order->source)
    desired_.history.last_restore = {"r1", "r1", {}, 0, {kPast}, {"r1"}};
}

std::vector<model::FormerVolume> SceneCluster::VolumesOf(const std::string& names) {
  std::vector<model::FormerVolume> volumes;
  std::istringstream words(names);
  for (std::string name; words >> name;) volumes.push_back({"pvc-" + name, name, true});
  return volumes;
}

// The cluster was recovered without these members an hour ago.
void SceneCluster::LeaveBehind(const std::string& names, std::int32_t voters) {
  desired_.history.old_members.voters = voters;
  desired_.history.old_members.volumes = VolumesOf(names);
  desired_.history.old_members.since = kNow - minutes(60);
}

// These members have been serving again since then.
void SceneCluster::BringBack(const std::string& names) {
  desired_.history.old_members.undone = true;
  desired_.history.old_members.returning = VolumesOf(names);
}

// BeginAnew was the last step.
void SceneCluster::Begin(const std::string& name, std::optional<api::RestoreSpec> source) {
  model::LastRestore& now = desired_.history.last_restore;
  now = {"uid-of-" + name, name, std::move(source), 0, {kPast}, {"uid-of-" + name}};
  observed_.members.reset();
  if (!now.source) return;
  now.past = {ToHex(kCluster)};
  observed_.annotated_cluster_id.clear();
  desired_.cluster.spec.bootstrap.emplace().restore = now.source;
}

}  // namespace quorate::op::plan
