#include "operator/cluster/plan/ranking.h"

#include <algorithm>
#include <iterator>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/older_data.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/removed_members.h"
#include "operator/cluster/plan/restore_candidates.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/undo.h"
#include "operator/model/approval.h"
#include "operator/model/origin.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

using api::Choice;
using api::ChoiceAction;
using backup_contract::Order;

constexpr std::size_t kAdoptionChoicesMax = 4;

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

// On a tie the survivor wins, because it also has the newest users and leases.
void InsertSurvivor(const View& view, Choice choice, Candidates& all) {
  Candidate recovery{std::move(choice)};
  if (!MayLackItsTimelines(view)) {
    // An adoption has no fork yet if its members never had a quorum.
    model::History history = view.desired().history;
    model::RecordRevision(history, recovery.choice.revision);
    recovery.position =
        backup_contract::MakePosition(history.timelines, recovery.choice.timeline,
                                      ToHex(view.cluster_id().value), recovery.choice.revision);
  }
  const auto below = std::ranges::stable_partition(
      all, [&](const Candidate& restore) { return RanksAbove(restore, recovery); });
  all.insert(below.begin(), std::move(recovery));
}

// A restore that has failed is listed late, although its cause may have gone.
void NoteNewerChoices(Candidates& all) {
  for (auto one = all.begin(); one != all.end(); ++one) {
    const auto newer = std::find_if(one + 1, all.end(), [&](const Candidate& later) {
      // Only the writes of the current timeline are counted.
      return later.choice.discarded_revisions && one->choice.discarded_revisions &&
             IsNewerCopy(later, *one);
    });
    if (newer != all.end())
      one->Add(Concern::kLaterChoiceIsNewer, std::to_string(newer->choice.revision));
  }
}

bool MayHaveMore(const VolumeFacts& volume, const Candidate& restore) {
  const backup_contract::Position position = PositionOf(volume);
  if (!position.known() || !restore.position.known())
    return !volume.retained || SeemsNewer(volume, restore.choice);
  if (Contains(restore.position, position)) return false;
  if (!volume.retained || volume.last_member) return true;
  // A cluster has gone on without the volume. That is settled, unless the restore is from before.
  return Compare(position, restore.position) != Order::kDiverged ||
         (!volume.superseded && DescendsFrom(position, restore.position));
}

void NoteNewerVolumes(const View& view, Loss loss, Candidate& restore) {
  Volumes newer = OwnVolumes(view);
  std::ranges::copy(KeptVolumes(view), std::back_inserter(newer));
  std::erase_if(newer, [&](const VolumeFacts* volume) {
    if (volume->member_id.empty() || volume->lost || volume->terminating) return true;
    if (IsPast(view.desired().history.last_restore, volume->cluster_id)) return true;
    return (!volume->retained && loss != Loss::kRecreated) || !MayHaveMore(*volume, restore);
  });
  if (!newer.empty()) restore.Add(Concern::kVolumesMayBeNewer, NamesOf(newer));
}

// A target with the same namespace and name stores its data where this cluster looks for its own.
void NoteHandoverOfVolumes(const View& view, Candidate& restore) {
  for (const VolumeSet& set : EarlierVolumeSets(view)) {
    const auto& position = set.newest->position;
    if (set.recency != Recency::kCurrent || !position) continue;
    const auto& closing = position->record.closing;
    if (closing && position->record.IsHandedOver())
      restore.Add(Concern::kHandedOver, closing->store,
                  "(the target of handover " + closing->handover + ")");
  }
}

// What the user must know whichever copy is taken.
void NoteCommonRisks(const View& view, Loss loss, const QuorumAssessment& quorum, Candidate& copy) {
  if (!quorum.machines.empty()) copy.Add(Concern::kMachinesMayRun, quorum.machines);
  if (IsSourceGone(view)) copy.Add(Concern::kSourceMembersMayRun);
  if (loss == Loss::kQuorum && quorum.survivor == nullptr) copy.Add(Concern::kUnusableVolumes);
  if (loss == Loss::kFailedRestore && CountUndoVolumes(view) > 0) {
    if (const auto obstacle = ObstacleToUndoRestore(view))
      copy.Add(Concern::kUndoIsImpossible, *obstacle);
  }
  if (const auto handover = NamedHandover(view); handover && loss == Loss::kFailedBootstrap)
    copy.Add(Concern::kSourceMayRun, *handover);
  for (const StoreAnswer& answer : view.observed().loss.stores) NoteObstacle(answer, copy);
}

