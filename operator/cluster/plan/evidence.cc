#include "operator/cluster/plan/evidence.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "foundation/base/exit_code.h"
#include "operator/api/names.h"
#include "operator/api/values.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/space.h"

namespace quorate::op::plan {
namespace {

constexpr std::int32_t kCrashLoopRestarts = 5;
// 5 MiB a second. That is far below the speed of a disk, but the receiver may have to write and
// read the database twice, beside other work.
constexpr std::int64_t kSnapshotBytesPerMinute = std::int64_t{300} << 20;

std::string_view MeaningOf(std::int32_t code) {
  switch (static_cast<ExitCode>(code)) {
    case ExitCode::kRemoved:
      return "it was removed from the cluster";
    case ExitCode::kDataUnusable:
      return "its data is unusable";
    case ExitCode::kWrongIdentity:
      return "its data belongs to another cluster or member";
    case ExitCode::kDiskFull:
      return "its disk is full";
    case ExitCode::kBadConfiguration:
      return "its configuration is invalid";
    case ExitCode::kBootstrapForbidden:
      return "its data directory is empty";
    case ExitCode::kEmptyWithoutPeers:
      return "its data directory is empty, and it reaches no other member";
    case ExitCode::kDataRolledBack:
      return "its data is older than what it had acknowledged, or contradicts the leader's";
    case ExitCode::kOk:
    case ExitCode::kStartFailed:
    case ExitCode::kBadCommandLine:
      break;
  }
  return code == 137 ? "it was killed" : "its server failed";
}

// With these exit codes a new volume would not help: full disk, bad flags, a kill or an orderly
// stop.
bool HasOtherCure(std::int32_t code) {
  const auto exit = static_cast<ExitCode>(code);
  return exit == ExitCode::kDiskFull || exit == ExitCode::kBadConfiguration || code == 0 ||
         code == 137 || code == 143;
}

std::string ExitText(const Exit& exit) {
  if (exit.out_of_memory) {
    return "it was killed because it ran out of memory; raise resources.limits.memory";
  }
  if (exit.with_node) return "it stopped with its node, and has not responded since";
  std::string text(MeaningOf(exit.code));
  text += " (exit code " + std::to_string(exit.code);
  return text + (exit.message.empty() ? ")" : ": " + exit.message + ")");
}

// Whether the pod runs, or can still run, and so keeps its claim from being deleted. A pod that has
// ended keeps the claim too, but will never run again.
bool HoldsItsClaim(const PodFacts* pod) {
  return pod != nullptr && !pod->terminating && !pod->node.empty() &&
         pod->phase != PodPhase::kFailed && pod->phase != PodPhase::kSucceeded;
}

std::string VolumeEvidence(const Slot& slot) {
  if (!slot.volume) return "its PVC no longer exists";
  if (slot.volume->lost) return "the PersistentVolume of its PVC is lost";
  const std::string& recorded = slot.object.status.pvc_uid;
  if (slot.volume->member_id.empty() && !recorded.empty() && recorded != slot.volume->uid) {
    return "its PVC was replaced by another one";
  }
  return "";
}

// A pod whose volume is in a zone without nodes stays Pending, so its age says for how long.
std::optional<Time> WithoutNodeSince(const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (pod == nullptr) return std::nullopt;
  const bool stranded = pod->node.empty() && member.volume() && member.volume()->no_usable_node;
  return stranded ? pod->created : pod->node_silent_since;
}

// The restart count includes the node's reboots. So only failing for the whole grace period on a
// node that is up shows a crash loop. A node that is not ready may still be starting, and gets as
// long as one that is silent.
std::optional<Time> CrashLoopDue(const View& view, const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (!member.unhealthy_since || pod == nullptr || !pod->last_exit) return std::nullopt;
  if (pod->last_exit->with_node || pod->node_silent_since) return std::nullopt;
  api::Duration patience = view.spec().repair.grace_period;
  if (pod->node_unready) {
    if (view.spec().repair.node_loss_after <= api::Duration(0)) return std::nullopt;
    patience = std::max(patience, view.spec().repair.node_loss_after);
  }
  return std::max(*member.unhealthy_since, pod->node_ready_since.value_or(Time())) +
         std::chrono::ceil<std::chrono::seconds>(patience);
}

// A learner that was stopped during its first start can leave data on which it never starts again.
Evidence EvidenceBeforeJoining(const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (member.listed == nullptr || pod == nullptr || !pod->last_exit || member.server()) return {};
  if (static_cast<ExitCode>(pod->last_exit->code) != ExitCode::kDataUnusable) return {};
  return {Cause::kDataUnusable, ExitText(*pod->last_exit)};
}

const api::Condition* TrueCondition(const std::vector<api::Condition>& conditions,
                                    std::string_view type) {
  const auto found = std::ranges::find(conditions, type, &api::Condition::type);
  return found != conditions.end() && found->status == api::ConditionStatus::kTrue ? &*found
                                                                                   : nullptr;
}

}  // namespace

bool MeansDataIsUnusable(std::int32_t code) {
  const auto exit = static_cast<ExitCode>(code);
  return exit == ExitCode::kRemoved || exit == ExitCode::kDataUnusable ||
         exit == ExitCode::kWrongIdentity || exit == ExitCode::kBootstrapForbidden ||
         exit == ExitCode::kDataRolledBack;
}

bool ReachesNoPeer(const MemberView& member) {
  const PodFacts* pod = member.pod();
  return pod != nullptr && pod->last_exit && !pod->ready && !pod->node_silent_since &&
         static_cast<ExitCode>(pod->last_exit->code) == ExitCode::kEmptyWithoutPeers &&
         member.server() == nullptr;
}

// A learner starts empty. While a cluster moves in, the members of its source have the data.
bool HasEmptiedVolume(const View& view, const MemberView& member) {
  return ReachesNoPeer(member) && view.IsVoter(member) && !view.MovesIn();
}

Evidence FindEvidence(const View& view, const MemberView& member) {
  if (member.slot == nullptr || member.leaving || member.healthy) return {};
  if (!member.joined) return EvidenceBeforeJoining(member);
  if (std::string lost = VolumeEvidence(*member.slot); !lost.empty()) {
    return {Cause::kDataGone, std::move(lost)};
  }
  if (HasEmptiedVolume(view, member)) return {Cause::kDataGone, "its volume is empty"};
  // An EtcdMember that is created again finds the PVC with its name, however old that is.
  if (member.volume()->retained && !member.volume()->last_member &&
      (member.missing() || IsResuming(view))) {
    return {Cause::kDataGone, "its PVC was set aside, and has outdated data"};
  }
  // Its server runs, and a new member would get the same certificates.
  if (!member.slot->tls_error.empty()) return {};
  const api::RepairSpec& repair = view.spec().repair;
  const bool grace_over =
      member.unhealthy_since && view.now() - *member.unhealthy_since >= repair.grace_period;
  if (member.volume()->terminating && (grace_over || !HoldsItsClaim(member.pod()))) {
    return {Cause::kDataGone, "its PVC is being deleted"};
  }
  if (member.volume()->node_gone && grace_over) {
    return {Cause::kNodeGone, "its volume is on a node that no longer exists"};
  }
  const PodFacts* pod = member.pod();
  if (pod == nullptr) return {};
  if (const auto due = NodeLossDue(view, member); due && *due <= view.now()) {
    return {Cause::kNodeSilent,
            (pod->node.empty() ? "no ready node has been able to attach its volume for "
                               : "its node " + pod->node + " has been unreachable for ") +
                api::FormatDuration(view.now() - *WithoutNodeSince(member))};
  }
  if (const auto due = UnfitDue(view, member); due && *due <= view.now()) {
    return {Cause::kUnfit, "it stayed unfit: " + UnfitExplanation(*UnfitReasonOf(member))};
  }
  if (!pod->last_exit || pod->ready || member.server() != nullptr || member.slot->unfit) return {};
  const std::int32_t code = pod->last_exit->code;
  if (MeansDataIsUnusable(code)) {
    const bool unusable = static_cast<ExitCode>(code) == ExitCode::kDataUnusable;
    return {unusable ? Cause::kDataUnusable : Cause::kWrongData, ExitText(*pod->last_exit)};
  }
  if (const auto due = CrashLoopDue(view, member);
      due && *due <= view.now() && pod->restarts >= kCrashLoopRestarts && !HasOtherCure(code)) {
    return {Cause::kCrashes, "its server crashed " + std::to_string(pod->restarts) +
                                 " times: " + ExitText(*pod->last_exit)};
  }
  return {};
}

std::string FailureEvidence(const View& view, const MemberView& member) {
  return FindEvidence(view, member).text;
}

std::string PendingDataLoss(const MemberView& member) {
  if (member.slot == nullptr || member.leaving || !member.joined) return "";
  const VolumeFacts* volume = member.volume();
  if (volume != nullptr && volume->terminating) {
    return "its PVC is being deleted, so its data will be lost when its pod stops";
  }
  const std::string lost = VolumeEvidence(*member.slot);
  return lost.empty() ? "" : lost + ", and only its running pod still has the data";
}

std::optional<Time> NodeLossDue(const View& view, const MemberView& member) {
  const auto since = WithoutNodeSince(member);
  const api::Duration patience = view.spec().repair.node_loss_after;
  if (!since || patience <= api::Duration(0)) return std::nullopt;
  return *since + std::chrono::ceil<std::chrono::seconds>(patience);
}

// A member whose disk alone is full goes on replicating, and so exits before its grace period is
// over.
std::optional<UnfitReason> UnfitReasonOf(const MemberView& member) {
  if (member.slot == nullptr) return std::nullopt;
  const api::Condition* before =
      TrueCondition(member.slot->object.status.conditions, kUnfitCondition);
  const PodFacts* pod = member.pod();
  const bool exited_full = member.server() == nullptr && pod != nullptr && pod->last_exit &&
                           static_cast<ExitCode>(pod->last_exit->code) == ExitCode::kDiskFull;
  if (exited_full && before != nullptr && before->reason == UnfitName(UnfitReason::kDiskFull))
    return UnfitReason::kDiskFull;
  return member.slot->unfit;
}

// Only time in which the others served counts: after a long absence or an outage of all members,
// one of them is the last to recover.
std::optional<Time> UnfitDue(const View& view, const MemberView& member) {
  const std::optional<UnfitReason> reason = UnfitReasonOf(member);
  if (!reason || !view.HasQuorum() || (reason == UnfitReason::kDiskFull && HasSpaceAlarm(view)))
    return std::nullopt;
  const auto true_since = [&](const std::vector<api::Condition>& conditions, const char* type) {
    const api::Condition* condition = TrueCondition(conditions, type);
    return condition == nullptr ? view.now() : condition->last_transition.value_or(view.now());
  };
  Time since = std::max(true_since(member.slot->object.status.conditions, kUnfitCondition),
                        true_since(MemoryOf(view.desired()).conditions, "Available"));
  if (reason == UnfitReason::kLagging) since += SnapshotTime(view);
  return since + std::chrono::ceil<std::chrono::seconds>(view.spec().repair.grace_period);
}

bool StaysRejected(const View& view, const MemberView& member) {
  constexpr auto kQuotaReleasedWithin = std::chrono::seconds(10);
  if (member.slot == nullptr || member.pod() != nullptr) return false;
  const api::Condition* rejected =
      TrueCondition(member.slot->object.status.conditions, kPodRejectedCondition);
  return rejected != nullptr &&
         view.now() - rejected->last_transition.value_or(view.now()) >= kQuotaReleasedWithin;
}

std::optional<Time> EvidenceDue(const View& view, const MemberView& member) {
  std::optional<Time> due;
  const auto consider = [&](Time time) {
    if (time > view.now() && (!due || time < *due)) due = time;
  };
  const auto whole = [](api::Duration d) { return std::chrono::ceil<std::chrono::seconds>(d); };
  if (member.unhealthy_since)
    consider(*member.unhealthy_since + whole(view.spec().repair.grace_period));
  if (const auto crashes = CrashLoopDue(view, member)) consider(*crashes);
  if (const auto lost = NodeLossDue(view, member)) consider(*lost);
  if (const auto failed = UnfitDue(view, member)) consider(*failed);
  return due;
}

bool RefusesCredentials(const Slot& slot) {
  return slot.login_refusal && slot.login_refusal->cause == LoginRefusal::Cause::kCredentials;
}

const LoginRefusal* FindRefusedCredentials(const View& view) {
  for (const MemberView& member : view.members()) {
    if (IsOnlyUnreachable(member) && RefusesCredentials(*member.slot))
      return &*member.slot->login_refusal;
  }
  return nullptr;
}

bool IsOnlyUnreachable(const MemberView& member) {
  const PodFacts* pod = member.pod();
  return pod != nullptr && pod->ready && !pod->terminating &&
         (member.slot->connection_failed || RefusesCredentials(*member.slot)) &&
         (member.server() == nullptr || member.server()->leader.value != 0);
}

bool IsQuorumUnreachable(const View& view) {
  if (view.HasQuorum() || std::ranges::none_of(view.members(), IsOnlyUnreachable)) return false;
  int serving = 0;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member)) continue;
    // The pods of a failed node stay ready for a while, so a member that has no leader knows
    // better.
    if (member.server() != nullptr && member.server()->leader.value == 0) return false;
    if (IsOnlyUnreachable(member) || member.server() != nullptr) ++serving;
  }
  return serving >= View::Quorum(view.voters());
}

