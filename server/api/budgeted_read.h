// BudgetedRead: a read that measures its response, waits for that much memory, and then writes it.
//
// A sorted range first waits for the memory to sort, since its size may depend on the order.
//
// It runs in the ReadQueue. While it waits for memory or for its client, it is in BlockedReads.
//
// Ownership: belongs to one of those two. The subclass keeps the call alive.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "server/api/context.h"
#include "server/auth/caller.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::api {

// For a response that exists already. Returns false if it must be dropped, and read again by a
// BudgetedRead.
bool TryHoldSmallRead(const Context& context, rpc::Call& call, const auth::Caller& caller,
                      std::size_t bytes);

class BudgetedRead : public std::enable_shared_from_this<BudgetedRead> {
 public:
  BudgetedRead(const State& state, const rpc::Call& call, const auth::Caller& caller);
  virtual ~BudgetedRead() = default;
  BudgetedRead(const BudgetedRead&) = delete;
  BudgetedRead& operator=(const BudgetedRead&) = delete;

  void Run();

 protected:
  struct Need {
    std::size_t bytes = 0;
    bool single_key = false;  // it never waits behind lists
  };
  enum class Progress : std::uint8_t { kMore, kBlocked, kDone };

  // Each takes one step. The first two return nullopt until they have finished.
  virtual Result<std::optional<std::size_t>> MeasureSort(mvcc::ReadBudget& slice) = 0;
  virtual Result<std::optional<Need>> Measure(mvcc::ReadBudget& slice) = 0;
  virtual Result<Progress> Write(mvcc::ReadBudget& slice) = 0;
  virtual void Fail(Error error) = 0;

  const State& state() const { return state_; }
  // For rpc::Call::Hold. Null if the response is small, and after the first use.
  budget::ReservationPtr TakeMemory() { return std::move(memory_); }
  // Returns a function that resumes this read from any thread.
  std::function<void()> MakeWaker() const;

 private:
  bool Step(mvcc::ReadBudget& slice);
  Result<Progress> Advance(mvcc::ReadBudget& slice);
  Status Reserve(budget::Pool& pool, std::size_t cost, budget::ReservationPtr& place);

  const State& state_;
  const rpc::Call& origin_;
  const budget::Flow flow_;
  const BlockedReads::Id id_;
  enum class Phase : std::uint8_t { kMeasuringSort, kMeasuring, kWriting };
  Phase phase_ = Phase::kMeasuringSort;
  bool waits_ = false;  // for memory
  budget::ReservationPtr sort_memory_;
  budget::ReservationPtr memory_;
};

}  // namespace quorate::server::api
