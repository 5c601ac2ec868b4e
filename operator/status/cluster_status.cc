#include "status/cluster_status.h"

#include <algorithm>
#include <functional>
#include <map>

#include "api/cluster_defaults.h"
#include "api/defaults_record.h"
#include "api/encryption.h"
#include "api/names.h"
#include "api/release.h"
#include "base/bytes.h"
#include "plan/auto_grow.h"
#include "plan/evidence.h"
#include "plan/full_store.h"
#include "plan/growth.h"
#include "plan/rollback.h"
#include "plan/rules/bootstrap.h"
#include "plan/server_kind.h"
#include "plan/space.h"
#include "status/conditions.h"
#include "status/encryption_status.h"
#include "status/member_status.h"
#include "status/warnings.h"

namespace quorate::status {

using api::Operation;
using plan::MemberView;
using plan::View;

namespace {

std::string Joined(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ", then ") + word;
  return text;
}

api::PlanStatus PlanStatusOf(const plan::Plan& plan, const Outcome& outcome) {
  api::PlanStatus status;
  status.operation = plan.operation;
  status.step = plan.next ? plan::NameOf(*plan.next) : "";
  status.member = plan.member;
  status.reason = plan.reason;
  status.waiting_for = plan.waiting_for;
  status.wait_reason = plan.wait_reason;
  if (outcome.error) {
    status.waiting_for = "this step to succeed: " + outcome.error->message;
    status.wait_reason = api::WaitReason::kStepFailed;
  }
  status.next = Joined(plan.then);
  status.since = plan.since;
  return status;
}

// Whether a change is under way: the operator is not idle, not only blocked, and no step was
// refused.
bool IsProgressing(const plan::Plan& plan) {
  if (plan.refused) return false;
  switch (plan.operation) {
    case Operation::kNone:
      return plan.next.has_value();
    case Operation::kBlocked:
      return false;
    case Operation::kHibernate:
      return plan.next.has_value() || !plan.member.empty();
    default:
      return true;
  }
}

bool HasPods(const View& view) {
  return std::ranges::any_of(view.members(),
                             [](const MemberView& member) { return member.pod() != nullptr; });
}

std::string PhaseWord(const View& view, const plan::Plan& plan, bool ready) {
  if (plan.stopped) return view.spec().paused ? "Paused" : "Stopped";
  if (plan.refused) return "Refused";
  switch (plan.operation) {
    case Operation::kBootstrap:
      return "Forming";
    case Operation::kScaleUp:
      return "ScalingUp";
    case Operation::kScaleDown:
      return "ScalingDown";
    case Operation::kReplace:
      return "Repairing";
    case Operation::kRecreate:
      return "Recovering";
    case Operation::kRoll:
      return "Rolling";
    case Operation::kHibernate:
      return HasPods(view) ? "Hibernating" : "Hibernated";  // perhaps after a last backup
    case Operation::kDelete:
      return "Deleting";
    case Operation::kMove:
      return "Moving";
    case Operation::kGrow:
      return "Growing";
    case Operation::kMakeRoom:
      return "MakingRoom";
    case Operation::kRecover:
      return "RestoringQuorum";
    case Operation::kRestore:
      return "Restoring";
    case Operation::kMigrate:
      return "Migrating";
    case Operation::kEncrypt:
      return "ChangingEncryption";
    case Operation::kBlocked:
      return "QuorumLost";
    case Operation::kNone:
      break;
  }
  if (!view.formed()) return "Forming";
  if (!view.desired().given_up.empty()) return "UpdateFailed";
  return ready ? "Ready" : "Degraded";
}

// Whether the plan cannot go on before a person acts.
bool NeedsPerson(const plan::Plan& plan) {
  return plan.stopped || plan.refused || plan.hopeless;
}

std::string SentenceOf(const api::PlanStatus& plan) {
  if (plan.waiting_for.empty()) return plan.reason;
  return plan.reason + (plan.reason.empty() ? "waiting for " : "; waiting for ") + plan.waiting_for;
}

// "410Mi": bytes in the form that the spec uses.
std::string Mebibytes(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + "Mi";
}

// Why the alarm NOSPACE was raised, and what to do. Either the store's quota is reached or a volume
// is full. If no member reported its free space, the text names both.
std::string SpaceText(const View& view) {
  const bool automatic = view.spec().maintenance.no_space == api::Automation::kAuto;
  if (const std::string full = plan::FullVolumes(view); !full.empty()) {
    return "no room is left on the volume of " + full +
           "; raise storage.size, or compact and defragment" +
           (automatic ? "" : ", then etcdctl alarm disarm");
  }
  return "the store has reached its quota of " + Mebibytes(api::QuotaBytesOf(view.spec())) +
         (plan::KnowsFreeSpace(view) ? "" : ", or its volume is full") +
         (automatic
              ? "; the operator compacts the history, and if the keys themselves need the room, "
                "delete some, or"
              : "; compact, then etcdctl alarm disarm, or") +
         " raise storage.size or config.quotaBackend";
}

// An alarm concerns the whole cluster; `members` are those that report it.
std::string AlarmText(const View& view, const std::string& alarm, const std::string& members) {
  if (alarm != "NOSPACE") return members + " raised the alarm " + alarm;
  return "no writes are taken (alarm NOSPACE): " + SpaceText(view);
}

// A sentence that says what is wrong with the members; "": nothing is.
std::string Complaint(const View& view) {
  std::string text;
  std::map<std::string, std::string> alarms;
  const auto add = [&](const std::string& complaint) {
    text += (text.empty() ? "" : "; ") + complaint;
  };
  const MemberView* sealing = Sealing(view);  // its pod is being made again as planned
  for (const MemberView& member : view.members()) {
    if (&member == sealing) continue;
    if (view.IsVoter(member) && (!member.healthy || member.doomed) && member.slot) {
      const std::string evidence = FailureEvidence(view, member);
      add(member.name + ": " + (evidence.empty() ? Symptom(member) : evidence));
    }
    if (member.slot == nullptr && !view.MovesIn()) {
      add(member.name + ": this operator did not add this member");
    }
    if (member.server() == nullptr) continue;
    for (const std::string& alarm : member.server()->alarms) {
      std::string& members = alarms[alarm];
      members += (members.empty() ? "" : ", ") + member.name;
    }
  }
  for (const auto& [alarm, members] : alarms) add(AlarmText(view, alarm, members));
  return text;
}

// The members in the order that the stored status has, new ones last. The API server merges this
// list by name and keeps the stored order; in any other order, every pass would write the status.
void KeepOrder(const std::vector<api::MemberSummary>& stored,
               std::vector<api::MemberSummary>& members) {
  const auto place = [&stored](const api::MemberSummary& member) {
    return std::ranges::find(stored, member.name, &api::MemberSummary::name) - stored.begin();
  };
  std::ranges::stable_sort(members, std::less<>(), place);
}

// The highest version of this server that a member has run. etcd's data can go back by a minor
// version, so there the members of today count alone.
std::string RanBefore(const View& view) {
  const api::ClusterStatus& before = view.desired().cluster.status;
  const bool has_etcd = view.spec().server == api::ServerKind::kEtcd;
  const bool counts = before.server == view.spec().server && (!has_etcd || !view.HasQuorum());
  return counts ? before.newest_version : "";
}

// Sets the counts and lists of members.
void FillMembers(const View& view, api::ClusterStatus& status) {
  std::string oldest;
  std::string& newest = status.newest_version = RanBefore(view);
  status.server = view.spec().server;
  for (const MemberView& member : view.members()) {
    status.members.push_back(SummaryOf(view, member));
    if (IsReady(member)) ++status.ready_replicas;
    if (member.leader) status.leader = member.name;
    const plan::ServerFacts* server = member.server();
    if (server && !HasOtherServer(view, member)) {
      const std::string& version = server->version;
      if (!version.empty() && (oldest.empty() || api::ReleaseOf(version) < api::ReleaseOf(oldest)))
        oldest = version;
      if (!version.empty() && (newest.empty() || api::ReleaseOf(newest) < api::ReleaseOf(version)))
        newest = version;
    }
    const plan::PodFacts* pod = member.pod();
    if (pod && !pod->terminating && !member.leaving) {
      ++status.replicas;
      const bool updated = pod->revision == view.desired().revision && !pod->starts_new;
      if (updated && view.desired().given_up.empty() && !HasOtherServer(view, member)) {
        ++status.updated_replicas;
      }
    }
    if (member.slot && !member.leaving && member.voter()) {
      status.endpoints.members.push_back(api::ClientUrl(view.desired().cluster, member.name));
    }
  }
  KeepOrder(view.desired().cluster.status.members, status.members);
  status.voters = view.list_known() ? view.voters() : view.desired().cluster.status.voters;
  status.learners = view.list_known() ? view.learners() : 0;
  if (!view.formed()) newest.clear();  // without data any version can be chosen
  // An older operator wrote etcd's version here, and no newest version. Then the old value is not
  // kept.
  const api::ClusterStatus& before = view.desired().cluster.status;
  const bool known =
      oldest.empty() && !before.newest_version.empty() && before.server == status.server;
  status.current_version = known ? before.current_version : oldest;
  status.ready = std::to_string(status.ready_replicas) + "/" + std::to_string(view.spec().replicas);
}

// storage.size can be lowered again as far as no volume has grown.
api::Quantity VolumeSizeOf(const View& view) {
  const api::Quantity largest = plan::LargestGrantedSize(view);
  return largest.empty() ? view.desired().cluster.status.volume_size : largest;
}

struct Findings {
  bool available = false;
  bool progressing = false;
  bool hibernating = false;
  bool ready = false;
  bool update_failed = false;  // the members have the former spec
  std::string complaint;
  std::string sentence;  // what the operator does or waits for
};

Findings Find(const View& view, const plan::Plan& plan, const api::ClusterStatus& status) {
  Findings found;
  found.hibernating = view.spec().replicas == 0;
  found.available = view.formed() && view.HasQuorum() && status.ready_replicas > 0;
  found.progressing = IsProgressing(plan);
  found.complaint = found.hibernating ? "" : Complaint(view);
  found.sentence = SentenceOf(status.plan);
  const bool complete =
      status.ready_replicas == view.spec().replicas && status.voters == view.spec().replicas;
  found.update_failed = !view.desired().given_up.empty();
  found.ready = !plan.stopped && !plan.refused && !found.progressing && found.complaint.empty() &&
                !found.update_failed &&
                (found.hibernating ? status.replicas == 0 : found.available && complete);
  return found;
}

void SetServing(const View& view, const plan::Plan& plan, const Findings& found, Conditions& out) {
  if (found.ready) {
    out.Set("Ready", true, found.hibernating ? "Hibernated" : "AllMembersReady",
            found.hibernating ? "spec.replicas is 0: pods are stopped, members and data are kept"
                              : "every member is a voter and answers");
  } else {
    const char* reason = plan.stopped          ? "Stopped"
                         : plan.refused        ? "Refused"
                         : !found.available    ? "NotAvailable"
                         : found.progressing   ? "Progressing"
                         : found.update_failed ? "UpdateFailed"
                                               : "MembersNotReady";
    out.Set("Ready", false, reason, found.sentence.empty() ? found.complaint : found.sentence);
  }
  out.Set("Available", found.available, found.available ? "QuorumAnswers" : "NoQuorum",
          found.available ? "a quorum of the members agreed on who is a member"
          : view.formed() ? "no quorum of the members answers"
                          : "the cluster is not formed yet");
  // A cluster that a person deleted, or that stops to return to a backup, has not lost its quorum.
  const bool deleted = view.desired().deleted();
  const bool lost = view.formed() && !deleted && !found.hibernating && view.voters() > 0 &&
                    plan.operation != Operation::kRestore && !view.HasQuorum() &&
                    Sealing(view) == nullptr;
  if (lost) {
    out.Set("QuorumLost", true, "TooFewMembersAnswer",
            plan.operation == Operation::kBlocked ? found.sentence
                                                  : "too few members answer; " + found.sentence);
  } else {
    out.Set("QuorumLost", false, deleted ? "Deleted" : "QuorumHolds",
            deleted ? "the cluster is being deleted" : "quorum is not lost");
  }
}

void SetBackup(const BackupSummary& backups, Conditions& out) {
  if (!backups.wanted) return out.Remove("BackupHealthy");
  if (!backups.problem.empty())
    return out.Set("BackupHealthy", false, backups.reason, backups.problem);
  if (backups.last.last_successful_name.empty()) {
    return out.Set("BackupHealthy", api::ConditionStatus::kUnknown, "NoBackupYet",
                   "no backup was made yet");
  }
  out.Set("BackupHealthy", true, "LastRunSucceeded",
          "the newest good backup is " + backups.last.last_successful_name);
}

void SetAll(const View& view, const plan::Plan& plan, const Findings& found,
            const BackupSummary& backups, Conditions& out) {
  SetServing(view, plan, found, out);
  out.Set("Progressing", found.progressing,
          found.progressing ? api::Word(plan.operation) : std::string_view("Idle"),
          found.progressing ? found.sentence : "nothing is being changed");
  out.Set("Degraded", !found.complaint.empty(),
          found.complaint.empty() ? "AllMembersWell" : "MembersUnwell",
          found.complaint.empty() ? "nothing is wrong with any member" : found.complaint);
  SetBackup(backups, out);
  SetWarnings(view, out);
  // kstatus expects that Reconciling and Stalled exist only while they are true.
  if (found.progressing) {
    out.Set("Reconciling", true, api::Word(plan.operation), found.sentence);
  } else {
    out.Remove("Reconciling");
  }
  if (NeedsPerson(plan) && !view.spec().paused) {
    out.Set("Stalled", true, "PersonNeeded", found.sentence);
  } else {
    out.Remove("Stalled");
  }
}

// Returns the new status with the conditions, which are updated and not made anew.
api::ClusterStatus WithConditions(api::ClusterStatus status, Conditions conditions) {
  status.conditions = conditions.Take();
  return status;
}

}  // namespace

