// Inbox: everything that waits for the loop's next turn.
//
// Producers add under one short lock, and the loop takes everything at once, so whatever arrives
// during a turn becomes the next turn's batch. Each kind is bounded: proposals and reads that do
// not fit are refused, messages that do not fit are dropped, because raft repairs their loss.
// Posted functions are not bounded here; their number is bounded by the rooms that post them.
//
// A sleeping loop is woken when the WakeBatch of the adding thread ends, or at once when that
// thread has none.
//
// Thread: Add* from any; Take from the loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/base/wake_batch.h"
#include "foundation/io/clock.h"
#include "server/node/node.h"
#include "server/raft/types.h"

namespace quorate::server::node {

struct Proposal {
  std::uint64_t id = 0;
  raft::EntryType type = raft::EntryType::kNormal;
  raft::Payload data;
  Node::Answer done;
  bool leading = false;  // only into this member's own log (Node::ProposeLeading)
};

struct ReadCall {
  Consistency consistency = Consistency::kLinearizable;
  Node::Done run;
};

struct Arrivals {
  std::vector<std::function<void()>> functions;
  std::vector<raft::Message> messages;
  std::vector<Proposal> proposals;
  std::vector<ReadCall> reads;
  std::uint64_t written = 0;  // the last write that is durable; 0: none new
  LogIndex commit;            // the last commit index that is durable; 0: none new
  std::optional<io::Clock::Instant> written_at;  // set when this write did not wake the loop
  std::optional<Error> wal_failed;               // the log can no longer be written

  void Clear();
};

// Limits of numbers and bytes. A proposal or message always fits when no other one of its kind
// waits.
struct InboxLimits {
  std::size_t proposals_max = 16384;
  std::size_t proposal_bytes_max = 64U << 20U;
  std::size_t reads_max = 65536;
  std::size_t messages_max = 16384;
  std::size_t message_bytes_max = 256U << 20U;
};

class Inbox {
 public:
  using Instant = io::Clock::Instant;
  explicit Inbox(InboxLimits limits) : limits_(limits) {}

  bool Add(Proposal&& proposal);  // false: full or closed, and the proposal is untouched
  bool Add(ReadCall&& read);      // likewise
  std::size_t Add(std::vector<raft::Message>& messages);  // returns how many were dropped
  void Add(std::function<void()> function);
  void AddWritten(std::uint64_t number, LogIndex commit, Instant now);
  void AddWalFailure(Error error);

  // Whether the end of a write wakes the loop, or is only noted for the next turn. Called by the
  // loop, which knows whether a decision waits for the write. Initially true.
  void WakeForWritten(bool wake);
  // Takes everything that waits; when nothing does, waits for something at most for `patience`.
  void Take(Arrivals& out, std::chrono::nanoseconds patience);
  // Refuses everything that is added from now on.
  void Close();
  bool closed() const;

  // `wake` is called on the adder's thread when something arrives in an empty inbox: for a driver
  // that has no thread of its own.
  void OnArrival(std::function<void()> wake);

 private:
  void Arrived() QUORATE_REQUIRES(mutex_);

  const InboxLimits limits_;
  mutable Mutex mutex_;
  struct Sleeper : Wakeable {
    void Wake() override { condition.notify_one(); }
    Condition condition;
  };
  const std::shared_ptr<Sleeper> loop_ = std::make_shared<Sleeper>();
  Arrivals waiting_ QUORATE_GUARDED_BY(mutex_);
  std::size_t proposal_bytes_ QUORATE_GUARDED_BY(mutex_) = 0;  // of the proposals that wait
  std::size_t message_bytes_ QUORATE_GUARDED_BY(mutex_) = 0;
  bool any_ QUORATE_GUARDED_BY(mutex_) = false;
  bool wake_for_written_ QUORATE_GUARDED_BY(mutex_) = true;
  bool sleeping_ QUORATE_GUARDED_BY(mutex_) = false;
  bool closed_ QUORATE_GUARDED_BY(mutex_) = false;
  std::function<void()> wake_ QUORATE_GUARDED_BY(mutex_);
  bool asked_to_wake_ = true;  // the last WakeForWritten; of the loop, so it needs no lock
};

}  // namespace quorate::server::node
