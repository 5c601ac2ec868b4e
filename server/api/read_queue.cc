#include "server/api/read_queue.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace quorate::server::api {
namespace {

// Under heavy load a turn applies entries for 2 ms, and long reads get as much.
constexpr std::size_t kSlicesPerTurn = 2;

}  // namespace

void ReadQueue::Run(const State& state, Step step) {
  mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
  if (step(state, budget)) return;
  std::shared_ptr<ReadQueue> queue = state.read_queue.lock();
  if (queue == nullptr) {
    queue = std::make_shared<ReadQueue>();
    state.read_queue = queue;
    Post(state, queue);
  }
  queue->reads_.push_back(std::move(step));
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

// A read that needs less than its slice leaves the rest to the next one.
void ReadQueue::RunTurn(const State& state) {
  constexpr std::size_t kSlice = mvcc::ReadBudget::kSlice;
  mvcc::ReadBudget turn(kSlicesPerTurn * kSlice);
  for (std::size_t waiting = reads_.size(); waiting > 0 && !turn.spent(); --waiting) {
    Step step = std::move(reads_.front());
    reads_.pop_front();
    const std::size_t granted = std::min(kSlice, turn.left());
    mvcc::ReadBudget slice(granted);
    if (!step(state, slice)) reads_.push_back(std::move(step));
    turn.Spend(granted - slice.left());
  }
}

}  // namespace quorate::server::api
