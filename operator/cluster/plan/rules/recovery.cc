#include "operator/cluster/plan/rules/recovery.h"

#include <algorithm>
#include <tuple>

#include "foundation/base/exit_code.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

void Append(std::string& list, const char* separator, const std::string& word) {
  list += (list.empty() ? "" : separator) + word;
}

// Its server has ended for good, although Kubernetes still calls its pod running.
bool HasUnusableData(const PodFacts& pod) {
  return !pod.ready && pod.last_exit &&
         pod.last_exit->code == static_cast<std::int32_t>(ExitCode::kDataUnusable);
}

bool IsLost(const MemberView& member, Cause cause) {
  const PodFacts* pod = member.pod();
  switch (cause) {
    case Cause::kDataGone:
      return pod == nullptr || pod->node.empty() || pod->phase == PodPhase::kFailed ||
             pod->phase == PodPhase::kSucceeded || HasUnusableData(*pod);
    case Cause::kNodeGone:
    case Cause::kWrongData:
    case Cause::kDataUnusable:
      return true;
    case Cause::kNone:  // as for every member that leaves; this one has left
      return member.leaving && pod != nullptr && pod->last_exit &&
             pod->last_exit->code == static_cast<std::int32_t>(ExitCode::kRemoved);
    case Cause::kNodeSilent:
    case Cause::kCrashes:
      break;
  }
  return false;
}

// A member with more of the log is greater. Of equal ones, one that can stay is.
auto RankOf(const MemberView& member) {
  const ServerFacts& server = *member.server();
  return std::tuple(server.log_term, server.log_index, server.term, server.applied, !member.leaving,
                    !member.doomed);
}

bool IsNewer(const ServerFacts& log, const ServerFacts& other) {
  return std::tuple(log.log_term, log.log_index) > std::tuple(other.log_term, other.log_index);
}

// Why the cluster cannot go on from the survivor; "": it can.
std::string ObstacleTo(const View& view, const QuorumAssessment& outlook) {
  const MemberView& survivor = *outlook.survivor;
  if (view.list_known()) return "a quorum still agrees on who is a member";
  if (view.observed().outside.remembered.value_or(false)) {
    return "members that the operator did not add may serve without it";
  }
  if (survivor.doomed || survivor.leaving) {
    return survivor.name + " has the newest data and cannot stay";
  }
  for (const MemberView& member : view.members()) {
    if (member.server() == nullptr || &member == &survivor || IsLeftBehind(member)) continue;
    const ServerFacts& server = *member.server();
    if (server.log_index.value == 0 || survivor.server()->log_index.value == 0) {
      if (!server.learner) return "not every member says how new its data is";
      continue;
    }
    // Two voters agree on nothing that one of them lacks. Of more, the others may have done so.
    const bool may_be_agreed = server.learner && outlook.voters > 2;
    if (may_be_agreed && IsNewer(server, *survivor.server())) {
      return "the learner " + member.name + " has newer data";
    }
  }
  return "";
}

}  // namespace

bool IsLeftBehind(const MemberView& member) {
  return member.leaving && member.slot->object.spec.leave->reason == api::SlotReason::kRecovery;
}

bool HasLostItsData(const View& view, const MemberView& member) {
  return IsLost(member, FindEvidence(view, member).cause);
}

QuorumAssessment AssessQuorum(const View& view) {
  QuorumAssessment outlook;
  for (const MemberView& member : view.members()) {
    const bool left_behind = IsLeftBehind(member) && member.joined;
    if (!view.IsVoter(member) && !left_behind) continue;
    if (member.server() != nullptr && member.server()->learner) continue;
    ++outlook.voters;
    if (member.server() != nullptr) {
      ++outlook.answering;
      const MemberView*& best = outlook.survivor;
      const bool counts = !left_behind && member.pod() != nullptr;
      if (counts && (best == nullptr || RankOf(member) > RankOf(*best))) best = &member;
      continue;
    }
    const auto [cause, evidence] = FindEvidence(view, member);
    const std::string symptom = cause == Cause::kNodeGone ? evidence : Symptom(member);
    Append(outlook.missing, "; ",
           member.name + ": " + (symptom.empty() ? "it does not answer" : symptom));
    const bool lost = left_behind || IsLost(member, cause);
    if (lost) ++outlook.lost;
    if (cause == Cause::kNodeGone) Append(outlook.machines, ", ", member.name);
    Append(lost ? outlook.failed : outlook.undecided, ", ", member.name);
  }
  if (outlook.survivor != nullptr) outlook.obstacle = ObstacleTo(view, outlook);
  return outlook;
}

// A quorum has answered with the member list, even if no member knows a leader at this moment: then
// the machines of those that were left behind have come back, or the survivor is alone already.
bool IsRecoveringFromSurvivor(const View& view) {
  if (!view.formed() || view.list_known() || Sealing(view) != nullptr) return false;
  return OnlyMember(view) != nullptr && std::ranges::any_of(view.members(), IsLeftBehind);
}

std::int64_t RevisionOnlyInBackups(const View& view, const MemberView& survivor) {
  const api::EtcdCluster& cluster = view.desired().cluster;
  const api::LastBackupStatus& known = cluster.status.backup;
  const auto branched = model::BranchTimeOf(cluster);
  const auto if_current = [&](const std::optional<Time>& time, std::int64_t revision) {
    return time && time >= branched ? revision : 0;
  };
  const std::int64_t stored =
      std::max(if_current(known.last_successful_time, known.last_successful_revision),
               if_current(known.latest_recoverable_time, known.archived_revision));
  return stored > survivor.server()->revision ? stored : 0;
}

std::string DescribeBackup(const RestoreCandidate& backup) {
  std::string text = backup.name + " of " + api::FormatTime(backup.time) + ", revision " +
                     std::to_string(backup.revision) + (backup.proven ? ", proven" : "");
  std::string end = backup.leads_on_to ? api::FormatPreciseTime(*backup.leads_on_to) : "";
  if (backup.leads_on_to_revision != 0) {
    end = "revision " + std::to_string(backup.leads_on_to_revision) +
          (end.empty() ? "" : " of " + end);
  }
  if (!end.empty()) text += ", and with the archive up to " + end;
  if (!backup.doubt.empty()) text += ", but " + backup.doubt;
  if (backup.given_up) text += ", of a state that gave way to an earlier one";
  return text;
}

std::string RestoreCommand(const View& view, const RestoreCandidate& backup) {
  return "kubectl -n " + view.desired().ns() + " annotate --overwrite etcdcluster " +
         view.desired().name() + " " + std::string(api::kAnnotationRecover) + "=" + backup.name;
}

std::string PodDeletionWait(const PodFacts& pod) {
  std::string text = "pod " + pod.name + " to be gone";
  if (!pod.node_silent_since) return text;
  return text + "; its node " + pod.node +
         " is silent: bring it back, or, if the volume can move, " +
         "switch the machine off and run kubectl delete node " + pod.node;
}

std::string RecoveryApprovalCommand(const View& view) {
  return "kubectl -n " + view.desired().ns() + " annotate --overwrite etcdcluster " +
         view.desired().name() + " " + std::string(api::kAnnotationRecover) + "=" +
         view.desired().uid();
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
