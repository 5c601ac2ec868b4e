// What the operator's steps do to the Model.
#include <algorithm>
#include <array>
#include <utility>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/view.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "tests/operator/api/history_edits.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kLatchEdit = 0x1000;  // plus the formation
constexpr std::uint32_t kBeginAnewEdit = 0x3000;
constexpr std::uint32_t kPhaseEdit = 0x4000;  // plus the phase

}  // namespace

// A step about something that the model does not have.
template <typename T>
bool Model::Act(const T&, bool) {
  return true;
}

MemberState* Model::WithClaim(const std::string& uid) {
  const auto found = std::ranges::find_if(state, [&](const MemberState& member) {
    return member.volume.uid != 0 && UidText('v', member.name, member.volume.uid) == uid;
  });
  return found == state.end() ? nullptr : found;
}

template <>
bool Model::Act(const CreateSlot& step, bool fresh) {
  const Name name = symbols_.NameOf(step.slot);
  if (const MemberState* known = Find(name); known != nullptr && known->record.created != 0)
    return false;
  const MemberState* old = Find(symbols_.NameOf(step.replaces));
  if (fresh && old != nullptr && old->record.left == 0 && !old->volume.terminating) {
    const bool drained = old->pod.node != 0 && state.nodes[old->pod.node - 1U].cordoned;
    const bool moves = step.reason == api::SlotReason::kMove;
    if (!moves || !drained) CheckDisruption(*old, moves ? 0 : kVolumesApproved);
  }
  if (!canonical) ++serial_;
  RecordState record;
  record.created = state.now;
  record.join_mode = static_cast<std::uint8_t>(step.join_mode);
  record.reason = static_cast<std::uint8_t>(step.reason);
  record.replaces = symbols_.NameOf(step.replaces);
  record.size = symbols_.Put(variant().desired.spec().storage.size.text);  // or the expanded size
  if (const auto& asked = spec().storage.storage_class_name) {
    record.storage_class = symbols_.Put(*asked);
  }
  Insert(name).record = record;
  return true;
}

template <>
bool Model::Act(const MarkLeaving& step, bool) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || member->record.created == 0 || member->record.left != 0) return false;
  member->record.left = state.now;
  member->record.task = 0;
  member->record.leave_reason = static_cast<std::uint8_t>(step.reason);
  member->record.leaving = FormationOf(step.id);
  if (step.reason == api::SlotReason::kRecovery) member->volume.given_up = member->volume.away;
  if (!canonical) symbols_.messages[member->name] = step.message;
  return true;
}

template <>
bool Model::Act(const DeleteSlot& step, bool fresh) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || member->record.created == 0) return false;
  const bool returns = member->record.left != 0 &&
                       member->record.leave_reason == static_cast<int>(api::SlotReason::kRestore);
  // A first member can start just after it was marked for recreation. It has served no client, and
  // its next slot takes over the volume.
  const bool reseeds =
      variant().recorded == 0 && member->record.left != 0 && member->pod.created == 0;
  const bool over =
      variant().cluster.meta.deleted || ((returns || reseeds) && member->volume.uid != 0) ||
      ((IsBeingReplaced() || variant().swaps_member_sets) && member->pod.created == 0);
  if (IsMember(*member) && !over) {
    if (fresh) Violate("the slot of a listed member was deleted", member->name);
    return false;
  }
  member->record = {};
  Tidy();
  return true;
}

template <>
bool Model::Act(const CreateVolume& step, bool) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || member->record.created == 0 || member->record.left != 0) return false;
  if (member->volume.uid != 0) return false;
  const RecordState& record = member->record;
  VolumeState volume;
  volume.uid = FreshUid(*member, record.volume);
  volume.storage_class =
      record.storage_class != 0 ? record.storage_class : symbols_.Put("standard");
  volume.asked = volume.present = record.size;
  member->volume = volume;
  return true;
}

template <>
bool Model::Act(const GrowVolume& step, bool) {
  MemberState* member = WithClaim(step.uid);
  if (member == nullptr || !state.expandable) return false;
  const api::Quantity present{symbols_.Text(member->volume.present)};
  if (api::Quantity{step.size}.Units() <= present.Units()) return false;
  member->volume.asked = symbols_.Put(step.size);
  return true;
}

template <>
bool Model::Act(const BindVolume& step, bool) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || WithClaim(step.uid) != member) return false;
  const VolumeState& volume = member->volume;
  if (volume.data != 0 && IdOf(volume.data, member->name) != step.member_id) {
    Violate("a volume was bound to a member whose data it does not hold", member->name);
  }
  member->volume.owner = FormationOf(step.member_id);
  return true;
}

