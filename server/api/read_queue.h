// ReadQueue: runs the index scans of long reads in steps, between the other work of the loop.
//
// A new read gets a short step at once, which is enough for most. The others then take steps in
// rotation: first by flow, then within it. One turn of the loop runs one slice of these, however
// many reads there are. A read that waits for the reader pool is in BlockedReads meanwhile.
//
//   ReadQueue::Run(state, flow, [task](const State&, mvcc::ReadBudget& budget) { return ...; });
//
// Ownership: the queue exists only while it has reads, and belongs to the function that it has
//   posted to the loop. So the reads end when the node drops that function, before the store does.
// Thread: the raft+apply loop.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <unordered_map>

#include "server/api/context.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::api {

class ReadQueue {
 public:
  // Takes one step of a read. Returns true when the read has ended, for whatever reason.
  using Step = std::function<bool(const State&, mvcc::ReadBudget&)>;

  static void Run(const State& state, budget::Flow flow, Step step);

 private:
  struct Read {
    BlockedReads::Id id;
    mvcc::Readers readers;
    Step step;
  };

  static void Enqueue(const State& state, Read read);
  // Takes one step, and puts the read where it belongs then. Returns the units that it spent.
  static std::size_t Advance(const State& state, Read read, std::size_t units);
  static void Post(const State& state, std::shared_ptr<ReadQueue> queue);
  void RunTurn(const State& state);

  std::unordered_map<budget::Flow, std::deque<Read>> reads_;
  std::deque<budget::Flow> rotation_;  // the keys of reads_
};

}  // namespace quorate::server::api
