// The failures and user actions that affect the cluster of a Model.
#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "tests/operator/api/history_edits.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kRecoveryApprovalEdit = 0x2001;
constexpr std::uint32_t kUndoEdit = 0x2002;
constexpr std::uint32_t kRecreateEdit = 0x2003;

}  // namespace

void Model::CountLoss(const MemberState& member) {
  if (member.volume.data == 0 || !IsMember(member) || member.learner) return;
  if (member.volume.era != kPresent) return;
  if (++state.lost > (Voters() - 1) / 2) state.majority_lost = true;
}

bool Model::DeletePod(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || member->pod.created == 0) return false;
  if (member->pod.node != 0 && state.nodes[member->pod.node - 1U].silent_since != 0) {
    member->pod.terminating = true;  // until its node answers or is deleted
    return true;
  }
  if (member->volume.terminating) CountLoss(*member);
  End(*member);
  Tidy();
  return true;
}

bool Model::LoseVolume(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || member->volume.uid == 0) return false;
  CountLoss(*member);
  member->volume = {};
  member->pod = {};
  Tidy();
  return true;
}

bool Model::DeleteClaim(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || member->volume.uid == 0 || member->pod.created == 0) return false;
  if (member->pod.node == 0 || member->pod.terminating) return false;
  // In a member's first seconds, before its volume is annotated, nothing protects its data.
  if (member->volume.data != 0 && member->volume.owner == 0) return false;
  member->volume.terminating = true;
  return true;
}

bool Model::CorruptData(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || member->volume.data == 0) return false;
  member->volume.corrupt = true;
  member->pod.running = false;
  member->pod.ready_since = 0;
  return true;
}

bool Model::Silence(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || member->pod.created == 0) return false;
  member->pod.silent = true;
  return true;
}

void Model::FillStore(bool with_keys) {
  // What was deleted is history now.
  state.newest_revision = std::max(state.newest_revision, ++state.revision);
  state.store_full = true;
  state.keys_fill_it = with_keys;
  state.space_alarm = true;
}

bool Model::RemoveByHand(Name name) {
  MemberState* member = Find(name);
  if (member == nullptr || !IsMember(*member) || !HasQuorum() || Members() < 3) return false;
  if (HealthyVoters() - (IsUp(*member) ? 1 : 0) < 2) return false;
  Unlist(*member);
  member->pod.running = false;
  Tidy();
  return true;
}

bool Model::LoseRecord(Name name) {
  MemberState* member = Find(name);
  // Without an EtcdMember and a volume it counts as foreign, and is left alone.
  if (member == nullptr || member->volume.uid == 0 || member->record.created == 0) return false;
  member->record = {};
  return true;
}

void Model::WipeStatus() {
  state.operation = 0;
  state.plan_member = 0;
  state.plan_since = state.full_since = state.compacted = state.disarmed = 0;
  state.full_revision = 0;
  state.plan_step = state.voters = 0;
  state.unavailable_since = state.quorum_lost_since = 0;
  state.status_id = 0;
  for (MemberState& member : state) {
    member.record.unhealthy_since = 0;
    member.record.volume = 0;
    member.record.member = 0;
  }
}

bool Model::Recreate(const Recreation& what) {
  // In a member's first seconds, before its volume is annotated, nothing identifies its data.
  const bool unsafe = std::ranges::any_of(state, [](const MemberState& member) {
    return member.volume.terminating || (member.volume.data != 0 && member.volume.owner == 0);
  });
  if (unsafe || variant().recorded == 0) return false;
  if (what.cluster) {
    state.operation = state.plan_member = state.status_id = 0;
    state.plan_since = 0;
    state.plan_step = state.voters = 0;
    state.unavailable_since = state.quorum_lost_since = 0;
    state.recreated = true;
    Edit(kRecreateEdit, [](api::EtcdCluster& cluster) { cluster.status = {}; });
  }
  for (MemberState& member : state) {
    RecordState& record = member.record;
    if (what.slots && record.created != 0) {
      record.created = state.now;
      record.unhealthy_since = record.volume = record.member = 0;
    }
    if (what.volumes && member.volume.uid != 0)
      member.volume.uid = FreshUid(member, member.volume.uid);
    if (what.volumes && member.pod.created != 0) {
      PodState& pod = member.pod;
      pod.uid = FreshUid(member, pod.uid);
      pod.created = state.now;
      pod.ready_since = pod.node = pod.exit = pod.restarts = 0;
      pod.running = pod.terminating = pod.silent = false;
    }
    if (what.drops_owned) {
      record = {};
      member.pod = {};
    }
  }
  if (what.drops_owned) {
    state.services = false;
    state.budget = 0;
  }
  Tidy();
  return true;
}

void Model::ApproveRecovery() {
  Edit(kRecoveryApprovalEdit, [](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationRecover)] = cluster.meta.uid;
  });
}

bool Model::LoseMachines() {
  int left = Voters() / 2 + 1;
  if (!HasDesiredSize() || state.lost != 0 || Voters() < 3) return false;
  for (MemberState& member : state) {
    if (!IsMember(member) || left-- <= 0) continue;
    member.volume.away = true;
    End(member);
  }
  return true;
}

bool Model::BringMachinesBack() {
  bool back = false;
  for (MemberState& member : state) back |= std::exchange(member.volume.away, false);
  return back;
}

bool Model::UndoRecovery() {
  const std::string key(api::kAnnotationUndoRecovery);
  if (variant().desired.history.old_members.voters == 0) return false;
  if (variant().cluster.meta.annotations.contains(key)) return false;
  Edit(kUndoEdit,
       [&](api::EtcdCluster& cluster) { cluster.meta.annotations[key] = cluster.meta.uid; });
  return true;
}

void Model::Order(std::optional<api::RestoreSpec> source) {
  model::RestoreOrder order;
  order.restore = UidOfRestore(++state.restores);
  order.name = "back";
  order.source = std::move(source);
  order.revision = HasQuorum() ? static_cast<std::int64_t>(state.revision) : 0;
  api::EtcdCluster cluster = variant().cluster;
  model::Order(cluster, order);
  state.variant = symbols_.Put(cluster);
}

bool Model::UndoRestore() {
  const auto& past = variant().desired.history.last_restore.past;
  if (past.empty()) return false;
  const auto last = static_cast<Formation>(ParseHex(past.back()).value_or(0));
  const bool possible = std::ranges::any_of(state, [&](const MemberState& member) {
    return member.volume.kept_for != 0 && member.volume.owner == last;
  });
  if (possible) Order(std::nullopt);
  return possible;
}

bool Model::RemoveNode(std::size_t node) {
  if (state.nodes[node].silent_since == 0) return false;
  for (MemberState& member : state) {
    if (member.pod.created != 0 && member.pod.node == node + 1) End(member);
  }
  state.nodes[node] = {};  // another machine takes its place
  Tidy();
  return true;
}

}  // namespace quorate::op::plan
