#include "server/raft/write_gate.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::raft {

void WriteGate::Add(Message message) {
  if (!held_.empty() && message.type == MessageType::kAppResp && !message.reject) {
    // One acknowledgement per write is enough: it is cumulative.
    Held& last = held_.back();
    if (last.write == 0 && last.message.type == MessageType::kAppResp && !last.message.reject &&
        last.message.to == message.to && last.message.term == message.term) {
      last.message.index = std::max(last.message.index, message.index);
      return;
    }
  }
  held_.push_back({0, std::move(message)});
}

void WriteGate::JoinWrite() {
  for (auto held = held_.rbegin(); held != held_.rend() && held->write == 0; ++held) {
    held->write = last_write_;
  }
  if (own_vote_ && own_vote_->write == 0) own_vote_->write = last_write_;
}

void WriteGate::Persisted(std::uint64_t number) {
  CHECK(number <= last_write_);
  persisted_ = std::max(persisted_, number);
}

void WriteGate::Release(std::vector<Message>& out) {
  while (!held_.empty() && held_.front().write <= persisted_) {
    out.push_back(std::move(held_.front().message));
    held_.pop_front();
  }
}

std::optional<Term> WriteGate::TakeOwnVote() {
  if (!own_vote_ || own_vote_->write == 0 || own_vote_->write > persisted_) return std::nullopt;
  return std::exchange(own_vote_, std::nullopt)->term;
}

}  // namespace quorate::server::raft
