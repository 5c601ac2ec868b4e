#include "operator/cluster/plan/choices.h"

#include <algorithm>
#include <iterator>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/ranking.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/failed_restore.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/undo.h"
#include "operator/cluster/plan/update_approval.h"
#include "operator/model/origin.h"

namespace quorate::op::plan {
namespace {

using api::Choice;
using api::ChoiceAction;

// Whether the volume of every voter is gone, and no other volume holds the cluster's current data.
bool HasLostAllVolumes(const View& view) {
  int voters = 0;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member)) continue;
    const Cause cause = FindEvidence(view, member).cause;
    if (cause != Cause::kDataGone && cause != Cause::kNodeGone) return false;
    if (!HasLostItsData(view, member)) return false;
    ++voters;
  }
  const bool found_none = view.members().empty() && IsResuming(view) &&
                          view.observed().identity.state == api::IdentityState::kCurrent;
  return (voters > 0 || found_none) &&
         std::ranges::none_of(view.observed().stray_volumes, [](const auto& volume) {
           return !volume.retained && !volume.never_bound && !volume.lost && !volume.terminating;
         });
}

// Whether too few members still have a PVC or a pod for any quorum, whatever their roles are. The
// PVCs of a cluster that is being restored with its namespace may be yet to come.
bool IsQuorumDeleted(const View& view) {
  if (IsResuming(view)) return false;
  const auto left =
      std::ranges::count_if(view.members(),
                            [](const MemberView& member) {
                              return member.slot == nullptr || member.volume() != nullptr ||
                                     member.pod() != nullptr;
                            }) +
      std::ranges::count(view.observed().stray_volumes, false, &VolumeFacts::retained);
  // Without the member list, a removed member may look like a voter.
  return left < View::Quorum(std::min<int>(view.voters(), MemoryOf(view.desired()).voters));
}

// A learner can neither elect a leader nor be recovered from.
bool ResumesOnLearnersOnly(const View& view) {
  return !view.members().empty() && IsResuming(view) && !view.MovesIn() &&
         std::ranges::all_of(view.members(), [](const MemberView& member) {
           return member.server() != nullptr && member.server()->learner;
         });
}

}  // namespace

std::optional<Loss> LossOf(const View& view) {
  const model::History& history = view.desired().history;
  if (view.desired().deleted() || IsHandedOver(view)) return std::nullopt;
  if (HasEarlierData(view)) return Loss::kRecreated;
  if (history.order) return std::nullopt;
  if (!view.formed()) {
    if (!history.last_restore.failure.empty()) return Loss::kFailedRestore;
    return FailureOfSeed(view) ? std::optional(Loss::kFailedBootstrap) : std::nullopt;
  }
  if (view.list_known() || Sealing(view) || IsRecoveringFromSurvivor(view)) return std::nullopt;
  if (HasLostAllVolumes(view)) return Loss::kAllVolumes;
  if (!history.old_members.returning.empty())
    return std::nullopt;  // an undo is restarting old members
  const QuorumAssessment quorum = AssessQuorum(view);
  const bool is_lost = quorum.AllowsRecovery() ||
                       (quorum.voters > 0 && quorum.lost == quorum.voters) ||
                       ResumesOnLearnersOnly(view);
  return is_lost ? std::optional(Loss::kQuorum) : std::nullopt;
}

StoresToAsk FindStoresToAsk(const View& view) {
  const std::optional<Loss> loss = LossOf(view);
  if (!loss) return IsComparing(view) ? StoresToAsk::kNamed : StoresToAsk::kNone;
  if (loss != Loss::kRecreated) return StoresToAsk::kAll;
  const std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  const model::History& history = view.desired().history;
  if (history.order || !history.last_restore.restore.empty()) return StoresToAsk::kNone;
  if (sets.empty()) return NamedHandover(view) ? StoresToAsk::kNone : StoresToAsk::kAll;
  if (sets.front().recency != Recency::kCurrent) return StoresToAsk::kAll;
  return SourceMayBeNewer(view, sets.front()) ? StoresToAsk::kNamed : StoresToAsk::kNone;
}

bool IsAskingStores(const View& view) {
  return std::ranges::any_of(view.observed().loss.stores,
                             [](const StoreAnswer& answer) { return !answer.resolution; });
}

