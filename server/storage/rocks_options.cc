#include "server/storage/rocks_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/table_properties.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace quorate::server::storage {
namespace {

constexpr std::uint64_t kCompactionBytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kMassDeletionRowsMin = 1024;

// Marks a new file for compaction if it deletes at least half of the database's rows. Their space
// then comes back at once, even if no more writes follow.
class MassDeletionCollector final : public rocksdb::TablePropertiesCollector {
 public:
  explicit MassDeletionCollector(std::uint64_t rows) : rows_(rows) {}
  const char* Name() const override { return "QuorateMassDeletion"; }

  rocksdb::Status AddUserKey(const rocksdb::Slice&, const rocksdb::Slice&, rocksdb::EntryType type,
                             rocksdb::SequenceNumber, std::uint64_t) override {
    if (type == rocksdb::kEntryDelete) ++deletions_;
    return rocksdb::Status::OK();
  }
  bool NeedCompact() const override {
    return deletions_ >= std::max(kMassDeletionRowsMin, rows_ / 2);
  }
  rocksdb::Status Finish(rocksdb::UserCollectedProperties*) override {
    return rocksdb::Status::OK();
  }
  rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }

 private:
  const std::uint64_t rows_;
  std::uint64_t deletions_ = 0;
};

class MassDeletionCollectors final : public rocksdb::TablePropertiesCollectorFactory {
 public:
  explicit MassDeletionCollectors(std::function<std::uint64_t()> rows) : rows_(std::move(rows)) {}
  const char* Name() const override { return "QuorateMassDeletion"; }

  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context) override {
    return std::make_unique<MassDeletionCollector>(rows_()).release();
  }

 private:
  const std::function<std::uint64_t()> rows_;
};

// LZ4 is used on every level because it is fast: nearly all data is on the last level, and point
// reads there have to decompress it.
rocksdb::CompressionType Compression() {
  const auto supported = rocksdb::GetSupportedCompressions();
  const bool has_lz4 = std::ranges::find(supported, rocksdb::kLZ4Compression) != supported.end();
  return has_lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
}

rocksdb::BlockBasedTableOptions TableOptions(std::shared_ptr<rocksdb::Cache> cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = std::move(cache);
  // A block ends with the row that crosses this size, so reading a Kubernetes object of several
  // kilobytes decompresses little else.
  table.block_size = 4 << 10;
  // The file format is that of RocksDB 7.8, whatever the library's defaults are: RocksFileFormat.
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
  // An open file keeps its index and filter in memory, about 0.2% of the data. In the block cache
  // they would compete with the rows, and a miss would read a whole index.
  table.cache_index_and_filter_blocks = false;
  table.index_block_restart_interval = 4;
  // A file of tombstones covers a wide range of keys, so most reads would have to search it.
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  return table;
}

rocksdb::ColumnFamilyOptions FamilyOptions(const Options& options,
                                           const rocksdb::BlockBasedTableOptions& table) {
  rocksdb::ColumnFamilyOptions family;
  family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  family.optimize_filters_for_hits = true;  // the key index knows that a revision exists
  family.compression = Compression();
  // All families have the same size: an atomic flush writes every family, so the first full one
  // starts a flush of all.
  family.write_buffer_size = options.write_buffer_bytes;
  family.arena_block_size = 64 << 10;
  family.max_write_buffer_number = options.write_buffers_max;
  // Files on level 0 rarely overlap, so many of them cost reads little. A commit must not wait for
  // a compaction, and a flush that waits for the disk only takes memory, up to the bound above.
  family.level0_file_num_compaction_trigger = 8;
  family.level0_slowdown_writes_trigger = 100;
  family.level0_stop_writes_trigger = 200;
  family.level_compaction_dynamic_level_bytes = true;
  // RocksDB counts a tombstone as two average rows. So the level above the last one is full, and
  // its densest tombstones move down, when they delete about an eighth of the last level.
  family.max_bytes_for_level_multiplier = 4;
  // Until a compaction ends, its output takes space on the disk as well, so compactions are small.
  family.target_file_size_base = kCompactionBytes / 4;
  family.max_bytes_for_level_base = kCompactionBytes;
  family.max_compaction_bytes = kCompactionBytes;
  return family;
}

}  // namespace

rocksdb::DBOptions MakeDatabaseOptions(const Options& options) {
  rocksdb::DBOptions database;
  database.create_if_missing = true;
  database.create_missing_column_families = true;
  database.atomic_flush = true;
  // Closing is not a commit: only Flush() decides what is durable.
  database.avoid_flush_during_shutdown = true;
  database.paranoid_checks = true;
  database.write_dbid_to_manifest = false;  // a member that receives the files gets its own ID
  database.max_background_jobs = options.background_jobs_max;
  database.allow_concurrent_memtable_write = false;  // one writer
  database.enable_write_thread_adaptive_yield = false;
  // With a limit, RocksDB counts the tombstones of at most 20 new files at a time, and never those
  // of the others.
  database.max_open_files = options.open_files_max == 0 ? -1 : options.open_files_max;
  database.skip_stats_update_on_db_open = options.open_files_max != 0;
  database.table_cache_numshardbits = 2;  // each shard rounds its share of the limit up
  // Objects that were written together are listed together, which the kernel's readahead detects.
  database.advise_random_on_open = false;
  database.max_file_opening_threads = 4;
  database.max_manifest_file_size = 16 << 20;  // a start reads all of it
  // Few bytes of a flush or compaction are on their way to the disk at a time, because the log's
  // sync has to wait for them.
  database.bytes_per_sync = 256 << 10;
  database.strict_bytes_per_sync = true;
  database.avoid_unnecessary_blocking_io = true;  // files are deleted by the background threads
  database.max_bgerror_resume_count = 0;
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  database.allow_fallocate = false;  // takes room that a nearly full disk does not have
  return database;
}

std::vector<rocksdb::ColumnFamilyDescriptor> MakeFamilies(
    const Options& options, const std::function<std::uint64_t()>& rows) {
  const auto table = TableOptions(rocksdb::NewLRUCache(options.block_cache_bytes, 2));
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
  for (const char* name : kFamilyNames) {
    families.emplace_back(name, FamilyOptions(options, table));
    families.back().options.table_properties_collector_factories.push_back(
        std::make_shared<MassDeletionCollectors>(rows));
  }
  return families;
}

}  // namespace quorate::server::storage
