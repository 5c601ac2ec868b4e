#include "server/node/departure.h"

#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::node {

void Departure::BeginTransfer(MemberId target, Node::Done done, Instant now) {
  CHECK(!transfer_);
  transfer_ = Transfer{target, std::move(done), now + options_.transfer_timeout};
}

void Departure::EndTransfer(Status status) {
  if (!transfer_) return;
  const Node::Done done = std::move(transfer_->done);
  transfer_.reset();
  done(std::move(status));
}

void Departure::NoteMessage(const raft::Message& message, Instant now) {
  const bool asks_vote =
      message.type == raft::MessageType::kVote && message.context == raft::kTransferContext;
  if (asks_vote || message.type == raft::MessageType::kTimeoutNow)
    successor_deadline_ = now + options_.stay_max;
}

bool Departure::IsHandingOver(const raft::Core& core, Instant now) const {
  if (core.role() == raft::Role::kLeader) return core.transferee().value != 0;
  return core.leader().value == 0 && now < successor_deadline_;
}

void Departure::BeginStop(std::function<void()> done, Instant now) {
  stop_done_ = std::move(done);
  stop_deadline_ = now + options_.stay_max;
}

// The next leader needs this member's vote. If that leader is gone too, as when all members are
// stopped at once, there is nothing to wait for.
bool Departure::AwaitsNextLeader(Instant now, bool undecided, bool connected) const {
  return connected && undecided && now < stop_deadline_;
}

bool Departure::RelaysProposals(Instant now) {
  if (!relays_until_) relays_until_ = now + options_.relay_time;
  return now < *relays_until_;
}

void Departure::NoteRemoved(Instant now) {
  if (!ends_at_) ends_at_ = now + options_.stay_max;  // time to tell the others
}

}  // namespace quorate::server::node