template <>
bool Model::Act(const AdoptVolume& step, bool fresh) {
  MemberState* member = WithClaim(step.uid);
  if (member == nullptr) return true;
  const auto& returning = variant().desired.history.old_members.returning;
  const bool returns =
      std::ranges::find(returning, step.uid, &model::FormerVolume::uid) != returning.end();
  if (fresh && state.reapplied && member->volume.mark != Mark::kLastMember &&
      !HasChosen(api::ChoiceAction::kAdopt)) {
    Violate("an outdated volume was adopted without approval", member->name);
  }
  if (fresh && member->volume.kept_for == 0 && !returns && !state.reapplied) {
    Violate("a volume was adopted that had not been retained", member->name);
  }
  MarkAdopted(member->volume);
  member->volume.retained = false;
  member->volume.kept_for = 0;
  return true;
}

// act/ never marks the volumes of the running cluster as those of a replaced one.
template <>
bool Model::Act(const RetainVolume& step, bool fresh) {
  MemberState* member = WithClaim(step.uid);
  if (member == nullptr) return true;
  const Formation present = Recorded();
  if (!step.kept_for.empty() && present != 0 && member->volume.owner == present) return false;
  const Variant& asked = variant();
  const bool is_asked_for = !step.kept_for.empty() || asked.cluster.meta.deleted ||
                            IsBeingReplaced() || MayRecover() || asked.swaps_member_sets;
  if (fresh && !is_asked_for && IsMember(*member) && member->volume.data == state.formed) {
    Violate("the data of a member was set aside, and nobody had asked for that", member->name);
  }
  MarkRetained(*member);
  member->volume.retained = true;
  member->volume.kept_for = NumberOfRestore(step.kept_for);
  return true;
}

// act/ reads the live member list again before it deletes data.
template <>
bool Model::Act(const DeleteVolume& step, bool fresh) {
  MemberState* member = WithClaim(step.uid);
  if (member == nullptr) return false;
  const VolumeState& volume = member->volume;
  const bool redundant =
      volume.data == 0 || (!IsMember(*member) && HasQuorum() && volume.data == state.formed);
  if (!redundant && !variant().cluster.meta.deleted) {
    if (fresh) Violate("data was deleted that is not proven redundant", member->name);
    return false;
  }
  member->volume = {};
  Tidy();
  return true;
}

// A joining server refuses to start if the member list has other members or other peer URLs. The
// member itself may still have to be added.
void Model::CheckInitialCluster(const MemberState& member, Word initial_cluster) {
  if (!HasQuorum()) return;
  Addresses expected = ListedAddresses();
  if (!IsMember(member)) {
    expected.names |= std::uint64_t{1} << member.name;
    if (variant().speaks_tls) expected.encrypted |= std::uint64_t{1} << member.name;
  }
  if (symbols_.AddressesIn(initial_cluster) == expected) return;
  Violate("the initial cluster of a joining member differs from the member list", member.name);
}

// act/ reads the cluster again before it creates a pod that may bootstrap one.
template <>
bool Model::Act(const CreatePod& step, bool fresh) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (state.refuses || member == nullptr || member->record.created == 0) return false;
  if (member->pod.created != 0) return false;
  const bool forms = step.forms();
  if (forms && variant().recorded != 0) {
    if (fresh) {
      Violate("a pod that may form a cluster was made after the cluster id was on record",
              member->name);
    }
    return false;
  }
  if (!forms && IsPast(FormationOf(step.cluster_id))) return false;
  if (!forms &&
      variant().desired.history.old_members.Has(UidText('v', member->name, member->volume.uid)))
    return false;
  PodState pod;
  pod.uid = FreshUid(*member, 0);
  pod.created = state.now;
  pod.start = static_cast<std::uint8_t>(
      step.start == plan::Start::kRestored ? plan::Start::kExisting : step.start);
  pod.expects = FormationOf(step.cluster_id);
  pod.forms = variant().last_restore;
  pod.initial_cluster = symbols_.PutInitialCluster(step.initial_cluster);
  if (fresh && !forms && member->volume.data == 0)
    CheckInitialCluster(*member, pod.initial_cluster);
  pod.role = RoleOf(step.role);
  const PodRecipe recipe =
      symbols_.RecipeOf(state.variant, PodPartsFor(variant().desired, seen_, step));
  CheckPodSpec(*member, recipe.revision, forms);
  member->record.pod_parts = recipe.parts;
  pod.revision = recipe.revision;
  pod.image = recipe.image;
  member->pod = pod;
  return true;
}

