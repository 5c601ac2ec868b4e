// ReadQueue: runs long reads in steps, between the other work of the loop.
//
// A new read gets a short step at once, which is enough for most. The others then take steps in
// rotation: first by flow, then within it. One turn of the loop runs one slice of these, however
// many reads there are.
//
// A read that waits for the reader pool, for memory or for its client is parked until it is woken.
// It also gets a step ten times a second, to notice a cancellation, a compaction or a snapshot.
//
//   queue.Run(flow, [task](mvcc::ReadBudget& budget) { return task->Step(budget); });
//
// Ownership: owns the reads. They pin the store, so stop or destroy the queue before the store.
// Thread: the raft+apply loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "foundation/io/clock.h"
#include "server/budget/client.h"
#include "server/budget/round_robin.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::reads {

class Read {
 public:
  enum class Progress : std::uint8_t { kMore, kWaits, kDone };
  using Wake = std::function<void()>;  // any thread, while the read exists

  virtual ~Read() = default;
  virtual Progress Step(mvcc::ReadBudget& slice, const Wake& wake) = 0;
  // The member is stopping, and there will be no further step.
  virtual void Stop() {}
};

class ReadQueue {
 public:
  using Task = std::function<void()>;
  struct Parts {
    mvcc::ReaderPool* reader_pool;
    const io::Clock* clock;
    std::function<void(Task)> post;  // to the loop, from any thread
    std::function<void(std::chrono::nanoseconds, Task)> after;
  };

  explicit ReadQueue(Parts parts) : parts_(std::move(parts)) {}
  ReadQueue(const ReadQueue&) = delete;
  ReadQueue& operator=(const ReadQueue&) = delete;

  void Run(budget::Flow flow, std::unique_ptr<Read> read);
  // For a read that waits only for the reader pool. `step` returns true when it has ended.
  void Run(budget::Flow flow, std::function<bool(mvcc::ReadBudget&)> step);
  void Stop();

 private:
  using Id = std::uint64_t;
  struct Entry {
    Id id;
    mvcc::Readers readers;
    std::unique_ptr<Read> read;
  };

  // Takes one step, and puts the read where it belongs then. Returns the units that it spent.
  std::size_t Advance(Entry entry, std::size_t units = mvcc::ReadBudget::kFirstSlice);
  void Park(Entry entry);
  void ScheduleTurn();
  void RunTurn();

  const Parts parts_;
  budget::RoundRobin<Entry> runnable_;
  std::map<Id, Entry> parked_;
  Id last_id_ = 0;
  bool turn_scheduled_ = false;
  bool poll_scheduled_ = false;
};

}  // namespace quorate::server::reads
