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

bool IsEmpty(const MemberState& spot) {
  return spot.pod.created == 0 && spot.record.created == 0 && spot.volume.uid == 0;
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
  for (const MemberState& spot : state) {
    if (spot.name == name) return &spot;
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
      state, [&](const MemberState& spot) { return symbols_.IsBefore(name, spot.name); });
  std::move_backward(at, state.end(), state.end() + 1);
  ++state.member_count;
  *at = MemberState{};
  at->name = name;
  return *at;
}

// The members of a replaced cluster are kept while its data exists, because an undo can bring it
// back. So are the members that a recovery left behind.
void Model::Tidy() {
  const bool may_return = std::ranges::any_of(state, [](const MemberState& spot) {
    return spot.volume.uid != 0 && spot.volume.era == kLeftBehind;
  });
  for (MemberState& spot : state) {
    if (!may_return) spot.then = 0;
  }
  const auto serves_again = [&](Formation formation) {
    return formation == state.formed || std::ranges::any_of(state, [&](const MemberState& spot) {
             return spot.volume.data == formation;
           });
  };
  const auto is_over = [&](const MemberState& spot) {
    return IsEmpty(spot) && spot.then == 0 && (spot.member == 0 || !serves_again(spot.member));
  };
  for (std::size_t i = state.member_count; i > 0; --i) {
    MemberState* spot = state.spots.data() + i - 1;
    if (!is_over(*spot)) continue;
    std::move(spot + 1, state.end(), spot);
    --state.member_count;
  }
}

