// GrowVolumes: makes the members' volumes match spec.storage. PVCs are expanded one at a time while
// their members keep serving. If the storage class does not allow expansion, or the class changes,
// the members are replaced one at a time by members with new volumes (succession.h), the leader
// last. Those replacements pass the gate (gate.h).
//
// Some drivers resize a file system only while no pod uses it. Roll then recreates that pod.
#include <string>

#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/succession.h"
#include "operator/cluster/plan/update.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kGrowRule = "grow volumes";
constexpr PlanMaker kGrow{kGrowRule, api::Operation::kGrow};
constexpr PlanMaker kReplaceVolume{kGrowRule, api::Operation::kMove};

// Waits for a volume expansion or, with `file_systems`, for the file system resize that completes
// one. That last part needs no storage capacity, so the next volume may be expanded meanwhile.
Verdict WaitForGrowth(const View& view, bool file_systems) {
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (member.leaving || member.doomed || volume == nullptr || !IsGrowing(view, *volume)) continue;
    if (NeededVolumeChange(view, member) == VolumeChange::kSize && !IsTooSmall(view, *volume))
      continue;  // the request is about to be lowered
    if (volume->resize_pending_since.has_value() != file_systems) continue;
    if (NeedsNewPod(view, member)) continue;  // Roll reports what that pod is waiting for
    const std::string& problem = volume->resize_problem;
    Plan wait = kGrow.Wait(member.name, VolumeUpdateProgress(view),
                           (file_systems ? "the file system on PVC " : "PVC ") + volume->name +
                               " to be expanded" + (problem.empty() ? "" : ": " + problem));
    if (file_systems) wait.look_again = *volume->resize_pending_since + kOnlineResizeTimeout;
    return wait;
  }
  return std::nullopt;
}

Verdict Grow(const View& view, const MemberView& member) {
  const VolumeFacts& volume = *member.volume();
  return WaitIfRefused(
      view,
      kGrow.Act(GrowVolume{volume.name, volume.uid, view.spec().storage.size.text}, member.name,
                VolumeUpdateProgress(view) + "; " + member.name + " keeps serving"));
}

std::string WhyNewVolume(const View& view, const MemberView& member) {
  const std::string& current = member.volume()->storage_class;
  const std::string has = current.empty() ? "has no storage class" : "has storage class " + current;
  const auto& wanted = view.spec().storage.storage_class_name;
  if (wanted && *wanted != current) {
    return has + ", but the spec requests " + (wanted->empty() ? "none" : *wanted);
  }
  return has + (current.empty() ? " and cannot be expanded"
                                : ", which does not set allowVolumeExpansion");
}

Verdict ReplaceVolume(const View& view, const MemberView& member) {
  const std::string why = VolumeUpdateProgress(view) + "; the volume of " + member.name + " " +
                          WhyNewVolume(view, member) + ", so the member is replaced";
  if (Verdict retry = AwaitRetry(view, kReplaceVolume, member, why)) return retry;
  return CreateSuccessor(view, kReplaceVolume, member, Disruption::kVolumeChange, why);
}

}  // namespace

Verdict GrowVolumes(const View& view) {
  if (!view.formed() || !view.list_known() || view.active() > view.spec().replicas) {
    return std::nullopt;
  }
  if (Verdict growing = WaitForGrowth(view, false)) return growing;
  const MemberView* to_replace = nullptr;
  for (const MemberView& member : view.members()) {
    const VolumeChange change = NeededVolumeChange(view, member);
    if (change == VolumeChange::kSize) return Grow(view, member);
    if (change != VolumeChange::kNewVolume || !member.voter() || !member.healthy) continue;
    if (to_replace == nullptr || to_replace->leader) to_replace = &member;
  }
  if (IsToBeSealed(view)) return std::nullopt;  // Bootstrap recreates the only member's pod first
  return to_replace ? ReplaceVolume(view, *to_replace) : WaitForGrowth(view, true);
}

}  // namespace quorate::op::plan