// What must hold when the operator deliberately stops a voter's pod.
void Model::CheckStop(const MemberState& member) {
  const bool never_served = variant().recorded == 0;  // it is bootstrapped again, on another volume
  const bool matters = IsMember(member) && !member.learner && !variant().cluster.meta.deleted;
  if (!matters || never_served) return;
  if (member.volume.data != 0 && member.volume.terminating) {
    Violate("a member's data was lost with its pod, because its PVC is being deleted", member.name);
  }
  const int replicas = spec().replicas;
  if (!IsUp(member) || replicas == 0) return;
  const bool stops_all = IsBeingReplaced() || variant().swaps_member_sets;
  if (!HasQuorum() && (MayRecover() || stops_all)) return;  // it served no client
  if (state.refuses) {
    Violate("a member was stopped although its next pod is refused", member.name);
  }
  const bool forms =
      member.pod.start != static_cast<std::uint8_t>(plan::Start::kExisting) && Members() == 1;
  if (forms || stops_all) return;
  if (HealthyVoters() < replicas) {
    Violate("a member was restarted while another one was missing", member.name);
  }
  for (const MemberState& other : state) {
    if (!IsMember(other) || other.learner || &other == &member || other.pod.created == 0) continue;
    if (other.pod.ready_since == 0 && state.now - other.pod.created < 60) {
      Violate("a member was restarted before the one before it was ready", member.name);
    }
  }
}

// act/ reads the PVC again before it stops a member that stays.
template <>
bool Model::Act(const plan::DeletePod& step, bool fresh) {
  MemberState* member = Find(symbols_.NameOf(step.pod));
  if (member == nullptr || member->pod.created == 0) return false;
  if (UidText('p', member->name, member->pod.uid) != step.uid || Refuses(step)) return false;
  if (fresh) CheckStop(*member);
  const bool leaves =
      member->record.created == 0 || member->record.left != 0 || variant().cluster.meta.deleted;
  if (!leaves && member->volume.terminating && member->volume.owner != 0) return false;
  if (IsUpdate(step) && member->record.created != 0) {
    if (fresh) CheckUpdate(*member);
    const bool is_late = !fresh && state.late != 0;
    const PodRecipe recipe =
        symbols_.RecipeOf(is_late ? symbols_.StepOf(state.late).variant : state.variant, "");
    member->record.pod_parts = recipe.parts;
    if (state.gate.checked) member->admitted = recipe.revision;
  } else if (fresh && !leaves && variant().recorded != 0 &&
             member->pod.start == static_cast<int>(plan::Start::kExisting)) {
    CheckDisruption(*member, kVolumesApproved);
  }
  member->pod.terminating = true;
  member->pod.running = false;
  member->pod.ready_since = 0;
  return true;
}

template <>
bool Model::Act(const RecordRestore& step, bool) {
  MemberState* member = WithClaim(step.uid);
  if (member == nullptr || (step.report && variant().recorded != 0)) return false;
  member->volume.reported = step.report.has_value();
  return true;
}

template <>
bool Model::Act(const LabelPod& step, bool) {
  MemberState* member = Find(symbols_.NameOf(step.pod));
  if (member == nullptr || member->pod.created == 0) return false;
  if (UidText('p', member->name, member->pod.uid) != step.uid) return false;
  member->pod.role = RoleOf(step.role);
  return true;
}

// act/ reads the slot again, and does not add a member that is leaving or was added before. A
// repeated step finds the peer URL in the member list.
template <>
bool Model::Act(const MemberAdd& step, bool fresh) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || member->record.created == 0 || member->record.left != 0) return false;
  if (IsMember(*member) || member->record.member != 0) return false;
  if (!HasQuorum() || HealthyVoters() < Members()) return false;
  const bool learner = std::ranges::any_of(
      state, [&](const MemberState& other) { return IsMember(other) && other.learner; });
  if (learner) {
    if (fresh) Violate("a second learner was added", member->name);
    return false;
  }
  member->member_of = state.formed;
  member->learner = true;
  member->started = false;
  member->encrypted = step.peer_url == symbols_.UrlOf(member->name, true);
  return true;
}

