#include "operator/cluster/plan/gate.h"

#include <algorithm>
#include <chrono>

#include "operator/api/cluster_defaults.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/server_kind.h"
#include "operator/cluster/plan/space.h"
#include "operator/cluster/plan/update_approval.h"

namespace quorate::op::plan {
namespace {

using api::WaitReason;

// Whether writes are rejected until the member gets a larger quota or volume. An image change never
// bypasses the gate for this reason.
bool RelievesFullDatabase(const View& view, Disruption disruption, const MemberView& member) {
  const ServerFacts* server = member.server();
  if (server == nullptr || !HasSpaceAlarm(view)) return false;
  if (disruption == Disruption::kVolumeChange) return IsTooSmall(view, *member.volume());
  if (disruption == Disruption::kServerChange || member.pod()->other_image) return false;
  return NeedsNewPod(view, member) ||
         (server->quota_bytes > 0 && server->quota_bytes < api::QuotaBytesOf(view.spec()));
}

// Whether the operator has rolled the update back, or the user reverted it while only this member
// had it.
bool IsRollback(const View& view, const MemberView& member) {
  if (!view.desired().given_up.empty()) return true;
  const std::string& current = view.desired().revision;
  if (MemoryOf(view.desired()).update.served != current || view.voters() < 2) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& other) {
    if (!other.voter()) return true;
    return other.pod() && (other.pod()->revision == current) == (&other != &member);
  });
}

std::optional<Hold> CheckApproval(const View& view, Disruption disruption) {
  const bool of_volumes =
      disruption == Disruption::kVolumeChange || disruption == Disruption::kFileSystemGrowth;
  if (IsUpdateApproved(view.desired(), of_volumes ? UpdateScope::kVolumes : UpdateScope::kPods)) {
    return std::nullopt;
  }
  return Hold{
      WaitReason::kUpdateApproval, "approval: " + ApprovalHint(view, UpdateApprovalId(view)), {}};
}

std::optional<Hold> CheckWindows(const View& view) {
  const WindowFacts& window = view.observed().window;
  if (!window.closed) return std::nullopt;
  return Hold{WaitReason::kMaintenanceWindow,
              window.opens
                  ? "a maintenance window; the next one opens at " + api::FormatTime(*window.opens)
                  : "a maintenance window, but none will ever open: " + window.problem,
              window.opens};
}

// The fleet controller decides which clusters may update. A budget of 0 also stops a cluster that
// has already been admitted.
std::optional<Hold> CheckFleet(const View& view) {
  const FleetFacts& fleet = view.observed().fleet;
  if (!fleet.budget_exhausted && fleet.max_updating > 0) return std::nullopt;
  const std::string name = "EtcdFleet " + (fleet.holder.empty() ? fleet.part.name : fleet.holder);
  if (!fleet.why_no_turn.empty())
    return Hold{WaitReason::kFleet, name + ", which " + fleet.why_no_turn, {}};
  if (fleet.max_updating == 0) {
    return Hold{WaitReason::kFleet, name + ", whose maxUpdating of 0 blocks all updates", {}};
  }
  return Hold{WaitReason::kFleet,
              "a turn in " + name + ", which updates " + std::to_string(fleet.max_updating) +
                  (fleet.max_updating == 1 ? " cluster" : " clusters") + " at a time",
              {}};
}

bool HasTheChange(const View& view, Disruption disruption, const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (!member.voter() || member.leaving || member.successor || member.doomed) return false;
  if (pod == nullptr || pod->terminating || pod->starts_new) return false;
  if (disruption == Disruption::kServerChange) return !HasOtherServer(view, member);
  if (disruption == Disruption::kVolumeChange)
    return NeededVolumeChange(view, member) == VolumeChange::kNothing;
  return pod->revision == view.desired().revision;
}

// The canary is the member that has been ready with the change for the longest time.
std::optional<Hold> CheckCanary(const View& view, Disruption disruption) {
  const auto period = std::chrono::ceil<std::chrono::seconds>(view.spec().update.canary);
  if (period.count() == 0) return std::nullopt;
  std::optional<Time> first;
  for (const MemberView& member : view.members()) {
    if (!HasTheChange(view, disruption, member)) continue;
    const PodFacts& pod = *member.pod();
    const Time since = pod.ready && pod.ready_changed ? *pod.ready_changed : view.now();
    if (!first || since < *first) first = since;
  }
  if (!first || *first + period <= view.now()) return std::nullopt;
  const Time until = *first + period;
  return Hold{WaitReason::kCanary,
              "the canary to stay ready until " + api::FormatTime(until) + " (spec.update.canary)",
              until};
}

std::optional<Hold> CheckBackup(const View& view, Disruption disruption, const MemberView& member) {
  const PlannedBackup& backup = view.observed().update_backup;
  if (!view.spec().update.backup_store_ref || backup.name.empty()) return std::nullopt;
  if (disruption == Disruption::kUpdate && !member.pod()->other_image) return std::nullopt;
  if (backup.phase == api::BackupPhase::kCompleted) return std::nullopt;
  return Hold{WaitReason::kBackup, "backup " + backup.name + " to complete", {}};
}

}  // namespace

std::optional<Hold> CheckGate(const View& view, Disruption disruption, const MemberView* member) {
  if (disruption == Disruption::kRepair || disruption == Disruption::kDrain) return std::nullopt;
  const bool follows_spec = disruption != Disruption::kTask && disruption != Disruption::kRebalance;
  if (follows_spec) {
    if (RelievesFullDatabase(view, disruption, *member)) return std::nullopt;
    if (disruption == Disruption::kUpdate && IsRollback(view, *member)) return std::nullopt;
    if (auto hold = CheckApproval(view, disruption)) return hold;
  }
  if (auto hold = CheckWindows(view)) return hold;
  if (auto hold = CheckFleet(view)) return hold;
  if (!follows_spec || disruption == Disruption::kFileSystemGrowth) return std::nullopt;
  if (auto hold = CheckCanary(view, disruption)) return hold;
  return CheckBackup(view, disruption, *member);
}

const char* ConditionReasonOf(const Hold& hold) {
  if (hold.wait_reason == WaitReason::kFleet) return kHeldByFleet;
  if (hold.wait_reason == WaitReason::kUpdateApproval) return "WaitsForConsent";
  return hold.until ? "OutsideWindows" : "NoWindowOpens";
}

}  // namespace quorate::op::plan
