// Observer: what a node counts and measures, for metrics.
//
// Thread: LogWritten and LogSynced on the thread that wrote the log, everything else on the loop;
// nothing may wait.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace quorate::server::node {

class Observer {
 public:
  virtual ~Observer() = default;

  // Records were given to the kernel.
  virtual void LogWritten(std::size_t /*bytes*/, std::chrono::nanoseconds /*took*/) {}
  // A leader's heartbeat was more than a heartbeat interval late.
  virtual void HeartbeatLate(std::chrono::nanoseconds /*by*/) {}
  // A ReadIndex round that was sent got no answer in time.
  virtual void ReadIndexRepeated() {}
  // One write to the log became durable.
  virtual void LogSynced(std::chrono::nanoseconds took) = 0;
  // The state machine made a portion of applied entries visible.
  virtual void Committed(std::chrono::nanoseconds took) = 0;
  // A leader is known again, after none was known or after another one led.
  virtual void LeaderChanged() = 0;
  // After each turn. waiting: proposals without an answer. failed: proposals since the start that
  // were answered by a timeout, a full queue or the end of this member, not by the log.
  virtual void Proposals(std::size_t waiting, std::uint64_t failed) = 0;
};

}  // namespace quorate::server::node
