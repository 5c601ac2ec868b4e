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
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kLatchEdit = 0x1000;  // and the formation
constexpr std::uint32_t kEndRecoveryEdit = 0x2000;
constexpr std::uint32_t kBeginAnewEdit = 0x3000;
constexpr std::uint32_t kPhaseEdit = 0x4000;  // and the phase

}  // namespace

// A step about something that the model does not have.
template <typename T>
bool Model::Act(const T&, bool) {
  return true;
}

MemberState* Model::WithClaim(const std::string& uid) {
  const auto found = std::ranges::find_if(state, [&](const MemberState& spot) {
    return spot.volume.uid != 0 && UidText('v', spot.name, spot.volume.uid) == uid;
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
    if (!moves || !drained) JudgeDisruption(*old, moves ? 0 : kVolumesApproved);
  }
  if (!canonical) ++serial_;
  RecordState record;
  record.created = state.now;
  record.join_mode = static_cast<std::uint8_t>(step.join_mode);
  record.reason = static_cast<std::uint8_t>(step.reason);
  record.replaces = symbols_.NameOf(step.replaces);
  record.size = symbols_.Put(variant().desired.spec().storage.size.text);  // or as they had grown
  if (const auto& asked = spec().storage.storage_class_name) {
    record.storage_class = symbols_.Put(*asked);
  }
  Insert(name).record = record;
  return true;
}

template <>
bool Model::Act(const MarkLeaving& step, bool) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || spot->record.created == 0 || spot->record.left != 0) return false;
  spot->record.left = state.now;
  spot->record.task = 0;
  spot->record.leave_reason = static_cast<std::uint8_t>(step.reason);
  spot->record.leaving = FormationOf(step.id);
  if (step.reason == api::SlotReason::kRecovery) spot->volume.given_up = spot->volume.away;
  if (!canonical) symbols_.messages[spot->name] = step.message;
  return true;
}

template <>
bool Model::Act(const DeleteSlot& step, bool fresh) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || spot->record.created == 0) return false;
  const bool returns = spot->record.left != 0 &&
                       spot->record.leave_reason == static_cast<int>(api::SlotReason::kRestore);
  const bool over = variant().cluster.meta.deleted || (returns && spot->volume.uid != 0) ||
                    ((GivesWay() || variant().changes_places) && spot->pod.created == 0);
  if (IsMember(*spot) && !over) {
    if (fresh) Violate("the slot of a listed member was deleted", spot->name);
    return false;
  }
  spot->record = {};
  Tidy();
  return true;
}

template <>
bool Model::Act(const CreateVolume& step, bool) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || spot->record.created == 0 || spot->record.left != 0) return false;
  if (spot->volume.uid != 0) return false;
  const RecordState& record = spot->record;
  VolumeState volume;
  volume.uid = FreshUid(*spot, record.volume);
  volume.storage_class =
      record.storage_class != 0 ? record.storage_class : symbols_.Put("standard");
  volume.asked = volume.present = record.size;
  spot->volume = volume;
  return true;
}

template <>
bool Model::Act(const GrowVolume& step, bool) {
  MemberState* spot = WithClaim(step.uid);
  if (spot == nullptr || !state.expandable) return false;
  const api::Quantity present{symbols_.Text(spot->volume.present)};
  if (api::Quantity{step.size}.Units() <= present.Units()) return false;
  spot->volume.asked = symbols_.Put(step.size);
  return true;
}

template <>
bool Model::Act(const BindVolume& step, bool) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || WithClaim(step.uid) != spot) return false;
  const VolumeState& volume = spot->volume;
  if (volume.data != 0 && IdOf(volume.data, spot->name) != step.member_id) {
    Violate("a volume was bound to a member whose data it does not hold", spot->name);
  }
  spot->volume.owner = FormationOf(step.member_id);
  return true;
}

template <>
bool Model::Act(const AdoptVolume& step, bool fresh) {
  MemberState* spot = WithClaim(step.uid);
  if (spot == nullptr) return true;
  const auto& returning = variant().desired.former.returning;
  const bool returns =
      std::ranges::find(returning, step.uid, &model::FormerVolume::uid) != returning.end();
  if (fresh && spot->volume.kept_for == 0 && !returns) {
    Violate("a volume was adopted that nobody had left", spot->name);
  }
  spot->volume.retained = false;
  spot->volume.kept_for = 0;
  return true;
}

