#include "operator/cluster/plan/choices.h"

#include <algorithm>
#include <iterator>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/failed_restore.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/undo.h"
#include "operator/cluster/plan/update_approval.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

using api::Choice;
using api::ChoiceAction;

constexpr std::size_t kRestoreChoicesMax = 8;
constexpr std::size_t kAdoptionChoicesMax = 4;
// The archiver and the operator have different clocks.
constexpr std::chrono::seconds kClockSkew{10};
constexpr std::size_t kWarningBytesMax = 1500;
constexpr std::size_t kAllWarningsBytesMax = 4096;  // the limit of the CRD

void AddSentence(std::string& text, const std::string& sentence) {
  if (text.size() > kWarningBytesMax) return;
  text += (text.empty() ? "" : " ") + sentence.substr(0, kWarningBytesMax) + ".";
}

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

// A learner can neither elect a leader nor be recovered from.
bool ResumesOnLearnersOnly(const View& view) {
  return !view.members().empty() && IsResuming(view) && !view.MovesIn() &&
         std::ranges::all_of(view.members(), [](const MemberView& member) {
           return member.server() != nullptr && member.server()->learner;
         });
}

// Why a store may have newer data than it offers.
std::string StoreWarnings(const View& view) {
  std::string text;
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    const auto& obstacle = answer.resolution->obstacle;
    if (!obstacle) continue;
    const bool is_fork = obstacle->reason == backup_contract::kReasonAmbiguousSource;
    AddSentence(text, "EtcdBackupStore " + answer.store + " may have newer data " +
                          (is_fork ? "on another timeline (" : "that cannot be restored now (") +
                          obstacle->reason + "): " + obstacle->message);
  }
  return text;
}

// The newest revision of the current timeline that was ever stored. The status remembers it for a
// store that cannot be read.
std::int64_t NewestStoredRevision(const View& view) {
  const api::LastBackupStatus& known = view.desired().cluster.status.backup;
  const auto branched = model::BranchTimeOf(view.desired().history);
  const auto if_current = [&](const std::optional<Time>& time, std::int64_t revision) {
    return time && time >= branched ? revision : 0;
  };
  std::int64_t newest =
      std::max(if_current(known.last_successful_time, known.last_successful_revision),
               if_current(known.latest_recoverable_time, known.archived_revision));
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    newest = std::max(newest, answer.resolution->newest_revision);
  }
  return newest;
}

// When the cluster stopped serving; nullopt: this EtcdCluster has not seen that.
std::optional<Time> OutageTime(const View& view) {
  const api::ClusterStatus& status = view.desired().cluster.status;
  const auto available = std::ranges::find(status.conditions, "Available", &api::Condition::type);
  if (status.voters == 0 || available == status.conditions.end() ||
      available->status != api::ConditionStatus::kFalse)
    return std::nullopt;
  return available->last_transition;
}

std::string DescribeLostWrites(const View& view, const std::optional<api::PreciseTime>& kept) {
  if (!kept) return "All later writes are lost.";
  const Time from = std::chrono::floor<std::chrono::seconds>(*kept);
  const std::optional<Time> outage = OutageTime(view);
  if (!outage || *outage <= from) return "Writes after " + api::FormatTime(from) + " are lost.";
  return "Writes between " + api::FormatTime(from) + " and the outage at " +
         api::FormatTime(*outage) + " are lost.";
}

// Revisions that are further apart have a restore between them.
std::optional<std::int64_t> RevisionsBetween(std::int64_t revision, std::int64_t newest) {
  const std::int64_t count = newest - revision;
  return count >= 0 && count < model::kRevisionBumpMin / 2 ? std::optional(count) : std::nullopt;
}