template <>
bool Model::Act(const MemberRemove& step, bool fresh) {
  const auto found = std::ranges::find_if(state, [&](const MemberState& member) {
    return IsMember(member) && IdOf(member.member_of, member.name) == step.id;
  });
  const MemberState* slot = Find(symbols_.NameOf(step.slot));
  const bool meant = slot != nullptr && slot->record.left != 0;
  if (found == state.end() || !meant || !HasQuorum()) return false;
  if (step.peer_url != symbols_.UrlOf(found->name, found->encrypted)) return false;
  const int voters = Voters();
  const int others = HealthyVoters() - (!found->learner && IsUp(*found) ? 1 : 0);
  const bool safe = found->learner || (voters > 1 && others >= View::Quorum(voters - 1));
  if (!safe) {
    if (fresh) Violate("a removal took the quorum away", found->name);
    return false;
  }
  found->pod.running = false;
  Unlist(*found);
  Tidy();
  return true;
}

template <>
bool Model::Act(const MemberPromote& step, bool) {
  constexpr std::uint8_t kClose = 2;
  for (MemberState& member : state) {
    if (!IsMember(member) || IdOf(member.member_of, member.name) != step.id || !HasQuorum())
      continue;
    if (!IsUp(member) || member.volume.lag > kClose) return false;
    member.learner = false;
    return true;
  }
  return false;
}

// act/ reads the cluster again: the peer URL must still be the desired one.
template <>
bool Model::Act(const MemberUpdate& step, bool) {
  MemberState* member = Find(symbols_.NameOf(step.slot));
  if (member == nullptr || member->record.created == 0 || member->record.left != 0) return false;
  if (!HasQuorum() || !IsMember(*member) || IdOf(member->member_of, member->name) != step.id)
    return false;
  if (step.peer_url != symbols_.UrlOf(member->name, variant().speaks_tls)) return false;
  member->encrypted = variant().speaks_tls;
  return true;
}

template <>
bool Model::Act(const SetEncryption& step, bool) {
  const auto record = [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationEncryption)] =
        model::FormatEncryptionRecord(step.phase, step.since);
  };
  state.old_protocol_client = 0;
  if (canonical) {  // its clock stands still, so there is one time
    const auto phase = static_cast<std::uint32_t>(step.phase);
    Edit(kPhaseEdit + phase * 2 + (step.since ? 1 : 0), record);
    return true;
  }
  api::EtcdCluster cluster = variant().cluster;
  record(cluster);
  state.variant = symbols_.Put(cluster);
  return true;
}

template <>
bool Model::Act(const Defragment& step, bool) {
  Violate("a database was defragmented that frees its space automatically",
          symbols_.NameOf(step.slot));
  return false;
}

template <>
bool Model::Act(const AllowDowngrade&, bool) {
  Violate("a downgrade was started that the spec does not ask for", 0);
  return false;
}

template <>
bool Model::Act(const MoveLeader& step, bool) {
  for (const MemberState& member : state) {
    const bool meant = IsMember(member) && IdOf(member.member_of, member.name) == step.to_id;
    if (meant && IsUp(member) && !member.learner) state.leader = member.name;
  }
  return true;
}

template <>
bool Model::Act(const CompactHistory& step, bool) {
  if (!HasQuorum()) return false;
  if (step.revision > static_cast<std::int64_t>(state.revision)) {
    Violate("a future revision was compacted", 0);
  }
  state.store_full = state.store_full && state.keys_fill_it;
  state.compacted = state.now;  // as the status library writes it
  return true;
}

template <>
bool Model::Act(const DisarmSpaceAlarm&, bool fresh) {
  if (!HasQuorum()) return false;
  if (fresh && state.store_full) Violate("writes were allowed into a full database", 0);
  state.space_alarm = state.store_full;
  return true;
}

template <>
bool Model::Act(const LatchClusterId& step, bool fresh) {
  const Formation formation = FormationOf(step.cluster_id);
  const Formation recorded = variant().recorded;
  if (fresh && recorded != 0 && recorded != formation) {
    Violate("the cluster id on record changed", 0);
  }
  if (recorded != 0 || IsPast(formation)) return false;
  Edit(kLatchEdit + formation * 2U + (step.newborn ? 1 : 0), [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationDefaults)] =
        model::DefaultsRecord(cluster, step.newborn);
    cluster.meta.annotations[std::string(api::kAnnotationClusterId)] = ToHex(step.cluster_id.value);
  });
  return true;
}

