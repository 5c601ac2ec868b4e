// FinishInFlight: finish changes that were begun. A leaving member is removed completely. A joining
// member is brought up to the point where it catches up; then Learner promotes it. A member whose
// successor has all its data begins to leave. Each stage is read from the present state, so the
// operator can crash anywhere and go on here.
//
// The stages of joining: slot, volume, pod, placed (pod scheduled and volume bound), in the member
// list, started. The pod is made before MemberAdd, so that the member list never has a member that
// waits for the scheduler. A server that starts before MemberAdd refuses to join and is started
// again.
#include <algorithm>
#include <chrono>

#include "foundation/base/bytes.h"
#include "foundation/base/exit_code.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/lost_slot.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/succession.h"
#include "operator/cluster/plan/server_kind.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kFinishRule = "finish the step in flight";
constexpr auto kReplacementMemory = std::chrono::hours(1);

PlanMaker LeavingPlans(const MemberView& member) {
  return {kFinishRule, OperationOf(member.slot->object.spec.leave->reason)};
}

PlanMaker JoiningPlans(const MemberView& member) {
  return {kFinishRule, OperationOf(member.slot->object.spec.reason)};
}

Verdict TakeOutOfList(const View& view, const MemberView& member) {
  const PlanMaker plans = LeavingPlans(member);
  const std::string why =
      member.name + " is being removed: " + member.slot->object.spec.leave->message;
  const std::string& decided = member.slot->object.spec.leave->member_id;
  if (!decided.empty() && decided != ToHex(member.listed->id.value)) {
    return plans.Stop(member.name + " was to be removed as member " + decided +
                          ", but the member list has " + ToHex(member.listed->id.value) +
                          " at its peer URL",
                      "the conflicting member IDs to be resolved manually");
  }
  if (!view.MayRemove(member)) {
    return plans.WaitBriefly(view, member.name, why,
                             "enough healthy members to remove it without losing quorum");
  }
  if (member.leader) {
    const MemberView* next_leader = view.BestVoterBut(member);
    if (next_leader == nullptr)
      return plans.Wait(member.name, why, "another healthy member that can become leader");
    return plans.Act(MoveLeader{member.name, next_leader->name, next_leader->listed->id},
                     member.name, why + "; it is the leader, so leadership is transferred first",
                     {"MemberRemove " + member.name});
  }
  return plans.Act(MemberRemove{member.name, member.listed->id, ListedUrl(view.desired(), member)},
                   member.name, why, {"DeletePod " + member.name});
}

// Whether the member's data may be deleted: a quorum of the others has all of it, and the reclaim
// policy says Delete.
bool MayDeleteVolume(const View& view, const MemberView& member) {
  const api::ReclaimSpec& reclaim = view.spec().storage.reclaim;
  const api::EtcdMember& object = member.slot->object;
  const auto report = object.status.server_report;
  if (report && report->exit_code == static_cast<std::int32_t>(ExitCode::kWrongIdentity)) {
    return false;  // the data belongs to another cluster or member
  }
  switch (object.spec.leave->reason) {
    case api::SlotReason::kScaleDown:
    case api::SlotReason::kMove:
    case api::SlotReason::kNewVolume:
    case api::SlotReason::kNewServer:
    case api::SlotReason::kStuck:
      return reclaim.on_scale_down == api::Reclaim::kDelete && view.HasQuorum();
    case api::SlotReason::kReplace:
      return reclaim.on_replace == api::Reclaim::kDelete && view.HasQuorum();
    default:
      return false;
  }
}

// Kubernetes keeps the pod of a silent node until the node answers or is deleted. The cluster lacks
// nothing in the meantime, so the status shows no operation.
Plan WaitForSilentNode(const MemberView& member, const PodFacts& pod) {
  constexpr PlanMaker kIdle{kFinishRule, api::Operation::kNone};
  return kIdle.Wait(
      member.name,
      member.name +
          " was removed from the member list, but its pod cannot terminate because node " +
          pod.node + " is unreachable",
      "node " + pod.node + " to recover; if it never will, run kubectl delete node " + pod.node);
}

