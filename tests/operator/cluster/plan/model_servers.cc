// The servers of a Model: how they start, bootstrap a cluster, force a new one, and replicate.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <string>
#include <utility>

#include "operator/cluster/plan/view.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

std::uint8_t PlaceOf(const MemberState& spot, bool is_member) {
  if (!is_member) return 0;
  return static_cast<std::uint8_t>(kListed | (spot.learner ? kAsLearner : 0) |
                                   (spot.started ? kHadStarted : 0) |
                                   (spot.encrypted ? kWasEncrypted : 0));
}

}  // namespace

// What a server does when its container starts.
void Model::Start(MemberState& spot) {
  PodState& pod = spot.pod;
  VolumeState& volume = spot.volume;
  pod.ready_since = 0;
  const auto fail = [&](std::uint8_t code) {
    pod.running = false;
    pod.restarts = pod.restarts == 0 ? 1 : kManyRestarts;
    pod.exit = code;
  };
  if (state.broken != 0 && pod.revision == state.broken) return fail(14);
  if (volume.resize_pending_since != 0) volume.present = volume.asked;
  volume.resize_pending_since = 0;
  if (volume.data != 0) {
    if (volume.corrupt) return fail(11);
    if (pod.expects != 0 && pod.expects != volume.data) return fail(12);
    if (volume.data != state.formed && pod.expects != volume.data) return fail(12);
    if (volume.data != state.formed) {
      SwitchTo(volume.data);
      std::swap(state.revision, state.former_revision);
    }
    if (volume.era != kPresent && !ChangePlaces(spot)) return fail(10);
    if (pod.start == static_cast<std::uint8_t>(plan::Start::kRecover)) StartAlone(spot);
    if (!IsMember(spot)) return fail(10);
    pod.running = true;
    pod.initial_cluster = 0;
    return;
  }
  if (pod.start != static_cast<std::uint8_t>(plan::Start::kExisting)) {
    if (state.backup_damaged && symbols_.IncarnationOf(pod.forms).source) return fail(1);
    Form(spot);
    pod.running = true;
    return;
  }
  if (!IsMember(spot) || !HasQuorum()) return fail(1);
  if (spot.started) return fail(15);
  if (symbols_.AddressesIn(pod.initial_cluster) != ListedAddresses()) return fail(1);
  spot.started = true;
  volume.data = state.formed;
  volume.lag = kEmptyLog;
  pod.running = true;
  pod.initial_cluster = 0;
}

void Model::Form(MemberState& spot) {
  const model::Incarnation& incarnation = symbols_.IncarnationOf(spot.pod.forms);
  if (state.formed != 0 && HasQuorum()) Violate("a second cluster was formed", spot.name);
  if (state.formed != 0 && variant().recorded != 0) {
    Violate("a cluster was formed although its id was on record", spot.name);
  }
  const bool has_data = std::ranges::any_of(state, [&](const MemberState& other) {
    return other.volume.owner != 0 && other.volume.data == state.formed;
  });
  if (has_data && !IsPast(state.formed)) {
    Violate("a cluster was formed beside newer data, and nobody had asked for that", spot.name);
  }
  if (NumberOfRestore(incarnation.restore) > state.returns) {
    Violate("nobody had approved this return", spot.name);
  }
  if (incarnation.restore != variant().desired.incarnation.restore) {
    Violate("a cluster was formed too late", spot.name);
  }
  SwitchTo(++state.formations);
  state.former_revision = state.revision;
  if (incarnation.source) {
    state.revision = static_cast<std::uint64_t>(incarnation.floor) + 3;
    if (state.revision <= state.newest_revision) {
      Violate("restored data has revisions that clients know", spot.name);
    }
    state.newest_revision = state.revision;
  }
  spot.member = state.formed;
  spot.learner = false;
  spot.started = true;
  spot.encrypted = symbols_.AddressesIn(spot.pod.initial_cluster).encrypted != 0;
  spot.volume.data = state.formed;
  spot.volume.lag = 0;
  spot.volume.corrupt = false;
  spot.pod.initial_cluster = 0;
}

void Model::SwitchTo(Formation formation) {
  for (const MemberState& spot : state) {
    const bool other = spot.pod.running && spot.volume.data != 0 && spot.volume.data != formation;
    if (other) Violate("two clusters ran at once", spot.name);
  }
  state.formed = formation;
  state.leader = 0;
  state.lost = 0;
}

