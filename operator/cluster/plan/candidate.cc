#include "operator/cluster/plan/candidate.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "operator/cluster/plan/older_data.h"

namespace quorate::op::plan {
namespace {

using api::Risk;

constexpr std::size_t kDetailBytesMax = 1200;
constexpr std::size_t kWarningBytesMax = 4096;  // the limit of the CRD

// The sentence is: before, subject, between, detail.
struct ConcernRow {
  Concern concern;
  Risk risk;
  std::string_view before;
  std::string_view between{};
};

constexpr auto kConcerns = std::to_array<ConcernRow>({
    {Concern::kAbandoned, Risk::kAbandoned,
     "It has writes that an earlier restore or recovery discarded"},
    {Concern::kFailedBefore, Risk::kFailedBefore, "EtcdRestore ", " has failed with this source"},
    {Concern::kOwnBackupsMayBeNewer, Risk::kNewerCopy,
     "It belongs to another cluster, and this one's own backups may have newer data"},
    {Concern::kLaterChoiceIsNewer, Risk::kNewerCopy, "The choice with revision ",
     " loses less, but has a warning of its own"},
    {Concern::kStoreMayBeNewer, Risk::kNewerCopy, "A backup store may have newer data"},
    {Concern::kSourceIsNewer, Risk::kNewerCopy, "They lack newer data of ",
     ", whose last revision is "},
    {Concern::kOwnWritesAreLost, Risk::kNewerCopy,
     "This cluster has writes that the copy lacks, or may get them at any time. Its volumes are "
     "kept for an undo"},
    {Concern::kVolumesMayBeNewer, Risk::kNewerCopy, "The retained PVCs ",
     " may have newer data; see docs/troubleshoot/recover-from-volumes.md"},
    {Concern::kVolumesHaveOwnWrites, Risk::kNewerCopy, "The PVCs ",
     " of the earlier cluster may have newer data, which is not served. They are retained"},
    {Concern::kUnusableVolumes, Risk::kNewerCopy,
     "The volumes from which no member can start may have newer data; they are retained"},
    {Concern::kUndoIsImpossible, Risk::kNewerCopy,
     "The retained volumes may have newer data, but "},
    {Concern::kContestedVolumes, Risk::kDiverged,
     "The PVCs of another cluster with this name may have newer data"},
    {Concern::kSupersededVolumes, Risk::kOutdated,
     "A later cluster with this name has run without them, and may have newer data"},
    {Concern::kReplacedVolumes, Risk::kAbandoned,
     "They have writes that an earlier restore or recovery discarded, and lack all later ones"},
    {Concern::kRemovedVolumes, Risk::kOutdated,
     "The cluster was recovered without their members, so a backup may have newer data"},
    {Concern::kUnreadableStore, Risk::kUnreadableStore, "EtcdBackupStore ",
     " may have newer data that cannot be restored now "},
    {Concern::kDamagedStore, Risk::kDamagedStore, "EtcdBackupStore ",
     " may have newer data that cannot be restored now "},
    {Concern::kForkInStore, Risk::kDiverged, "EtcdBackupStore ",
     " may have newer data on another timeline "},
    {Concern::kMachinesMayRun, Risk::kTwoWriters, "First make sure that the machines of ",
     " are powered off"},
    {Concern::kSourceMayRun, Risk::kTwoWriters, "This does not take handover ",
     ", so its source may have newer data and accept writes too"},
    {Concern::kSourceMembersMayRun, Risk::kTwoWriters,
     "First make sure that the members of the source cluster are stopped for good. They may have "
     "newer data, so start them again instead if you can"},
    {Concern::kMigrationSourceExists, Risk::kNewerCopy,
     "The etcd at spec.bootstrap.migrateFrom may have newer data"},
    {Concern::kHandedOver, Risk::kTwoWriters, "By EtcdBackupStore ",
     ", another cluster may have newer data and accept writes too "},
    {Concern::kTargetHasData, Risk::kTwoWriters,
     "Both clusters will accept writes unless you delete the target first, and the target's writes "
     "do not come back: ",
     " took the data at "},
    {Concern::kReceiptMayBeMissing, Risk::kTwoWriters,
     "Both clusters may accept writes unless you delete the target first. It may have taken the "
     "data, because EtcdBackupStore ",
     " "},
    {Concern::kTargetMayHaveData, Risk::kTwoWriters,
     "The offer cannot be withdrawn, so both clusters may accept writes unless you delete the "
     "target first"},
});
static_assert(kConcerns.size() == static_cast<std::size_t>(Concern::kTargetMayHaveData) + 1);

const ConcernRow& RowOf(Concern concern) {
  return *std::ranges::find(kConcerns, concern, &ConcernRow::concern);
}

}  // namespace

void Candidate::Add(Concern concern, std::string subject, std::string detail) {
  const Risk risk = RowOf(concern).risk;
  if (std::ranges::count(choice.risks, risk) == 0) choice.risks.push_back(risk);
  notes.push_back({concern, std::move(subject), std::move(detail)});
}

api::Choice ToChoice(Candidate candidate) {
  std::string& text = candidate.choice.warning;
  for (const Candidate::Note& note : candidate.notes) {
    const ConcernRow& row = RowOf(note.concern);
    text.append(text.empty() ? "" : " ")
        .append(row.before)
        .append(note.subject, 0, kDetailBytesMax)
        .append(row.between)
        .append(note.detail, 0, kDetailBytesMax)
        .append(".");
  }
  text.resize(std::min(text.size(), kWarningBytesMax));
  return std::move(candidate.choice);
}

bool NeedsApproval(const View& view, const api::Choice& choice) {
  return std::ranges::any_of(choice.risks, [&](Risk risk) {
    // The status remembers the newest stored revision, so a store cannot have more than that.
    if (risk == Risk::kUnreadableStore || risk == Risk::kDiverged)
      return choice.discarded_revisions != 0;
    // With spec.repair, the user has accepted the loss of what cannot come back.
    return risk != Risk::kDamagedStore || !view.formed();
  });
}

bool LosesLess(const backup_contract::Position& copy, const backup_contract::Position& other) {
  const backup_contract::Order order = Compare(copy, other);
  if (order != backup_contract::Order::kDiverged && order != backup_contract::Order::kUnknown)
    return order == backup_contract::Order::kContains;
  return CountMissing(copy, other) < CountMissing(other, copy);
}

bool IsNewerCopy(const Candidate& copy, const Candidate& other) {
  if (!copy.position.known() || !other.position.known())
    return SeemsNewer(copy.choice, other.choice);
  return Compare(copy.position, other.position) == backup_contract::Order::kContains;
}

bool HasRisk(const Candidate& copy, api::Risk risk) {
  return std::ranges::count(copy.choice.risks, risk) > 0;
}

bool RanksAbove(const Candidate& copy, const Candidate& other) {
  const auto is_sound = [](const Candidate& one) {
    return !HasRisk(one, api::Risk::kAbandoned) && !HasRisk(one, api::Risk::kFailedBefore);
  };
  if (is_sound(copy) != is_sound(other)) return is_sound(copy);
  if (Compare(copy.position, other.position) == backup_contract::Order::kDiverged)
    return LosesLess(copy.position, other.position);
  const bool is_safe = copy.choice.risks.empty();
  return is_safe == other.choice.risks.empty() || Contains(copy.position, other.position)
             ? IsNewerCopy(copy, other)
             : is_safe;
}

Concern ConcernOf(const backup_contract::Obstacle& obstacle) {
  namespace contract = backup_contract;
  const std::string& reason = obstacle.reason;
  if (reason == contract::kReasonAmbiguousSource) return Concern::kForkInStore;
  if (reason == contract::kReasonHandedOver || reason == contract::kReasonHandoverWithdrawn)
    return Concern::kHandedOver;
  const bool is_gone =
      reason == contract::kReasonBackupDamaged || reason == contract::kReasonBucketNotFound;
  return is_gone ? Concern::kDamagedStore : Concern::kUnreadableStore;
}

void NoteObstacle(const StoreAnswer& answer, Candidate& candidate) {
  if (const auto& obstacle = answer.resolution->obstacle) {
    candidate.Add(ConcernOf(*obstacle), answer.store,
                  "(" + obstacle->reason + "): " + obstacle->message);
  }
}

}  // namespace quorate::op::plan
