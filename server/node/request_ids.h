// RequestIds: ids that no other request of the cluster has.
//
// An id has 16 bits of the member's id and a 48-bit counter that starts at a random number. etcd
// starts the counter at the time of day. But if the clock was set back or stands still, a restarted
// member would give out the ids of entries from before the restart, and their results would go to
// the wrong clients.
//
// Thread: Next from any.
// Source: etcd pkg/idutil (prefix and width).
#pragma once

#include <atomic>
#include <cstdint>

#include "foundation/base/ids.h"

namespace quorate::server::node {

class RequestIds {
 public:
  // start: random.
  RequestIds(MemberId member, std::uint64_t start)
      : prefix_((member.value & 0xffffU) << 48U), last_(start) {}

  std::uint64_t Next() {
    return prefix_ | ((last_.fetch_add(1, std::memory_order_relaxed) + 1) & ((1ULL << 48U) - 1));
  }

 private:
  const std::uint64_t prefix_;
  std::atomic<std::uint64_t> last_;
};

}  // namespace quorate::server::node
