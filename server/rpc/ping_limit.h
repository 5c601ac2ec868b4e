// PingLimit: notices a client that pings more often than it may.
//
// A ping that comes too soon after the last one is a strike, and the third strike is one too many.
// Sending a response clears the strikes, because clients also ping to measure how fast data reaches
// them.
//
// etcd has that limit only where grpc-go owns the connection. Its TLS port for both gRPC and HTTP
// has none, and clients rely on that. So there only a flood of pings is too many.
//
// Thread: the loop.
// Source: grpc-go, handlePing in internal/transport/http2_server.go.
#pragma once

#include <chrono>
#include <optional>
#include <utility>

namespace quorate::server::rpc {

class PingLimit {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // min_time: between two pings while calls are open. Without them it is two hours. nullopt: only a
  // flood is limited.
  PingLimit(std::optional<std::chrono::nanoseconds> min_time, Time now)
      : min_time_(min_time), last_(now - kWithoutCalls) {}

  // A ping has come. Returns false when it is one too many, and the connection must end.
  bool Allow(Time now, bool calls_open) {
    const Time before = std::exchange(last_, now);
    if (std::exchange(data_sent_, false)) {
      strikes_ = 0;
      return true;
    }
    if (!min_time_) {
      if (before + kFloodInterval <= now) strikes_ = 0;
      return ++strikes_ <= kFloodMax;
    }
    const std::chrono::nanoseconds least = calls_open ? *min_time_ : kWithoutCalls;
    return before + least <= now || ++strikes_ <= kStrikesMax;
  }
  // Headers or data were sent to the client.
  void DataSent() { data_sent_ = true; }

 private:
  static constexpr std::chrono::nanoseconds kWithoutCalls = std::chrono::hours(2);
  static constexpr int kStrikesMax = 2;
  static constexpr std::chrono::nanoseconds kFloodInterval = std::chrono::milliseconds(10);
  static constexpr int kFloodMax = 1000;  // pings in a row, each within that interval

  const std::optional<std::chrono::nanoseconds> min_time_;
  Time last_;
  int strikes_ = 0;
  bool data_sent_ = false;  // since the last ping
};

}  // namespace quorate::server::rpc
