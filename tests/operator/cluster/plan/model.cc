// The objects of a Model: its members, queries about them, and what Kubernetes does with pods and
// volumes by itself. Its servers are in model_servers.cc.
#include "tests/operator/cluster/plan/model.h"

#include <algorithm>
#include <array>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/view.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

constexpr std::int64_t kEpoch = 1'700'000'000;
constexpr std::uint32_t kPreferredEdit =
    0x10000;  // key of a change (SymbolTable::Edited), and its age

bool IsEmpty(const MemberState& member) {
  return member.pod.created == 0 && member.record.created == 0 && member.volume.uid == 0;
}

}  // namespace

Time Model::TimeOf(ModelTime model_time) {
  return Time(std::chrono::seconds(kEpoch + model_time));
}

ModelTime Model::ModelTimeOf(Time time) {
  return static_cast<ModelTime>(time.time_since_epoch().count() - kEpoch);
}

ClusterId IdOf(Formation formation) {
  return ClusterId{formation};
}

MemberId IdOf(Formation formation, Name name) {
  return MemberId{formation == 0 ? 0 : std::uint64_t{formation} * 256 + name};
}

Formation FormationOf(ClusterId id) {
  return static_cast<Formation>(id.value);
}

Formation FormationOf(MemberId id) {
  return static_cast<Formation>(id.value / 256);
}

void Model::Edit(std::uint32_t key, const std::function<void(api::EtcdCluster&)>& change) {
  state.variant = symbols_.Edited(state.variant, key, change);
}

// ---- members

const MemberState* Model::Find(Name name) const {
  for (const MemberState& member : state) {
    if (member.name == name) return &member;
  }
  return nullptr;
}

MemberState* Model::Find(Name name) {
  return const_cast<MemberState*>(std::as_const(*this).Find(name));
}

MemberState& Model::Insert(Name name) {
  if (MemberState* known = Find(name)) return *known;
  CHECK(state.member_count < kMaxMembers);
  MemberState* at = std::ranges::find_if(
      state, [&](const MemberState& member) { return symbols_.IsBefore(name, member.name); });
  std::move_backward(at, state.end(), state.end() + 1);
  ++state.member_count;
  *at = MemberState{};
  at->name = name;
  return *at;
}

// The members of a replaced cluster are kept while its data exists, because an undo can bring it
// back. So are the members that a recovery left behind.
void Model::Tidy() {
  const bool may_return = std::ranges::any_of(state, [](const MemberState& member) {
    return member.volume.uid != 0 && member.volume.era == kLeftBehind;
  });
  for (MemberState& member : state) {
    if (!may_return) member.then = 0;
  }
  const auto serves_again = [&](Formation formation) {
    return formation == state.formed || std::ranges::any_of(state, [&](const MemberState& member) {
             return member.volume.data == formation;
           });
  };
  const auto is_over = [&](const MemberState& member) {
    return IsEmpty(member) && member.then == 0 &&
           (member.member_of == 0 || !serves_again(member.member_of));
  };
  for (std::size_t i = state.member_count; i > 0; --i) {
    MemberState* member = state.members.data() + i - 1;
    if (!is_over(*member)) continue;
    std::move(member + 1, state.end(), member);
    --state.member_count;
  }
}

std::uint16_t Model::FreshUid(const MemberState& member, std::uint16_t taken) {
  if (!canonical) return ++serial_;
  const LateStep& late = symbols_.StepOf(state.late);
  const bool is_meant = (late.names >> member.name & 1U) != 0;
  std::uint16_t uid = 1;
  const auto is_on_record = [&] {
    return variant().desired.history.old_members.Has(UidText('v', member.name, uid));
  };
  while (uid == taken || (is_meant && uid == late.uid) || is_on_record()) ++uid;
  return uid;
}

void Model::Violate(const char* what, Name who) {
  violations.push_back(std::string(what) + ": " + symbols_.TextOf(who));
}

// ---- queries

bool Model::IsSilent(const PodState& pod) const {
  return pod.silent || (pod.node != 0 && state.nodes[pod.node - 1U].silent_since != 0);
}

bool Model::IsUp(const MemberState& member) const {
  return member.pod.running && !IsSilent(member.pod);
}

int Model::Voters() const {
  return static_cast<int>(std::ranges::count_if(
      state, [&](const MemberState& member) { return IsMember(member) && !member.learner; }));
}

int Model::Members() const {
  return static_cast<int>(
      std::ranges::count_if(state, [&](const MemberState& member) { return IsMember(member); }));
}

int Model::HealthyVoters() const {
  return static_cast<int>(std::ranges::count_if(state, [&](const MemberState& member) {
    return IsMember(member) && !member.learner && IsUp(member);
  }));
}

bool Model::HasQuorum() const {
  const int voters = Voters();
  return voters > 0 && HealthyVoters() >= View::Quorum(voters);
}

bool Model::HasDesiredSize() const {
  return HealthyVoters() == spec().replicas && Members() == spec().replicas;
}

bool Model::IsBeingReplaced() const {
  return variant().restore_pending || IsPast(state.formed);
}

