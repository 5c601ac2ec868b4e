// CheckEvents: verifies that a watch received every write exactly once and in order.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::bench {

// acknowledged: the revisions of the successful writes to the watched keys, in any order.
// uncertain: the number of writes that returned an error. Each of them may have an event.
// received: the revisions of the watch's events, in the order of their arrival.
// Errors: kDataLoss, with the first revision that is wrong.
Status CheckEvents(std::vector<std::int64_t> acknowledged, std::uint64_t uncertain,
                   std::span<const std::int64_t> received);

}  // namespace quorate::bench
