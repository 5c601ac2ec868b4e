#include "server/storage/rocks_engine.h"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>

#include <algorithm>
#include <cstdarg>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "foundation/base/log.h"

namespace quorate::server::storage {
namespace {

// RocksDB insists on a family called "default"; kMeta lives there.
constexpr std::array<const char*, kFamilyCount> kNames = {"rev",   "default", "lease", "auth",
                                                          "alarm", "member",  "index"};
// A file is compacted soon if a quarter of so many consecutive rows are deletions.
constexpr std::size_t kDeletionWindow = 4096;
constexpr std::uint64_t kCompactionBytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kMarkEvery = 1024;  // log indexes between two marks

std::uint64_t FileBytes(rocksdb::DB& db) {
  std::uint64_t bytes = 0;
  db.GetAggregatedIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &bytes);
  return bytes;
}

class Listener final : public rocksdb::EventListener {
 public:
  Listener(std::shared_ptr<FlushProgress> progress,
           std::shared_ptr<CompactionSpace> compaction_space)
      : progress_(std::move(progress)), compaction_space_(std::move(compaction_space)) {}

  // Every commit writes kMeta last, so the newest flushed sequence number of this family is the end
  // of a commit. The atomic flush has written the other families up to there before it calls this.
  void OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) override {
    if (info.cf_name == kNames[Slot(Family::kMeta)]) progress_->Flushed(info.largest_seqno);
    progress_->SetFileBytes(FileBytes(*db));
  }
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
    compaction_space_->Await();
  }
  void OnTableFileCreationStarted(const rocksdb::TableFileCreationBriefInfo& info) override {
    if (info.reason == rocksdb::TableFileCreationReason::kCompaction) {
      compaction_space_->Announce(info.file_path);
    }
  }
  void OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) override {
    progress_->SetFileBytes(FileBytes(*db));
  }
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* status) override {
    if (reason == rocksdb::BackgroundErrorReason::kCompaction && status->IsNoSpace()) {
      compaction_space_->Stopped();
      log::Warn("not enough disk space to compact the database; retrying when more is free");
      *status = rocksdb::Status::OK();  // no data is lost
      return;
    }
    progress_->Failed(ToError(*status, "storage background work"));
  }
  // The engine tries no recovery: after the first error the process ends, and its next start
  // replays the raft log.
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status,
                            bool* recover) override {
    *recover = false;
  }

 private:
  const std::shared_ptr<FlushProgress> progress_;
  const std::shared_ptr<CompactionSpace> compaction_space_;
};

// Discards the engine's log, because a read-only open must write no file.
class Silent final : public rocksdb::Logger {
 public:
  using rocksdb::Logger::Logv;
  void Logv(const char*, va_list) override {}
};

// Writes the engine's warnings to our own log. The engine would write its own log file even after
// the disk was full, and its checks would then end the process.
class Spoken final : public rocksdb::Logger {
 public:
  Spoken() : rocksdb::Logger(rocksdb::WARN_LEVEL) {}
  void Logv(const char*, va_list) override {}  // headers, without a level
  void Logv(const rocksdb::InfoLogLevel level, const char* format, va_list arguments) override {
    if (level < GetInfoLogLevel() || level == rocksdb::HEADER_LEVEL) return;
    char text[1024];
    std::vsnprintf(text, sizeof text, format, arguments);
    std::string_view line = text;
    while (line.ends_with('\n')) line.remove_suffix(1);
    log::Warn("storage engine", {{"says", line}});
  }
};

rocksdb::CompressionType Best(std::initializer_list<rocksdb::CompressionType> wanted) {
  const auto supported = rocksdb::GetSupportedCompressions();
  for (const auto type : wanted) {
    if (std::find(supported.begin(), supported.end(), type) != supported.end()) return type;
  }
  return rocksdb::kNoCompression;
}

