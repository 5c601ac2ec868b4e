// Rule 8: bring the members' volumes to spec.storage. One claim after the other asks for more,
// while its member serves. Where the storage class lets no volume grow, and for another storage
// class, one member after the other gets a successor on a new volume (succession.h), the leader
// last; that passes the gate (gate.h).
//
// Some drivers let a file system grow only while no pod uses it. Roll then makes that pod again.
#include <string>

#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/succession.h"
#include "operator/cluster/plan/update.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kGrowRule = "8 grow volumes";
constexpr PlanMaker kGrow{kGrowRule, api::Operation::kGrow};
constexpr PlanMaker kRenew{kGrowRule, api::Operation::kMove};

// Waits for a volume that grows; or, with `file_systems`, for one whose file system is the last
// part of it. That part needs no room, so the next volume may grow meanwhile.
Verdict WaitForGrowth(const View& view, bool file_systems) {
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (member.leaving || member.doomed || volume == nullptr || !IsGrowing(view, *volume)) continue;
    if (NeededVolumeChange(view, member) == VolumeChange::kSize && !IsTooSmall(view, *volume))
      continue;  // lowered
    if (volume->resize_pending_since.has_value() != file_systems) continue;
    if (NeedsNewPod(view, member)) continue;  // Roll says what that pod waits for
    const std::string& problem = volume->resize_problem;
    Plan wait = kGrow.Wait(member.name, VolumeUpdateProgress(view),
                           (file_systems ? "the file system on volume claim " : "volume claim ") +
                               volume->name + " to grow" + (problem.empty() ? "" : ": " + problem));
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
                VolumeUpdateProgress(view) + "; " + member.name + " goes on serving"));
}

std::string WhyNewVolume(const View& view, const MemberView& member) {
  const std::string& present = member.volume()->storage_class;
  const std::string has = present.empty() ? "has no storage class" : "has storage class " + present;
  const auto& wanted = view.spec().storage.storage_class_name;
  if (wanted && *wanted != present) {
    return has + ", and the spec asks for " + (wanted->empty() ? "none" : *wanted);
  }
  return has + (present.empty() ? " and cannot grow" : ", which has no allowVolumeExpansion");
}

Verdict Renew(const View& view, const MemberView& member) {
  const std::string why = VolumeUpdateProgress(view) + "; the volume of " + member.name + " " +
                          WhyNewVolume(view, member) + ", so the member is replaced";
  if (Verdict retry = AwaitRetry(view, kRenew, member, why)) return retry;
  return CreateSuccessor(view, kRenew, member, Disruption::kVolumeChange, why);
}

}  // namespace

Verdict GrowVolumes(const View& view) {
  if (!view.formed() || !view.list_known() || view.active() > view.spec().replicas) {
    return std::nullopt;
  }
  if (Verdict growing = WaitForGrowth(view, false)) return growing;
  const MemberView* renewed = nullptr;
  for (const MemberView& member : view.members()) {
    const VolumeChange lack = NeededVolumeChange(view, member);
    if (lack == VolumeChange::kSize) return Grow(view, member);
    if (lack != VolumeChange::kNewVolume || !member.voter() || !member.healthy) continue;
    if (renewed == nullptr || renewed->leader) renewed = &member;
  }
  if (IsToBeSealed(view)) return std::nullopt;  // Bootstrap makes the pod of the only member again
  return renewed ? Renew(view, *renewed) : WaitForGrowth(view, true);
}

}  // namespace quorate::op::plan
