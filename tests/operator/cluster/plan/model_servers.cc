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

std::uint8_t PlaceOf(const MemberState& member, bool is_member) {
  if (!is_member) return 0;
  return static_cast<std::uint8_t>(kListed | (member.learner ? kAsLearner : 0) |
                                   (member.started ? kHadStarted : 0) |
                                   (member.encrypted ? kWasEncrypted : 0));
}

}  // namespace

// What a server does when its container starts.
void Model::Start(MemberState& member) {
  PodState& pod = member.pod;
  VolumeState& volume = member.volume;
  pod.ready_since = 0;
  const auto fail = [&](std::uint8_t code) {
    pod.running = false;
    pod.restarts = pod.restarts == 0 ? 1 : kManyRestarts;
    pod.exit = code;
  };
  if (pod.start == static_cast<std::uint8_t>(plan::Start::kRestore)) {
    const bool is_empty = volume.data == 0 && !volume.filled;
    if (is_empty && state.backup_damaged && symbols_.LastRestoreOf(pod.forms).source)
      return fail(1);
    volume.filled = volume.data == 0;
    pod.has_restored = true;
    return;
  }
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
    if (volume.era != kPresent && !SwapMemberSets(member)) return fail(10);
    if (pod.start == static_cast<std::uint8_t>(plan::Start::kRecover)) StartAlone(member);
    if (!IsMember(member)) return fail(10);
    pod.running = true;
    pod.initial_cluster = 0;
    return;
  }
  // Restored data has a cluster ID that depends on its restore. After an undo, that is not the
  // expected one. A repetition of the same restore could match it, so Form must see that case.
  const model::LastRestore& forms = symbols_.LastRestoreOf(pod.forms);
  const bool is_undo = !forms.restore.empty() && !forms.source;
  if (volume.filled && pod.expects != 0 && is_undo) return fail(12);
  if (std::exchange(volume.filled, false) ||
      pod.start != static_cast<std::uint8_t>(plan::Start::kExisting)) {
    Form(member);
    pod.running = true;
    return;
  }
  // Any running member returns its member list, also without a quorum.
  const bool peer_is_up =
      std::ranges::any_of(state, [&](const MemberState& other) { return IsUp(other); });
  if (!IsMember(member) || !peer_is_up) return fail(1);
  if (member.started) return fail(11);
  if (!HasQuorum()) return fail(1);
  if (symbols_.AddressesIn(pod.initial_cluster) != ListedAddresses()) return fail(1);
  member.started = true;
  volume.data = state.formed;
  volume.lag = kEmptyLog;
  pod.running = true;
  pod.initial_cluster = 0;
}

void Model::Form(MemberState& member) {
  const model::LastRestore& last_restore = symbols_.LastRestoreOf(member.pod.forms);
  if (state.formed != 0 && HasQuorum()) Violate("a second cluster was formed", member.name);
  if (state.formed != 0 && variant().recorded != 0) {
    Violate("a cluster was formed although its id was on record", member.name);
  }
  const bool has_data = std::ranges::any_of(state, [&](const MemberState& other) {
    return other.volume.owner != 0 && (state.reapplied || other.volume.data == state.formed);
  });
  const bool is_declined = HasChosen(api::ChoiceAction::kRestore) ||
                           (spec().bootstrap && spec().bootstrap->adopt == false);
  if (has_data && !IsPast(state.formed) && !is_declined) {
    Violate("a cluster was formed beside newer data, and nobody had asked for that", member.name);
  }
  if (NumberOfRestore(last_restore.restore) > state.restores) {
    Violate("a restore ran without approval", member.name);
  }
  if (last_restore.restore != variant().desired.history.last_restore.restore) {
    Violate("a cluster was formed too late", member.name);
  }
  SwitchTo(++state.formations);
  state.former_revision = state.revision;
  if (last_restore.source) {
    state.revision = static_cast<std::uint64_t>(last_restore.floor) + 3;
    if (state.revision <= state.newest_revision) {
      Violate("restored data reuses revisions that clients have seen", member.name);
    }
    state.newest_revision = state.revision;
  }
  member.member_of = state.formed;
  member.learner = false;
  member.started = true;
  member.encrypted = symbols_.AddressesIn(member.pod.initial_cluster).encrypted != 0;
  member.volume.data = state.formed;
  member.volume.lag = 0;
  member.volume.corrupt = false;
  member.pod.initial_cluster = 0;
}

void Model::SwitchTo(Formation formation) {
  for (const MemberState& member : state) {
    const bool other =
        member.pod.running && member.volume.data != 0 && member.volume.data != formation;
    if (other) Violate("two clusters ran at once", member.name);
  }
  state.formed = formation;
  state.leader = 0;
  state.lost = 0;
}

