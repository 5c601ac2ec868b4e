// Learner: promote a learner that has caught up. Remove one that does not catch up in time, so that
// a fresh member can try.
#include <algorithm>
#include <chrono>

#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/recovery.h"

namespace quorate::op::plan {
namespace {

constexpr std::uint64_t kLagEntriesMax = 1000;
constexpr auto kPatience = std::chrono::minutes(30);  // until promotion, plus SnapshotTime

// Since when the learner could catch up. Before its pod had a node, it only waited for room. A
// kubelet sets the condition Ready as soon as it has the pod.
std::optional<Time> BeganAt(const MemberView& learner) {
  const auto& created = learner.slot->object.meta.created;
  const PodFacts* pod = learner.pod();
  if (pod == nullptr || !pod->ready_changed) return created;
  return std::max(created, pod->ready_changed);
}

// nullptr: no healthy member leads.
const MemberView* LeaderOf(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.leader) return &member;
  }
  return nullptr;
}

Verdict Promote(const View& view, const MemberView& learner, const PlanMaker& plans) {
  const MemberView* leader = LeaderOf(view);
  const std::uint64_t target = leader ? leader->server()->applied.value : 0;
  const std::uint64_t own = learner.server()->applied.value;
  // etcd itself refuses a learner that has less than nine tenths of the leader's log.
  const bool caught_up = leader && own + kLagEntriesMax >= target && own * 10 >= target * 9;
  if (!caught_up) {
    return plans.WaitBriefly(view, learner.name, learner.name + " is a learner and is catching up",
                             "the learner to be at most " + std::to_string(kLagEntriesMax) +
                                 " entries and 10% of the log behind the leader");
  }
  // The learner counts as a voter at once, so the healthy voters and it must form a quorum of the
  // larger cluster.
  if (!view.HasQuorum() || view.healthy_voters() + 1 < View::Quorum(view.voters() + 1)) {
    return plans.WaitBriefly(view, learner.name, learner.name + " has caught up",
                             "enough healthy members to promote it");
  }
  return plans.Act(MemberPromote{learner.name, learner.listed->id}, learner.name,
                   learner.name + " has caught up with the leader and is promoted to voter");
}

// While a cluster moves in, the pod may have waited long before its member was added
// (AwaitContact). So the time counts for which the operator has done nothing but wait for this
// learner.
std::string WhyUnreached(const View& view, const MemberView& learner) {
  const api::PlanStatus& plan = MemoryOf(view.desired()).plan;
  const bool waits = plan.operation == api::Operation::kMigrate && plan.step.empty() &&
                     plan.member == learner.name && plan.since;
  const auto timeout = kLearnerContactTimeout + SnapshotTime(view);
  if (!waits || view.now() - *plan.since <= timeout) return "";
  return "the members of the source cluster did not reach it within " +
         api::FormatDuration(timeout) + " (" + Symptom(learner) + ")";
}

// Why a learner that is not healthy gets no more time; "": it does.
std::string WhyTooLate(const View& view, const MemberView& learner) {
  if (view.MovesIn()) return WhyUnreached(view, learner);
  // Nothing is lost with a learner. A pod that was scheduled to a node that had failed before would
  // only be followed by another one there.
  const PodFacts* pod = learner.pod();
  const bool repairs =
      view.spec().repair.policy != api::Automation::kOff && NodeLossDue(view, learner);
  if (repairs && pod != nullptr && pod->node_silent_since && pod->node_silent_since >= pod->created)
    return "its node " + pod->node + " is unreachable";
  const auto began = BeganAt(learner);
  const auto patience = kPatience + SnapshotTime(view);
  if (!began || view.now() - *began <= patience) return "";
  return "it did not catch up within " + api::FormatDuration(patience);
}

}  // namespace

Verdict Learner(const View& view) {
  if (!view.formed() || !view.list_known()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (!member.learner() || member.leaving || member.slot == nullptr) continue;
    if (view.active() > view.spec().replicas) return std::nullopt;  // ScaleDown removes it again
    const PlanMaker plans{"promote or drop a learner",
                          OperationOf(member.slot->object.spec.reason)};
    if (member.healthy && !member.doomed) return Promote(view, member, plans);
    std::string why = member.healthy ? PendingDataLoss(member) : FailureEvidence(view, member);
    if (why.empty()) why = WhyTooLate(view, member);
    if (!why.empty() && view.MayRemove(member)) {
      return plans.Act(MarkLeaving{member.name, api::SlotReason::kStuck, why, member.listed->id},
                       member.name, member.name + " is being removed: " + why,
                       {"MemberRemove " + member.name, "CreateSlot for a new member"});
    }
    const char* state =
        member.starting ? " is joining as a learner" : " is a learner and is not responding";
    return plans.WaitBriefly(view, member.name, member.name + state, HealthWait(view, member));
  }
  return std::nullopt;
}

}  // namespace quorate::op::plan