// act/ never marks the volumes of the running cluster as those of a replaced one.
template <>
bool Model::Act(const RetainVolume& step, bool fresh) {
  MemberState* spot = WithClaim(step.uid);
  if (spot == nullptr) return true;
  const Formation present = Recorded();
  if (!step.kept_for.empty() && present != 0 && spot->volume.owner == present) return false;
  const Variant& asked = variant();
  const bool is_asked_for = !step.kept_for.empty() || asked.cluster.meta.deleted || GivesWay() ||
                            asked.may_recover || asked.changes_places;
  if (fresh && !is_asked_for && IsMember(*spot) && spot->volume.data == state.formed) {
    Violate("the data of a member was set aside, and nobody had asked for that", spot->name);
  }
  spot->volume.retained = true;
  spot->volume.kept_for = NumberOfRestore(step.kept_for);
  return true;
}

// act/ reads the live member list again before it deletes data.
template <>
bool Model::Act(const DeleteVolume& step, bool fresh) {
  MemberState* spot = WithClaim(step.uid);
  if (spot == nullptr) return false;
  const VolumeState& volume = spot->volume;
  const bool redundant =
      volume.data == 0 || (!IsMember(*spot) && HasQuorum() && volume.data == state.formed);
  if (!redundant && !variant().cluster.meta.deleted) {
    if (fresh) Violate("data was deleted that is not proven redundant", spot->name);
    return false;
  }
  spot->volume = {};
  Tidy();
  return true;
}

// A joining server refuses to start if the member list has other members or other peer URLs. The
// member itself may still have to be added.
void Model::JudgeInitialCluster(const MemberState& spot, Word initial_cluster) {
  if (!HasQuorum()) return;
  Addresses expected = ListedAddresses();
  if (!IsMember(spot)) {
    expected.names |= std::uint64_t{1} << spot.name;
    if (variant().speaks_tls) expected.encrypted |= std::uint64_t{1} << spot.name;
  }
  if (symbols_.AddressesIn(initial_cluster) == expected) return;
  Violate("the pod of a joining member was told of other members than the list has", spot.name);
}

// act/ reads the cluster again before it creates a pod that may bootstrap one.
template <>
bool Model::Act(const CreatePod& step, bool fresh) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (state.refuses || spot == nullptr || spot->record.created == 0) return false;
  if (spot->pod.created != 0) return false;
  const bool forms = step.start == plan::Start::kNew || step.start == plan::Start::kRestore;
  if (forms && variant().recorded != 0) {
    if (fresh) {
      Violate("a pod that may form a cluster was made after the cluster id was on record",
              spot->name);
    }
    return false;
  }
  if (!forms && IsPast(FormationOf(step.cluster_id))) return false;
  if (!forms && variant().desired.former.Has(UidText('v', spot->name, spot->volume.uid)))
    return false;
  PodState pod;
  pod.uid = FreshUid(*spot, 0);
  pod.created = state.now;
  pod.start = static_cast<std::uint8_t>(step.start);
  pod.expects = FormationOf(step.cluster_id);
  pod.forms = variant().incarnation;
  pod.initial_cluster = symbols_.PutInitialCluster(step.initial_cluster);
  if (fresh && !forms && spot->volume.data == 0) JudgeInitialCluster(*spot, pod.initial_cluster);
  pod.role = step.role == "voter" ? kVoter : kLearner;
  const PodRecipe recipe =
      symbols_.RecipeOf(state.variant, PodPartsFor(variant().desired, seen_, step));
  JudgePodSpec(*spot, recipe.revision, forms);
  spot->record.pod_parts = recipe.parts;
  pod.revision = recipe.revision;
  pod.image = recipe.image;
  spot->pod = pod;
  return true;
}

