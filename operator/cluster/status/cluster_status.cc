#include "operator/cluster/status/cluster_status.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <variant>

#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"
#include "operator/api/names.h"
#include "operator/api/release.h"
#include "operator/cluster/plan/auto_grow.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/full_store.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/purpose.h"
#include "operator/cluster/plan/quotas.h"
#include "operator/cluster/plan/rollback.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/server_kind.h"
#include "operator/cluster/status/conditions.h"
#include "operator/cluster/status/degraded_message.h"
#include "operator/cluster/status/encryption_status.h"
#include "operator/cluster/status/member_status.h"
#include "operator/cluster/status/operation.h"
#include "operator/cluster/status/other_data.h"
#include "operator/cluster/status/reached_status.h"
#include "operator/cluster/status/warnings.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "operator/model/origin.h"
#include "operator/model/urls.h"

namespace quorate::op::status {

using api::Operation;
using plan::MemberView;
using plan::PlannedDowntime;
using plan::View;

namespace {

const char* WhyUnreachable(const View& view) {
  if (!view.observed().tls_problem.empty()) return "TLSHandshakeFailed";
  return plan::FindRefusedCredentials(view) != nullptr ? "LoginRefused" : "ConnectionFailed";
}

const char* WhyUnavailable(const View& view) {
  if (view.formed()) return "fewer than a quorum of members are responding";
  const model::LastRestore& restore = view.desired().history.last_restore;
  if (restore.restore.empty()) return "the cluster has not been bootstrapped yet";
  return restore.failure.empty() ? "no member serves while the cluster is being restored"
                                 : "no member serves, because the restore has failed";
}

api::PlanStatus PlanStatusOf(const plan::Plan& plan, const Outcome& outcome) {
  api::PlanStatus status;
  status.operation = plan.operation;
  status.step = plan.step() ? plan::NameOf(*plan.step()) : "";
  status.member = plan.member;
  status.reason = plan.reason;
  status.waiting_for = plan.waiting_for;
  status.wait_reason = plan.wait_reason;
  if (outcome.error) {
    status.waiting_for = "this step to succeed: " + outcome.error->message;
    status.wait_reason = api::WaitReason::kStepFailed;
  }
  status.next = strings::Join(plan.then, ", then ");
  status.since = plan.since;
  return status;
}

// Whether the step only maintains what is there, so that a cluster stays Ready through it.
bool IsRoutine(const View& view, const plan::Step& step) {
  return view.formed() && (std::holds_alternative<plan::EnsureCertificates>(step) ||
                           std::holds_alternative<plan::RecordComparison>(step) ||
                           std::holds_alternative<plan::RecordIdentity>(step));
}

// Whether the planner is changing something: it is not idle, not only blocked, and no step was
// refused. A routine step may hide the next step of a running operation.
bool IsBusy(const View& view, const plan::Plan& plan, bool operation_runs) {
  if (plan.IsRefused()) return false;
  if (plan.replacement) return true;
  switch (plan.operation) {
    case Operation::kNone:
      return plan.step() && (operation_runs || !IsRoutine(view, *plan.step()));
    case Operation::kBlocked:
      return false;
    case Operation::kHibernate:
      return plan.Is<plan::Step>() || !plan.member.empty() || plan::IsStoringClosing(view) ||
             plan::AsksToReopen(view) || (view.spec().handover && !plan::IsHandedOver(view));
    default:
      return true;
  }
}

bool HasPods(const View& view) {
  return std::ranges::any_of(view.members(),
                             [](const MemberView& member) { return member.pod() != nullptr; });
}

// The phase while no operation explains the planner's step; "": it has no step of any kind.
std::string PhaseOfStep(const View& view, const plan::Plan& plan) {
  switch (plan.replacement ? Operation::kReplace : plan.operation) {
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
      return plan::IsElectingLeader(view) ? "Degraded" : "QuorumLost";
    case Operation::kNone:
      break;
  }
  return "";
}

std::string SentenceOf(const api::PlanStatus& plan) {
  if (plan.waiting_for.empty()) return plan.reason;
  return plan.reason + (plan.reason.empty() ? "waiting for " : "; waiting for ") + plan.waiting_for;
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

// Replaces the symptoms of a member that are only an effect of the running operation.
void ShowAsPlanned(const MemberView& member, const PlannedDowntime& downtime,
                   api::MemberSummary& summary) {
  if (member.healthy || member.leaving) return;
  const bool restarts = std::ranges::count(downtime.members(), member.name) > 0;
  summary.phase = restarts ? api::MemberPhase::kRecreating : api::MemberPhase::kReady;
  summary.reason = restarts ? "it is restarting as planned" : "it is waiting for the other members";
}

// After a loss, no pod or PVC is created until the user has made a choice.
void ShowAsDown(std::vector<api::MemberSummary>& members) {
  for (api::MemberSummary& member : members) {
    if (member.phase == api::MemberPhase::kRecreating ||
        member.phase == api::MemberPhase::kProvisioning)
      member.phase = api::MemberPhase::kUnhealthy;
  }
}

// Without a quorum the last count stays. A restore records it for its undo, so if there is none,
// the stopped members are counted before their EtcdMembers are deleted.
int LastKnownVoters(const View& view) {
  const int before = view.desired().cluster.status.voters;
  const bool is_stopped_for_restore = view.desired().history.order && !HasPods(view);
  return view.list_known() || (before == 0 && is_stopped_for_restore) ? view.voters() : before;
}

// Sets the counts and lists of members.
void FillMembers(const View& view, const PlannedDowntime& downtime, api::ClusterStatus& status) {
  std::string oldest;
  std::string& newest = status.newest_version = RanBefore(view);
  status.server = view.spec().server;
  for (const MemberView& member : view.members()) {
    api::MemberSummary summary = SummaryOf(view, member);
    if (summary.phase == api::MemberPhase::kGone) continue;
    if (downtime.Explains(member)) ShowAsPlanned(member, downtime, summary);
    status.members.push_back(std::move(summary));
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
      status.endpoints.members.push_back(model::ClientUrl(view.desired().cluster, member.name));
    }
  }
  KeepOrder(view.desired().cluster.status.members, status.members);
  status.voters = LastKnownVoters(view);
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
  std::optional<CurrentOperation> operation;
  bool planned = false;  // the operation runs, and what the planner does is a part of it
  bool available = false;
  bool quorum_lost = false;
  bool unreachable = false;  // failed connections, handshakes or logins may hide a quorum
  bool progressing = false;
  bool hibernating = false;
  bool ready = false;
  bool update_failed = false;  // the members have the former spec
  std::string complaint;
  std::string sentence;  // what the operator does or waits for
};

// Returns the progress, and the current step too unless that goes as expected.
std::string WithStep(const std::string& progress, const plan::Plan& plan,
                     const api::PlanStatus& step) {
  if (step.waiting_for.empty() || plan.is_routine) return progress;
  // The reasons of these rules only repeat the progress.
  const bool repeats = plan.operation == Operation::kRoll || plan.operation == Operation::kGrow ||
                       (plan.operation == Operation::kMove && plan.wait_reason);
  return progress + "; " + (repeats ? "waiting for " + step.waiting_for : SentenceOf(step));
}

std::string DescribeOperation(const View& view, const plan::Plan& plan, const api::PlanStatus& step,
                              const api::OperationStatus& operation) {
  if (plan.operation == Operation::kMigrate) return SentenceOf(step);  // it counts both clusters
  if (plan.operation == Operation::kNone && !plan.step()) {
    const std::string& auth = view.observed().auth_problem;
    if (!auth.empty() && step.waiting_for.empty()) return operation.message + "; " + auth;
    // What waits at the gate during these operations is a pending update; see UpdateWaits.
    if (plan.wait_reason && (operation.type == api::OperationType::kRestart ||
                             operation.type == api::OperationType::kRestore))
      return operation.message;
  }
  return WithStep(operation.message, plan, step);
}

// What the cluster does or waits for.
std::string Sentence(const View& view, const plan::Plan& plan, const api::PlanStatus& step,
                     const Findings& found) {
  const plan::Observed& observed = view.observed();
  if (found.unreachable && !observed.tls_problem.empty()) return observed.tls_problem;
  if (found.planned && found.complaint.empty() && !plan.NeedsUser())
    return DescribeOperation(view, plan, step, found.operation->status);
  if (plan.replacement) return WithStep(*plan.replacement, plan, step);
  if (plan.operation != Operation::kNone || !step.waiting_for.empty()) return SentenceOf(step);
  if (!found.complaint.empty())
    return plan.step() || step.reason.empty() ? found.complaint : step.reason;
  if (!observed.auth_problem.empty() && !plan.step()) return observed.auth_problem;
  return found.operation ? found.operation->status.message : step.reason;
}

Findings Find(const View& view, const plan::Plan& plan, std::optional<CurrentOperation> operation,
              const PlannedDowntime& downtime, const api::ClusterStatus& status) {
  Findings found;
  found.operation = std::move(operation);
  const bool runs = found.operation && found.operation->running;
  const bool deleted = view.desired().deleted();
  found.hibernating = view.spec().replicas == 0;
  found.available = view.formed() && view.HasQuorum() && status.ready_replicas > 0;
  const bool adopts = runs && plan.step() &&
                      (found.operation->status.type == api::OperationType::kAdopt ||
                       found.operation->status.type == api::OperationType::kRestore);
  if (!found.hibernating && !deleted) found.complaint = DegradedMessage(view, downtime, adopts);
  found.planned =
      runs && !plan.Is<plan::Stopped>() && !plan.IsRefused() &&
      (!IsRepair(plan) || (plan.is_intended && found.complaint.empty() && !plan.NeedsUser()));
  // A cluster whose members were stopped on purpose has not lost its quorum.
  const bool silent = view.formed() && !deleted && !found.hibernating && view.voters() > 0 &&
                      plan.operation != Operation::kRestore && !view.HasQuorum() &&
                      !downtime.explains_outage();
  found.unreachable =
      silent && (!view.observed().tls_problem.empty() || plan::IsQuorumUnreachable(view));
  found.quorum_lost = silent && !found.unreachable && !plan::IsElectingLeader(view);
  const bool busy = IsBusy(view, plan, runs);
  found.progressing = busy || found.planned;
  const bool complete =
      status.ready_replicas == view.spec().replicas && status.voters == view.spec().replicas;
  found.update_failed = !view.desired().given_up.empty();
  found.ready =
      !plan.Is<plan::Stopped>() && !plan.IsRefused() && !busy && found.complaint.empty() &&
      !found.update_failed &&
      (found.hibernating ? status.replicas == 0
                         : found.available && complete && view.observed().auth_problem.empty() &&
                               !model::HoldsClients(view.desired().history));
  return found;
}

std::string PhaseWord(const View& view, const plan::Plan& plan, const Findings& found) {
  if (plan.Is<plan::Stopped>()) return view.spec().paused ? "Paused" : "Stopped";
  if (plan.IsRefused()) return "Refused";
  if (!view.desired().history.last_restore.failure.empty() && plan.NeedsUser())
    return "RestoreFailed";
  if (found.unreachable) return "Unreachable";
  if (found.planned) return std::string(PhaseOf(found.operation->status.type));
  if (std::string phase = PhaseOfStep(view, plan); !phase.empty()) return phase;
  if (!view.formed()) return "Forming";
  if (found.update_failed) return "UpdateFailed";
  if (found.ready) return found.hibernating ? "Hibernated" : "Ready";
  if (!found.complaint.empty()) return "Degraded";
  return view.observed().auth_problem.empty() ? "Reconciling" : "EnablingAuth";
}

// The column STATUS: "Rolling:1/3", "Ready,UpdateWaits".
std::string Summary(const api::ClusterStatus& status, const Findings& found) {
  std::string text = status.phase;
  if (status.operation) {
    if (!found.planned) text += "," + std::string(PhaseOf(status.operation->type));
    const bool names_operation = !found.planned || status.phase == PhaseOf(status.operation->type);
    if (names_operation && status.operation->total > 0) {
      text += ":" + std::to_string(status.operation->done) + "/" +
              std::to_string(status.operation->total);
    }
  }
  if (found.planned && !found.complaint.empty()) text += ",Degraded";
  for (const char* type :
       {"Stalled", "UpdateWaits", "QuorumOnOneNode", "QuorumInOneZone", "DrainHeld",
        "CertificatesNeedAttention", "OtherDataExists", "EarlierClusterFound"}) {
    if (IsTrue(status.conditions, type)) text += std::string(",") + type;
  }
  const api::Condition* backups = FindCondition(status.conditions, "BackupHealthy");
  if (backups != nullptr && backups->status == api::ConditionStatus::kFalse)
    text += ",BackupsFailing";
  return text;
}

const char* WhyNotReady(const View& view, const plan::Plan& plan, const Findings& found) {
  if (plan.Is<plan::Stopped>()) return "Stopped";
  if (plan.IsRefused()) return "Refused";
  if (found.unreachable) return WhyUnreachable(view);
  if (!found.available) return "NotAvailable";
  if (!view.observed().auth_problem.empty()) return "AuthenticationNotEnabled";
  if (found.progressing) return "Progressing";
  return found.update_failed ? "UpdateFailed" : "MembersNotReady";
}

void SetServing(const View& view, const plan::Plan& plan, const Findings& found, Conditions& out) {
  if (found.ready) {
    out.Set("Ready", true, found.hibernating ? "Hibernated" : "AllMembersReady",
            found.hibernating ? plan::DescribeHibernation(view)
                              : "all members are voters and are responding");
  } else {
    out.Set("Ready", false, WhyNotReady(view, plan, found), found.sentence);
  }
  if (found.unreachable) {
    for (const char* type : {"Available", "QuorumLost"}) {
      out.Set(type, api::ConditionStatus::kUnknown, WhyUnreachable(view), found.sentence);
    }
    return;
  }
  out.Set("Available", found.available, found.available ? "QuorumAnswers" : "NoQuorum",
          found.available ? "a quorum of members is responding" : WhyUnavailable(view));
  if (found.quorum_lost) {
    out.Set("QuorumLost", true, "TooFewMembersAnswer",
            plan.operation == Operation::kBlocked
                ? found.sentence
                : "too few members are responding; " + found.sentence);
  } else {
    const bool deleted = view.desired().deleted();
    out.Set("QuorumLost", false, deleted ? "Deleted" : "QuorumHolds",
            deleted ? "the cluster is being deleted" : "quorum is not lost");
  }
}

void SetBackup(const BackupSummary& backups, Conditions& out) {
  if (backups.missing_key.empty()) {
    out.Remove("BackupKeyMissing");
  } else {
    out.Set("BackupKeyMissing", true, "KeyReplaced", backups.missing_key);
  }
  if (!backups.wanted) return out.Remove("BackupHealthy");
  if (!backups.problem.empty())
    return out.Set("BackupHealthy", false, backups.reason, backups.problem);
  if (backups.last.last_successful_name.empty()) {
    return out.Set("BackupHealthy", api::ConditionStatus::kUnknown, "NoBackupYet",
                   "no backup has completed yet");
  }
  out.Set("BackupHealthy", true, "LastRunSucceeded",
          "the latest successful backup is " + backups.last.last_successful_name);
}

void SetAll(const View& view, const plan::Plan& plan, const Findings& found, const Outcome& outcome,
            const BackupSummary& backups, Conditions& out) {
  SetServing(view, plan, found, out);
  const std::string_view work =
      found.planned ? ReasonOf(found.operation->status.type)
                    : api::Word(plan.replacement ? Operation::kReplace : plan.operation);
  out.Set("Progressing", found.progressing, found.progressing ? work : std::string_view("Idle"),
          found.progressing ? found.sentence : "no change is in progress");
  const char* no_complaint =
      found.ready ? "all members are healthy" : "no current voter has failed";
  out.Set("Degraded", !found.complaint.empty(),
          found.complaint.empty() ? "AllMembersWell" : "MembersUnwell",
          found.complaint.empty() ? no_complaint : found.complaint);
  SetBackup(backups, out);
  SetWarnings(view, outcome.upkeep, out);
  WarnOfOtherData(view, backups.earlier_cluster, out);
  // kstatus expects that Reconciling and Stalled exist only while they are true, and never both.
  const bool stalled = plan.NeedsUser() && !view.spec().paused;
  if (found.progressing && !stalled) {
    out.Set("Reconciling", true, work, found.sentence);
  } else {
    out.Remove("Reconciling");
  }
  if (stalled) {
    out.Set("Stalled", true, view.desired().history_error ? "HistoryUnreadable" : "PersonNeeded",
            found.sentence);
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
  status.selector = api::MemberSelector(api::IdentityOf(cluster));
  status.plan = PlanStatusOf(plan, outcome);
  status.endpoints.client = model::ServiceUrl(desired.cluster);
  if (model::UsesTls(desired.cluster)) {
    status.endpoints.secret_name = api::ConnectionSecretName(desired.name());
  }
  if (view.formed()) status.encryption = EncryptionStatusOf(view);
  status.certificates = observed.certificates.dates;
  status.backup = backups.last;
  status.choices = plan::ListChoices(view, plan);
  status.history = cluster.status.history;
  if (const auto& closing = plan::ClosingOf(view)) status.closed_revision = closing->revision;
  status.volume_size = VolumeSizeOf(view);
  status.reached = NextReached(view);
  status.fleet = observed.fleet.part;
  status.defaults = model::RecordedDefaults(cluster);
  status.full_store = plan::NextFullStore(view, plan, !outcome.error);
  status.quotas = plan::NextQuotasStatus(view);
  status.growth = plan::NextGrowth(view);
  status.update = plan::NextUpdate(view);
  std::optional<CurrentOperation> operation = FindOperation(view, plan);
  const PlannedDowntime downtime(view);
  if (operation) status.operation = operation->status;
  FillMembers(view, downtime, status);
  if (plan.NeedsUser() && plan::LossOf(view)) ShowAsDown(status.members);
  Findings found = Find(view, plan, std::move(operation), downtime, status);
  found.sentence = Sentence(view, plan, status.plan, found);
  status.phase = PhaseWord(view, plan, found);
  // The reason for one step of a repair does not say that the cluster is being repaired.
  if (found.progressing && !found.planned && IsRepair(plan) && !plan.replacement &&
      !plan.NeedsUser()) {
    found.sentence = status.phase + ": " + found.sentence;
  }
  status.message = found.sentence;
  Conditions conditions(cluster.status.conditions, cluster.meta.generation, now);
  SetAll(view, plan, found, outcome, backups, conditions);
  status.conditions = conditions.Take();
  status.summary = Summary(status, found);
  return status;
}

api::ClusterStatus MakeInvalidStatus(const api::EtcdCluster& cluster, const Error& error,
                                     api::Time now) {
  api::ClusterStatus status = cluster.status;
  status.observed_generation = cluster.meta.generation;
  status.summary = status.phase = "InvalidSpec";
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
  status.message = "cannot read the state of the cluster: " + error.message;
  Conditions conditions(cluster.status.conditions, cluster.meta.generation, now);
  for (const char* type : {"Ready", "Available"}) {
    conditions.Set(type, api::ConditionStatus::kUnknown, "NotObserved", status.message);
  }
  return WithConditions(std::move(status), std::move(conditions));
}

}  // namespace quorate::op::status
