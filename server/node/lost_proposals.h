// LostProposals: finds forwarded proposals that never reached the leader's log.
//
// A follower forwards each proposal only once. If the leader fails or hands over, or the connection
// to it ends, the proposal may be lost, and its client would wait for the timeout. There are two
// ways to answer the client earlier:
//
// 1. The leader's process has ended. Then a proposal that it had received is applied before the
//    first entry of the next term or, almost always, never. So once an entry of a later term is
//    applied, the clients that still wait are told that the outcome is unknown.
// 2. The connection to the leader ended, or another member leads. This member asks the current
//    leader for a read index. The answer may overtake appends, which use another stream. But by
//    the next tick, this member's log has every proposal that the leader had received. If a
//    proposal still waits when that log is applied, it never arrived.
//
// Proposals are named by their number among the forwarded ones (Proposer::forwarded).
//
// Thread: the raft+apply loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"

namespace quorate::server::node {

class LostProposals {
 public:
  using Instant = io::Clock::Instant;

  explicit LostProposals(std::chrono::nanoseconds election_timeout)
      : election_timeout_(election_timeout) {}

  // The leader's process has ended; proposals up to `forwarded` were sent to it.
  void NoteLeaderEnded(Term term, std::uint64_t forwarded);
  // An entry of this term was applied. If that shows that proposals are lost, returns the last of
  // them: all up to it that still wait are lost.
  std::optional<std::uint64_t> TakeLost(Term applied);

  // The connection to the leader ended.
  void NoteDisconnected(std::uint64_t forwarded) { doubtful_ = forwarded; }
  // Records the current leader, or 0 for none. Returns true if it differs from the last known
  // leader.
  bool NoteLeader(MemberId leader, Instant now, std::uint64_t forwarded);
  // Returns a number when the proposals up to it may be lost; a read index must then be asked for.
  std::optional<std::uint64_t> TakeDoubtful();
  // The read index for these proposals is confirmed.
  void NoteConfirmed(std::uint64_t forwarded) { confirmed_ = forwarded; }
  // This member's log ends at `last`.
  void NoteTick(LogIndex last);
  // Returns a number when the proposals up to it that still wait never arrived.
  std::optional<std::uint64_t> TakeMissing(LogIndex applied);

  // Whether a request that started at this time probably met the failure of a leader.
  bool MetLeaderFailure(Instant started) const;

 private:
  struct Missing {
    std::uint64_t forwarded = 0;
    LogIndex last;
  };

  const std::chrono::nanoseconds election_timeout_;
  Term ended_term_;          // of a leader whose process ended; 0: none
  std::uint64_t ended_ = 0;  // the last proposal that was forwarded to that leader
  MemberId leader_;          // the last one that was known
  Instant leader_since_;
  std::optional<std::uint64_t> doubtful_;
  std::optional<std::uint64_t> confirmed_;
  std::optional<Missing> missing_;
};

}  // namespace quorate::server::node
