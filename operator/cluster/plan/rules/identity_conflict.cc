// IdentityConflict: the records of clusters and members contradict each other. Any further step
// could start a member on another member's data or split the cluster in two, so nothing is done
// until a person has looked.
#include "foundation/base/bytes.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

// The member id that the volume or the slot has on record; 0: none.
MemberId RecordedId(const Slot& slot) {
  if (slot.volume && !slot.volume->member_id.empty()) {
    return {ParseHex(slot.volume->member_id).value_or(0)};
  }
  return {ParseHex(slot.object.status.member_id).value_or(0)};
}

std::string ConflictOfCluster(const View& view) {
  const std::string& told = MemoryOf(view.desired()).cluster_id;
  const ClusterId in_status = ParseClusterId(told);
  const model::LastRestore& last_restore = view.desired().history.last_restore;
  std::string conflict;
  if (in_status.value != 0 && in_status != view.cluster_id() && !IsPast(last_restore, told)) {
    conflict = "status.clusterID is " + ToHex(in_status.value) + ", but the annotation has " +
               ToHex(view.cluster_id().value);
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    // An approved restore says which data to use. The record lacks what was retained before the
    // EtcdCluster was re-created.
    const auto& order = view.desired().history.order;
    if (volume.retained && (last_restore.source || (order && order->source))) continue;
    // Adopt has ranked it below the backup store.
    if (volume.retained && !volume.last_member && AsksForNewestState(view)) continue;
    if (!view.formed() && !volume.cluster_id.empty() && !IsPast(last_restore, volume.cluster_id)) {
      conflict = "PVC " + volume.name + " holds data of cluster " + volume.cluster_id +
                 ", but there is no record that this cluster was bootstrapped";
    }
  }
  return conflict;
}

std::string ConflictOf(const View& view, const MemberView& member) {
  const std::string ours = ", but this is cluster " + ToHex(view.cluster_id().value);
  if (member.slot && member.listed) {
    const MemberId recorded = RecordedId(*member.slot);
    if (recorded.value != 0 && recorded != member.listed->id) {
      return member.name + " is recorded as member " + ToHex(recorded.value) +
             ", but the member list has " + ToHex(member.listed->id.value) + " at its peer URL";
    }
  }
  const ServerFacts* server = member.server();
  if (view.formed() && server && server->cluster_id != view.cluster_id()) {
    return member.name + " runs in cluster " + ToHex(server->cluster_id.value) + ours;
  }
  const VolumeFacts* volume = member.volume();
  if (volume && !volume->cluster_id.empty() &&
      ParseClusterId(volume->cluster_id) != view.cluster_id()) {
    return "PVC " + volume->name + " holds data of cluster " + volume->cluster_id + ours;
  }
  return "";
}

// Which records contradict each other; "": none.
std::string Conflict(const View& view) {
  std::string conflict = ConflictOfCluster(view);
  for (const MemberView& member : view.members()) {
    if (std::string one = ConflictOf(view, member); !one.empty()) conflict = std::move(one);
  }
  return conflict;
}

}  // namespace

Verdict IdentityConflict(const View& view) {
  const std::string conflict = Conflict(view);
  if (conflict.empty()) return std::nullopt;
  constexpr PlanMaker kPlans{"identity conflict", api::Operation::kBlocked};
  return kPlans.Stop("identity conflict: " + conflict,
                     "the PVC or member that does not belong to this cluster to be restored or "
                     "removed manually; the operator changes nothing until then");
}

}  // namespace quorate::op::plan