std::uint16_t Model::FreshUid(const MemberState& spot, std::uint16_t taken) {
  if (!canonical) return ++serial_;
  const LateStep& late = symbols_.StepOf(state.late);
  const bool is_meant = (late.names >> spot.name & 1U) != 0;
  std::uint16_t uid = 1;
  const auto is_on_record = [&] {
    return variant().desired.former.Has(UidText('v', spot.name, uid));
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

bool Model::IsUp(const MemberState& spot) const {
  return spot.pod.running && !IsSilent(spot.pod);
}

int Model::Voters() const {
  return static_cast<int>(std::ranges::count_if(
      state, [&](const MemberState& spot) { return IsMember(spot) && !spot.learner; }));
}

int Model::Members() const {
  return static_cast<int>(
      std::ranges::count_if(state, [&](const MemberState& spot) { return IsMember(spot); }));
}

int Model::HealthyVoters() const {
  return static_cast<int>(std::ranges::count_if(state, [&](const MemberState& spot) {
    return IsMember(spot) && !spot.learner && IsUp(spot);
  }));
}

bool Model::HasQuorum() const {
  const int voters = Voters();
  return voters > 0 && HealthyVoters() >= View::Quorum(voters);
}

bool Model::HasAsManyAsAskedFor() const {
  return HealthyVoters() == spec().replicas && Members() == spec().replicas;
}

bool Model::GivesWay() const {
  return variant().returns || IsPast(state.formed);
}

bool Model::IsPast(Formation formation) const {
  return formation != 0 && (variant().past >> (formation % 64U) & 1U) != 0;
}

Formation Model::Recorded() const {
  const Formation latched = variant().recorded;
  if (latched != 0 && !IsPast(latched)) return latched;
  return IsPast(state.told) ? Formation{0} : state.told;
}

bool Model::IsDoomed(Name name) const {
  const MemberState* spot = Find(name);
  return spot != nullptr && spot->volume.terminating;
}

const MemberState* Model::Leader() const {
  if (!HasQuorum()) return nullptr;
  const MemberState* leader = Find(state.leader);
  const bool leads = leader != nullptr && IsMember(*leader) && !leader->learner && IsUp(*leader);
  return leads ? leader : nullptr;
}

Addresses Model::ListedAddresses() const {
  Addresses addresses;
  for (const MemberState& spot : state) {
    if (!IsMember(spot)) continue;
    addresses.names |= std::uint64_t{1} << spot.name;
    if (spot.encrypted) addresses.encrypted |= std::uint64_t{1} << spot.name;
  }
  return addresses;
}

void Model::Unlist(MemberState& spot) {
  spot.member = 0;
  spot.learner = false;
  spot.started = false;
  spot.encrypted = false;
}

bool Model::Answers(const MemberState& spot) const {
  return IsUp(spot) && symbols_.Accepts(spot.pod.revision, variant().speaks_tls);
}

bool Model::IsListKnown() const {
  return HasQuorum() && std::ranges::any_of(state, [&](const MemberState& spot) {
           return IsMember(spot) && !spot.learner && Answers(spot);
         });
}

bool Model::IsSwitched() const {
  const Variant& present = variant();
  return present.is_switched && std::ranges::all_of(state, [&](const MemberState& spot) {
           if (!IsMember(spot)) return true;
           const auto accepts_as_asked = [&](bool tls) {
             return symbols_.Accepts(spot.pod.revision, tls) ==
                    symbols_.Accepts(present.revision, tls);
           };
           return spot.encrypted == present.speaks_tls && accepts_as_asked(false) &&
                  accepts_as_asked(true);
         });
}

// The pod that bootstraps a cluster serves no clients yet, and is recreated.
void Model::JudgeEncryption() {
  if (variant().recorded == 0) return;
  const bool alone = Members() == 1;
  for (const MemberState& spot : state) {
    if (!IsMember(spot) || !IsUp(spot)) continue;
    if (spot.pod.start != static_cast<std::uint8_t>(plan::Start::kExisting)) continue;
    if (!alone && !symbols_.Accepts(spot.pod.revision, spot.encrypted)) {
      Violate("a member refuses the others, who speak as its address in the member list says",
              spot.name);
    }
    if (!Answers(spot)) {
      Violate("a member refuses the operator and new clients, who speak as they are told",
              spot.name);
    }
  }
}

// ---- Kubernetes

// The scheduler prefers the node with the fewest members, as their anti-affinity asks.
bool Model::Place(MemberState& spot) {
  std::array<int, kNodes> members{};
  int placed = 0;
  for (const MemberState& other : state) {
    if (other.pod.created == 0 || other.pod.node == 0) continue;
    ++placed;
    ++members[other.pod.node - 1U];
  }
  if (placed >= state.room || spot.volume.terminating || spot.volume.away) return false;
  std::size_t best = kNodes;
  for (std::size_t node = 0; node < kNodes; ++node) {
    if (state.nodes[node].cordoned || state.nodes[node].silent_since != 0) continue;
    if (best == kNodes || members[node] < members[best]) best = node;
  }
  if (best == kNodes) return false;
  spot.pod.node = static_cast<std::uint8_t>(best + 1);
  spot.volume.bound = true;
  return true;
}

// Evicts a pod from a drained node if the PodDisruptionBudget allows it. A pod whose PVC is being
// deleted is skipped, because the budget may not reflect that yet.
bool Model::EvictOne() {
  const auto serves = [&](const MemberState& spot) {
    return spot.pod.role == kVoter && IsUp(spot) && spot.pod.ready_since != 0;
  };
  const auto ready = std::ranges::count_if(state, serves);
  for (MemberState& spot : state) {
    if (spot.pod.created == 0 || spot.pod.node == 0 || spot.volume.terminating) continue;
    if (!state.nodes[spot.pod.node - 1U].drained) continue;
    const bool guarded = spot.pod.role == kVoter && state.budget > 0;
    if (guarded && ready - (serves(spot) ? 1 : 0) < state.budget) continue;
    End(spot);
    Tidy();
    return true;
  }
  return false;
}

bool Model::GrowVolumes() {
  bool changed = false;
  for (MemberState& spot : state) {
    VolumeState& volume = spot.volume;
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

bool Model::IsMovable(const MemberState& spot) const {
  const PodState& pod = spot.pod;
  if (pod.created == 0) return false;
  if (pod.node != 0 && state.nodes[pod.node - 1U].silent_since != 0) return false;
  return pod.terminating || pod.node == 0 || (pod.running && pod.ready_since == 0) ||
         (!pod.running && spot.volume.uid != 0);
}

bool Model::MovePod(MemberState& spot) {
  if (!IsMovable(spot)) return false;
  if (spot.pod.terminating) {
    End(spot);
    Tidy();
    return true;
  }
  if (spot.volume.uid == 0) return false;
  if (spot.pod.node == 0) return Place(spot);
  if (spot.pod.running) {
    spot.pod.ready_since = state.now;
  } else {
    Start(spot);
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
      return MovePod(state.spots[which - kPodMoves]);
  }
}

std::string Model::DescribeMove(std::size_t which) const {
  if (which == kEvictMove) return "a pod is evicted";
  if (which == kGrowMove) return "volumes grow";
  if (which == kReplicateMove) return "members replicate";
  if (which == kTaskMove) return "the task takes its next step";
  return "the pod of " + symbols_.TextOf(state.spots[which - kPodMoves].name) + " goes on";
}

void Model::Breathe(std::uint64_t choice) {
  EvictOne();
  GrowVolumes();
  std::array<Name, kMaxMembers> movable{};
  std::size_t count = 0;
  for (const MemberState& spot : state) {
    if (IsMovable(spot)) movable[count++] = spot.name;
  }
  const auto pick = static_cast<std::size_t>(choice % (count + 1));
  if (pick == count) {
    Replicate();
  } else {
    MovePod(*Find(movable[pick]));
  }
}

void Model::Settle() {
  for (std::uint64_t i = 0; i < 40; ++i) Breathe(i);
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
       {&state.full_since, &state.compacted, &state.disarmed, &state.plan_since}) {
    age(*model_time);
  }
  for (NodeState& node : state.nodes) age(node.silent_since);
  for (MemberState& spot : state) {
    age(spot.pod.created);
    age(spot.pod.ready_since);
    age(spot.record.created);
    age(spot.record.left);
    age(spot.record.unhealthy_since);
    age(spot.volume.resize_pending_since);
  }
  if (state.former_client != 0) {
    ModelTime seen = state.now - (state.former_client - 1U);
    age(seen);
    state.former_client = static_cast<std::uint16_t>(state.now - seen + 1);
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
void Model::End(MemberState& spot) {
  spot.pod = {};
  if (spot.volume.terminating) spot.volume = {};
}

std::string Model::Describe() const {
  std::string text = "cluster " + std::to_string(state.formed) + ", " +
                     std::string(api::Word(variant().phase)) + "\n";
  for (const MemberState& spot : state) {
    text += "  " + symbols_.TextOf(spot.name) + ":";
    if (IsMember(spot)) text += spot.learner ? " learner" : " voter";
    if (IsMember(spot)) text += IsUp(spot) ? " up" : " down";
    if (IsMember(spot)) text += spot.encrypted ? " at https" : " at http";
    if (spot.record.created != 0) text += spot.record.left != 0 ? " leaving" : " recorded";
    if (spot.pod.created != 0) text += " pod on n" + std::to_string(spot.pod.node);
    if (spot.pod.terminating) text += " (stopping)";
    if (spot.pod.exit != 0) text += " exit " + std::to_string(spot.pod.exit);
    if (spot.volume.uid != 0) text += " volume";
    if (spot.volume.data != 0) text += " of cluster " + std::to_string(spot.volume.data);
    if (spot.volume.retained) text += " kept";
    if (spot.volume.era != kPresent) text += " left behind";
    if (spot.volume.away) text += " on a machine that is gone";
    if (spot.volume.terminating) text += " claim-being-deleted";
    text += "\n";
  }
  return text;
}

}  // namespace quorate::op::plan
