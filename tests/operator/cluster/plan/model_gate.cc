// The disruption gate in the Model: approvals, tasks, and what must never pass a closed gate. The
// invariants use the model's own record of what the user did, not the planner's gate.
#include <algorithm>
#include <utility>
#include <variant>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/update.h"
#include "operator/cluster/plan/update_approval.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {

bool IsUpdate(const Step& step) {
  const auto* stop = std::get_if<DeletePod>(&step);
  return stop && stop->successor && stop->successor->source == PodSource::kCurrent;
}

// Only a user who has begun a restore or a recovery does, because either may lose data.
bool Model::ApproveFirstChoice() {
  const View view(variant().desired, Observe(), TimeOf(state.now));
  if (!variant().may_recover && LossOf(view) != Loss::kFailedRestore) return false;
  const std::vector<api::Choice> choices = LossChoices(view);
  if (choices.empty() || IsApproved(view, choices.front().id)) return false;
  api::EtcdCluster cluster = variant().cluster;
  cluster.meta.annotations[std::string(api::kAnnotationApprove)] = choices.front().id;
  state.variant = symbols_.Put(cluster);
  return true;
}

bool Model::Approve() {
  const View view(variant().desired, seen_, TimeOf(state.now));
  const bool asks = std::ranges::any_of(PausedDisruptions(view), [](const PausedDisruption& one) {
    return one.hold.wait_reason == api::WaitReason::kUpdateApproval;
  });
  if (!asks) return false;
  const std::string id = UpdateApprovalId(view);
  constexpr std::uint32_t kApproveEdit =
      0x100000;  // key of a change (SymbolTable::Edited), and the ID
  Edit(kApproveEdit + symbols_.Put(id), [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationUpdate)] = id;
  });
  state.gate.approved = kPodsApproved | kVolumesApproved;
  return true;
}

bool Model::OpenGate() {
  const bool window = std::exchange(state.gate.window_closed, false);
  const bool fleet = std::exchange(state.gate.fleet_holds, false);
  return (state.gate.checked && Approve()) || window || fleet;
}

bool Model::HasTask() const {
  return std::ranges::any_of(state,
                             [](const MemberState& member) { return member.record.task != 0; });
}

bool Model::StartTask(std::uint8_t task, Name name) {
  if (HasTask()) return false;
  for (MemberState& member : state) {
    const bool stays = IsMember(member) && member.record.created != 0 && member.record.left == 0;
    if (stays && (name == 0 || member.name == name)) member.record.task = task;
  }
  return HasTask();
}

// As the task controller does: only while the status admits the task and the cluster is Ready.
bool Model::RunTask() {
  const auto& admissions = variant().cluster.status.update.tasks;
  if (admissions.empty() || !admissions.front().admitted) return false;
  const bool ready = std::ranges::all_of(state, [&](const MemberState& member) {
    return !IsMember(member) || (member.pod.ready_since != 0 && member.volume.owner != 0);
  });
  const bool idle = state.operation == static_cast<std::uint8_t>(api::Operation::kNone);
  if (!ready || !idle || !HasDesiredSize()) return false;
  for (MemberState& member : state) {
    const std::uint8_t task = std::exchange(member.record.task, std::uint8_t{0});
    if (task == 0) continue;
    CheckDisruption(member, 0);
    if (task == kReplaceTask) member.volume.terminating = true;
    if (task == kRestartTask) End(member);
    return true;
  }
  return false;
}

void Model::CheckDisruption(const MemberState& member, std::uint8_t approval) {
  const bool healthy = IsMember(member) && IsUp(member) && member.pod.ready_since != 0;
  if (!state.gate.checked || !healthy) return;
  if (state.gate.window_closed) Violate("a member was disrupted outside the windows", member.name);
  if (state.gate.fleet_holds)
    Violate("a member was disrupted out of the fleet's turn", member.name);
  const bool manual = spec().update.policy != api::Automation::kAuto;
  if (manual && (state.gate.approved & approval) != approval) {
    Violate("a member was disrupted without approval", member.name);
  }
}

void Model::CheckUpdate(const MemberState& member) {
  if (!state.gate.checked || !IsUp(member) || member.pod.ready_since == 0) return;
  int updated = 0;
  bool watched = false;
  const auto canary = std::chrono::ceil<std::chrono::seconds>(spec().update.canary).count();
  for (const MemberState& other : state) {
    if (!IsMember(other) || other.pod.revision != variant().revision) continue;
    ++updated;
    watched =
        watched || (other.pod.ready_since != 0 && state.now - other.pod.ready_since >= canary);
  }
  const bool reverted = variant().cluster.status.update.served == variant().desired.revision;
  if (reverted && updated == Voters() - 1) return;  // the only updated member is rolled back
  CheckDisruption(member, kPodsApproved);
  if (updated > 0 && !watched) Violate("a member was updated beside a new canary", member.name);
}

// A new member may have the spec of any other one.
void Model::CheckPodSpec(MemberState& member, Word revision, bool forms) {
  if (!state.gate.checked) return;
  const bool allowed = member.admitted != 0
                           ? member.admitted == revision
                           : std::ranges::count(state, revision, &MemberState::admitted) > 0;
  if (!forms && !allowed) Violate("a pod got a spec that has not passed the gate", member.name);
  member.admitted = revision;
}

}  // namespace quorate::op::plan