bool Model::IsPast(Formation formation) const {
  return formation != 0 && (variant().past >> (formation % 64U) & 1U) != 0;
}

Formation Model::Recorded() const {
  const Formation latched = variant().recorded;
  if (latched != 0 && !IsPast(latched)) return latched;
  return IsPast(state.status_id) ? Formation{0} : state.status_id;
}

bool Model::IsDoomed(Name name) const {
  const MemberState* member = Find(name);
  return member != nullptr && member->volume.terminating;
}

const MemberState* Model::Leader() const {
  if (!HasQuorum()) return nullptr;
  const MemberState* leader = Find(state.leader);
  const bool leads = leader != nullptr && IsMember(*leader) && !leader->learner && IsUp(*leader);
  return leads ? leader : nullptr;
}

Addresses Model::ListedAddresses() const {
  Addresses addresses;
  for (const MemberState& member : state) {
    if (!IsMember(member)) continue;
    addresses.names |= std::uint64_t{1} << member.name;
    if (member.encrypted) addresses.encrypted |= std::uint64_t{1} << member.name;
  }
  return addresses;
}

void Model::Unlist(MemberState& member) {
  member.member_of = 0;
  member.learner = false;
  member.started = false;
  member.encrypted = false;
}

bool Model::Answers(const MemberState& member) const {
  return IsUp(member) && symbols_.Accepts(member.pod.revision, variant().speaks_tls);
}

bool Model::IsListKnown() const {
  return HasQuorum() && std::ranges::any_of(state, [&](const MemberState& member) {
           return IsMember(member) && !member.learner && Answers(member);
         });
}

bool Model::IsSwitched() const {
  const Variant& present = variant();
  return present.is_switched && std::ranges::all_of(state, [&](const MemberState& member) {
           if (!IsMember(member)) return true;
           const auto accepts_as_asked = [&](bool tls) {
             return symbols_.Accepts(member.pod.revision, tls) ==
                    symbols_.Accepts(present.revision, tls);
           };
           return member.encrypted == present.speaks_tls && accepts_as_asked(false) &&
                  accepts_as_asked(true);
         });
}

// The pod that bootstraps a cluster serves no clients yet, and is recreated.
void Model::CheckEncryption() {
  if (variant().recorded == 0) return;
  const bool alone = Members() == 1;
  for (const MemberState& member : state) {
    if (!IsMember(member) || !IsUp(member)) continue;
    if (member.pod.start != static_cast<std::uint8_t>(plan::Start::kExisting)) continue;
    if (!alone && !symbols_.Accepts(member.pod.revision, member.encrypted)) {
      Violate("a member rejects peers that use the protocol of its peer URL", member.name);
    }
    if (!Answers(member)) {
      Violate("a member rejects the operator and new clients, which use the advertised protocol",
              member.name);
    }
  }
}

// ---- Kubernetes

// The scheduler prefers the node with the fewest members, as their anti-affinity asks.
bool Model::Place(MemberState& member) {
  std::array<int, kNodes> members{};
  int placed = 0;
  for (const MemberState& other : state) {
    if (other.pod.created == 0 || other.pod.node == 0) continue;
    ++placed;
    ++members[other.pod.node - 1U];
  }
  if (placed >= state.room || member.volume.terminating || member.volume.away) return false;
  std::size_t best = kNodes;
  for (std::size_t node = 0; node < kNodes; ++node) {
    if (state.nodes[node].cordoned || state.nodes[node].silent_since != 0) continue;
    if (best == kNodes || members[node] < members[best]) best = node;
  }
  if (best == kNodes) return false;
  member.pod.node = static_cast<std::uint8_t>(best + 1);
  member.volume.bound = true;
  return true;
}

// Evicts a pod from a drained node if the PodDisruptionBudget allows it. A pod whose PVC is being
// deleted is skipped, because the budget may not reflect that yet.
bool Model::EvictOne() {
  const auto serves = [&](const MemberState& member) {
    return member.pod.role == kVoter && IsUp(member) && member.pod.ready_since != 0;
  };
  const auto ready = std::ranges::count_if(state, serves);
  for (MemberState& member : state) {
    if (member.pod.created == 0 || member.pod.node == 0 || member.volume.terminating) continue;
    if (!state.nodes[member.pod.node - 1U].drained) continue;
    const bool guarded = member.pod.role == kVoter && state.budget > 0;
    if (guarded && ready - (serves(member) ? 1 : 0) < state.budget) continue;
    End(member);
    Tidy();
    return true;
  }
  return false;
}

bool Model::GrowVolumes() {
  bool changed = false;
  for (MemberState& member : state) {
    VolumeState& volume = member.volume;
    if (volume.asked == volume.present || volume.resize_pending_since != 0) continue;
    if (state.grows_offline) {
      volume.resize_pending_since = state.now;
    } else {
      volume.present = volume.asked;
    }
    changed = true;
  }
  return changed;
}