Verdict CleanUp(const View& view, const MemberView& member) {
  const PlanMaker plans = LeavingPlans(member);
  const std::string gone = member.name + " was removed from the member list";
  if (const PodFacts* pod = member.pod()) {
    if (!pod->terminating) {
      return plans.Act(DeletePod{pod->name, pod->uid}, member.name,
                       gone + "; its pod is being stopped");
    }
    if (pod->node_silent_since) return WaitForSilentNode(member, *pod);
    return plans.Wait(member.name, gone + "; its pod is being stopped",
                      PodDeletionWait(view, *pod));
  }
  const VolumeFacts* volume = member.volume();
  if (volume && !volume->terminating && !volume->retained) {
    if (MayDeleteVolume(view, member)) {
      return plans.Act(
          DeleteVolume{volume->name, volume->uid}, member.name,
          gone + ", the other members have all its data, and the reclaim policy is Delete");
    }
    return plans.Act(RetainVolume{volume->name, volume->uid}, member.name,
                     gone + "; its volume is retained");
  }
  if (volume && !volume->retained) {
    return plans.Wait(member.name, gone, "PVC " + volume->name + " to be deleted");
  }
  const api::LeaveSpec& leave = *member.slot->object.spec.leave;
  const bool remembered = leave.reason == api::SlotReason::kReplace && leave.time &&
                          view.now() - *leave.time < kReplacementMemory;
  if (remembered) return std::nullopt;  // it still counts for repair.maxReplacementsPerHour
  if (IsFailedMove(view, member.slot->object)) return std::nullopt;  // Move waits for its end
  if (IsFailedJoin(view, member.slot->object)) return std::nullopt;  // and ScaleUp for this one's
  return plans.Act(DeleteSlot{member.name}, member.name, gone + " and is cleaned up");
}

Verdict FinishLeaving(const View& view) {
  Verdict wait;
  // Unhealthy members are removed first, because that costs no quorum.
  for (const bool healthy : {false, true}) {
    for (const MemberView& member : view.members()) {
      if (!member.leaving || member.healthy != healthy || !view.list_known()) continue;
      Verdict verdict = member.listed ? TakeOutOfList(view, member) : CleanUp(view, member);
      if (verdict && verdict->IsFinal()) return verdict;
      if (verdict && (!wait || IsMoreUrgent(*verdict, *wait))) wait = std::move(verdict);
    }
  }
  return wait;
}

// Records as leaving a member that was in the member list and is gone from it: somebody else
// removed it.
Verdict NoteRemovedByHand(const View& view) {
  if (!view.list_known() || !view.formed()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || member.listed) continue;
    std::string recorded = member.volume() && !member.volume()->member_id.empty()
                               ? member.volume()->member_id
                               : member.slot->object.status.member_id;
    if (recorded.empty() && member.missing()) recorded = member.name;
    if (recorded.empty()) continue;
    const PlanMaker plans{kFinishRule, api::Operation::kReplace};
    return plans.Act(MarkLeaving{member.name,
                                 api::SlotReason::kRemovedByHand,
                                 "member " + recorded + " is no longer in the member list",
                                 {}},
                     member.name,
                     "member " + recorded + " was removed from the cluster outside of the operator",
                     {"CreateSlot for a new member"});
  }
  return std::nullopt;
}

CreatePod JoiningPod(const View& view, const MemberView& member) {
  return {member.name,       Start::kExisting, InitialCluster(view, member.name),
          view.cluster_id(), "learner",        SourceForMissingPod(view, member)};
}

// A fresh member that was to move another one is dropped before it joins if it would not help.
Verdict DropVain(const View& view, const MemberView& fresh, const PlanMaker& plans) {
  const std::string why = WhyMoveFailed(view, fresh);
  if (why.empty()) return std::nullopt;
  return plans.Act(MarkLeaving{fresh.name, api::SlotReason::kStuck, why, MemberId{}}, fresh.name,
                   fresh.name + " is not a usable replacement: " + why,
                   {"DeletePod " + fresh.name});
}

// A change of spec.server was reverted while this member joined. Its volume may already hold data
// of the other server, so it is never started with this one.
Verdict DropForOldServer(const View& view, const MemberView& fresh, const PlanMaker& plans) {
  if (fresh.slot->object.spec.reason != api::SlotReason::kNewServer) return std::nullopt;
  const bool reverted = std::ranges::any_of(view.members(), [&](const MemberView& old) {
    return old.successor == &fresh && old.healthy && !old.doomed && !HasOtherServer(view, old);
  });
  if (!reverted) return std::nullopt;
  const std::string why = "the change of spec.server was reverted";
  return plans.Act(MarkLeaving{fresh.name, api::SlotReason::kNewServer, why,
                               fresh.listed ? fresh.listed->id : MemberId{}},
                   fresh.name, fresh.name + " is no longer needed: " + why,
                   {"DeletePod " + fresh.name});
}

// "; NAME is not healthy: SYMPTOM" for the first such voter, or "".
std::string NameUnhealthyVoter(const View& view) {
  for (const MemberView& member : view.members()) {
    if (!member.voter() || member.healthy) continue;
    const std::string symptom = Symptom(member);
    return "; " + member.name + " is not healthy" + (symptom.empty() ? "" : ": " + symptom);
  }
  return "";
}