api::ClusterStatus MakeStatus(const plan::Desired& desired, const plan::Observed& observed,
                              const plan::Plan& plan, const Outcome& outcome,
                              const BackupSummary& backups, api::Time now) {
  const View view(desired, observed, now);
  const api::EtcdCluster& cluster = desired.cluster;
  api::ClusterStatus status;
  status.observed_generation = cluster.meta.generation;
  status.cluster_id = view.formed() ? ToHex(view.cluster_id().value) : cluster.status.cluster_id;
  status.selector = api::MemberSelector(cluster.meta.uid);
  status.plan = PlanStatusOf(plan, outcome);
  status.endpoints.client = api::ServiceUrl(desired.cluster);
  if (api::SpeaksTls(desired.cluster)) {
    status.endpoints.secret_name = api::ConnectionSecretName(desired.name());
  }
  if (view.formed()) status.encryption = EncryptionStatusOf(view);
  status.certificates = observed.certificates.dates;
  status.backup = backups.last;
  status.volume_size = VolumeSizeOf(view);
  status.fleet = observed.fleet.part;
  status.defaults = api::RecordedDefaults(cluster);
  status.full_store = plan::NextFullStore(view, plan, !outcome.error);
  status.growth = plan::NextGrowth(view);
  status.update = plan::NextUpdate(view);
  FillMembers(view, status);
  const Findings found = Find(view, plan, status);
  status.phase = PhaseWord(view, plan, found.ready);
  status.message = found.sentence.empty() ? found.complaint : found.sentence;
  Conditions conditions(cluster.status.conditions, cluster.meta.generation, now);
  SetAll(view, plan, found, backups, conditions);
  return WithConditions(std::move(status), std::move(conditions));
}

api::ClusterStatus MakeInvalidStatus(const api::EtcdCluster& cluster, const Error& error,
                                     api::Time now) {
  api::ClusterStatus status = cluster.status;
  status.observed_generation = cluster.meta.generation;
  status.phase = "InvalidSpec";
  status.message = error.message;
  Conditions conditions(cluster.status.conditions, cluster.meta.generation, now);
  conditions.Set("Ready", false, "InvalidSpec", error.message);
  conditions.Set("Stalled", true, "InvalidSpec", error.message);
  conditions.Remove("Reconciling");
  return WithConditions(std::move(status), std::move(conditions));
}

api::ClusterStatus MakeUnknownStatus(const api::EtcdCluster& cluster, const Error& error,
                                     api::Time now) {
  api::ClusterStatus status = cluster.status;
  status.message = "the cluster could not be looked at: " + error.message;
  Conditions conditions(cluster.status.conditions, cluster.meta.generation, now);
  for (const char* type : {"Ready", "Available"}) {
    conditions.Set(type, api::ConditionStatus::kUnknown, "NotObserved", status.message);
  }
  return WithConditions(std::move(status), std::move(conditions));
}

}  // namespace quorate::status
