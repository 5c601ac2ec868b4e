#include "server/node/proposer.h"

#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::server::node {

void Proposer::Take(Proposal&& proposal, Instant now) {
  const bool fits =
      queue_.empty() || queued_bytes_ + proposal.data.size() <= limits_.queued_bytes_max;
  if (!fits || waiters_.size() >= limits_.waiting_max) {
    ++failed_;
    return proposal.done(errors::TooManyRequests());
  }
  started_.emplace_back(now, proposal.id);
  waiters_.insert_or_assign(proposal.id, Waiter{now, std::move(proposal.done), 0});
  queued_bytes_ += proposal.data.size();
  leading_queued_ += proposal.leading ? 1U : 0U;
  queue_.push_back({proposal.id, proposal.type, std::move(proposal.data), proposal.leading});
}

// Refuses the queued proposals that only a leader may decide, when this member no longer leads or
// is handing leadership over.
void Proposer::RefuseUnlessLeading(const raft::Core& core) {
  if (leading_queued_ == 0) return;
  if (core.role() == raft::Role::kLeader && core.transferee().value == 0) return;
  for (const Queued& queued : queue_) {
    if (queued.leading) Refuse(queued.id, errors::NotLeader());  // Flush skips it
  }
}

void Proposer::Flush(raft::Core& core) {
  RefuseUnlessLeading(core);
  std::size_t begin = 0;
  while (begin < queue_.size()) {
    std::size_t end = begin + 1;
    bool taken = false;
    if (queue_[begin].type == raft::EntryType::kNormal) {
      while (end < queue_.size() && queue_[end].type == raft::EntryType::kNormal) ++end;
      taken = FlushNormal(core, begin, end);
    } else if (!Waits(queue_[begin].id)) {
      taken = true;  // timed out while parked
    } else {
      taken = Settle(core.ProposeConfChange(queue_[begin].data), begin, end);
    }
    if (!taken) break;
    begin = end;
  }
  for (std::size_t i = 0; i < begin; ++i) {
    queued_bytes_ -= queue_[i].data.size();
    leading_queued_ -= queue_[i].leading ? 1U : 0U;
  }
  queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(begin));
  CHECK(!queue_.empty() || (queued_bytes_ == 0 && leading_queued_ == 0));
}

bool Proposer::FlushNormal(raft::Core& core, std::size_t begin, std::size_t end) {
  batch_.clear();
  for (std::size_t i = begin; i < end; ++i) {
    if (Waits(queue_[i].id)) batch_.push_back(queue_[i].data);
  }
  return batch_.empty() || Settle(core.Propose(batch_), begin, end);
}

void Proposer::Gather(raft::Message message) {
  for (const raft::Entry& entry : message.entries) gathered_bytes_ += entry.data.size();
  gathered_.push_back(std::move(message));
}

void Proposer::StepGathered(raft::Core& core) {
  for (raft::Message& message : std::exchange(gathered_, {})) core.Step(std::move(message));
  gathered_bytes_ = 0;
}

// False: keep them parked.
bool Proposer::Settle(raft::Proposed outcome, std::size_t begin, std::size_t end) {
  switch (outcome) {
    case raft::Proposed::kAppended:
      return true;
    case raft::Proposed::kForwarded:
      for (std::size_t i = begin; i < end; ++i) {
        const auto waiter = waiters_.find(queue_[i].id);
        if (waiter != waiters_.end()) waiter->second.forwarded = ++forwarded_;
      }
      return true;
    case raft::Proposed::kNoLeader:
    case raft::Proposed::kTransferring:
    case raft::Proposed::kNotMember:
      return false;
    case raft::Proposed::kTooMuchPending:
      for (std::size_t i = begin; i < end; ++i) Refuse(queue_[i].id, errors::TooManyRequests());
      return true;
  }
  return true;
}

void Proposer::Answer(std::uint64_t id, Result<std::string> answer) {
  const auto found = waiters_.find(id);
  if (found == waiters_.end()) return;
  const Node::Answer done = std::move(found->second.done);
  waiters_.erase(found);
  done(std::move(answer));
}

void Proposer::Defer(std::uint64_t id) {
  const auto found = waiters_.find(id);
  if (found == waiters_.end()) return;
  found->second.deferred = true;
  found->second.forwarded = 0;
}

void Proposer::FailDeferred(const Error& error) {
  std::vector<std::uint64_t> deferred;
  for (const auto& [id, waiter] : waiters_) {
    if (waiter.deferred) deferred.push_back(id);
  }
  for (const std::uint64_t id : deferred) Refuse(id, error);
}

void Proposer::Refuse(std::uint64_t id, Error why) {
  if (Waits(id)) ++failed_;
  Answer(id, std::move(why));
}

void Proposer::Expire(Instant now, const std::function<Error(Instant)>& why) {
  while (!started_.empty() && started_.front().first + timeout_ <= now) {
    const auto [started, id] = started_.front();
    started_.pop_front();
    const auto found = waiters_.find(id);
    if (found == waiters_.end() || found->second.deferred) continue;
    if (found->second.started == started) Refuse(id, why(started));
  }
  // Answered proposals at the front need no place in the queue any more.
  while (!started_.empty() && !Waits(started_.front().second)) started_.pop_front();
}

void Proposer::FailForwarded(std::uint64_t upto, const std::function<Error(Instant)>& why) {
  std::vector<std::pair<std::uint64_t, Instant>> lost;
  for (const auto& [id, waiter] : waiters_) {
    if (waiter.forwarded != 0 && waiter.forwarded <= upto) lost.emplace_back(id, waiter.started);
  }
  for (const auto& [id, started] : lost) Refuse(id, why(started));
}

void Proposer::FailAll(const Error& error) {
  queue_.clear();
  queued_bytes_ = 0;
  leading_queued_ = 0;
  started_.clear();
  while (!waiters_.empty()) Refuse(waiters_.begin()->first, error);
}

}  // namespace quorate::server::node