bool IsLastingLoss(const View& view) {
  if (!view.formed() || std::ranges::any_of(view.members(), IsLeftBehind)) return true;
  if (IsQuorumDeleted(view)) return true;
  const auto lasts = [&](const std::optional<Time>& since) {
    return since && view.now() - *since >= model::kQuorumLossAfter;
  };
  const Memory memory = MemoryOf(view.desired());
  return (memory.plan.operation == api::Operation::kBlocked && lasts(memory.plan.since)) ||
         std::ranges::any_of(memory.conditions, [&](const api::Condition& condition) {
           return condition.type == "QuorumLost" &&
                  condition.status == api::ConditionStatus::kTrue &&
                  lasts(condition.last_transition);
         });
}

std::vector<Choice> LossChoices(const View& view) {
  const std::optional<Loss> loss = LossOf(view);
  if (IsAskingStores(view)) return {};
  if (loss) return RankChoices(view, *loss);
  const model::History& history = view.desired().history;
  const bool is_resumed = IsComparing(view) && view.HasQuorum() &&
                          history.position.comparison.holds_clients &&
                          !model::AwaitsRevision(history);
  return is_resumed ? RankResumedData(view) : std::vector<Choice>();
}

Plan OfferChoices(const View& view, Plan wait) {
  if (IsAskingStores(view)) {
    wait.waiting_for = "the backup stores to report what they can restore";
    wait.look_again = view.now() + std::chrono::seconds(1);
    return wait;
  }
  wait.look_again = view.now() + std::chrono::seconds(10);
  const std::vector<Choice> choices = LossChoices(view);
  if (choices.empty()) {
    std::string notes = StoreWarnings(view);
    if (!notes.empty()) notes += " ";
    if (Continues(view) && HasNeverFormed(view))
      notes += "You can name another source in spec.bootstrap.continueFrom. ";
    wait.waiting_for = "a backup, but none can be restored. " + notes +
                       "If volumes were retained, inspect them: kubectl -n " + view.desired().ns() +
                       " get pvc -l " + std::string(api::kLabelCluster) + "=" +
                       view.desired().name();
    return wait;
  }
  const Choice& first = choices.front();
  wait.wait_reason = first.action == ChoiceAction::kRecover ? api::WaitReason::kRecoveryApproval
                                                            : api::WaitReason::kRestoreApproval;
  if (std::ranges::any_of(choices, [](const Choice& choice) { return !choice.side.empty(); })) {
    wait.waiting_for =
        "you to approve one of status.choices, because two clusters have continued this data. "
        "Run " +
        ApprovalHint(view, "ID");
    return wait;
  }
  const bool is_lossless = first.loses == api::KnownLoss::kNothing && first.risks.empty();
  wait.waiting_for = "you to approve one of status.choices. " +
                     std::string(is_lossless ? "This one loses nothing: " : "The least loss: ") +
                     first.description + (first.risks.empty() ? "" : " Read its warning first.") +
                     " Run " + ApprovalHint(view, first.id);
  return wait;
}

std::vector<Choice> ListChoices(const View& view, const Plan& plan) {
  if (IsHandedOver(view)) {
    const std::optional<HandoverAnswer>& answer = view.observed().closing.handover;
    if (!AsksToReopen(view) || !answer) return {};
    return {ReopenChoice(view, *answer)};
  }
  const bool waits = plan.wait_reason == api::WaitReason::kRecoveryApproval ||
                     plan.wait_reason == api::WaitReason::kRestoreApproval;
  std::vector<Choice> choices = waits ? LossChoices(view) : std::vector<Choice>();
  // Writes that only the lost members had cannot be counted, so 0 would be a false promise.
  for (Choice& choice : choices) {
    const auto is_harmless = [](api::Risk risk) { return risk == api::Risk::kTwoWriters; };
    if (!choice.risks.empty()) choice.loses.reset();
    if (choice.action == ChoiceAction::kUndo || choice.discarded_revisions != 0) continue;
    choice.discarded_revisions.reset();
    if (std::ranges::all_of(choice.risks, is_harmless))
      choice.loses = api::KnownLoss::kNothingKnown;
  }
  if (const auto back = UndoOfFailingRestore(view); back && !IsApproved(view, back->id))
    choices.push_back(*back);
  // No update runs without a quorum, so it must not be the only choice during an outage.
  const auto update = waits || view.HasQuorum() ? UpdateChoice(view) : std::nullopt;
  if (update) choices.push_back(*update);
  const auto undo = UndoRecoveryChoice(view);
  if (undo && !IsApproved(view, undo->id)) choices.push_back(*undo);
  if (IsComparing(view) && view.HasQuorum() &&
      !view.desired().history.position.comparison.others.empty())
    std::ranges::move(OfferOtherCopies(view), std::back_inserter(choices));
  return choices;
}

}  // namespace quorate::op::plan
