// StorageBudget: the memory and the file descriptors that the database may use.
//
// The caches are small on purpose. The key index and the Raft log need memory too, and the kernel
// uses whatever is left to cache the compressed files.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "server/config/options.h"

namespace quorate::server::boot {

struct StorageBudget {
  std::size_t block_cache_bytes = 0;
  std::size_t record_cache_bytes = 0;
  int open_files_max = 0;  // see storage::Options
};

// How many descriptors are left for the connections of all listeners together.
std::uint64_t ConnectionFiles(std::uint64_t open_files_max);

// cache_bytes: --quorate-cache-bytes.
StorageBudget MakeStorageBudget(std::uint64_t cache_bytes,
                                std::optional<std::uint64_t> memory_limit_bytes,
                                std::uint64_t open_files_max);
// The same for the limits of this process.
StorageBudget ReadStorageBudget(const config::Options& options);

}  // namespace quorate::server::boot