std::optional<std::int64_t> CountDiscarded(const View& view,
                                           const backup_contract::RestorePoint& point,
                                           std::int64_t newest) {
  if (HasNeverFormed(view) || !point.side.empty()) return std::nullopt;
  const auto timelines = model::TimelinesOf(view.desired().cluster, view.desired().history);
  // The PVCs do not say which timeline an adopted cluster is on.
  if (timelines.empty() && WasAdopted(view))
    return point.abandoned ? std::nullopt : RevisionsBetween(point.revision, newest);
  return model::RevisionsSince(timelines, newest, point.timeline, point.revision);
}

bool HasOwnRestorePoints(const View& view) {
  return std::ranges::any_of(view.observed().loss.stores, [](const StoreAnswer& answer) {
    return !answer.of_source && !answer.resolution->points.empty();
  });
}

Choice RestoreChoice(const View& view, const StoreAnswer& answer,
                     const backup_contract::RestorePoint& point, std::int64_t newest) {
  Choice choice{.action = ChoiceAction::kRestore,
                .store = answer.store,
                .path = point.location,
                .timeline = point.timeline,
                .revision = point.revision,
                .time = api::ParsePreciseTime(point.time),
                .discarded_revisions = CountDiscarded(view, point, newest),
                .side = point.side};
  choice.description = "Restore revision " + std::to_string(point.revision) +
                       " from EtcdBackupStore " + answer.store + " (base backup " + point.location +
                       "). " + DescribeLostWrites(view, choice.time);
  if (answer.of_source && HasOwnRestorePoints(view)) {
    AddSentence(choice.warning,
                "It belongs to another cluster, and this one's own backups may have newer data");
  }
  if (point.abandoned)
    AddSentence(choice.warning, "It has writes that an earlier restore or recovery discarded");
  const auto source = MakeStartRestore("", choice).source;
  for (const api::EtcdRestore& restore : view.observed().loss.restores) {
    if (restore.status.phase != api::RestorePhase::kFailed || restore.spec.source != source)
      continue;
    AddSentence(choice.warning,
                "EtcdRestore " + restore.meta.name + " has failed with this source");
  }
  return choice;
}

bool LosesLess(const Choice& choice, const Choice& other) {
  if (choice.warning.empty() != other.warning.empty()) return choice.warning.empty();
  if (!choice.discarded_revisions || !other.discarded_revisions) return choice.time > other.time;
  return choice.discarded_revisions < other.discarded_revisions;
}

std::vector<Choice> RestoreChoices(const View& view, std::int64_t newest) {
  std::vector<Choice> all;
  if (view.MovesIn()) return all;  // the members of the source cluster may need ours
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    std::ptrdiff_t place = 0;
    for (const backup_contract::RestorePoint& point : answer.resolution->points) {
      Choice choice = RestoreChoice(view, answer, point, newest);
      const auto is_same = [&](const Choice& listed) {
        return MakeStartRestore("", listed).source == MakeStartRestore("", choice).source;
      };
      if (const auto listed = std::ranges::find_if(all, is_same); listed != all.end()) {
        if (listed->side.empty()) listed->side = point.side;
        continue;
      }
      while (place < std::ssize(all) && !LosesLess(choice, *(all.begin() + place))) ++place;
      all.insert(all.begin() + place++, std::move(choice));
    }
  }
  all.resize(std::min(all.size(), kRestoreChoicesMax));
  return all;
}

Choice RecoveryChoice(const View& view, const MemberView& survivor, std::int64_t newest) {
  const std::int64_t revision = survivor.server()->revision;
  return {.action = ChoiceAction::kRecover,
          .description = "Recover from " + survivor.name + ", which has revision " +
                         std::to_string(revision) +
                         ". Writes that it had not received are lost. All volumes are retained, "
                         "and clients that watch or cache must be restarted.",
          .member = survivor.name,
          .timeline = model::CurrentTimelineId(view.desired().history),
          .revision = revision,
          .discarded_revisions = RevisionsBetween(revision, newest)};
}

