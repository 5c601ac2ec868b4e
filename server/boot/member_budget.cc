#include "server/boot/member_budget.h"

#include <algorithm>

#include "server/budget/shares.h"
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
// For the WAL, event loops and outgoing connections, as in etcd.
constexpr std::uint64_t kReservedFiles = 150;

std::uint64_t SharedFiles(std::uint64_t open_files_max) {
  return open_files_max - std::min(open_files_max, kReservedFiles);
}

std::uint64_t DatabaseFiles(std::uint64_t open_files_max) {
  return SharedFiles(open_files_max) / 4;
}

// Two databases are open while a snapshot is installed.
int OpenFilesPerDatabase(std::uint64_t open_files_max) {
  if (open_files_max >= kOpenFilesForAllMin) return 0;
  return std::max(1, static_cast<int>(DatabaseFiles(open_files_max) / 2));
}

}  // namespace

std::uint64_t ConnectionFiles(std::uint64_t open_files_max) {
  return SharedFiles(open_files_max) - DatabaseFiles(open_files_max);
}

MemberBudget MakeMemberBudget(std::uint64_t cache_bytes,
                              std::optional<std::uint64_t> memory_limit_bytes,
                              std::uint64_t open_files_max) {
  if (cache_bytes == 0) {
    cache_bytes = memory_limit_bytes ? budget::shares::kCaches.Of(*memory_limit_bytes)
                                     : kCacheBytesWithoutLimit;
  }
  cache_bytes = std::clamp(cache_bytes, kCacheBytesMin, kCacheBytesMax);
  const std::uint64_t records = std::min(cache_bytes / 4 * 3, kRecordCacheBytesMax);
  const std::uint64_t planned = budget::PlannedBytes(memory_limit_bytes);
  return {.block_cache_bytes = cache_bytes - records,
          .record_cache_bytes = records,
          .open_files_max = OpenFilesPerDatabase(open_files_max),
          .write_buffer_bytes = budget::shares::kWriteBuffer.Of(planned),
          .log_bytes = budget::shares::kRaftLog.Of(planned),
          .clients = budget::ClientMemory(memory_limit_bytes)};
}

MemberBudget ReadMemberBudget(const config::Options& options) {
  return MakeMemberBudget(options.cache_bytes, process::ReadMemoryLimit(),
                          process::ReadProcessFacts().open_files_max);
}

}  // namespace quorate::server::boot
