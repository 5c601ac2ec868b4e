// Observer: what a node counts and measures, for metrics.
//
// Thread: LogSynced on the thread that wrote the log, everything else on the loop; nothing may
// wait.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace quorate::server::node {

class Observer {
 public:
  virtual ~Observer() = default;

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
