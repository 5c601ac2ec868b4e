// OpenCalls: limits the memory that calls hold outside the pools.
//
// HTTP/2 lets a client open any number of calls, and send the first 64 KiB of each unasked. No pool
// can delay that. So while many calls are open, each loop adds up what they hold. Above the limit,
// it closes the largest connections of the client address that holds most.
//
// Ownership: borrows the connections that are added.
// Thread: its loop. The loops of one server share the Totals.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <unordered_set>

#include "foundation/net/event_loop.h"

namespace quorate::server::rpc {

class H2Connection;

class OpenCalls {
 public:
  struct Totals {
    explicit Totals(std::size_t limit) : bytes_max(limit) {}

    const std::size_t bytes_max;
    std::atomic<std::size_t> bytes{0};
    std::atomic<std::size_t> loops{0};
  };

  OpenCalls(net::EventLoop& loop, std::shared_ptr<Totals> totals);

  void Add(H2Connection* connection) { connections_.insert(connection); }
  void Remove(H2Connection* connection) { connections_.erase(connection); }
  void CallOpened();
  void CallClosed() { --calls_; }
  void Stop() { timer_.Cancel(); }

 private:
  std::size_t share() const { return totals_->bytes_max / totals_->loops; }
  bool MayExceedShare() const;
  void SetBytes(std::size_t bytes);
  void Check();
  void CloseLargest();

  const std::shared_ptr<Totals> totals_;
  std::unordered_set<H2Connection*> connections_;
  std::size_t calls_ = 0;
  std::size_t bytes_ = 0;  // this loop's part of the total
  net::Timer timer_;
};

}  // namespace quorate::server::rpc
