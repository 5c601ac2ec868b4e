// ReplaceFailed: replace a member that will not come back by itself. The failed member is removed
// first (FinishInFlight completes the removal); then ScaleUp adds a fresh member with a new name
// and an empty volume. A voter added beside a dead one would make the quorum larger, and so harder
// to reach.
//
// Three things keep a replacement from coming too early. There must be evidence that the member
// cannot come back (FailureEvidence): one that only does not answer may have lost its network. The
// others must have a quorum without it (View::MayRemove). And spec.repair may limit or forbid
// replacements (Hindrance).
//
// A healthy member whose volume is going away is doomed: its data ends with its pod. Here the fresh
// member comes first, and the doomed one is removed last (succession.h). Only if the fresh pod
// finds no room is the doomed member removed first, provided that the others have a quorum on
// volumes that stay.
#include <algorithm>
#include <chrono>

#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/rollback.h"
#include "operator/cluster/plan/rules/succession.h"
#include "operator/cluster/plan/update.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kReplace{"replace a failed member", api::Operation::kReplace};
// After this time a new pod that does not answer counts as one that does not start.
constexpr auto kStartsInTime = std::chrono::minutes(5);

int ReplacementsInLastHour(const View& view) {
  return static_cast<int>(
      std::count_if(view.members().begin(), view.members().end(), [&](const MemberView& member) {
        if (!member.leaving) return false;
        const api::LeaveSpec& leave = *member.slot->object.spec.leave;
        return leave.reason == api::SlotReason::kReplace && leave.time &&
               view.now() - *leave.time < std::chrono::hours(1);
      }));
}

// What a new replacement has to wait for; "": it may begin now.
std::string Hindrance(const View& view) {
  if (view.spec().repair.policy == api::Automation::kOff) {
    return "a manual repair, because repair.policy is Off";
  }
  if (ReplacementsInLastHour(view) >= view.spec().repair.max_replacements_per_hour) {
    return "an hour to pass, because repair.maxReplacementsPerHour is reached";
  }
  return "";
}

Plan Remove(const MemberView& member, const std::string& evidence, const std::string& reason,
            std::vector<std::string> then) {
  return kReplace.Act(
      MarkLeaving{member.name, api::SlotReason::kReplace, evidence, member.listed->id}, member.name,
      reason, std::move(then));
}

// Whether the pod has had enough time to become ready, and never was. Its condition then changed
// last when the pod was made.
bool WasNeverReady(const PodFacts& pod, Time now) {
  if (pod.ready || !pod.created || now - *pod.created < kStartsInTime) return false;
  return !pod.ready_changed || *pod.ready_changed - *pod.created < std::chrono::minutes(1);
}

// Whether the member is the first one whose pod has the present spec, and that pod does not start,
// while other members still run with the older spec.
bool StopsARoll(const View& view, const MemberView& member) {
  const std::string& present = view.desired().revision;
  if (member.pod() == nullptr || member.pod()->revision != present) return false;
  const bool failed = !member.pod()->problem.empty() || member.pod()->last_exit.has_value();
  if (!failed && !WasNeverReady(*member.pod(), view.now())) return false;
  return std::any_of(view.members().begin(), view.members().end(), [&](const MemberView& other) {
    return other.voter() && other.pod() && other.pod()->revision != present;
  });
}

// Whether the present spec may be the cause: another image may start, or read the data. A successor
// would have the same spec, and would fail as well.
bool SpecMayCause(Cause cause) {
  return cause == Cause::kNone || cause == Cause::kCrashes || cause == Cause::kDataUnusable;
}

// Whether another member serves with the present spec. Then that spec can read the data of a
// healthy volume, so damaged data is the fault of the volume.
bool ServesElsewhere(const View& view, const MemberView& member) {
  return std::ranges::any_of(view.members(), [&](const MemberView& other) {
    return &other != &member && other.voter() && other.healthy && other.pod() != nullptr &&
           other.pod()->ready && other.pod()->revision == view.desired().revision;
  });
}

// Whether the member alone has a pod of another spec than all others, as after a change that was
// taken back. Roll first gives it the spec with which they run.
bool IsOddOneOut(const View& view, const MemberView& member) {
  const std::string& present = view.desired().revision;
  if (member.pod() == nullptr || member.pod()->revision == present || view.voters() < 2)
    return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& other) {
    return &other == &member || !other.voter() || !other.pod() || other.pod()->revision == present;
  });
}

// What ends the wait of a member that does not start with the present spec.
std::string WaysOut(const View& view, const MemberView& member, Cause cause) {
  if (FindFailedCanary(view) == &member) {
    return "the member to start; otherwise it is rolled back to the previous spec automatically";
  }
  if (cause == Cause::kDataUnusable) {
    return "the spec to be corrected, or PVC " + member.volume()->name +
           " to be deleted if its data is damaged";
  }
  const std::string way = VersionRollbackCommand(view, member);
  return "the member to start, or the spec to be corrected" +
         (way.empty() ? "" : ". To roll back the version: " + way);
}

