// MemberBudget: divides a member's memory limit and its file descriptors.
//
// server/budget/shares.h has the table of the memory shares.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "server/budget/client_memory.h"
#include "server/config/options.h"

namespace quorate::server::boot {

struct MemberBudget {
  std::size_t block_cache_bytes = 0;
  std::size_t record_cache_bytes = 0;
  int open_files_max = 0;              // see storage::Options
  std::size_t write_buffer_bytes = 0;  // of one of the six
  std::uint64_t log_bytes = 0;         // see node::Options::log_bytes_max
  budget::ClientMemory clients;
};

// How many descriptors are left for the connections of all listeners together.
std::uint64_t ConnectionFiles(std::uint64_t open_files_max);

// cache_bytes: --quorate-cache-bytes.
MemberBudget MakeMemberBudget(std::uint64_t cache_bytes,
                              std::optional<std::uint64_t> memory_limit_bytes,
                              std::uint64_t open_files_max);
// The same for the limits of this process.
MemberBudget ReadMemberBudget(const config::Options& options);

}  // namespace quorate::server::boot
