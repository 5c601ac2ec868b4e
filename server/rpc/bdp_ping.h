// BdpPing: decides when to acknowledge the ping with which a Go client measures its connection.
//
// grpc-go sends this ping whenever data arrives and the last one is acknowledged. It counts the
// bytes that arrive until the acknowledgement, and enlarges its flow-control window if they fill
// two thirds of it. With prompt acknowledgements, every small response or watch event costs the
// server a ping to read and an acknowledgement to write, although it cannot enlarge the window. So
// the acknowledgement waits until enough data has been sent to matter, or for kDelayMax. Meanwhile
// the client sends no further one. Other pings, such as keepalives, never wait.
//
// Thread: the loop.
// Source: grpc-go, internal/transport/bdp_estimator.go.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>

namespace quorate::server::rpc {

class BdpPing {
 public:
  static constexpr std::array<std::uint8_t, 8> kPayload = {2, 4, 16, 16, 9, 14, 7, 7};
  static constexpr std::chrono::seconds kDelayMax{1};
  // Half of HTTP/2's initial window, so the client learns in time that its window is too small.
  static constexpr std::size_t kSampleBytes = std::size_t{32} << 10U;

  // A ping has come. Returns true if its acknowledgement waits; at most one does.
  bool Defer(std::span<const std::uint8_t, 8> payload) {
    if (deferred_ || !std::ranges::equal(payload, kPayload)) return false;
    deferred_ = sent_bytes_ < kSampleBytes;
    if (!deferred_) sent_bytes_ = 0;
    return deferred_;
  }
  // A DATA frame was sent. Returns true if the deferred acknowledgement is due.
  bool DataSent(std::size_t bytes) {
    sent_bytes_ += bytes;
    return deferred_ && sent_bytes_ >= kSampleBytes;
  }
  // The deferred acknowledgement was sent.
  void Acknowledged() {
    deferred_ = false;
    sent_bytes_ = 0;
  }

 private:
  std::size_t sent_bytes_ = 0;  // since the last acknowledgement
  bool deferred_ = false;
};

}  // namespace quorate::server::rpc