// What an unhealthy member waits for while nothing proves that it has failed.
std::string RecoveryOrReplacement(const View& view, const MemberView& member) {
  if (view.spec().repair.policy == api::Automation::kOff) {
    return "the member to recover; spec.repair.policy does not allow a replacement";
  }
  if (const auto due = NodeLossDue(view, member)) {
    return "the member to recover; otherwise it is replaced at " + api::FormatTime(*due) +
           " (spec.repair.nodeLossAfter)";
  }
  if (const auto due = UnfitDue(view, member)) {
    return "the member to recover; otherwise it is replaced at " + api::FormatTime(*due) +
           " (spec.repair.gracePeriod)";
  }
  const bool node_is_away = (member.pod() && member.pod()->node_silent_since) ||
                            (member.volume() && member.volume()->no_usable_node);
  if ((node_is_away || view.observed().nodes_forbidden) && member.volume()) {
    const std::string why =
        node_is_away ? "it is not replaced because spec.repair.nodeLossAfter is 0s"
                     : "the operator may not read Nodes, and cannot see if one has failed";
    return "the member to recover; " + why + ". To replace it: kubectl -n " + view.desired().ns() +
           " delete pvc " + member.volume()->name + " --wait=false";
  }
  return "the member to recover; it is replaced only if it loses its data or node, or keeps "
         "crashing";
}

Verdict ReplaceUnhealthy(const View& view, const MemberView& member) {
  const auto [cause, evidence] = FindEvidence(view, member);
  const bool may_be_cured = cause == Cause::kCrashes || cause == Cause::kDataUnusable;
  if (may_be_cured && IsOddOneOut(view, member)) return std::nullopt;
  const bool is_damage = cause == Cause::kDataUnusable && ServesElsewhere(view, member);
  if (SpecMayCause(cause) && !is_damage && StopsARoll(view, member)) {
    constexpr PlanMaker kStoppedRoll{"replace a failed member", api::Operation::kRoll};
    Plan wait = kStoppedRoll.Wait(member.name,
                                  member.name + " does not start with the current spec: " +
                                      Symptom(member) + "; the other members are not updated",
                                  WaysOut(view, member, cause));
    wait.look_again = EvidenceDue(view, member);
    return wait;
  }
  if (evidence.empty()) {
    Plan wait =
        kReplace.Wait(member.name, member.name + " is not healthy: " + Symptom(member),
                      RecoveryOrReplacement(view, member) + DescribeDelayedUpdate(view, member));
    wait.look_again = EvidenceDue(view, member);
    return PlannedDowntime(view).Mark(std::move(wait));
  }
  const std::string reason = member.name + " failed: " + evidence;
  if (const std::string hindrance = Hindrance(view); !hindrance.empty()) {
    return kReplace.Wait(member.name, reason, hindrance);
  }
  if (!view.MayRemove(member)) {
    return kReplace.Wait(member.name, reason,
                         "enough healthy members to replace it without losing quorum");
  }
  return Remove(member, evidence, reason,
                {"MemberRemove " + member.name, "CreateSlot for a new member"});
}

// Whether the successor has found no room for repair.gracePeriod, and the members whose data
// stays can go on without the doomed one. That one makes room for a pod, but not for a volume.
bool MustLeaveFirst(const View& view, const MemberView& doomed, const MemberView& successor) {
  const VolumeFacts* volume = successor.volume();
  if (WhyUnschedulable(view, successor).empty() || (volume && !volume->problem.empty()))
    return false;
  const auto safe =
      std::count_if(view.members().begin(), view.members().end(), [&](const MemberView& member) {
        return member.voter() && member.healthy && !member.doomed && !member.leaving;
      });
  return view.MayRemove(doomed) && safe >= View::Quorum(view.voters() - 1);
}

Verdict ReplaceDoomed(const View& view, const MemberView& doomed) {
  const std::string doom = PendingDataLoss(doomed);
  const std::string reason = doomed.name + " must be replaced: " + doom;
  const MemberView* successor = doomed.successor;
  if (successor == nullptr) {
    if (const std::string hindrance = Hindrance(view); !hindrance.empty()) {
      return kReplace.Wait(doomed.name, reason, hindrance);
    }
    return CreateSuccessor(view, kReplace, doomed, Disruption::kRepair, reason);
  }
  if (IsSuccessorReady(view, doomed)) {
    return RetirePredecessor(kReplace, doomed, doom,
                             reason + "; " + successor->name + " has caught up");
  }
  if (MustLeaveFirst(view, doomed, *successor)) {
    return RetirePredecessor(kReplace, doomed, doom,
                             reason + "; " + successor->name + " cannot be scheduled alongside it");
  }
  return kReplace.WaitBriefly(
      view, doomed.name, reason,
      successor->name + " to replace it; do not delete pod " + doomed.name + " until then");
}

// The doomed member to replace next, the leader last. If there are too many members, ScaleDown
// removes it instead.
const MemberView* NextDoomed(const View& view) {
  if (view.active() > view.spec().replicas) return nullptr;
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (!member.doomed || !member.voter() || !member.healthy) continue;
    if (member.successor) return &member;
    if (next == nullptr || next->leader) next = &member;
  }
  return next;
}

}  // namespace

Verdict ReplaceFailed(const View& view) {
  if (!view.formed() || !view.HasQuorum()) return std::nullopt;
  Verdict wait;
  for (const MemberView& member : view.members()) {
    if (!member.voter() || member.healthy || member.leaving || member.slot == nullptr) continue;
    Verdict verdict = ReplaceUnhealthy(view, member);
    if (verdict && verdict->step()) return verdict;
    if (verdict && !wait) wait = std::move(verdict);
  }
  if (const MemberView* doomed = NextDoomed(view)) {
    Verdict verdict = ReplaceDoomed(view, *doomed);
    if (verdict->step() || !wait) return verdict;
  }
  return wait;
}

}  // namespace quorate::op::plan
