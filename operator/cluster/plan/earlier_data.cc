#include "operator/cluster/plan/earlier_data.h"

#include <algorithm>

#include "operator/cluster/plan/approval.h"
#include "operator/model/approval.h"

namespace quorate::op::plan {
namespace {

// A store that is applied together with the cluster may fail at first.
constexpr std::int32_t kSeedRetries = 3;

const char* WarningOf(Recency recency) {
  switch (recency) {
    case Recency::kCurrent:
    case Recency::kUnmarked:
      break;
    case Recency::kContested:
      return "The PVCs of another cluster with this name may have newer data.";
    case Recency::kSuperseded:
      return "A later cluster with this name has run without them, and may have newer data.";
    case Recency::kReplaced:
      return "They have writes that an earlier restore or recovery discarded, and lack all later "
             "ones.";
    case Recency::kRemoved:
      return "Their members were removed, so the other members or a backup may have newer data. If "
             "they refuse to start, see docs/troubleshoot/recover-from-volumes.md.";
  }
  return "";
}

}  // namespace

bool AsksForAdoption(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  return bootstrap && bootstrap->adopt.value_or(bootstrap->adopt_if_present == true);
}

bool AsksForNewestState(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  return bootstrap && bootstrap->restore && bootstrap->restore->newest == true;
}

bool HasEarlierData(const View& view) {
  if (view.formed() || !view.observed().slots.empty() || view.desired().deleted()) return false;
  if (view.desired().history.last_restore.source) return false;  // an approved EtcdRestore
  const api::BootstrapSpec bootstrap = view.spec().bootstrap.value_or(api::BootstrapSpec());
  if (bootstrap.migrate_from || bootstrap.adopt == false) return false;
  const std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  if (sets.empty()) return bootstrap.adopt == true && !bootstrap.restore;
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
                     (!pod->problem.empty() && pod->restore.restarts >= kSeedRetries);
  return lasts ? reason : std::nullopt;
}

bool HasNeverFormed(const View& view) {
  return !view.formed() && view.desired().history.last_restore.past.empty();
}

bool IsResuming(const View& view) {
  return view.formed() && view.desired().cluster.status.voters == 0 && WasAdopted(view);
}

// PVCs that are already adopted stay among the candidates, so that every pass finds the same sets.
std::vector<VolumeSet> EarlierVolumeSets(const View& view) {
  Volumes candidates = KeptVolumes(view);
  for (const VolumeFacts* volume : OwnVolumes(view)) {
    if (!IsPast(view.desired().history.last_restore, volume->cluster_id))
      candidates.push_back(volume);
  }
  return FindVolumeSets(view, candidates);
}

std::string AdoptionIdOf(const View& view, const VolumeSet& set) {
  return model::MakePlanId(view.desired().uid() + " Adopt " + NamesOf(set.volumes));
}

const VolumeSet* FindApprovedSet(const View& view, const std::vector<VolumeSet>& sets) {
  const bool is_undo = !view.desired().history.last_restore.restore.empty();
  for (const VolumeSet& set : sets) {
    if (is_undo || IsApproved(view, AdoptionIdOf(view, set))) return &set;
  }
  return nullptr;
}

api::Choice AdoptionChoice(const View& view, const VolumeSet& set) {
  api::Choice choice{.id = AdoptionIdOf(view, set),
                     .action = api::ChoiceAction::kAdopt,
                     .description = "Resume on the PVCs " + NamesOf(set.volumes) + ".",
                     .warning = WarningOf(set.recency),
                     .time = set.until};
  if (set.until && set.recency != Recency::kCurrent)
    choice.description += " Writes after " + api::FormatTime(*set.until) + " are lost.";
  return choice;
}

}  // namespace quorate::op::plan
