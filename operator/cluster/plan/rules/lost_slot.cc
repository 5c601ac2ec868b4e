#include "operator/cluster/plan/rules/lost_slot.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

// Whether the volume belongs to a listed member without a slot. The volume may not have its member
// id yet.
bool IsVolumeOfListed(const View& view, const VolumeFacts& volume) {
  return std::any_of(view.members().begin(), view.members().end(), [&](const MemberView& m) {
    if (m.slot != nullptr) return false;
    return api::HasPeerUrl(m.listed->peer_urls, view.desired().cluster, volume.member) &&
           (volume.member_id.empty() || volume.member_id == ToHex(m.listed->id.value));
  });
}

}  // namespace

Verdict RecordLostSlot(const View& view, const char* rule) {
  if (!view.formed()) return std::nullopt;
  const PlanMaker plans{rule, api::Operation::kRecreate};
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (volume.retained || (volume.terminating && !view.list_known())) continue;
    if (view.list_known() && !IsVolumeOfListed(view, volume)) continue;
    return plans.Act(
        CreateSlot{volume.member, api::JoinMode::kLearner, api::SlotReason::kScaleUp, ""},
        volume.member, volume.member + " has a PVC but no EtcdMember");
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    const bool listed =
        std::any_of(view.members().begin(), view.members().end(),
                    [&](const MemberView& m) { return m.slot == nullptr && m.name == pod.name; });
    if (!view.list_known() || listed || pod.terminating) continue;
    return plans.Act(DeletePod{pod.name, pod.uid}, pod.name,
                     "pod " + pod.name + " is not a member and has no EtcdMember");
  }
  return std::nullopt;
}

}  // namespace quorate::op::plan