std::string Symptom(const MemberView& member) {
  if (member.slot == nullptr) return "";
  if (member.healthy) return PendingDataLoss(member);
  const VolumeFacts* volume = member.volume();
  const PodFacts* pod = member.pod();
  if (volume == nullptr) return "it has no volume";
  if (volume->terminating) return "its PVC is being deleted";
  if (volume->lost) return "the PersistentVolume of its PVC is lost";
  if (member.rejection) return "Kubernetes rejects its pod: " + member.rejection->why;
  if (pod == nullptr) return "it has no pod";
  if (pod->node_silent_since) return "its node " + pod->node + " is unreachable";
  if (pod->terminating) return "its pod is terminating";
  if (pod->node.empty()) {
    if (volume->no_usable_node) return "no ready node can attach its volume";
    if (!volume->problem.empty()) return volume->problem;  // the cause of the pod's problem
    if (!pod->problem.empty() && volume->never_bound && volume->storage_class.empty()) {
      return "its PVC has no StorageClass, and no PersistentVolume fits it; set "
             "spec.storage.storageClassName, or make a StorageClass the default";
    }
    if (!pod->problem.empty()) return "its pod is not scheduled: " + pod->problem;
    return volume->bound ? "its pod is not scheduled yet" : "its PVC is not bound yet";
  }
  if (!member.slot->tls_error.empty()) {
    return "the operator's TLS handshake with it fails: " + member.slot->tls_error;
  }
  if (IsOnlyUnreachable(member) && member.slot->connection_failed)
    return "its pod is ready, but the operator cannot connect to its port " +
           std::to_string(api::kClientPort);
  if (member.slot->unfit) return "it is unfit: " + UnfitExplanation(*member.slot->unfit);
  if (member.server() == nullptr && pod->last_exit && !pod->ready &&
      (!pod->last_exit->with_node || pod->problem.empty())) {
    return ExitText(*pod->last_exit);
  }
  if (!pod->problem.empty()) return pod->problem;
  if (RefusesCredentials(*member.slot) && (!member.server() || member.server()->leader.value != 0))
    return "the operator cannot log in, and needs " + member.slot->login_refusal->remedy;
  if (member.server() == nullptr) {
    if (member.starting) return "it is starting";
    if (pod->phase != PodPhase::kPending) return "its server is not responding";
    if (!pod->store_digest.empty()) return "its pod has not restored the backup yet";
    return "its server container has not been created; the pod's events say why";
  }
  if (member.server()->leader.value == 0) return "it has no leader";
  return member.unlisted ? "it is not in the member list"
                         : "it responds, but no quorum has confirmed its leader";
}

std::chrono::minutes SnapshotTime(const View& view) {
  std::int64_t bytes = 0;
  for (const MemberView& member : view.members()) {
    if (const ServerFacts* server = member.server()) bytes = std::max(bytes, server->store_bytes);
  }
  for (const OutsideServer& server : view.observed().outside.servers) {
    bytes = std::max(bytes, server.facts.store_bytes);
  }
  return std::chrono::minutes(bytes / kSnapshotBytesPerMinute);
}

}  // namespace quorate::op::plan
