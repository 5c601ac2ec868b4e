// Parses the lines of a scene, and defines the keywords for members.
#include "tests/operator/cluster/plan/scene.h"

#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/plan.h"
#include "operator/cluster/status/attention.h"
#include "operator/cluster/status/cluster_status.h"
#include "operator/model/urls.h"
#include "tests/operator/cluster/plan/scene_cluster.h"
#include "tests/operator/cluster/plan/words.h"

namespace quorate::op::plan {
namespace {

using std::chrono::minutes;

constexpr Time kNow = SceneCluster::kNow;
constexpr std::uint64_t kCluster = SceneCluster::kCluster;

class Scene {
 public:
  Scene() {
    api::EtcdCluster& cluster = desired_.cluster;
    cluster.meta.name = "x";
    cluster.meta.namespace_name = "db";
    cluster.meta.uid = "uid-of-x";
    cluster.spec.version = "0.1.0";
    cluster.spec.tls.mode = api::TlsMode::kNone;
    cluster.spec.scheduling.rebalance = cluster.spec.maintenance.no_space = api::Automation::kAuto;
    desired_.revision = "r2";
    observed_.has_finalizer = observed_.peer_service = observed_.client_service = true;
    observed_.fresh_name = "n";
    observed_.members.emplace();
    observed_.annotated_cluster_id = ToHex(kCluster);
  }

  void Line(const std::string& line) {
    const Words words = Split(line);
    const std::string& verb = words.at(0).first;
    if (verb == "cluster") {
      for (std::size_t i = 1; i < words.size(); ++i) cluster_.Word(words[i].first, words[i].second);
    } else if (verb == "list") {
      observed_.members.reset();
    } else if (verb == "refused") {  // refused STEP [SUBJECT] why="..."
      observed_.refusals.push_back(
          {words.at(1).first, words.size() > 3 ? words[2].first : "", words.back().second});
    } else if (verb == "stray" || verb == "earlier") {
      Stray(words);
    } else if (verb == "foreign") {
      Foreign(words);
    } else if (verb == "member") {
      Member(words);
    } else {
      ADD_FAILURE() << "unknown line: " << line;
    }
  }

  // The PodDisruptionBudget is correct, unless the scene is about it.
  std::string Play() {
    Plan plan = MakePlan(desired_, observed_, kNow);
    const auto* budget = plan.step() ? std::get_if<SetDisruptionBudget>(plan.step()) : nullptr;
    if (budget && !cluster_.is_about_budget()) {
      observed_.budget = budget->min_available;
      plan = MakePlan(desired_, observed_, kNow);
    }
    if (const auto* bind = std::get_if<BindApproval>(plan.step())) {
      desired_.cluster.meta.annotations[bind->annotation] = bind->id;
      plan = MakePlan(desired_, observed_, kNow);
    }
    const auto* others = plan.step() ? std::get_if<RecordFormerMembers>(plan.step()) : nullptr;
    if (others && cluster_.others_on_record()) {
      desired_.history.old_members = others->record;
      plan = MakePlan(desired_, observed_, kNow);
    }
    std::string text = Describe(plan);
    if (const auto* start = std::get_if<StartRestore>(plan.step()); start && start->source) {
      const api::RestoreSpec& source = *start->source;
      text += "source: " + (source.backup_ref ? source.backup_ref->name : source.path) + "\n";
    }
    for (const api::Choice& choice : ListChoices(View(desired_, observed_, kNow), plan)) {
      const auto& discarded = choice.discarded_revisions;
      text += "choice: " + choice.description +
              (discarded ? " Discards " + std::to_string(*discarded) + "." : "") +
              (choice.warning.empty() ? "" : " " + choice.warning) + "\n";
    }
    return text + DescribeAlert(plan);
  }

