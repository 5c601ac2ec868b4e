// RocksOptions: how RocksDB is configured for a history of revisions.
//
// New revisions have the highest keys, so their files move down the levels without being rewritten.
// An MVCC compaction deletes rows all over the old files. Its tombstones collect in the level above
// the last one, until an old file has enough deleted rows to be worth rewriting. The bytes that are
// rewritten for a write therefore do not depend on the size of the database.
//
// Values stay in the table files. BlobDB 7.8 collects garbage by the age of a file, not by its
// share of deleted rows, and earlier releases would miscount blob files after a rollback.
//
// Only this library includes this, because it exposes RocksDB's types.
//
// Source: RocksDB 7.8.3, VersionStorageInfo::ComputeCompensatedSizes and
//   SortFileByOverlappingRatio.
#pragma once

#include <rocksdb/db.h>

#include <array>
#include <cstdint>
#include <functional>
#include <vector>

#include "server/storage/options.h"
#include "server/storage/schema.h"

namespace quorate::server::storage {

// RocksDB requires a family called "default", which holds kMeta.
inline constexpr std::array<const char*, kFamilyCount> kFamilyNames = {
    "rev", "default", "lease", "auth", "alarm", "member", "index"};

rocksdb::DBOptions MakeDatabaseOptions(const Options& options);
// In the order of Family. `rows` estimates the rows in the database; any thread calls it.
std::vector<rocksdb::ColumnFamilyDescriptor> MakeFamilies(
    const Options& options, const std::function<std::uint64_t()>& rows);

}  // namespace quorate::server::storage
