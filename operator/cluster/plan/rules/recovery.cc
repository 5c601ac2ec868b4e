#include "operator/cluster/plan/rules/recovery.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "foundation/base/exit_code.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/bootstrap.h"

namespace quorate::op::plan {
namespace {

void Append(std::string& list, const char* separator, const std::string& word) {
  list += (list.empty() ? "" : separator) + word;
}

// Whether the server has failed permanently, although Kubernetes still reports its pod as running.
bool HasUnusableData(const PodFacts& pod) {
  return !pod.ready && pod.last_exit && MeansDataIsUnusable(pod.last_exit->code);
}

bool IsLost(const View& view, const MemberView& member, Cause cause) {
  const PodFacts* pod = member.pod();
  switch (cause) {
    case Cause::kDataGone:
      // A pod cannot start without its volume, and a node that responds would report a start.
      // A PVC that is only being deleted still has its data.
      if (pod != nullptr && pod->phase == PodPhase::kPending && !pod->node_silent_since &&
          !view.observed().nodes_forbidden &&
          (member.volume() == nullptr || !member.volume()->terminating))
        return true;
      return pod == nullptr || pod->node.empty() || pod->phase == PodPhase::kFailed ||
             pod->phase == PodPhase::kSucceeded || HasUnusableData(*pod) ||
             HasEmptiedVolume(view, member);
    case Cause::kNodeGone:
    case Cause::kWrongData:
    case Cause::kDataUnusable:
      return true;
    case Cause::kNone:  // always the case for a leaving member, so check its exit code
      return member.leaving && pod != nullptr && pod->last_exit &&
             pod->last_exit->code == static_cast<std::int32_t>(ExitCode::kRemoved);
    case Cause::kNodeSilent:
    case Cause::kCrashes:
    case Cause::kUnfit:
      break;
  }
  return false;
}

// A member with a more recent log ranks higher. On a tie, a member that can stay ranks higher.
auto RankOf(const MemberView& member) {
  const ServerFacts& server = *member.server();
  return std::tuple(server.log_term, server.log_index, server.term, server.applied, !member.leaving,
                    !member.doomed);
}

bool IsNewer(const ServerFacts& log, const ServerFacts& other) {
  return std::tuple(log.log_term, log.log_index) > std::tuple(other.log_term, other.log_index);
}

// Returns why the cluster cannot be recovered from the survivor, or "" if it can.
std::string RecoveryBlocker(const View& view, const QuorumAssessment& assessment) {
  const MemberView& survivor = *assessment.survivor;
  if (view.list_known()) return "a quorum still returns the member list";
  if (view.observed().outside.remembered.value_or(false) && !IsSourceGone(view)) {
    return "members that the operator did not add may be serving without it";
  }
  if (survivor.doomed || survivor.leaving) {
    return survivor.name + " has the newest data but cannot remain a member";
  }
  for (const MemberView& member : view.members()) {
    if (member.server() == nullptr || &member == &survivor || IsLeftBehind(member)) continue;
    const ServerFacts& server = *member.server();
    if (server.log_index.value == 0 || survivor.server()->log_index.value == 0) {
      if (!server.learner) return "not every member reports its last log index";
      continue;
    }
    // With two voters, no entry is committed unless both have it. With more, the others may have
    // committed entries that the survivor lacks.
    const bool may_be_committed = server.learner && assessment.voters > 2;
    if (may_be_committed && IsNewer(server, *survivor.server())) {
      return "the learner " + member.name + " has newer data";
    }
  }
  return "";
}

std::string RemedyForNode(const PodFacts& pod) {
  return "bring it back, or, if the volume can attach elsewhere, power off the machine and run "
         "kubectl delete node " +
         pod.node;
}

}  // namespace

bool IsLeftBehind(const MemberView& member) {
  return member.leaving && member.slot->object.spec.leave->reason == api::SlotReason::kRecovery;
}

bool HasLostItsData(const View& view, const MemberView& member) {
  return IsLost(view, member, FindEvidence(view, member).cause);
}

bool IsSourceGone(const View& view) {
  const OutsideFacts& outside = view.observed().outside;
  if (outside.remembered_voters == 0 || view.list_known() || !outside.servers.empty()) return false;
  return (view.MovesIn() || IsResuming(view)) &&
         std::ranges::none_of(view.members(), [](const MemberView& member) {
           return member.server() != nullptr && member.server()->leader.value != 0;
         });
}

QuorumAssessment AssessQuorum(const View& view) {
  QuorumAssessment assessment;
  for (const MemberView& member : view.members()) {
    const bool left_behind = IsLeftBehind(member) && member.joined;
    if (!view.IsVoter(member) && !left_behind) continue;
    if (member.server() != nullptr && member.server()->learner) continue;
    ++assessment.voters;
    if (member.server() != nullptr) {
      ++assessment.answering;
      const MemberView*& best = assessment.survivor;
      const bool counts = !left_behind && member.pod() != nullptr;
      if (counts && (best == nullptr || RankOf(member) > RankOf(*best))) best = &member;
      continue;
    }
    const auto [cause, evidence] = FindEvidence(view, member);
    const std::string symptom = cause == Cause::kNodeGone ? evidence : Symptom(member);
    Append(assessment.missing, "; ",
           member.name + ": " + (symptom.empty() ? "it is not responding" : symptom));
    const bool lost = left_behind || IsLost(view, member, cause);
    if (lost) ++assessment.lost;
    if (cause == Cause::kNodeGone) Append(assessment.machines, ", ", member.name);
    Append(lost ? assessment.failed : assessment.undecided, ", ", member.name);
  }
  if (IsSourceGone(view)) {
    assessment.voters += view.observed().outside.remembered_voters;
    assessment.lost += view.observed().outside.remembered_voters;
    Append(assessment.missing, "; ",
           "the members of the source cluster still count for quorum, and are not responding; if "
           "their volumes exist, start them again");
  }
  if (assessment.survivor != nullptr) assessment.obstacle = RecoveryBlocker(view, assessment);
  return assessment;
}

bool IsElectingLeader(const View& view) {
  constexpr std::chrono::seconds kElectionTimeMax{10};
  const Memory memory = MemoryOf(view.desired());
  if (view.HasQuorum() || memory.voters == 0) return false;
  for (const api::Condition& condition : memory.conditions) {
    const bool holds = condition.status == api::ConditionStatus::kTrue;
    if (condition.type == "QuorumLost" && holds) return false;
    if (condition.type == "Available" && !holds &&
        condition.last_transition <= view.now() - kElectionTimeMax)
      return false;
  }
  // Without the member list, a silent learner or a removed member may look like a voter.
  const QuorumAssessment quorum = AssessQuorum(view);
  return quorum.answering >= View::Quorum(std::min<int>(quorum.voters, memory.voters));
}

// A known member list means that a quorum responded, even if no member has a leader right now. Then
// either the members that were left behind are back, or the survivor is already alone.
bool IsRecoveringFromSurvivor(const View& view) {
  if (!view.formed() || view.list_known() || Sealing(view) != nullptr) return false;
  return OnlyMember(view) != nullptr && std::ranges::any_of(view.members(), IsLeftBehind);
}

std::string PodDeletionWait(const View& view, const PodFacts& pod) {
  std::string text = "pod " + pod.name + " to terminate";
  if (view.observed().nodes_forbidden && !pod.node.empty()) {
    return text + "; only if its node " + pod.node + " is powered off, run: kubectl -n " +
           view.desired().ns() + " delete pod " + pod.name + " --force";
  }
  if (!pod.node_silent_since) return text;
  return text + "; its node " + pod.node + " is unreachable: " + RemedyForNode(pod);
}

std::string HealthWait(const View& view, const MemberView& member) {
  constexpr std::chrono::minutes kUsualStartMax{1};
  std::string text = "the member to become healthy: " + Symptom(member);
  const PodFacts* pod = member.pod();
  // No other member could replace it.
  if (pod != nullptr && pod->node_silent_since && view.members().size() == 1)
    return text + "; " + RemedyForNode(*pod);
  if (!view.observed().nodes_forbidden || pod == nullptr || pod->node.empty()) return text;
  if (pod->terminating) return PodDeletionWait(view, *pod);
  if (pod->ready || pod->created > view.now() - kUsualStartMax) return text;
  return text + "; the operator may not read Nodes, and cannot see if its node " + pod->node +
         " has failed";
}

const MemberView* OnlyMember(const View& view) {
  const MemberView* only = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving) continue;
    if (only != nullptr) return nullptr;
    only = &member;
  }
  return only;
}

}  // namespace quorate::op::plan