rocksdb::DBOptions DatabaseOptions(const Options& options) {
  rocksdb::DBOptions database;
  database.create_if_missing = true;
  database.create_missing_column_families = true;
  database.atomic_flush = true;
  // Closing is not a commit: only Flush() decides what is durable.
  database.avoid_flush_during_shutdown = true;
  database.paranoid_checks = true;
  database.max_background_jobs = options.background_jobs_max;
  database.allow_concurrent_memtable_write = false;  // one writer
  database.enable_write_thread_adaptive_yield = false;
  database.skip_stats_update_on_db_open = true;
  database.max_open_files = 512;
  // Few bytes of a flush or compaction are on their way to the disk at a time, because the log's
  // sync has to wait for them.
  database.bytes_per_sync = 256 << 10;
  database.strict_bytes_per_sync = true;
  database.avoid_unnecessary_blocking_io = true;  // files are deleted by the background threads
  database.max_bgerror_resume_count = 0;
  database.info_log = std::make_shared<Spoken>();
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  database.allow_fallocate = false;  // takes room that a nearly full disk does not have
  return database;
}

rocksdb::ColumnFamilyOptions FamilyOptions(const Options& options,
                                           std::shared_ptr<rocksdb::Cache> cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = std::move(cache);
  table.block_size = 8 << 10;
  table.format_version = 5;
  table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;

  rocksdb::ColumnFamilyOptions family;
  family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  // All families have the same size: an atomic flush writes every family, so the first full one
  // starts a flush of all.
  family.write_buffer_size = options.write_buffer_bytes;
  family.arena_block_size = 64 << 10;
  family.max_write_buffer_number = options.write_buffers_max;
  // A commit must not wait for a compaction. The store is seldom read, so it may have many files on
  // level 0. And a flush that waits for the disk only takes memory, up to the bound above.
  family.level0_slowdown_writes_trigger = 100;
  family.level0_stop_writes_trigger = 200;
  // Compacted revisions are deleted one by one, all over the old files. Files with many such
  // deletions are compacted soon, which gives the space back.
  family.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(kDeletionWindow, kDeletionWindow / 4));
  family.level_compaction_dynamic_level_bytes = true;
  // Until a compaction ends, its output takes space on the disk as well, so compactions are small.
  family.target_file_size_base = kCompactionBytes / 4;
  family.max_bytes_for_level_base = kCompactionBytes;
  family.max_compaction_bytes = kCompactionBytes;
  // LZ4 on every level, since it is quick: nearly all data is on the last level, and point reads
  // there have to decompress it.
  family.compression = Best({rocksdb::kLZ4Compression});
  return family;
}

// Creates a new store. DB::Open would write, sync and read back the options once for each family;
// this does so only twice. After a crash in between, the next Open creates the missing families.
rocksdb::Status CreateAll(const rocksdb::DBOptions& database, const std::string& path,
                          const std::vector<rocksdb::ColumnFamilyDescriptor>& families,
                          std::vector<rocksdb::ColumnFamilyHandle*>* handles, rocksdb::DB** db) {
  std::vector<rocksdb::ColumnFamilyDescriptor> first;
  std::vector<rocksdb::ColumnFamilyDescriptor> others;
  for (const auto& family : families) {
    (family.name == rocksdb::kDefaultColumnFamilyName ? first : others).push_back(family);
  }
  rocksdb::Status status = rocksdb::DB::Open(database, path, first, handles, db);
  if (!status.ok()) return status;
  std::vector<rocksdb::ColumnFamilyHandle*> made;
  status = (*db)->CreateColumnFamilies(others, &made);
  if (!status.ok()) {
    for (auto* handle : made) (*db)->DestroyColumnFamilyHandle(handle);
    (*db)->DestroyColumnFamilyHandle(handles->front());
    delete *db;
    return status;
  }
  made.insert(made.begin() + static_cast<std::ptrdiff_t>(Slot(Family::kMeta)), handles->front());
  *handles = std::move(made);
  return status;
}

// Compares with the texts of RocksDB's LockFile (env/fs_posix.cc) only at the start, because a path
// may contain any text.
bool IsHeldElsewhere(const rocksdb::Status& status) {
  const std::string_view text = status.getState() == nullptr ? "" : status.getState();
  return status.IsIOError() && (text.starts_with("While lock file: ") ||
                                text.starts_with("lock hold by current process"));
}

}  // namespace

Error ToError(const rocksdb::Status& status, std::string_view context) {
  Code code = Code::kInternal;
  const std::string text = status.ToString();
  if (status.IsCorruption()) code = Code::kDataLoss;
  if (status.IsNoSpace()) code = Code::kResourceExhausted;
  return Annotate(Error{code, text}, context);
}