// Outdated PVCs come after the restores, whatever their time: the user or the cluster gave them up.
void InsertAdoptions(const View& view, std::vector<Choice>& choices) {
  std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  sets.resize(std::min(sets.size(), kAdoptionChoicesMax));
  std::optional<api::PreciseTime> stored;
  for (const Choice& restore : choices) stored = std::max(stored, restore.time);
  std::ptrdiff_t place = 0;
  for (const VolumeSet& set : sets) {
    Choice adoption = AdoptionChoice(view, set);
    const bool is_behind = set.until && stored && *stored > *set.until + kClockSkew;
    if (is_behind) AddSentence(adoption.warning, "A backup store may have newer data");
    if (is_behind || set.IsOutdated()) place = std::ssize(choices);
    choices.insert(choices.begin() + place++, std::move(adoption));
  }
}

void WarnOfNewerVolumes(const View& view, Loss loss, Choice& restore) {
  Volumes newer = OwnVolumes(view);
  std::ranges::copy(KeptVolumes(view), std::back_inserter(newer));
  std::erase_if(newer, [&](const VolumeFacts* volume) {
    if (volume->member_id.empty() || volume->lost || volume->terminating) return true;
    if (IsPast(view.desired().history.last_restore, volume->cluster_id)) return true;
    if (!volume->retained) return loss != Loss::kRecreated;
    // The time of the retention is rounded down.
    return !volume->kept_since || *volume->kept_since + std::chrono::seconds(1) <= restore.time;
  });
  if (newer.empty()) return;
  AddSentence(restore.warning,
              "The retained PVCs " + NamesOf(newer) +
                  " may have newer data; see docs/troubleshoot/recover-from-volumes.md");
}

// A restore that has failed is listed late, although its cause may have gone.
void WarnOfNewerChoices(std::vector<Choice>& choices) {
  for (auto choice = choices.begin(); choice != choices.end(); ++choice) {
    const auto newer = std::find_if(choice + 1, choices.end(), [&](const Choice& later) {
      return later.discarded_revisions && later.discarded_revisions < choice->discarded_revisions;
    });
    if (newer == choices.end()) continue;
    AddSentence(choice->warning, "The choice with revision " + std::to_string(newer->revision) +
                                     " loses less, but has a warning of its own");
  }
}

// What the user must know whichever choice is taken.
std::string CommonWarnings(const View& view, Loss loss, const QuorumAssessment& quorum) {
  std::string text;
  if (!quorum.machines.empty())
    AddSentence(text,
                "First make sure that the machines of " + quorum.machines + " are powered off");
  if (loss == Loss::kQuorum && quorum.survivor == nullptr) {
    AddSentence(
        text, "The volumes from which no member can start may have newer data; they are retained");
  }
  if (loss == Loss::kFailedRestore && CountUndoVolumes(view) > 0) {
    const auto obstacle = ObstacleToUndoRestore(view);
    if (obstacle) AddSentence(text, "The retained volumes may have newer data, but " + *obstacle);
  }
  const std::string stores = StoreWarnings(view);
  return text + (text.empty() || stores.empty() ? "" : " ") + stores;
}

}  // namespace