// Compares current data with the stores. Returns whether a copy there blocks it.
bool NoteOtherCopies(const View& view, const OwnData& own, Candidate& adoption,
                     Candidates& restores) {
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    // A cluster resumes without its own store. Another cluster may have stopped for a move.
    if (answer.of_source && !IsRead(answer) && !Continues(view) && !view.formed() &&
        ConcernOf(*answer.resolution->obstacle) == Concern::kUnreadableStore &&
        own.position.known())
      NoteObstacle(answer, adoption);
  }
  std::vector<std::string> noted;
  for (const OtherCopy& other : FindOtherCopies(view, own)) {
    const std::string folder =
        other.copy.folder.empty() ? view.observed().restore.path : other.copy.folder;
    if (!other.blocks || std::ranges::count(noted, folder) > 0) continue;
    noted.push_back(folder);
    adoption.Add(Concern::kSourceIsNewer, folder, std::to_string(other.copy.position.revision()));
    if (other.order != Order::kDiverged || restores.empty()) continue;
    adoption.choice.side = view.desired().ns() + "/" + view.desired().name();
    const auto theirs = std::ranges::find_if(
        restores, [&](const Candidate& one) { return !Contains(own.position, one.position); });
    Choice& restore = (theirs == restores.end() ? restores.front() : *theirs).choice;
    if (restore.side.empty()) restore.side = folder;
  }
  return !noted.empty();
}

// The place after the last restore that loses less, and not before `first`.
std::ptrdiff_t PlaceAmong(const Candidates& all, const OwnData& own, std::ptrdiff_t first) {
  const auto loses_less = [&](const Candidate& other) {
    return other.choice.action == ChoiceAction::kRestore &&
           !HasRisk(other, api::Risk::kAbandoned) && LosesLess(other.position, own.position);
  };
  return std::find_if(all.rbegin(), all.rend() - first, loses_less).base() - all.begin();
}

// The best restore point of each other copy.
Candidates RestoresOfOtherCopies(const View& view, const OwnData& own) {
  Candidates all;
  for (const OtherCopy& other : FindOtherCopies(view, own)) {
    const auto& points = other.answer->resolution->points;
    const auto best = std::ranges::find_if(points, [&](const backup_contract::RestorePoint& point) {
      return point.side.empty() || point.side == other.copy.folder;
    });
    backup_contract::Copy stored = other.copy;
    if (best == points.end() || best->abandoned) continue;
    stored.position = best->position;
    const Order order = Compare(own.origin, own.position, stored);
    const auto has_it = [&](const Candidate& one) {
      return Contains(one.position, best->position);
    };
    if (order == Order::kSame || order == Order::kContains || std::ranges::any_of(all, has_it))
      continue;
    Candidate restore = RestoreCandidate(view, *other.answer, *best, 0);
    restore.choice.discarded_revisions.reset();
    restore.choice.undoable = true;
    if (order != Order::kContained || !model::HoldsClients(view.desired().history))
      restore.Add(Concern::kOwnWritesAreLost);
    const auto place = std::ranges::find_if(
        all, [&](const Candidate& one) { return LosesLess(restore.position, one.position); });
    all.insert(place, std::move(restore));
  }
  return all;
}

Volumes MemberVolumes(const View& view) {
  Volumes volumes = OwnVolumes(view);
  std::erase_if(volumes, [](const VolumeFacts* volume) { return volume->retained; });
  return volumes;
}

std::vector<Choice> ToChoices(const View& view, Candidates all, std::vector<Choice> choices = {}) {
  for (Candidate& copy : all) choices.push_back(ToChoice(std::move(copy)));
  for (Choice& choice : choices) {
    if (choice.id.empty()) choice.id = PlanIdOf(view, choice);
  }
  return choices;
}

