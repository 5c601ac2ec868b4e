#include "server/node/lost_proposals.h"

#include <utility>

namespace quorate::server::node {

void LostProposals::NoteLeaderEnded(Term term, std::uint64_t forwarded) {
  ended_term_ = term;
  ended_ = forwarded;
}

std::optional<std::uint64_t> LostProposals::TakeLost(Term applied) {
  if (ended_term_.value == 0 || applied <= ended_term_) return std::nullopt;
  ended_term_ = Term{};
  return ended_;
}

// etcd and earlier releases drop proposals while they hand over, so a change of leader without any
// failure makes them doubtful, too.
bool LostProposals::NoteLeader(MemberId leader, Instant now, std::uint64_t forwarded) {
  if (leader.value == 0 || leader == leader_) return false;
  leader_ = leader;
  leader_since_ = now;
  doubtful_ = forwarded;
  return true;
}

std::optional<std::uint64_t> LostProposals::TakeDoubtful() {
  return std::exchange(doubtful_, std::nullopt);
}

void LostProposals::NoteTick(LogIndex last) {
  if (const auto forwarded = std::exchange(confirmed_, std::nullopt)) missing_ = {*forwarded, last};
}

std::optional<std::uint64_t> LostProposals::TakeMissing(LogIndex applied) {
  if (!missing_ || applied < missing_->last) return std::nullopt;
  return std::exchange(missing_, std::nullopt)->forwarded;
}

// The next leader is elected one to two election timeouts after the failure.
bool LostProposals::MetLeaderFailure(Instant started) const {
  return started > leader_since_ - 2 * election_timeout_ && started < leader_since_;
}

}  // namespace quorate::server::node