std::optional<Loss> LossOf(const View& view) {
  const model::History& history = view.desired().history;
  if (view.desired().deleted()) return std::nullopt;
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

bool NeedsStores(const View& view) {
  const std::optional<Loss> loss = LossOf(view);
  if (loss != Loss::kRecreated) return loss.has_value();
  const std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  if (view.desired().history.order || FindApprovedSet(view, sets) != nullptr) return false;
  return sets.empty() || sets.front().recency != Recency::kCurrent;
}

bool IsAskingStores(const View& view) {
  return std::ranges::any_of(view.observed().loss.stores,
                             [](const StoreAnswer& answer) { return !answer.resolution; });
}

bool IsLastingLoss(const View& view) {
  if (!view.formed() || std::ranges::any_of(view.members(), IsLeftBehind)) return true;
  const auto lasts = [&](const std::optional<Time>& since) {
    return since && view.now() - *since >= model::kQuorumLossAfter;
  };
  const api::ClusterStatus& status = view.desired().cluster.status;
  return (status.plan.operation == api::Operation::kBlocked && lasts(status.plan.since)) ||
         std::ranges::any_of(status.conditions, [&](const api::Condition& condition) {
           return condition.type == "QuorumLost" &&
                  condition.status == api::ConditionStatus::kTrue &&
                  lasts(condition.last_transition);
         });
}

std::vector<Choice> LossChoices(const View& view) {
  const std::optional<Loss> loss = LossOf(view);
  if (!loss || IsAskingStores(view)) return {};
  const QuorumAssessment quorum = AssessQuorum(view);
  const MemberView* const survivor = loss == Loss::kQuorum ? quorum.survivor : nullptr;
  const std::int64_t newest =
      std::max(NewestStoredRevision(view), survivor ? survivor->server()->revision : 0);
  std::vector<Choice> choices = RestoreChoices(view, newest);
  if (survivor != nullptr) {
    // On a tie the survivor wins, because it also has the newest users and leases.
    const Choice recovery = RecoveryChoice(view, *survivor, newest);
    const auto place = std::ranges::find_if_not(choices, [&](const Choice& restore) {
      return restore.discarded_revisions && LosesLess(restore, recovery);
    });
    choices.insert(place, recovery);
  }
  if (loss == Loss::kRecreated) InsertAdoptions(view, choices);
  WarnOfNewerChoices(choices);
  const std::string warnings = CommonWarnings(view, *loss, quorum);
  const bool can_undo = loss == Loss::kFailedRestore && !ObstacleToUndoRestore(view);
  for (Choice& choice : choices) {
    if (choice.action == ChoiceAction::kRestore) WarnOfNewerVolumes(view, *loss, choice);
    choice.warning += (choice.warning.empty() || warnings.empty() ? "" : " ") + warnings;
    choice.undoable = can_undo;
  }
  if (can_undo) {
    choices.insert(choices.begin(),
                   Choice{.action = ChoiceAction::kUndo,
                          .description = "Go back to the volumes from before EtcdRestore " +
                                         view.desired().history.last_restore.name + ".",
                          .discarded_revisions = 0});
  }
  for (Choice& choice : choices) {
    if (choice.id.empty()) choice.id = PlanIdOf(view, choice);
    choice.warning.resize(std::min(choice.warning.size(), kAllWarningsBytesMax));
  }
  return choices;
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
    const std::string warnings = StoreWarnings(view);
    wait.waiting_for =
        "a backup, but none can be restored. " + (warnings.empty() ? "" : warnings + " ") +
        "If volumes were retained, inspect them: kubectl -n " + view.desired().ns() +
        " get pvc -l " + std::string(api::kLabelCluster) + "=" + view.desired().name();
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
  wait.waiting_for = "you to approve one of status.choices. The least loss: " + first.description +
                     (first.warning.empty() ? "" : " Read its warning first.") + " Run " +
                     ApprovalHint(view, first.id);
  return wait;
}

std::vector<Choice> ListChoices(const View& view, const Plan& plan) {
  const bool waits = plan.wait_reason == api::WaitReason::kRecoveryApproval ||
                     plan.wait_reason == api::WaitReason::kRestoreApproval;
  std::vector<Choice> choices = waits ? LossChoices(view) : std::vector<Choice>();
  // Writes that only the lost members had cannot be counted, so 0 would be a false promise.
  for (Choice& choice : choices) {
    if (choice.action != ChoiceAction::kUndo && choice.discarded_revisions == 0)
      choice.discarded_revisions.reset();
  }
  if (const auto back = UndoOfFailingRestore(view); back && !IsApproved(view, back->id))
    choices.push_back(*back);
  // No update runs without a quorum, so it must not be the only choice during an outage.
  const auto update = waits || view.HasQuorum() ? UpdateChoice(view) : std::nullopt;
  if (update) choices.push_back(*update);
  const auto undo = UndoRecoveryChoice(view);
  if (undo && !IsApproved(view, undo->id)) choices.push_back(*undo);
  return choices;
}

}  // namespace quorate::op::plan
