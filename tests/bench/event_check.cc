#include "tests/bench/event_check.h"

#include <algorithm>
#include <functional>
#include <string>

namespace quorate::bench {

Status CheckEvents(std::vector<std::int64_t> acknowledged, std::uint64_t uncertain,
                   std::span<const std::int64_t> received) {
  const auto wrong = std::ranges::adjacent_find(received, std::greater_equal());
  if (wrong != received.end()) {
    return Error{Code::kDataLoss, "received revision " + std::to_string(wrong[1]) +
                                      " after revision " + std::to_string(wrong[0])};
  }
  std::ranges::sort(acknowledged);
  for (const std::int64_t revision : acknowledged) {
    if (std::ranges::binary_search(received, revision)) continue;
    return Error{Code::kDataLoss, "missed the event of revision " + std::to_string(revision)};
  }
  std::uint64_t unexplained = 0;
  for (const std::int64_t revision : received) {
    if (std::ranges::binary_search(acknowledged, revision) || ++unexplained <= uncertain) continue;
    return Error{Code::kDataLoss,
                 "received revision " + std::to_string(revision) + ", which no write explains"};
  }
  return {};
}

}  // namespace quorate::bench
