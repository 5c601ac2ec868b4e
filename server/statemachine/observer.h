// Observer: what the state machine measures, for metrics and warnings.
//
// Thread: the raft+apply loop; nothing may wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "foundation/base/ids.h"

namespace quorate::server::statemachine {

class Observer {
 public:
  virtual ~Observer() = default;

  // `entry` is an encoded InternalRaftRequest.
  virtual void Applied(std::string_view entry, bool succeeded, std::chrono::nanoseconds took) = 0;
  virtual void CompactionStepped(std::uint64_t removed_revisions,
                                 std::chrono::nanoseconds took) = 0;
  virtual void CompactionFinished(Revision revision, std::chrono::nanoseconds took) = 0;
};

}  // namespace quorate::server::statemachine