bool Model::IsMovable(const MemberState& member) const {
  const PodState& pod = member.pod;
  if (pod.created == 0) return false;
  if (pod.node != 0 && state.nodes[pod.node - 1U].silent_since != 0) return false;
  return pod.terminating || pod.node == 0 || (pod.running && pod.ready_since == 0) ||
         (!pod.running && member.volume.uid != 0);
}

bool Model::MovePod(MemberState& member) {
  if (!IsMovable(member)) return false;
  if (member.pod.terminating) {
    End(member);
    Tidy();
    return true;
  }
  if (member.volume.uid == 0) return false;
  if (member.pod.node == 0) return Place(member);
  if (member.pod.running) {
    member.pod.ready_since = state.now;
  } else {
    Start(member);
  }
  return true;
}

bool Model::Move(std::size_t which) {
  switch (which) {
    case kEvictMove:
      return EvictOne();
    case kGrowMove:
      return GrowVolumes();
    case kReplicateMove:
      return Replicate();
    case kTaskMove:
      return RunTask();
    default:
      return MovePod(state.members[which - kPodMoves]);
  }
}

std::string Model::DescribeMove(std::size_t which) const {
  if (which == kEvictMove) return "a pod is evicted";
  if (which == kGrowMove) return "volumes grow";
  if (which == kReplicateMove) return "members replicate";
  if (which == kTaskMove) return "the task takes its next step";
  return "the pod of " + symbols_.TextOf(state.members[which - kPodMoves].name) + " advances";
}

void Model::StepEnvironment(std::uint64_t choice) {
  EvictOne();
  GrowVolumes();
  std::array<Name, kMaxMembers> movable{};
  std::size_t count = 0;
  for (const MemberState& member : state) {
    if (IsMovable(member)) movable[count++] = member.name;
  }
  const auto pick = static_cast<std::size_t>(choice % (count + 1));
  if (pick == count) {
    Replicate();
  } else {
    MovePod(*Find(movable[pick]));
  }
}

void Model::Settle() {
  for (std::uint64_t i = 0; i < 40; ++i) StepEnvironment(i);
  Replicate();
}

void Model::PassTime(std::chrono::seconds time) {
  constexpr std::array<ModelTime, 3> kAges = {3 * 3600, 7 * 60, 0};
  const auto age = [&](ModelTime& model_time) {
    if (model_time == 0) return;
    const ModelTime old = state.now - model_time + static_cast<ModelTime>(time.count());
    model_time =
        state.now - *std::ranges::find_if(kAges, [&](ModelTime one) { return old >= one; });
  };
  for (ModelTime* model_time :
       {&state.full_since, &state.compacted, &state.disarmed, &state.plan_since,
        &state.unavailable_since, &state.quorum_lost_since}) {
    age(*model_time);
  }
  for (NodeState& node : state.nodes) age(node.silent_since);
  for (MemberState& member : state) {
    age(member.pod.created);
    age(member.pod.ready_since);
    age(member.record.created);
    age(member.record.left);
    age(member.record.unhealthy_since);
    age(member.volume.resize_pending_since);
  }
  if (state.old_protocol_client != 0) {
    ModelTime seen = state.now - (state.old_protocol_client - 1U);
    age(seen);
    state.old_protocol_client = static_cast<std::uint16_t>(state.now - seen + 1);
  }
  ModelTime preferred = variant().preferred_since;
  age(preferred);
  if (preferred == variant().preferred_since) return;
  Edit(kPreferredEdit + (state.now - preferred), [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationEncryption)] =
        model::FormatEncryptionRecord(variant().phase, TimeOf(preferred));
  });
}

// PVC protection ends with the last scheduled pod that uses the PVC.
void Model::End(MemberState& member) {
  member.pod = {};
  if (member.volume.terminating) member.volume = {};
}

std::string Model::Describe() const {
  std::string text = "cluster " + std::to_string(state.formed) + ", " +
                     std::string(api::Word(variant().phase)) + "\n";
  for (const MemberState& member : state) {
    text += "  " + symbols_.TextOf(member.name) + ":";
    if (IsMember(member)) text += member.learner ? " learner" : " voter";
    if (IsMember(member)) text += IsUp(member) ? " up" : " down";
    if (IsMember(member)) text += member.encrypted ? " at https" : " at http";
    if (member.record.created != 0) text += member.record.left != 0 ? " leaving" : " recorded";
    if (member.pod.created != 0) text += " pod on n" + std::to_string(member.pod.node);
    if (member.pod.terminating) text += " (stopping)";
    if (member.pod.exit != 0) text += " exit " + std::to_string(member.pod.exit);
    if (member.volume.uid != 0) text += " volume";
    if (member.volume.data != 0) text += " of cluster " + std::to_string(member.volume.data);
    if (member.volume.closed) text += " closed";
    if (member.volume.retained) text += " kept";
    if (member.volume.era != kPresent) text += " left behind";
    if (member.volume.away) text += " on a machine that is gone";
    if (member.volume.terminating) text += " claim-being-deleted";
    text += "\n";
  }
  return text;
}

}  // namespace quorate::op::plan
