// CallState: the part of a call that its handler may use on any thread.
//
// A handler may answer on one thread while the event loop closes the call on another. Here they
// agree on whose answer counts, and a handler sees when it need not continue.
//
// Thread: any.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>

namespace quorate::server::rpc {

class CallState {
 public:
  // Returns true to the first caller only, whose answer is the one that counts.
  bool ClaimAnswer() { return !answered_.exchange(true); }
  bool answered() const { return answered_.load(); }

  // From now on nothing that the handler sends will arrive: the stream is closed, or it was
  // answered without the handler.
  void Cancel() { cancelled_.store(true, std::memory_order_release); }
  bool cancelled() const { return cancelled_.load(std::memory_order_acquire); }

  // Bytes that the handler sent and the connection has not taken yet.
  std::size_t buffered_bytes() const { return buffered_.load(std::memory_order_relaxed); }
  void AddBuffered(std::size_t bytes) { buffered_.fetch_add(bytes, std::memory_order_relaxed); }
  // Never goes below 0. The loop only.
  void RemoveBuffered(std::size_t bytes) {
    buffered_.fetch_sub(std::min(bytes, buffered_bytes()), std::memory_order_relaxed);
  }

 private:
  std::atomic<bool> answered_{false};
  std::atomic<bool> cancelled_{false};
  std::atomic<std::size_t> buffered_{0};
};

}  // namespace quorate::server::rpc