// Outdated PVCs come after the restores, however much they have: they were given up.
void InsertAdoptions(const View& view, Candidates& all) {
  std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  std::erase_if(sets, HasRemovedMember);
  sets.resize(std::min(sets.size(), kAdoptionChoicesMax));
  std::ptrdiff_t place = 0;
  for (const VolumeSet& set : sets) {
    Candidate adoption = AdoptionCandidate(view, set);
    if (set.recency == Recency::kCurrent) {
      const OwnData own = DataOf(view, set);
      if (NoteOtherCopies(view, own, adoption, all)) place = PlaceAmong(all, own, place);
    } else {
      const bool is_behind = std::ranges::any_of(all, [&](const Candidate& other) {
        return other.choice.action == ChoiceAction::kRestore && IsNewerCopy(other, adoption);
      });
      if (is_behind) adoption.Add(Concern::kStoreMayBeNewer);
      for (const StoreAnswer& answer : view.observed().loss.stores) NoteObstacle(answer, adoption);
      if (is_behind || set.IsOutdated()) place = std::ssize(all);
    }
    all.insert(all.begin() + place++, std::move(adoption));
  }
}

}  // namespace

std::vector<Choice> RankChoices(const View& view, Loss loss) {
  const QuorumAssessment quorum = AssessQuorum(view);
  const MemberView* const survivor = loss == Loss::kQuorum ? quorum.survivor : nullptr;
  const std::int64_t newest =
      std::max(NewestStoredRevision(view), survivor ? survivor->server()->revision : 0);
  Candidates all = RestoreCandidates(view, newest);
  if (survivor != nullptr) InsertSurvivor(view, RecoveryChoice(view, *survivor, newest), all);
  NoteNewerChoices(all);
  const bool can_undo = loss == Loss::kFailedRestore && !ObstacleToUndoRestore(view);
  for (Candidate& copy : all) {
    if (copy.choice.action == ChoiceAction::kRestore) NoteNewerVolumes(view, loss, copy);
    if (loss == Loss::kRecreated) NoteHandoverOfVolumes(view, copy);
    NoteCommonRisks(view, loss, quorum, copy);
    if (Continues(view) && &copy == all.data() && copy.choice.risks.empty() &&
        copy.choice.action == ChoiceAction::kRestore && LacksStoredWrites(view, copy))
      copy.Add(Concern::kStoreMayBeNewer);
    copy.choice.undoable = can_undo;
  }
  if (loss == Loss::kRecreated) {
    InsertAdoptions(view, all);
    if (auto requested = RequestedRestore(view)) all.push_back(*std::move(requested));
  }
  std::vector<Choice> choices;
  if (can_undo) {
    choices.push_back({.action = ChoiceAction::kUndo,
                       .description = "Go back to the volumes from before EtcdRestore " +
                                      view.desired().history.last_restore.name + ".",
                       .discarded_revisions = 0});
  }
  return ToChoices(view, std::move(all), std::move(choices));
}

std::vector<Choice> RankResumedData(const View& view) {
  const OwnData own = DataOfMembers(view);
  Candidates all = RestoresOfOtherCopies(view, own);
  for (Candidate& restore : all) {
    for (const StoreAnswer& answer : view.observed().loss.stores) NoteObstacle(answer, restore);
    if (Continues(view) && LacksStoredWrites(view, restore)) restore.Add(Concern::kStoreMayBeNewer);
  }
  Candidate adoption{
      {.action = ChoiceAction::kAdopt,
       .description = "Resume on the PVCs " + NamesOf(MemberVolumes(view)) +
                      ". They end at revision " + std::to_string(own.position.revision()) + ".",
       .timeline = model::CurrentTimelineId(view.desired().history),
       .revision = own.position.revision()},
      own.position};
  // Expiring leases raise the revision, which must not void an approval.
  adoption.choice.id = model::MakePlanId(view.desired().uid() + " Resume");
  NoteOtherCopies(view, own, adoption, all);
  all.insert(all.begin() + PlaceAmong(all, own, 0), std::move(adoption));
  return ToChoices(view, std::move(all));
}

std::vector<Choice> OfferOtherCopies(const View& view) {
  return ToChoices(view, RestoresOfOtherCopies(view, DataOfMembers(view)));
}

std::string StoreWarnings(const View& view) {
  Candidate none;
  for (const StoreAnswer& answer : view.observed().loss.stores) NoteObstacle(answer, none);
  return ToChoice(std::move(none)).warning;
}

}  // namespace quorate::op::plan