// act/ reads the pods and slots again before the one write that ends a cluster.
template <>
bool Model::Act(const BeginAnew& step, bool) {
  const bool left = std::ranges::any_of(state, [](const MemberState& member) {
    return member.pod.created != 0 || member.record.created != 0;
  });
  api::EtcdCluster before = variant().cluster;
  before.status.cluster_id = state.status_id == 0 ? "" : ToHex(IdOf(state.status_id).value);
  // The model tries an undo with any number of volumes.
  before.status.voters = 1;
  const auto changes = model::BeginRestore(before, step.restore, {});
  if (left || !changes.ok()) return false;
  Edit(kBeginAnewEdit + state.status_id,
       [&](api::EtcdCluster& cluster) { model::Apply(cluster, *changes); });
  state.full_since = state.compacted = state.disarmed = 0;
  state.full_revision = 0;
  return true;
}

// act/ writes it only to the exact object that the step was planned on.
template <>
bool Model::Act(const RecordFormerMembers& step, bool fresh) {
  const bool runs =
      std::ranges::any_of(state, [](const MemberState& member) { return member.pod.created != 0; });
  if (!fresh || (step.takes_over && runs)) return false;
  api::EtcdCluster cluster = variant().cluster;
  api::Labels& annotations = cluster.meta.annotations;
  model::History history = variant().desired.history;
  history.old_members = step.record;
  model::Apply(cluster, model::WriteHistory(history));
  if (step.takes_over) {
    annotations.erase(std::string(api::kAnnotationUndoRecovery));
    annotations.erase(std::string(api::kAnnotationRecover));
  }
  state.variant = symbols_.Put(cluster);
  return true;
}

// These three are also written only to that exact object.
template <>
bool Model::Act(const EndRecovery& step, bool fresh) {
  api::EtcdCluster cluster = variant().cluster;
  if (!fresh || cluster.meta.annotations.erase(step.annotation) == 0) return false;
  state.variant = symbols_.Put(cluster);
  return true;
}

template <>
bool Model::Act(const BindApproval& step, bool fresh) {
  if (!fresh) return false;
  api::EtcdCluster cluster = variant().cluster;
  cluster.meta.annotations[step.annotation] = step.id;
  state.variant = symbols_.Put(cluster);
  return true;
}

template <>
bool Model::Act(const AbortRestore& step, bool fresh) {
  if (!fresh) return false;
  api::EtcdCluster cluster = variant().cluster;
  model::History history = variant().desired.history;
  history.last_restore.failure = step.reason;
  model::Apply(cluster, model::WriteHistory(history));
  state.variant = symbols_.Put(cluster);
  return true;
}

template <>
bool Model::Act(const RecordIdentity& step, bool) {
  return state.reapplied ? TakeIdentity(step.identity) : std::exchange(state.recreated, false);
}

// act/ takes these two only if the EtcdCluster has not changed.
template <>
bool Model::Act(const CloseTimeline& step, bool fresh) {
  model::Closing closing = step.closing;
  closing.revision = static_cast<std::int64_t>(state.revision);
  return fresh && SetClosedAlarm(true) && SetClosing(closing);
}

template <>
bool Model::Act(const RecordClosing& step, bool fresh) {
  return fresh && SetClosing(step.closing);
}

template <>
bool Model::Act(const AllowWrites&, bool) {
  if (variant().desired.history.position.closing) return false;
  WritePositions();
  return SetClosedAlarm(false);
}

template <>
bool Model::Act(const AddFinalizer&, bool) {
  return state.finalizer = true;
}

template <>
bool Model::Act(const RemoveFinalizer&, bool) {
  for (const MemberState& member : state) {
    if (member.pod.created != 0) Violate("the finalizer was removed while a pod runs", member.name);
  }
  state.finalizer = false;
  return true;
}

// A user's restore may come first; its order is then kept.
template <>
bool Model::Act(const StartRestore& step, bool) {
  if (!variant().restore_pending) Order(step.source);
  return state.came_back = true;
}

template <>
bool Model::Act(const EnsureServices&, bool) {
  return state.services = true;
}

template <>
bool Model::Act(const EnsureCertificates&, bool) {
  return state.certified = true;
}

template <>
bool Model::Act(const SetDisruptionBudget& step, bool) {
  state.budget = static_cast<std::uint8_t>(step.min_available);
  return true;
}

bool Model::Do(const Step& step, bool fresh) {
  const bool done = std::visit([&](const auto& one) { return Act(one, fresh); }, step);
  if (done && symbols_.has_positions) RecordPositionsAfter(step);
  return done;
}

bool Model::Refuses(const Step& step) const {
  const auto* stop = std::get_if<plan::DeletePod>(&step);
  return state.refuses && (std::holds_alternative<CreatePod>(step) || (stop && stop->successor));
}

}  // namespace quorate::op::plan
