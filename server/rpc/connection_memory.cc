#include "server/rpc/connection_memory.h"

#include <algorithm>
#include <chrono>

#include "foundation/base/check.h"
#include "server/rpc/request_messages.h"

namespace quorate::server::rpc {
namespace {

// Most connections hold less, and never take the pool's lock.
constexpr std::size_t kChargeBytes = std::size_t{64} << 10U;
// Enough for a few calls of any size, however full the pool is.
constexpr std::size_t kAlwaysAdmittedWindows = 4;
constexpr std::size_t kFrameBytes = std::size_t{16} << 10U;
constexpr std::size_t kSocketBufferBytes = std::size_t{256} << 10U;
// TLS keeps its own copy of the buffer for up to this long.
constexpr auto kSocketBufferIdle = std::chrono::seconds(2);
// So many requests can wait for memory, each with a full window, before open_calls is full.
constexpr std::size_t kWaitingRequestsMin = 512;
constexpr std::size_t kStreamWindowBytesMax = std::size_t{128} << 10U;

}  // namespace

ConnectionMemory::ConnectionMemory(const budget::ClientMemory& pools, net::Connection& transport)
    : pools_(pools),
      transport_(transport),
      client_(budget::MakeClient("", transport.remote_address())),
      stream_window_bytes_(std::clamp(pools.open_calls->capacity() / kWaitingRequestsMin,
                                      kDefaultWindowBytes, kStreamWindowBytesMax)),
      idle_timer_(transport.loop()) {}

void ConnectionMemory::Recount(std::size_t before, std::size_t after) {
  CHECK(before <= call_bytes_);
  call_bytes_ = call_bytes_ - before + after;
  while ((charges_.size() + 1) * kChargeBytes <= call_bytes_)
    charges_.push_back(pools_.open_calls->Charge(client_, kChargeBytes));
  while (charges_.size() * kChargeBytes > call_bytes_ + (kChargeBytes / 2)) charges_.pop_back();
}

bool ConnectionMemory::IsCrowding() const {
  return call_bytes_ > kAlwaysAdmittedWindows * stream_window_bytes_ &&
         pools_.open_calls->IsCrowdedByConnection(client_);
}

bool ConnectionMemory::HasSocketRoom() {
  const std::size_t buffered = transport_.buffered_bytes();
  if (buffered < kFrameBytes) return true;
  if (socket_buffer_ == nullptr) {
    socket_buffer_ = pools_.socket_buffers->TryReserve(client_, kSocketBufferBytes);
    if (socket_buffer_ == nullptr) return false;
    ReleaseSocketBufferWhenIdle();
  }
  socket_buffer_used_ = true;
  return buffered < kSocketBufferBytes;
}

void ConnectionMemory::ReleaseSocketBufferWhenIdle() {
  socket_buffer_used_ = false;
  idle_timer_.Set(kSocketBufferIdle, [this] {
    if (socket_buffer_used_ || transport_.buffered_bytes() > 0)
      return ReleaseSocketBufferWhenIdle();
    socket_buffer_ = nullptr;
  });
}

void ConnectionMemory::Close() {
  idle_timer_.Cancel();
  socket_buffer_ = nullptr;
}

}  // namespace quorate::server::rpc