  // What is exported if nothing but the time changes.
  std::string DescribeAlert(Plan plan) const {
    if (plan.step()) return "";
    plan.since = kNow - minutes(5);
    const api::ClusterStatus status = status::MakeStatus(desired_, observed_, plan, {}, {}, kNow);
    const auto reason = status::FindAttention(View(desired_, observed_, kNow), plan, status);
    return reason ? "alert: " + *reason + "\n" : "";
  }

 private:
  // A member that the operator did not add: "foreign z answers" (which it does only if it is
  // asked).
  void Foreign(const Words& words) {
    ListedMember listed{
        MemberId{next_foreign_++}, words.at(1).first, {"http://elsewhere:2380"}, {}};
    OutsideServer server{"http://elsewhere:2379", "3.5.16", {}};
    server.facts = {.id = listed.id,
                    .cluster_id = ClusterId{kCluster},
                    .leader = MemberId{0xff},
                    .applied = LogIndex{5000}};
    bool answers = false;
    for (std::size_t i = 2; i < words.size(); ++i) {
      const auto& [word, value] = words[i];
      answers = answers || word == "answers" || word == "leads";
      if (word == "leads") server.facts.leader = listed.id;
      if (word == "learner") listed.learner = true;
      if (word == "etcd") server.etcd_version = value;
      if (word == "peer") listed.peer_urls = {value};
      if (word == "store") server.facts.store_bytes = std::int64_t{Number(value)} << 20;
    }
    observed_.members->push_back(listed);
    if (answers) observed_.outside.servers.push_back(server);
  }
  void Stray(const Words& words) {
    VolumeFacts volume;
    volume.member = words.at(1).first;
    volume.name = api::VolumeName(volume.member);
    volume.uid = "pvc-" + volume.member;
    volume.cluster_id = ToHex(kCluster);
    volume.member_id = words.at(2).second;
    bool unlisted = false;
    for (std::size_t i = 3; i < words.size(); ++i) {
      if (words[i].first == "kept") volume.retained = true, volume.kept_for = "r1";
      if (words[i].first == "past") volume.cluster_id = SceneCluster::kPast;
      if (words[i].first == "encrypted") volume.encrypted = true;
      if (words[i].first == "away") volume.node_gone = true;
      if (words[i].first == "retained") volume.retained = true;
      if (words[i].first == "last") volume.retained = volume.last_member = true;
      if (words[i].first == "removed") volume.retained = volume.removed = true;
      if (words[i].first == "position") volume.position.emplace();
      if (words[i].first == "upto")
        volume.position = model::VolumePosition{.revision_max = Number(words[i].second)};
      if (words[i].first == "superseded") volume.retained = volume.superseded = true;
      if (words[i].first == "ago") volume.kept_since = kNow - minutes(Number(words[i].second));
      unlisted = unlisted || words[i].first == "unlisted";
    }
    if (words[0].first == "earlier") {
      if (volume.retained && !volume.kept_since) volume.kept_since = kNow - minutes(5);
      observed_.kept_volumes.push_back(volume);
      return;
    }
    observed_.stray_volumes.push_back(volume);
    if (!observed_.members || unlisted) return;
    observed_.members->push_back({MemberId{ParseHex(volume.member_id).value_or(0)},
                                  volume.member,
                                  {model::PeerUrl(desired_.cluster, volume.member)},
                                  {},
                                  false});
  }

