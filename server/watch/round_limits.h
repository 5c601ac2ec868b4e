// RoundLimits: limits for one round of catching up, beside the number of rows. Each is at least 1.
// When read_bytes or sent_bytes is reached, the round still completes the revision that it is
// reading.
#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate::server::watch {

struct RoundLimits {
  std::size_t watchers_max = 512;
  std::size_t read_bytes = std::size_t{4} << 20;   // of history and events
  std::size_t sent_bytes = std::size_t{16} << 20;  // to all streams together
  // Applies even within one revision: some watchers then leave the round, all but one if need be,
  // and read the revision in a later one.
  std::size_t sent_bytes_max = std::size_t{64} << 20;
  // Of the previous values in one revision. Beyond it, the watchers that want most are canceled.
  std::size_t previous_bytes_max = SIZE_MAX;
};

}  // namespace quorate::server::watch
