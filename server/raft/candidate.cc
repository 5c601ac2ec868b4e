// A candidate's turn: count votes, or give way to a leader of its term.
#include "foundation/base/check.h"
#include "server/raft/core.h"

namespace quorate::server::raft {

void Core::StepCandidate(Message& message) {
  CHECK(leader_ == MemberId{});
  switch (message.type) {
    case MessageType::kApp:
    case MessageType::kHeartbeat:
    case MessageType::kSnap:
      BecomeFollower(message.term, message.from);
      return StepFollower(message);
    case MessageType::kVoteResp:
      if (role_ == Role::kCandidate) CountVote(message.from, !message.reject);
      return;
    case MessageType::kPreVoteResp:
      if (role_ != Role::kPreCandidate) return;
      // A grant carries the term that we asked for; a refusal carries the voter's own term, which
      // is not above ours, since a higher one would have ended this candidacy.
      if (message.reject ? message.term == term_ : message.term == term_ + 1) {
        CountVote(message.from, !message.reject);
      }
      return;
    case MessageType::kProp:
    case MessageType::kReadIndex:
      return Drop(message, "no leader");
    default:
      return;
  }
}

}  // namespace quorate::server::raft
