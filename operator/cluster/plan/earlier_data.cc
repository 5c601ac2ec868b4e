#include "operator/cluster/plan/earlier_data.h"

#include <algorithm>

#include "backup/contract/closing.h"
#include "foundation/base/strings.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/removed_members.h"
#include "operator/model/approval.h"
#include "operator/model/restore_target.h"

namespace quorate::op::plan {
namespace {

// A store that is applied together with the cluster may fail at first.
constexpr std::int32_t kSeedRetries = 3;

std::optional<Concern> ConcernOfRecency(Recency recency) {
  switch (recency) {
    case Recency::kCurrent:
    case Recency::kUnmarked:
      break;
    case Recency::kContested:
      return Concern::kContestedVolumes;
    case Recency::kSuperseded:
      return Concern::kSupersededVolumes;
    case Recency::kReplaced:
      return Concern::kReplacedVolumes;
    case Recency::kRemoved:
      return Concern::kRemovedVolumes;
  }
  return std::nullopt;
}

// PVCs that are already adopted stay among the candidates, so that every pass finds the same sets.
Volumes EarlierVolumes(const View& view) {
  Volumes candidates = KeptVolumes(view);
  for (const VolumeFacts* volume : OwnVolumes(view)) {
    if (!IsPast(view.desired().history.last_restore, volume->cluster_id))
      candidates.push_back(volume);
  }
  return candidates;
}

// Those whose writes were neither handed over nor given up.
Volumes VolumesWithOwnWrites(const View& view) {
  Volumes volumes;
  for (const VolumeSet& set : FindVolumeSets(view, EarlierVolumes(view))) {
    const auto& position = set.newest->position;
    if (set.IsOutdated() || DataOf(view, set).is_unused_copy ||
        (position && position->record.IsHandedOver()))
      continue;
    volumes.insert(volumes.end(), set.volumes.begin(), set.volumes.end());
  }
  return volumes;
}

}  // namespace

bool AsksForAdoption(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  return bootstrap &&
         bootstrap->adopt.value_or(bootstrap->adopt_if_present == true || Continues(view));
}

bool AsksForNewestState(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  return bootstrap && bootstrap->restore && bootstrap->restore->newest == true;
}

std::optional<std::string> NamedHandover(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  if (!bootstrap || bootstrap->handover.empty()) return std::nullopt;
  return bootstrap->handover;
}

bool MigrationSourceMayExist(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  return bootstrap && bootstrap->migrate_from && !view.observed().outside.is_silent;
}

bool HasEarlierData(const View& view) {
  if (view.formed() || !view.observed().slots.empty() || view.desired().deleted()) return false;
  if (view.desired().history.last_restore.source) return false;  // an approved EtcdRestore
  const api::BootstrapSpec bootstrap = view.spec().bootstrap.value_or(api::BootstrapSpec());
  if (bootstrap.adopt == false) return false;
  const std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  // A migration that was undone has left only the PVCs of removed members.
  if (view.MovesIn() && !sets.empty() && std::ranges::all_of(sets, HasRemovedMember)) return false;
  if (const auto requested = RequestedRestore(view)) {
    if (IsApproved(view, requested->choice.id)) return false;
    if (sets.empty()) return NeedsApproval(view, requested->choice);
  }
  if (sets.empty()) return Continues(view) || (bootstrap.adopt == true && !bootstrap.restore);
  if (FindApprovedSet(view, sets) != nullptr) return true;
  if (sets.front().attached && !AsksForAdoption(view)) return false;  // left to IdentityConflict
  // A source that the user has named goes before data that the user has given up.
  const bool names_source = bootstrap.restore && !AsksForNewestState(view);
  return !names_source ||
         std::ranges::count(sets, Recency::kReplaced, &VolumeSet::recency) < std::ssize(sets);
}

std::optional<std::string> FailureOfSeed(const View& view) {
  const std::vector<Slot>& slots = view.observed().slots;
  const bool is_first = !view.formed() && view.desired().history.last_restore.restore.empty();
  // A read-only cluster is an inspection, which fails with its EtcdRestore.
  if (!is_first || !AsksForNewestState(view) || view.spec().config.read_only || slots.empty())
    return std::nullopt;
  const std::optional<PodFacts>& pod = slots.front().pod;
  if (!pod || pod->terminating) return std::nullopt;
  const auto& reason = pod->restore.failure_reason;
  const bool lasts = reason == backup_contract::kReasonAmbiguousSource ||
                     reason == backup_contract::kReasonBackupDamaged ||
                     reason == backup_contract::kReasonHandedOver ||
                     reason == backup_contract::kReasonHandoverWithdrawn ||
                     (!pod->problem.empty() && pod->restore.restarts >= kSeedRetries);
  return lasts ? reason : std::nullopt;
}

bool HasNeverFormed(const View& view) {
  return !view.formed() && view.desired().history.last_restore.past.empty();
}

bool IsResuming(const View& view) {
  return view.formed() && MemoryOf(view.desired()).voters == 0 && WasAdopted(view);
}

std::vector<VolumeSet> EarlierVolumeSets(const View& view) {
  Volumes candidates = EarlierVolumes(view);
  if (const auto handover = NamedHandover(view)) {
    std::erase_if(candidates, [&](const VolumeFacts* volume) {
      return !volume->position || volume->position->record.received != *handover;
    });
  }
  return FindVolumeSets(view, candidates);
}

std::string AdoptionIdOf(const View& view, const VolumeSet& set) {
  return model::MakePlanId(view.desired().uid() + " Adopt " + NamesOf(set.volumes));
}

const VolumeSet* FindApprovedSet(const View& view, const std::vector<VolumeSet>& sets) {
  const bool is_undo = !view.desired().history.last_restore.restore.empty();
  for (const VolumeSet& set : sets) {
    if (HasRemovedMember(set)) continue;
    if (is_undo || IsApproved(view, AdoptionIdOf(view, set))) return &set;
  }
  return nullptr;
}

Candidate AdoptionCandidate(const View& view, const VolumeSet& set) {
  Candidate adoption{{.id = AdoptionIdOf(view, set),
                      .action = api::ChoiceAction::kAdopt,
                      .description = "Resume on the PVCs " + NamesOf(set.volumes) + ".",
                      .time = set.until},
                     PositionOf(*set.newest)};
  api::Choice& choice = adoption.choice;
  if (const auto& position = set.newest->position) {
    choice.timeline = position->timelines.empty() ? backup_contract::kInitialTimeline
                                                  : position->timelines.back().id;
    // PVCs may be retained long after their last write.
    choice.time.reset();
    if (const auto& closing = position->record.closing) {
      choice.time = closing->time;
      choice.revision = closing->revision;
      choice.description += " They end at revision " + std::to_string(choice.revision) + ".";
      // One PVC of several may be that of a member that lagged.
      if (set.recency == Recency::kCurrent && std::ssize(set.volumes) >= view.spec().replicas)
        choice.loses = api::KnownLoss::kNothing;
    }
  }
  if (set.recency != Recency::kCurrent) {
    choice.description += set.until && !set.newest->position
                              ? " Writes after " + api::FormatTime(*set.until) + " are lost."
                              : " All writes that they lack are lost.";
  }
  if (const auto concern = ConcernOfRecency(set.recency)) adoption.Add(*concern);
  if (MigrationSourceMayExist(view)) adoption.Add(Concern::kMigrationSourceExists);
  return adoption;
}

bool SourceMayBeNewer(const View& view, const VolumeSet& set) {
  if (set.attached) return false;
  const auto& position = set.newest->position;
  if (position) return SourceToCompare(view, position->timelines).has_value();
  return !NamedHandover(view) && AsksForNewestState(view) && !AsksForAdoption(view);  // to list it
}

std::optional<Candidate> RequestedRestore(const View& view) {
  const RestoreSource& source = view.observed().restore;
  const std::optional<std::string> handover = NamedHandover(view);
  if (source.path.empty()) return std::nullopt;
  if (handover ? !EarlierVolumeSets(view).empty() : AsksForNewestState(view)) return std::nullopt;
  const Volumes unserved = VolumesWithOwnWrites(view);
  const std::string what = handover ? "Take handover " + *handover + " of " : "Restore ";
  Candidate restore{{.action = api::ChoiceAction::kRestore,
                     .description = what + source.path + " from EtcdBackupStore " +
                                    source.store_name + ", as spec.bootstrap asks.",
                     .store = source.store_name,
                     .path = source.path,
                     .revision = source.spec.revision,
                     .time = source.spec.time}};
  restore.choice.id = model::MakePlanId(
      view.desired().uid() + " Bootstrap " + source.store_name + " " + source.path + " " +
      strings::Join(model::RestoreTargetArguments(source.spec), " ") + " " + NamesOf(unserved));
  if (!unserved.empty()) restore.Add(Concern::kVolumesHaveOwnWrites, NamesOf(unserved));
  return restore;
}

}  // namespace quorate::op::plan
