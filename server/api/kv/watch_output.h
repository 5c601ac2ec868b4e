// WatchOutput: decides whether a watch stream may queue more events, and reserves their memory.
//
//   the stream has    a small response      a large response
//   little queued     reserves nothing      waits for the pool watch_events
//   more queued       takes from watch_backlog, or waits until the client has read
//
// A large response that another stream has just reserved is shared. Watchers whose events are
// refused hold only their position, and read the history when `resume` is called.
//
// Ownership: borrows its arguments. The owner must destroy it before it drops the stream.
// Thread: the raft+apply loop.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "server/api/context.h"
#include "server/api/kv/event_batch.h"

namespace quorate::server::api {

class WatchOutput : public std::enable_shared_from_this<WatchOutput> {
 public:
  static constexpr std::size_t kSmallBytes = std::size_t{16} << 10U;

  // `awaits_drain` is set when Drained() must follow the stream's next OnDrained.
  WatchOutput(const Context& context, rpc::Stream& stream, RecentBatches& batches,
              std::atomic<bool>& awaits_drain, std::function<void()> resume);

  void SetClient(budget::Client client) { client_ = client; }

  // If one of these three refuses, `resume` follows.
  bool HasRoom();
  bool AdmitSmall(std::size_t bytes);
  // The caller lets the stream hold the memory of the batch, and sends it.
  EventBatchPtr AdmitLarge(const std::vector<watch::EventBytes>& events, std::size_t bytes);

  void Drained();

 private:
  budget::ReservationPtr ReserveLarge(std::size_t bytes);
  budget::ReservationPtr ReserveBacklog(std::size_t bytes);
  void AwaitDrain(std::size_t below_bytes);
  void AwaitMemory(std::size_t bytes);
  void Granted(const budget::ReservationPtr& memory);

  const Context& context_;
  rpc::Stream& stream_;
  RecentBatches& batches_;
  std::atomic<bool>& awaits_drain_;
  const std::function<void()> resume_;
  budget::Client client_;
  std::size_t unreserved_bytes_ = 0;  // at the end of the queue
  std::size_t resume_below_bytes_ = 0;
  bool awaits_memory_ = false;
  budget::ReservationPtr granted_;  // for the next large response
};

}  // namespace quorate::server::api
