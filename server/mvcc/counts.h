// StoreCounts: what clients have done with a store since the start, for the metrics.
#pragma once

#include <cstdint>

namespace quorate::server::mvcc {

struct StoreCounts {
  std::uint64_t puts = 0;
  std::uint64_t put_bytes = 0;  // bytes of the keys and values that were put
  std::uint64_t deletes = 0;    // requests to delete a range, whether it held a key or not
  std::uint64_t ranges = 0;
  std::uint64_t written = 0;     // revisions of keys, tombstones included
  std::uint64_t compacted = 0;   // revisions that compactions have removed
  std::uint64_t txns = 0;        // write transactions of more than one operation
  std::uint64_t operations = 0;  // in the latest write transaction
};

}  // namespace quorate::server::mvcc