Verdict AddToList(const View& view, const MemberView& member, const PlanMaker& plans) {
  const std::string why = member.name + " is scheduled and joins as a learner";
  const bool others_well = view.HasQuorum() && view.healthy_voters() == view.voters();
  if (!others_well) {
    return plans.WaitBriefly(view, member.name, why,
                             "all current members to be healthy" + NameUnhealthyVoter(view));
  }
  if (view.learners() > 0) return plans.Wait(member.name, why, "the other learner to be promoted");
  if (Verdict contact = AwaitContact(view, member, plans)) return contact;
  return plans.Act(MemberAdd{member.name, PeerUrl(view.desired(), member.name)}, member.name, why,
                   {"MemberPromote " + member.name + " once it has caught up"});
}

Verdict FinishJoining(const View& view) {
  const MemberView* member = view.Joining();
  if (member == nullptr || !view.formed() || !view.list_known()) return std::nullopt;
  if (view.active() > view.spec().replicas) return std::nullopt;  // ScaleDown removes it again
  if (IsToBeSealed(view) && !view.Doomed()) return std::nullopt;  // Bootstrap goes first
  const PlanMaker plans = JoiningPlans(*member);
  if (Verdict dropped = DropForOldServer(view, *member, plans)) return dropped;
  if (member->joined) return std::nullopt;  // RecreatePod and Learner go on
  const std::vector<std::string> then = {
      "MemberAdd " + member->name, "MemberPromote " + member->name + " once it has caught up"};
  const VolumeFacts* volume = member->volume();
  if (volume == nullptr) {
    return plans.Act(CreateVolume{member->name}, member->name, member->name + " needs a volume",
                     then);
  }
  const PodFacts* pod = member->pod();
  if (volume->terminating) {
    if (pod && !pod->terminating) {
      return plans.Act(
          DeletePod{pod->name, pod->uid}, member->name,
          "the PVC of " + member->name +
              " is being deleted and holds no data yet, so the PVC and the pod are recreated",
          {"CreateVolume " + member->name, "CreatePod " + member->name});
    }
    return plans.Wait(member->name, member->name + " needs a volume",
                      "PVC " + volume->name + " to be deleted");
  }
  if (member->listed == nullptr) {
    if (Verdict vain = DropVain(view, *member, plans)) return vain;
  }
  if (pod == nullptr && WaitsForItsVolume(*volume)) {
    return plans.Wait(member->name, member->name + " needs a volume",
                      "PVC " + volume->name + " to be bound");
  }
  if (pod == nullptr) {
    return plans.Act(JoiningPod(view, *member), member->name,
                     member->name + " needs a pod on its volume", then);
  }
  if (pod->terminating || pod->phase == PodPhase::kFailed || pod->phase == PodPhase::kSucceeded) {
    return std::nullopt;  // RecreatePod does it
  }
  if (pod->initial_cluster != InitialCluster(view, member->name) && member->server() == nullptr) {
    return plans.Act(DeletePod{pod->name, pod->uid}, member->name,
                     "the member list changed after its pod was created, so the pod is recreated "
                     "with the current list",
                     {"CreatePod " + member->name});
  }
  if (pod->node.empty() || !volume->bound) {
    return plans.Wait(member->name, member->name + " is being scheduled",
                      "the member to run: " + Symptom(*member));
  }
  if (member->listed == nullptr) return AddToList(view, *member, plans);
  return plans.WaitBriefly(view, member->name,
                           member->name + " was added to the member list and is starting",
                           HealthWait(view, *member));
}

// A doomed member belongs to ReplaceFailed. If there are too many members, ScaleDown chooses.
Verdict FinishSuccession(const View& view) {
  if (view.active() > view.spec().replicas) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (member.doomed || !member.voter() || !IsSuccessorReady(view, member)) continue;
    const MemberView& fresh = *member.successor;
    if (!fresh.pod()->ready) {
      return JoiningPlans(fresh).WaitBriefly(view, fresh.name,
                                             fresh.name + " replaces " + member.name,
                                             "pod " + fresh.name + " to be ready");
    }
    const std::string why = fresh.name + " has caught up and replaces it";
    return RetirePredecessor(JoiningPlans(fresh), member, why,
                             member.name + " is being removed: " + why);
  }
  return std::nullopt;
}

// What holds up a joining member says more than the wait for its predecessor's removal.
Verdict FinishReplacing(const View& view) {
  Verdict succeeded = FinishSuccession(view);
  if (succeeded && succeeded->IsFinal()) return succeeded;
  Verdict joining = WaitIfRefused(view, FinishJoining(view));
  return joining ? std::move(joining) : std::move(succeeded);
}

}  // namespace

Verdict FinishInFlight(const View& view) {
  if (Verdict lost = RecordLostSlot(view, kFinishRule)) return lost;
  if (Verdict missing = RecordMissingMembers(view, kFinishRule)) return missing;
  if (Verdict removed = NoteRemovedByHand(view)) return removed;
  return AskInOrder(view, {FinishLeaving, FinishReplacing});
}

}  // namespace quorate::op::plan