void FlushProgress::Committed(std::uint64_t sequence, LogIndex index, bool exact) {
  MutexLock lock(mutex_);
  // A manual compaction flushes on its own thread. If that flush took this commit, no other one
  // will report it: flushing empty memtables is no event.
  if (sequence <= flushed_sequence_) {
    flushed_ = std::max(flushed_, index);
    return;
  }
  if (!marks_.empty() && marks_.back().index == index) return;
  if (exact || marks_.empty() || index - marks_.back().index >= kMarkEvery) {
    marks_.push_back({sequence, index});
  }
}

void FlushProgress::Flushed(std::uint64_t sequence) {
  MutexLock lock(mutex_);
  flushed_sequence_ = std::max(flushed_sequence_, sequence);
  while (!marks_.empty() && marks_.front().sequence <= sequence) {
    flushed_ = std::max(flushed_, marks_.front().index);
    marks_.pop_front();
  }
}

void FlushProgress::Failed(Error error) {
  MutexLock lock(mutex_);
  if (health_.ok()) health_ = std::move(error);
}

LogIndex FlushProgress::flushed_index() const {
  MutexLock lock(mutex_);
  return flushed_;
}

void FlushProgress::set_flushed_index(LogIndex index) {
  MutexLock lock(mutex_);
  marks_.clear();
  flushed_sequence_ = 0;
  flushed_ = index;
}

Status FlushProgress::health() const {
  MutexLock lock(mutex_);
  return health_;
}

Result<std::unique_ptr<RocksEngine>> RocksEngine::Open(const std::string& path,
                                                       const Options& options,
                                                       std::shared_ptr<FlushProgress> progress) {
  std::error_code failed;
  std::filesystem::create_directories(path, failed);
  if (!failed) {
    std::filesystem::permissions(path, std::filesystem::perms::owner_all, failed);
  }
  if (failed) return Error{Code::kInternal, "create " + path + ": " + failed.message()};

  rocksdb::DBOptions database = DatabaseOptions(options);
  auto compaction_space = std::make_shared<CompactionSpace>(path, options.disk_kept_bytes);
  std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(MakeFileSystem(compaction_space));
  database.env = env.get();
  database.listeners.push_back(std::make_shared<Listener>(progress, compaction_space));
  const auto families = Families(options);
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  const bool fresh = !std::filesystem::exists(path + "/CURRENT", failed);
  const rocksdb::Status opened = fresh ? CreateAll(database, path, families, &handles, &db)
                                       : rocksdb::DB::Open(database, path, families, &handles, &db);
  if (!opened.ok()) {
    Error error = ToError(opened, "open storage " + path);
    if (IsHeldElsewhere(opened)) error.code = Code::kUnavailable;
    return error;
  }
  progress->SetFileBytes(FileBytes(*db));
  std::unique_ptr<RocksEngine> engine = Own(db, std::move(handles));
  engine->env_ = std::move(env);
  engine->compaction_space_ = std::move(compaction_space);
  return engine;
}

Result<std::unique_ptr<RocksEngine>> RocksEngine::OpenReadOnly(const std::string& path) {
  rocksdb::DBOptions database = DatabaseOptions({});
  database.create_if_missing = false;
  database.create_missing_column_families = false;
  database.info_log = std::make_shared<Silent>();
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  const rocksdb::Status opened =
      rocksdb::DB::OpenForReadOnly(database, path, Families({}), &handles, &db);
  if (!opened.ok()) return ToError(opened, "open storage " + path);
  return Own(db, std::move(handles));
}

std::vector<rocksdb::ColumnFamilyDescriptor> RocksEngine::Families(const Options& options) {
  auto cache = rocksdb::NewLRUCache(options.block_cache_bytes, 2);
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
  for (const char* name : kNames) families.emplace_back(name, FamilyOptions(options, cache));
  return families;
}

std::unique_ptr<RocksEngine> RocksEngine::Own(rocksdb::DB* db,
                                              std::vector<rocksdb::ColumnFamilyHandle*> handles) {
  std::unique_ptr<RocksEngine> engine(new RocksEngine);
  engine->db_.reset(db);
  std::copy(handles.begin(), handles.end(), engine->handles_.begin());
  return engine;
}

RocksEngine::~RocksEngine() {
  if (!db_) return;
  if (compaction_space_) compaction_space_->Close();
  for (auto* handle : handles_) db_->DestroyColumnFamilyHandle(handle);
  rocksdb::CancelAllBackgroundWork(db_.get(), true);
  db_->Close();
}

}  // namespace quorate::server::storage
