#include "server/boot/storage_budget.h"

#include <algorithm>

#include "server/process/process_facts.h"
#include "server/process/resource_limits.h"

namespace quorate::server::boot {
namespace {

constexpr std::uint64_t kMebibyte = std::uint64_t{1} << 20U;
constexpr std::uint64_t kCacheBytesWithoutLimit = 128 * kMebibyte;
constexpr std::uint64_t kCacheBytesMin = 4 * kMebibyte;
constexpr std::uint64_t kCacheBytesMax = kMebibyte << 20U;
// The record cache allocates its hash table at the start, and is freed in one turn of the loop.
constexpr std::uint64_t kRecordCacheBytesMax = 2048 * kMebibyte;
constexpr std::uint64_t kOpenFilesForAllMin = 16384;

}  // namespace

std::uint64_t DatabaseFiles(std::uint64_t open_files_max) {
  return open_files_max >= kOpenFilesForAllMin ? open_files_max / 4 : 0;
}

StorageBudget MakeStorageBudget(std::uint64_t cache_bytes,
                                std::optional<std::uint64_t> memory_limit_bytes,
                                std::uint64_t open_files_max) {
  if (cache_bytes == 0) {
    cache_bytes = memory_limit_bytes ? *memory_limit_bytes / 8 : kCacheBytesWithoutLimit;
  }
  cache_bytes = std::clamp(cache_bytes, kCacheBytesMin, kCacheBytesMax);
  const std::uint64_t records = std::min(cache_bytes / 4 * 3, kRecordCacheBytesMax);
  return {.block_cache_bytes = cache_bytes - records,
          .record_cache_bytes = records,
          .keep_all_files_open = DatabaseFiles(open_files_max) > 0};
}

StorageBudget ReadStorageBudget(const config::Options& options) {
  return MakeStorageBudget(options.cache_bytes, process::ReadMemoryLimit(),
                           process::ReadProcessFacts().open_files_max);
}

}  // namespace quorate::server::boot