// --force-new-cluster: the member keeps its data and is the only one from now on.
void Model::StartAlone(MemberState& alone) {
  int whole = 0;
  for (MemberState& spot : state) {
    if (!IsMember(spot)) continue;
    const VolumeState& volume = spot.volume;
    const bool has_data = volume.data == state.formed && volume.data != 0 && !volume.corrupt &&
                          !spot.learner && !volume.away && !volume.given_up &&
                          volume.era == kPresent;
    if (has_data) ++whole;
    if (&spot == &alone) continue;
    if (spot.pod.created != 0) Violate("a member started alone beside another one", spot.name);
    if (has_data && volume.lag < alone.volume.lag) {
      Violate("a member started alone, although another one has newer data", spot.name);
    }
  }
  const int voters = Voters();
  if (voters > 1 && whole >= View::Quorum(voters)) {
    Violate("a member started alone, although the quorum could have come back", alone.name);
  }
  if (voters > 1 && !variant().may_recover) {
    Violate("a member started alone, and nobody had agreed", alone.name);
  }
  LeaveBehind(alone);
  for (MemberState& spot : state) {
    if (IsMember(spot) && &spot != &alone) Unlist(spot);
  }
  alone.member = state.formed;
  alone.learner = false;
  alone.started = true;
  alone.volume.lag = 0;
  state.leader = alone.name;
  state.lost = 0;
}

// A member starts alone. The other listed members are left behind with their volumes.
void Model::LeaveBehind(const MemberState& alone) {
  if (Members() <= 1) return;
  for (MemberState& spot : state) {
    spot.then = PlaceOf(spot, IsMember(spot));
    if (spot.volume.uid == 0) continue;
    if (spot.volume.era != kPresent) spot.volume.era = kForgotten;
    if (IsMember(spot) && &spot != &alone) spot.volume.era = kLeftBehind;
  }
}

// A server starts with data that was left behind, and has the member list from that time.
bool Model::ChangePlaces(const MemberState& starting) {
  const std::string uid = UidText('v', starting.name, starting.volume.uid);
  if (starting.volume.era == kForgotten || variant().desired.former.Has(uid)) {
    Violate("a member was started on a volume that was left behind", starting.name);
    return false;
  }
  for (const MemberState& spot : state) {
    const bool other = spot.pod.running && spot.volume.data != 0 && spot.volume.era == kPresent;
    if (other) Violate("two states of one cluster ran at once", spot.name);
  }
  for (MemberState& spot : state) {
    const std::uint8_t now = PlaceOf(spot, IsMember(spot));
    if (spot.volume.era == kLeftBehind) {
      spot.volume.era = kPresent;
      spot.volume.given_up = false;
    } else if (IsMember(spot) && spot.volume.uid != 0) {
      spot.volume.era = kLeftBehind;
    }
    Unlist(spot);
    if ((spot.then & kListed) != 0) {
      spot.member = state.formed;
      spot.learner = (spot.then & kAsLearner) != 0;
      spot.started = (spot.then & kHadStarted) != 0;
      spot.encrypted = (spot.then & kWasEncrypted) != 0;
    }
    spot.then = now;
  }
  state.leader = 0;
  state.lost = 0;
  return true;
}

// New entries are committed. A member that is down keeps its rank behind the others.
bool Model::Replicate() {
  if (!HasQuorum()) return false;
  const Name led_by = state.leader;
  if (Leader() == nullptr) {
    const MemberState* best = nullptr;
    for (const MemberState& spot : state) {
      if (!IsMember(spot) || spot.learner || !IsUp(spot)) continue;
      if (best == nullptr || spot.volume.lag < best->volume.lag) best = &spot;
    }
    if (best->volume.lag > 0 && !state.majority_lost) {
      Violate("a leader was elected without committed entries", best->name);
    }
    state.leader = best->name;
  }
  std::uint32_t ranks = 0;  // a bit for each lag of those that are down
  for (const MemberState& spot : state) {
    if (spot.volume.era != kPresent || !IsMember(spot) || IsUp(spot)) continue;
    ranks |= 1U << spot.volume.lag;
  }
  bool changed = state.leader != led_by;
  bool all_up = true;
  for (MemberState& spot : state) {
    if (!IsMember(spot)) continue;
    all_up = all_up && IsUp(spot);
    if (spot.volume.data == 0 || spot.volume.era != kPresent) continue;
    const auto fewer =
        static_cast<std::uint8_t>(std::popcount(ranks & ((1U << spot.volume.lag) - 1U)) + 1);
    std::uint8_t lag = spot.volume.lag == kEmptyLog ? kEmptyLog : fewer;
    if (IsUp(spot)) lag = 0;
    changed = changed || lag != spot.volume.lag;
    spot.volume.lag = lag;
  }
  if (all_up && state.lost != 0) {
    state.lost = 0;
    changed = true;
  }
  if (!canonical) state.newest_revision = std::max(state.newest_revision, ++state.revision);
  return changed;
}

}  // namespace quorate::op::plan
