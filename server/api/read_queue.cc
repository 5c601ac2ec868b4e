#include "server/api/read_queue.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace quorate::server::api {
namespace {

constexpr std::size_t kStepUnits = mvcc::ReadBudget::kSlice / 8;
// A write needs three turns on the leader, so it waits three times this long for a long read.
constexpr auto kTurnTimeMax = std::chrono::microseconds(500);

}  // namespace

void ReadQueue::Run(const State& state, budget::Flow flow, Step step) {
  const BlockedReads::Id id = state.blocked_reads.NextId();
  const auto wake = [&state, id] {
    state.OnLoop([id](const State& now) { now.blocked_reads.Resume(id); });
  };
  Advance(state, {id, {state.store->reader_pool(), flow, wake}, std::move(step)},
          mvcc::ReadBudget::kFirstSlice);
}

std::size_t ReadQueue::Advance(const State& state, Read read, std::size_t units) {
  mvcc::ReadBudget budget(units, read.readers);
  const bool ended = read.step(state, budget);
  if (!ended && budget.waits()) {
    const BlockedReads::Id id = read.id;
    state.blocked_reads.Add(state, id, [&state, read = std::move(read)]() mutable {
      Advance(state, std::move(read), mvcc::ReadBudget::kFirstSlice);
    });
  } else if (!ended) {
    Enqueue(state, std::move(read));
  }
  return units - budget.left();
}

void ReadQueue::Enqueue(const State& state, Read read) {
  const budget::Flow flow = read.readers.flow;
  std::shared_ptr<ReadQueue> queue = state.read_queue.lock();
  if (queue == nullptr) {
    queue = std::make_shared<ReadQueue>();
    state.read_queue = queue;
    Post(state, queue);
  }
  const auto [reads, is_new] = queue->reads_.try_emplace(flow);
  reads->second.push_back(std::move(read));
  if (is_new) queue->rotation_.push_back(flow);
}

void ReadQueue::Post(const State& state, std::shared_ptr<ReadQueue> queue) {
  state.OnLoop([queue = std::move(queue)](const State& later) {
    queue->RunTurn(later);
    if (queue->reads_.empty()) {
      later.read_queue.reset();
    } else {
      Post(later, queue);
    }
  });
}

// A read that needs less than its step leaves the rest to the next one.
void ReadQueue::RunTurn(const State& state) {
  const io::Clock::Instant until = state.clock->Now() + kTurnTimeMax;
  mvcc::ReadBudget turn(mvcc::ReadBudget::kSlice);
  do {
    const budget::Flow flow = rotation_.front();
    rotation_.pop_front();
    std::deque<Read>& reads = reads_.at(flow);
    Read read = std::move(reads.front());
    reads.pop_front();
    const std::size_t spent = Advance(state, std::move(read), std::min(kStepUnits, turn.left()));
    if (reads.empty()) {
      reads_.erase(flow);
    } else {
      rotation_.push_back(flow);
    }
    turn.Spend(std::max<std::size_t>(spent, 1));
  } while (!reads_.empty() && !turn.spent() && state.clock->Now() < until);
}

}  // namespace quorate::server::api