  // A healthy member whose pod runs on its volume; the keywords modify it.
  void Member(const Words& words) {
    slot_ = Slot();
    listed_ = ListedMember();
    is_listed_ = true;
    const std::string& name = words.at(1).first;
    const MemberId id{static_cast<std::uint64_t>(observed_.slots.size() + 1)};
    slot_.object.meta.name = name;
    slot_.object.meta.created = kNow - minutes(5);
    slot_.object.spec.storage_size = desired_.cluster.spec.storage.size;
    listed_ = {id, name, {model::PeerUrl(desired_.cluster, name)}, {}, false};
    PodFacts& pod = slot_.pod.emplace();
    pod.name = name;
    pod.uid = "pod-" + name;
    pod.phase = PodPhase::kRunning;
    pod.ready = true;
    pod.ready_changed = kNow - minutes(10);
    pod.node = "node-" + name;
    pod.revision = "r2";
    pod.role = "voter";
    pod.endpoint = "http://10.0.0." + std::to_string(id.value) + ":2379";
    VolumeFacts& volume = slot_.volume.emplace();
    volume.name = api::VolumeName(name);
    volume.uid = "pvc-" + name;
    volume.bound = true;
    volume.cluster_id = ToHex(kCluster);
    volume.member_id = ToHex(id.value);
    slot_.server.emplace(ServerFacts{.id = id,
                                     .cluster_id = ClusterId{kCluster},
                                     .leader = MemberId{0xff},
                                     .term = Term{2},
                                     .applied = LogIndex{5000},
                                     .log_term = Term{2},
                                     .log_index = LogIndex{5000},
                                     .version = "0.1.0",
                                     .serves_both = true,
                                     .revision = 4711});
    slot_.object.status.member_id = ToHex(id.value);
    for (std::size_t i = 2; i < words.size(); ++i) Word(words[i].first, words[i].second);
    if (slot_.server && slot_.server->leader == MemberId{0xff} && !observed_.members) {
      slot_.server->leader = MemberId{};
    }
    if (is_listed_ && observed_.members) observed_.members->push_back(listed_);
    observed_.slots.push_back(slot_);
  }

  void Word(const std::string& word, const std::string& value) {
    if (MemberWord(word, value) || PodWord(word, value) || VolumeWord(word, value)) return;
    ADD_FAILURE() << "unknown word: " << word;
  }