// --force-new-cluster: the member keeps its data and is the only one from now on.
void Model::StartAlone(MemberState& alone) {
  int whole = 0;
  for (MemberState& member : state) {
    if (!IsMember(member)) continue;
    const VolumeState& volume = member.volume;
    const bool has_data = volume.data == state.formed && volume.data != 0 && !volume.corrupt &&
                          !member.learner && !volume.away && !volume.given_up &&
                          volume.era == kPresent;
    if (has_data) ++whole;
    if (&member == &alone) continue;
    if (member.pod.created != 0) Violate("a member started alone beside another one", member.name);
    if (has_data && volume.lag < alone.volume.lag) {
      Violate("a member started alone, although another one has newer data", member.name);
    }
  }
  const int voters = Voters();
  if (voters > 1 && whole >= View::Quorum(voters)) {
    Violate("a member started alone, although the quorum could have come back", alone.name);
  }
  if (voters > 1 && !MayRecover()) {
    Violate("a member started alone without approval", alone.name);
  }
  LeaveBehind(alone);
  for (MemberState& member : state) {
    if (IsMember(member) && &member != &alone) Unlist(member);
  }
  alone.member_of = state.formed;
  alone.learner = false;
  alone.started = true;
  alone.volume.lag = 0;
  state.leader = alone.name;
  state.lost = 0;
}

// A member starts alone. The other listed members are left behind with their volumes.
void Model::LeaveBehind(const MemberState& alone) {
  if (Members() <= 1) return;
  for (MemberState& member : state) {
    member.then = PlaceOf(member, IsMember(member));
    if (member.volume.uid == 0) continue;
    if (member.volume.era != kPresent) member.volume.era = kForgotten;
    if (IsMember(member) && &member != &alone) member.volume.era = kLeftBehind;
  }
}

// A server starts with data that was left behind, and has the member list from that time.
bool Model::SwapMemberSets(const MemberState& starting) {
  const std::string uid = UidText('v', starting.name, starting.volume.uid);
  if (starting.volume.era == kForgotten || variant().desired.history.old_members.Has(uid)) {
    Violate("a member was started on a volume that was left behind", starting.name);
    return false;
  }
  for (const MemberState& member : state) {
    const bool other =
        member.pod.running && member.volume.data != 0 && member.volume.era == kPresent;
    if (other) Violate("two states of one cluster ran at once", member.name);
  }
  for (MemberState& member : state) {
    const std::uint8_t now = PlaceOf(member, IsMember(member));
    if (member.volume.era == kLeftBehind) {
      member.volume.era = kPresent;
      member.volume.given_up = false;
    } else if (IsMember(member) && member.volume.uid != 0) {
      member.volume.era = kLeftBehind;
    }
    Unlist(member);
    if ((member.then & kListed) != 0) {
      member.member_of = state.formed;
      member.learner = (member.then & kAsLearner) != 0;
      member.started = (member.then & kHadStarted) != 0;
      member.encrypted = (member.then & kWasEncrypted) != 0;
    }
    member.then = now;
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
    for (const MemberState& member : state) {
      if (!IsMember(member) || member.learner || !IsUp(member)) continue;
      if (best == nullptr || member.volume.lag < best->volume.lag) best = &member;
    }
    if (best->volume.lag > 0 && !state.majority_lost) {
      Violate("a leader was elected without committed entries", best->name);
    }
    state.leader = best->name;
  }
  std::uint32_t ranks = 0;  // a bit for each lag of those that are down
  for (const MemberState& member : state) {
    if (member.volume.era != kPresent || !IsMember(member) || IsUp(member)) continue;
    ranks |= 1U << member.volume.lag;
  }
  bool changed = state.leader != led_by;
  bool all_up = true;
  const bool closed = IsClosed();
  for (MemberState& member : state) {
    if (!IsMember(member)) continue;
    all_up = all_up && IsUp(member);
    if (member.volume.data == 0 || member.volume.era != kPresent) continue;
    const auto fewer =
        static_cast<std::uint8_t>(std::popcount(ranks & ((1U << member.volume.lag) - 1U)) + 1);
    std::uint8_t lag = member.volume.lag == kEmptyLog ? kEmptyLog : fewer;
    if (IsUp(member)) lag = 0;
    if (IsUp(member)) member.volume.closed = closed;
    changed = changed || lag != member.volume.lag;
    member.volume.lag = lag;
  }
  if (all_up && state.lost != 0) {
    state.lost = 0;
    changed = true;
  }
  const bool is_written = !canonical && !state.space_alarm && !closed;
  if (is_written) state.newest_revision = std::max(state.newest_revision, ++state.revision);
  return changed;
}

}  // namespace quorate::op::plan