// What must hold when the operator deliberately stops a voter's pod.
void Model::JudgeStop(const MemberState& spot) {
  const bool never_served = variant().recorded == 0;  // it is bootstrapped again, on another volume
  const bool matters = IsMember(spot) && !spot.learner && !variant().cluster.meta.deleted;
  if (!matters || never_served) return;
  if (spot.volume.data != 0 && spot.volume.terminating) {
    Violate("a member's data went with its pod, because its claim is being deleted", spot.name);
  }
  const int replicas = spec().replicas;
  if (!IsUp(spot) || replicas == 0) return;
  const bool stops_all = GivesWay() || variant().changes_places;
  if (!HasQuorum() && (variant().may_recover || stops_all)) return;  // it served no client
  if (state.refuses) {
    Violate("a member was stopped although its next pod is refused", spot.name);
  }
  const bool forms =
      spot.pod.start != static_cast<std::uint8_t>(plan::Start::kExisting) && Members() == 1;
  if (forms || stops_all) return;
  if (HealthyVoters() < replicas) {
    Violate("a member was restarted while another one was missing", spot.name);
  }
  for (const MemberState& other : state) {
    if (!IsMember(other) || other.learner || &other == &spot || other.pod.created == 0) continue;
    if (other.pod.ready_since == 0 && state.now - other.pod.created < 60) {
      Violate("a member was restarted before the one before it was ready", spot.name);
    }
  }
}

// act/ reads the claim again before it stops a member that stays.
template <>
bool Model::Act(const plan::DeletePod& step, bool fresh) {
  MemberState* spot = Find(symbols_.NameOf(step.pod));
  if (spot == nullptr || spot->pod.created == 0) return false;
  if (UidText('p', spot->name, spot->pod.uid) != step.uid || Refuses(step)) return false;
  if (fresh) JudgeStop(*spot);
  const bool leaves =
      spot->record.created == 0 || spot->record.left != 0 || variant().cluster.meta.deleted;
  if (!leaves && spot->volume.terminating && spot->volume.owner != 0) return false;
  if (IsUpdate(step) && spot->record.created != 0) {
    if (fresh) JudgeUpdate(*spot);
    const bool is_late = !fresh && state.late != 0;
    const PodRecipe recipe =
        symbols_.RecipeOf(is_late ? symbols_.StepOf(state.late).variant : state.variant, "");
    spot->record.pod_parts = recipe.parts;
    if (state.gate.judged) spot->admitted = recipe.revision;
  } else if (fresh && !leaves && spot->pod.start == static_cast<int>(plan::Start::kExisting)) {
    JudgeDisruption(*spot, kVolumesApproved);
  }
  spot->pod.terminating = true;
  spot->pod.running = false;
  spot->pod.ready_since = 0;
  return true;
}

template <>
bool Model::Act(const LabelPod& step, bool) {
  MemberState* spot = Find(symbols_.NameOf(step.pod));
  if (spot == nullptr || spot->pod.created == 0) return false;
  if (UidText('p', spot->name, spot->pod.uid) != step.uid) return false;
  spot->pod.role = step.role == "voter" ? kVoter : kLearner;
  return true;
}

// act/ reads the slot again before it adds: one that leaves, or that was added once, is not added.
// A repeat finds the address in the list.
template <>
bool Model::Act(const MemberAdd& step, bool fresh) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || spot->record.created == 0 || spot->record.left != 0) return false;
  if (IsMember(*spot) || spot->record.member != 0) return false;
  if (!HasQuorum() || HealthyVoters() < Members()) return false;
  const bool learner = std::ranges::any_of(
      state, [&](const MemberState& other) { return IsMember(other) && other.learner; });
  if (learner) {
    if (fresh) Violate("a second learner was added", spot->name);
    return false;
  }
  spot->member = state.formed;
  spot->learner = true;
  spot->started = false;
  spot->encrypted = step.peer_url == symbols_.UrlOf(spot->name, true);
  return true;
}

template <>
bool Model::Act(const MemberRemove& step, bool fresh) {
  const auto found = std::ranges::find_if(state, [&](const MemberState& spot) {
    return IsMember(spot) && IdOf(spot.member, spot.name) == step.id;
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
  for (MemberState& spot : state) {
    if (!IsMember(spot) || IdOf(spot.member, spot.name) != step.id || !HasQuorum()) continue;
    if (!IsUp(spot) || spot.volume.lag > kClose) return false;
    spot.learner = false;
    return true;
  }
  return false;
}

// act/ reads the cluster again: the peer URL must still be the desired one.
template <>
bool Model::Act(const MemberUpdate& step, bool) {
  MemberState* spot = Find(symbols_.NameOf(step.slot));
  if (spot == nullptr || spot->record.created == 0 || spot->record.left != 0) return false;
  if (!HasQuorum() || !IsMember(*spot) || IdOf(spot->member, spot->name) != step.id) return false;
  if (step.peer_url != symbols_.UrlOf(spot->name, variant().speaks_tls)) return false;
  spot->encrypted = variant().speaks_tls;
  return true;
}

template <>
bool Model::Act(const SetEncryption& step, bool) {
  const auto record = [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationEncryption)] =
        model::FormatEncryptionRecord(step.phase, step.since);
  };
  state.former_client = 0;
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
  Violate("a store was defragmented that gives its space back by itself",
          symbols_.NameOf(step.slot));
  return false;
}