  bool MemberWord(const std::string& word, const std::string& value) {
    if (word == "voter") return true;
    if (word == "learner" || word == "unstarted") {
      listed_.learner = true;
      slot_.pod->role = "learner";
      slot_.server->learner = true;
      if (word == "learner") return true;
      listed_.name.clear();
      slot_.server.reset();
      slot_.volume->member_id.clear();
      slot_.volume->cluster_id.clear();
      slot_.object.status.member_id.clear();
    } else if (word == "unlisted") {
      is_listed_ = false;
      slot_.server.reset();
    } else if (word == "fresh") {  // recorded, and nothing else
      is_listed_ = false;
      slot_.server.reset();
      slot_.pod.reset();
      slot_.volume.reset();
      slot_.object.status.member_id.clear();
    } else if (word == "seed") {
      slot_.object.spec.join_mode = api::JoinMode::kSeed;
    } else if (word == "leader") {
      slot_.server->leader = listed_.id;
    } else if (word == "silent") {
      slot_.server.reset();
      slot_.pod->ready = false;
      slot_.object.status.unhealthy_since =
          kNow - (value.empty() ? minutes(1) : minutes(Number(value)));
    } else if (word == "lag") {
      slot_.server->applied = LogIndex{static_cast<std::uint64_t>(5000 - Number(value))};
      slot_.server->log_index = slot_.server->applied;
    } else if (word == "leaving") {
      slot_.object.spec.leave = api::LeaveSpec{*api::FromWord<api::SlotReason>(value),
                                               "it was asked for", "", kNow - minutes(3)};
    } else if (word == "replaces") {
      slot_.object.spec.replaces = value;
      slot_.object.spec.reason = api::SlotReason::kReplace;
    } else if (word == "moves") {
      slot_.object.spec.replaces = value;
      slot_.object.spec.reason = api::SlotReason::kMove;
    } else if (word == "renews") {
      slot_.object.spec.replaces = value;
      slot_.object.spec.reason = api::SlotReason::kNewVolume;
    } else if (word == "runs-other") {  // Quorate's server, if the cluster asks for etcd
      const bool has_etcd = desired_.spec().server == api::ServerKind::kQuorate;
      slot_.volume->server = has_etcd ? api::ServerKind::kEtcd : api::ServerKind::kQuorate;
      slot_.pod->server = slot_.volume->server;
    } else if (word == "takes-over") {
      slot_.object.spec.replaces = value;
      slot_.object.spec.reason = api::SlotReason::kNewServer;
    } else if (word == "etcd") {
      slot_.volume->server = slot_.pod->server = api::ServerKind::kEtcd;
      slot_.server->version = value;
      slot_.server->storage_version = value.substr(0, 4) + "0";
    } else if (word == "stores-for") {
      slot_.server->storage_version = value;
    } else if (word == "unused") {
      slot_.server->free_bytes = std::int64_t{Number(value)} << 20;
    } else if (word == "alarm") {  // with a quota of 1000Mi
      slot_.server->alarms = {"NOSPACE"};
      slot_.server->quota_bytes = std::int64_t{1000} << 20;
      slot_.server->disk_free_bytes = std::int64_t{5000} << 20;
    } else if (word == "live-keys") {  // they fill the quota
      observed_.database = DatabaseFacts{99, "/big/ (990Mi, 0% old revisions)", true};
    } else if (word == "watchers-current") {
      observed_.database = DatabaseFacts{99, "", false, true};
    } else if (word == "corrupt") {
      slot_.server->alarms = {"CORRUPT"};
    } else if (word == "store") {
      slot_.server->store_bytes = std::int64_t{Number(value)} << 20;
    } else if (word == "free-disk") {
      slot_.server->disk_free_bytes = std::int64_t{Number(value)} << 20;
    } else if (word == "awaited-for") {  // according to the status, during a migration
      desired_.cluster.status.plan = {.operation = api::Operation::kMigrate,
                                      .member = slot_.object.meta.name,
                                      .since = kNow - minutes(Number(value))};
    } else if (word == "age") {
      slot_.object.meta.created = kNow - minutes(Number(value));
    } else if (word == "had-joined") {  // as its spec.leave says
      slot_.object.spec.leave->member_id = ToHex(listed_.id.value);
      slot_.object.spec.leave->time = kNow - minutes(Number(value));
    } else if (word == "other-id") {
      listed_.id = MemberId{0xbad};
    } else if (word == "at") {  // the scheme of its address
      std::string& url = listed_.peer_urls.front();
      url = value + url.substr(url.find("://"));
    } else if (word == "old-server") {
      slot_.server->serves_both = false;
    } else {
      return false;
    }
    return true;
  }

