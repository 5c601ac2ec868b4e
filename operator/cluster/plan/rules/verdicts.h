// PlanMaker: how rules put their plans together.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/model/origin.h"

namespace quorate::op::plan {

// Makes the plans of one rule: all of them have its name and the operation that the status shows.
struct PlanMaker {
  const char* rule;
  api::Operation operation;
  bool is_intended = false;  // see Plan

  Plan Act(Step step, std::string member, std::string reason,
           std::vector<std::string> then = {}) const {
    Plan plan;
    plan.rule = rule;
    plan.operation = operation;
    plan.is_intended = is_intended;
    plan.outcome = std::move(step);
    plan.member = std::move(member);
    plan.reason = std::move(reason);
    plan.then = std::move(then);
    return plan;
  }

  template <typename Outcome = Waiting>
  Plan Wait(std::string member, std::string reason, std::string waiting_for,
            std::optional<api::WaitReason> wait_reason = std::nullopt) const {
    Plan plan;
    plan.rule = rule;
    plan.operation = operation;
    plan.is_intended = is_intended;
    plan.member = std::move(member);
    plan.reason = std::move(reason);
    plan.outcome = Outcome();
    plan.waiting_for = std::move(waiting_for);
    plan.wait_reason = wait_reason;
    return plan;
  }

  // Waits for a change inside etcd. No watch reports it, so the operator looks again after a
  // second.
  template <typename Outcome = Waiting>
  Plan WaitBriefly(const View& view, std::string member, std::string reason,
                   std::string waiting_for) const {
    Plan plan = Wait<Outcome>(std::move(member), std::move(reason), std::move(waiting_for));
    plan.look_again = view.now() + std::chrono::seconds(1);
    return plan;
  }

  // Stops all rules until a person acts.
  Plan Stop(std::string reason, std::string waiting_for) const {
    return Wait<Stopped>("", std::move(reason), std::move(waiting_for));
  }
};

// The operation that the status shows while a member joins or leaves for this reason.
inline api::Operation OperationOf(api::SlotReason reason) {
  switch (reason) {
    case api::SlotReason::kBootstrap:
    case api::SlotReason::kScaleUp:
      return api::Operation::kScaleUp;
    case api::SlotReason::kScaleDown:
      return api::Operation::kScaleDown;
    case api::SlotReason::kMove:
    case api::SlotReason::kNewVolume:
    case api::SlotReason::kNewServer:
      return api::Operation::kMove;
    case api::SlotReason::kReplace:
    case api::SlotReason::kRemovedByHand:
    case api::SlotReason::kStuck:
      break;
    case api::SlotReason::kRecovery:
      return api::Operation::kRecover;
    case api::SlotReason::kRestore:
      return api::Operation::kRestore;
  }
  return api::Operation::kReplace;
}

// The role label of a pod; the client Service selects "voter". Restored data may predate spec.auth,
// so its voters are "restored" until that is in effect, and likewise while the position of earlier
// data is being recorded.
inline const char* RoleLabelOf(const View& view, bool is_voter) {
  if (!is_voter) return "learner";
  if (model::HoldsClients(view.desired().history)) return "restored";
  for (const MemberView& member : view.members()) {
    if (member.volume() && member.volume()->restored) return "restored";
  }
  return "voter";
}

// The pod for a member of a formed cluster, on the member's own volume.
inline CreatePod PodOf(const View& view, const MemberView& member) {
  return {member.name, Start::kExisting, InitialCluster(view, member.name), view.cluster_id(),
          RoleLabelOf(view, !member.learner())};
}

// Whether a pod would come too early. If a claim is bound a moment after the scheduler has refused
// its pod, the scheduler may not look at that pod again for five minutes.
inline bool WaitsForItsVolume(const VolumeFacts& volume) {
  return !volume.bound && volume.binds_at_once && volume.problem.empty();
}

// Returns the verdict unchanged, or as a wait if the API server has refused its step in this pass.
inline Verdict WaitIfRefused(const View& view, Verdict verdict) {
  if (!verdict || !verdict->step()) return verdict;
  for (const Refusal& refusal : view.observed().refusals) {
    if (refusal.step != NameOf(*verdict->step()) ||
        refusal.subject != SubjectOf(*verdict->step())) {
      continue;
    }
    verdict->outcome = WaitingForUser();
    verdict->then.clear();
    verdict->wait_reason = api::WaitReason::kStepRefused;
    verdict->waiting_for = "Kubernetes to allow this step: " + refusal.why;
    break;
  }
  return verdict;
}

// Makes a wait one during which no other rule acts.
inline Verdict Exclusively(Verdict verdict) {
  if (verdict && verdict->Is<Waiting>()) verdict->outcome = WaitingExclusively();
  if (verdict && verdict->Is<WaitingForUser>()) verdict->outcome = Blocked();
  return verdict;
}

// Whether `plan` is the more important one of two waits for a person to read. Lost quorum comes
// first, then refused steps; waits that hold up nothing come last.
inline bool IsMoreUrgent(const Plan& plan, const Plan& other) {
  const auto weight = [](const Plan& one) {
    if (one.operation == api::Operation::kBlocked) return 3;
    if (one.IsRefused()) return 2;
    return one.operation == api::Operation::kNone ? 0 : 1;
  };
  return weight(plan) > weight(other);
}

// Asks the rules in order. Returns the first verdict that is final, or else the most urgent wait.
inline Verdict AskInOrder(const View& view, std::initializer_list<Rule> rules) {
  Verdict wait;
  for (const Rule rule : rules) {
    Verdict verdict = rule(view);
    if (!verdict) continue;
    if (verdict->IsFinal()) return verdict;
    if (!wait || IsMoreUrgent(*verdict, *wait)) wait = std::move(verdict);
  }
  return wait;
}

inline std::string Count(int number, const char* noun) {
  return std::to_string(number) + " " + noun + (number == 1 ? "" : "s");
}

}  // namespace quorate::op::plan
