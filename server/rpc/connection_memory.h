// ConnectionMemory: what one HTTP/2 connection holds beside the reservations of its calls.
//
// HTTP/2 lets a client open any number of calls, and send the first window of each unasked. Nothing
// can delay that, so it is charged to the pool open_calls, by the client's address. A connection
// that crowds this pool has its new calls refused, and keeps those that run.
//
// The socket's queue holds copies of shared bytes. It gets one frame at a time, unless the pool
// socket_buffers has room for more.
//
// Ownership: borrows its arguments.
// Thread: the loop.
#pragma once

#include <cstddef>
#include <vector>

#include "foundation/net/connection.h"
#include "foundation/net/event_loop.h"
#include "server/budget/client_memory.h"

namespace quorate::server::rpc {

class ConnectionMemory {
 public:
  ConnectionMemory(const budget::ClientMemory& pools, net::Connection& transport);

  // One call's bytes have changed.
  void Recount(std::size_t before, std::size_t after);
  bool IsCrowding() const;
  // Whether another frame may be written now. If not, the transport's OnDrained follows.
  bool HasSocketRoom();
  void Close();
  budget::Client client() const { return client_; }
  // The flow-control window of a new stream. A longer request needs another round trip.
  std::size_t stream_window_bytes() const { return stream_window_bytes_; }

 private:
  void ReleaseSocketBufferWhenIdle();

  const budget::ClientMemory& pools_;
  const net::Connection& transport_;
  const budget::Client client_;
  const std::size_t stream_window_bytes_;
  std::size_t call_bytes_ = 0;
  std::vector<budget::ReservationPtr> charges_;  // of equal size
  budget::ReservationPtr socket_buffer_;
  bool socket_buffer_used_ = false;  // since the timer was set
  net::Timer idle_timer_;
};

}  // namespace quorate::server::rpc