  bool PodWord(const std::string& word, const std::string& value) {
    if (word == "no-pod") {
      slot_.pod.reset();
      slot_.server.reset();
    } else if (word == "stopping") {
      slot_.pod->terminating = true;
      slot_.server.reset();
    } else if (word == "pod-pending") {
      slot_.pod->phase = PodPhase::kPending;
    } else if (word == "pod-failed") {
      slot_.pod->phase = PodPhase::kFailed;
      slot_.pod->problem = value;
      slot_.pod->ready = false;
      slot_.server.reset();
    } else if (word == "pod-stuck") {
      slot_.pod->problem = value;
    } else if (word == "restore-fails") {
      slot_.object.spec.join_mode = api::JoinMode::kRestore;
      slot_.pod->restore.failure_reason = value;
    } else if (word == "refuses-login") {
      slot_.server.reset();
      slot_.login_refusal = LoginRefusal{.remedy = "root's password"};
    } else if (word == "store-digest") {
      slot_.pod->store_digest = value;
    } else if (word == "on") {
      slot_.pod->node = value;
    } else if (word == "ready-for") {
      slot_.pod->ready_changed = kNow - minutes(Number(value));
    } else if (word == "cordoned") {
      slot_.pod->node_cordoned = true;
    } else if (word == "unplaced") {
      slot_.pod->node.clear();
      slot_.pod->problem = value;
      slot_.pod->ready = false;
      slot_.pod->created = slot_.object.meta.created;
      slot_.volume->bound = false;
      slot_.server.reset();
    } else if (word == "exit") {
      slot_.pod->last_exit = Exit{Number(value), "in its own words"};
      slot_.pod->restarts = 6;
      slot_.pod->ready = false;
      slot_.server.reset();
    } else if (word == "told") {
      slot_.pod->initial_cluster = value;
    } else if (word == "knows-all") {  // the joining pod has the current member list
      std::string text;
      for (const ListedMember& m : *observed_.members) text += m.name + "=" + m.peer_urls[0] + ",";
      slot_.pod->initial_cluster = text + slot_.object.meta.name + "=" +
                                   model::PeerUrl(desired_.cluster, slot_.object.meta.name);
    } else if (word == "old") {
      slot_.pod->revision = "r1";
    } else if (word == "failed-update") {  // its pod has the spec that was rolled back
      slot_.pod->revision = "r3";
    } else if (word == "old-image") {
      slot_.pod->revision = "r1";
      slot_.pod->other_image = true;
    } else if (word == "just-ready") {
      slot_.pod->ready_changed = kNow - std::chrono::seconds(4);
      // Its server responds, but its readiness probe has not passed yet.
    } else if (word == "unready") {
      slot_.pod->ready = false;
      slot_.pod->created = kNow - std::chrono::seconds(value.empty() ? 5 : Number(value));
    } else if (word == "new") {
      slot_.pod->starts_new = true;
      slot_.pod->role = "learner";
    } else if (word == "recovers") {
      slot_.pod->starts_new = slot_.pod->recovers = true;
      slot_.pod->role = "learner";
    } else if (word == "node-silent") {
      slot_.pod->node_silent_since = kNow - minutes(Number(value));
      slot_.pod->ready = false;
      slot_.server.reset();
    } else if (word == "velero") {
      slot_.pod->is_restored = true;
    } else if (word == "role") {
      slot_.pod->role = value;
    } else {
      return false;
    }
    return true;
  }

  bool VolumeWord(const std::string& word, const std::string& value) {
    if (word == "no-volume") {
      slot_.volume.reset();
    } else if (word == "unbound") {
      slot_.volume->bound = false;
      slot_.volume->never_bound = true;
    } else if (word == "size") {  // the recorded volume size
      slot_.object.spec.storage_size = {value};
    } else if (word == "asks") {
      slot_.volume->asked = {value};
    } else if (word == "has") {
      slot_.volume->present = {value};
    } else if (word == "of-class") {
      slot_.volume->storage_class = value;
    } else if (word == "fixed-size") {
      slot_.volume->can_grow = false;
    } else if (word == "resize-pending") {
      slot_.volume->resize_pending_since = kNow - minutes(Number(value));
      slot_.pod->created = kNow - minutes(100);
    } else if (word == "volume-lost") {
      slot_.volume->lost = true;
    } else if (word == "volume-stopping") {
      slot_.volume->terminating = true;
    } else if (word == "volume-kept") {
      slot_.volume->retained = true;
    } else if (word == "volume-stranded") {
      slot_.volume->node_gone = true;
    } else if (word == "zone-empty") {
      slot_.volume->no_usable_node = slot_.volume->bound = true;
    } else if (word == "unnamed") {
      slot_.object.status.member_id.clear();
      slot_.volume->member_id.clear();
      slot_.volume->cluster_id.clear();
    } else if (word == "of-cluster") {
      slot_.volume->cluster_id = value;
    } else {
      return false;
    }
    return true;
  }

  Desired desired_;
  Observed observed_;
  SceneCluster cluster_{desired_, observed_};
  Slot slot_;
  ListedMember listed_;
  bool is_listed_ = true;
  std::uint64_t next_foreign_ = 0xf;
};

}  // namespace

std::string PlayScene(const std::string& lines) {
  Scene scene;
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) {
    if (!line.empty() && !line.starts_with("#")) scene.Line(line);
  }
  return scene.Play();
}

}  // namespace quorate::op::plan
