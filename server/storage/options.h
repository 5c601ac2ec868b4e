// Options: how much memory and how many threads the store may use.
#pragma once

#include <cstddef>
#include <cstdint>

#include "foundation/base/result.h"

namespace quorate::server::storage {

struct Options {
  // Unflushed revisions in memory before a flush starts. Bounds the raft log that a restart
  // replays. [1 MiB, 1 GiB]
  std::size_t write_buffer_bytes = std::size_t{16} << 20;
  // How many write buffers there may be. When all are full, a commit waits for the disk. [2, 64]
  int write_buffers_max = 6;
  // Uncompressed blocks of flushed files. [1 MiB, 1 TiB]
  std::size_t block_cache_bytes = std::size_t{32} << 20;
  // How many of its files, about 100 per GB, the database keeps open; 0: all. With a limit, it
  // returns the space of deleted rows later. RocksDB raises a limit to 20.
  int open_files_max = 0;
  // How many flushes and compactions run at a time, on threads of the engine. [1, 64]
  int background_jobs_max = 2;
  // A compaction is stopped when it would leave less than this free on the disk.
  std::uint64_t disk_kept_bytes = std::uint64_t{16} << 20;
  // An import writes as fast as it can, so the engine would warn of write stalls all the time.
  bool log_warnings = true;
};

Status Validate(const Options& options);

}  // namespace quorate::server::storage