template <>
bool Model::Act(const AllowDowngrade&, bool) {
  Violate("a version was taken back that nobody had asked for", 0);
  return false;
}

template <>
bool Model::Act(const MoveLeader& step, bool) {
  for (const MemberState& spot : state) {
    const bool meant = IsMember(spot) && IdOf(spot.member, spot.name) == step.to_id;
    if (meant && IsUp(spot) && !spot.learner) state.leader = spot.name;
  }
  return true;
}

template <>
bool Model::Act(const CompactHistory& step, bool) {
  if (!HasQuorum()) return false;
  if (step.revision > static_cast<std::int64_t>(state.revision)) {
    Violate("a revision to come was compacted", 0);
  }
  state.store_full = state.store_full && state.keys_fill_it;
  state.compacted = state.now;  // as the status library writes it
  return true;
}

template <>
bool Model::Act(const DisarmSpaceAlarm&, bool fresh) {
  if (!HasQuorum()) return false;
  if (fresh && state.store_full) Violate("writes were allowed into a full store", 0);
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
  const bool left = std::ranges::any_of(state, [](const MemberState& spot) {
    return spot.pod.created != 0 || spot.record.created != 0;
  });
  api::EtcdCluster before = variant().cluster;
  before.status.cluster_id = state.told == 0 ? "" : ToHex(IdOf(state.told).value);
  const auto changes = model::BeginIncarnation(before, step.restore);
  if (left || !changes.ok()) return false;
  Edit(kBeginAnewEdit + state.told, [&](api::EtcdCluster& cluster) {
    for (const auto& [key, value] : *changes) {
      if (value) cluster.meta.annotations[key] = *value;
      if (!value) cluster.meta.annotations.erase(key);
    }
    cluster.meta.annotations.erase(std::string(model::kAnnotationUndoRecovery));
  });
  state.full_since = state.compacted = state.disarmed = 0;
  state.full_revision = 0;
  return true;
}

// act/ writes it only to the exact object that the step was planned on.
template <>
bool Model::Act(const RecordFormerMembers& step, bool fresh) {
  const bool runs =
      std::ranges::any_of(state, [](const MemberState& spot) { return spot.pod.created != 0; });
  if (!fresh || (step.takes_over && runs)) return false;
  api::EtcdCluster cluster = variant().cluster;
  api::Labels& annotations = cluster.meta.annotations;
  annotations[std::string(model::kAnnotationFormerMembers)] =
      model::RecordOfFormerMembers(step.record);
  if (step.takes_over) {
    annotations.erase(std::string(model::kAnnotationUndoRecovery));
    annotations.erase(std::string(api::kAnnotationRecover));
  }
  state.variant = symbols_.Put(cluster);
  return true;
}

template <>
bool Model::Act(const EndRecovery&, bool) {
  const std::string key(api::kAnnotationRecover);
  if (!variant().cluster.meta.annotations.contains(key)) return false;
  Edit(kEndRecoveryEdit, [&](api::EtcdCluster& cluster) { cluster.meta.annotations.erase(key); });
  return true;
}

template <>
bool Model::Act(const RecordIdentity&, bool) {
  return std::exchange(state.recreated, false);
}

template <>
bool Model::Act(const AddFinalizer&, bool) {
  return state.finalizer = true;
}

template <>
bool Model::Act(const RemoveFinalizer&, bool) {
  for (const MemberState& spot : state) {
    if (spot.pod.created != 0) Violate("the finalizer was removed while a pod runs", spot.name);
  }
  state.finalizer = false;
  return true;
}

// A user's restore may come first; its order is then kept.
template <>
bool Model::Act(const StartRestore& step, bool) {
  if (!variant().returns) Order(api::RestoreSpec{.backup_ref = api::LocalRef{step.backup}});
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
  return std::visit([&](const auto& one) { return Act(one, fresh); }, step);
}

bool Model::Refuses(const Step& step) const {
  const auto* stop = std::get_if<plan::DeletePod>(&step);
  return state.refuses && (std::holds_alternative<CreatePod>(step) || (stop && stop->successor));
}

}  // namespace quorate::op::plan
