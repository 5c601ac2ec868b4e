#include "server/storage/rocks_backend.h"

#include <rocksdb/utilities/checkpoint.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "server/storage/held_writes.h"
#include "server/storage/reclaimer.h"
#include "server/storage/rocks_cursor.h"
#include "server/storage/rocks_engine.h"

namespace quorate::server::storage {
namespace {

namespace fs = std::filesystem;

// Rows that were written one after another are cheaper to scan than to look up. Visits the first
// keys as long as each is the next row, and returns their number. A lookup reports any read error.
Result<std::size_t> ReadAdjacent(const RocksEngine& engine, Family family,
                                 std::span<const std::string_view> keys,
                                 const rocksdb::Snapshot* snapshot,
                                 const Reader::VisitValue& visit) {
  constexpr std::size_t kKeysMin = 16;  // fewer do not pay for an iterator
  std::size_t read = 0;
  if (keys.size() < kKeysMin || HasRangeDeletions(family) || !std::ranges::is_sorted(keys))
    return read;
  rocksdb::ReadOptions options = MakeIteratorOptions(snapshot);
  options.max_skippable_internal_keys = kKeysMin;  // any number of deleted rows may follow
  const std::unique_ptr<rocksdb::Iterator> row(
      engine.db().NewIterator(options, engine.handle(family)));
  for (row->Seek(keys.front()); row->Valid() && row->key() == keys[read]; row->Next()) {
    TRY(visit(row->value().ToStringView()));
    if (++read == keys.size()) break;
  }
  return read;
}

// Only the blocks of one batch are pinned at a time, so their memory is reused while it is warm.
Status ReadInBatches(const RocksEngine& engine, Family family,
                     std::span<const std::string_view> keys, const rocksdb::Snapshot* snapshot,
                     const Reader::VisitValue& visit) {
  constexpr std::size_t kBatchRows = 32;  // what RocksDB looks up together
  keys = keys.subspan(TRY(ReadAdjacent(engine, family, keys, snapshot, visit)));
  const rocksdb::ReadOptions options = engine.LookupOptions(snapshot);
  std::array<rocksdb::Slice, kBatchRows> slices;
  std::array<rocksdb::PinnableSlice, kBatchRows> found;
  std::array<rocksdb::Status, kBatchRows> statuses;
  while (!keys.empty()) {
    const std::size_t rows = std::min(keys.size(), kBatchRows);
    std::copy_n(keys.begin(), rows, slices.begin());
    engine.db().MultiGet(options, engine.handle(family), rows, slices.data(), found.data(),
                         statuses.data());
    for (std::size_t i = 0; i < rows; ++i) {
      if (statuses[i].IsNotFound()) return engine.Report(MissingRow(keys[i]));
      if (!statuses[i].ok()) return engine.Report(ToError(statuses[i], "read storage"));
      TRY(visit(found[i].ToStringView()));
      found[i].Reset();
    }
    keys = keys.subspan(rows);
  }
  return {};
}

// A row moves from the active memtable to the full ones, and from there into a file. So counting
// in this order counts every row at least once.
Result<Extent> ReadExtent(const RocksEngine& engine, Family family) {
  using Properties = rocksdb::DB::Properties;
  auto* handle = engine.handle(family);
  const auto number = [&](const std::string& property) {
    std::uint64_t value = 0;
    CHECK(engine.db().GetIntProperty(handle, property, &value));
    return value;
  };
  Extent extent;
  extent.rows = number(Properties::kNumEntriesActiveMemTable);
  extent.rows += number(Properties::kNumEntriesImmMemTables);
  extent.rows_gone = number(Properties::kNumDeletesActiveMemTable);
  extent.rows_gone += number(Properties::kNumDeletesImmMemTables);
  extent.bytes = number(Properties::kCurSizeAllMemTables);
  rocksdb::TablePropertiesCollection files;
  const rocksdb::Status status = engine.db().GetPropertiesOfAllTables(handle, &files);
  if (!status.ok()) return engine.Report(ToError(status, "read storage"));
  for (const auto& [name, file] : files) {
    extent.rows += file->num_entries;
    extent.rows_gone += file->num_deletions;
    // Eight bytes of each key are the engine's own.
    extent.bytes += file->raw_key_size - 8 * file->num_entries + file->raw_value_size;
  }
  return extent;
}

class RocksView final : public Reader {
 public:
  // Releases the snapshot at its end. Null: a live view.
  RocksView(std::shared_ptr<RocksEngine> engine, const rocksdb::Snapshot* snapshot)
      : engine_(std::move(engine)), snapshot_(snapshot) {}
  ~RocksView() override {
    if (snapshot_ != nullptr) engine_->db().ReleaseSnapshot(snapshot_);
  }
  RocksView(const RocksView&) = delete;
  RocksView& operator=(const RocksView&) = delete;

  Result<bool> Get(Family family, std::string_view key, std::string* value) const override {
    return engine_->Get(family, key, snapshot_, value);
  }
  Status ReadMany(Family family, std::span<const std::string_view> keys,
                  const VisitValue& visit) const override {
    return ReadInBatches(*engine_, family, keys, snapshot_, visit);
  }
  std::unique_ptr<Cursor> Scan(Family family, std::string_view begin,
                               std::string_view end) const override {
    return MakeRocksCursor(*engine_, family, begin, end, snapshot_);
  }
  Result<Extent> AtMost(Family family) const override { return ReadExtent(*engine_, family); }
  Error Report(Error error) const override { return engine_->Report(std::move(error)); }

 private:
  const std::shared_ptr<RocksEngine> engine_;
  const rocksdb::Snapshot* const snapshot_;
};

// A store whose last commits could not be written must not show the state before them.
class FailedCursor final : public Cursor {
 public:
  explicit FailedCursor(Status status) : status_(std::move(status)) {}
  bool Valid() const override { return false; }
  void Next() override {}
  std::string_view key() const override { return {}; }
  std::string_view value() const override { return {}; }
  Status status() const override { return status_; }

 private:
  const Status status_;
};

class FailedView final : public Reader {
 public:
  explicit FailedView(Error error) : error_(std::move(error)) {}
  Result<bool> Get(Family, std::string_view, std::string*) const override { return error_; }
  std::unique_ptr<Cursor> Scan(Family, std::string_view, std::string_view) const override {
    return std::make_unique<FailedCursor>(error_);
  }
  Result<Extent> AtMost(Family) const override { return error_; }

 private:
  const Error error_;
};

// The files of a store that no process has open.
class RocksFiles final : public Reader {
 public:
  explicit RocksFiles(std::unique_ptr<RocksEngine> engine) : engine_(std::move(engine)) {}

  Result<bool> Get(Family family, std::string_view key, std::string* value) const override {
    return engine_->Get(family, key, nullptr, value);
  }
  std::unique_ptr<Cursor> Scan(Family family, std::string_view begin,
                               std::string_view end) const override {
    return MakeRocksCursor(*engine_, family, begin, end, nullptr);
  }
  Result<Extent> AtMost(Family family) const override { return ReadExtent(*engine_, family); }

 private:
  const std::unique_ptr<RocksEngine> engine_;
};

class RocksBackend final : public Backend {
 public:
  RocksBackend(std::string path, Options options) : path_(std::move(path)), options_(options) {}

  Status Open();

  Result<bool> Get(Family family, std::string_view key, std::string* value) const override {
    TRY(held_->Release());
    return engine_->Get(family, key, nullptr, value);
  }
  // RocksDB reports a row whose file is not open as found, with an empty value.
  bool GetFromMemory(Family family, std::string_view key, std::string* value) const override {
    rocksdb::ReadOptions options;
    options.read_tier = rocksdb::kBlockCacheTier;
    value->clear();
    return engine_->db().Get(options, engine_->handle(family), key, value).ok() && !value->empty();
  }
  Status ReadMany(Family family, std::span<const std::string_view> keys,
                  const VisitValue& visit) const override {
    TRY(held_->Release());
    return ReadInBatches(*engine_, family, keys, nullptr, visit);
  }
  std::unique_ptr<Cursor> Scan(Family family, std::string_view begin,
                               std::string_view end) const override {
    if (Status released = held_->Release(); !released.ok()) {
      return std::make_unique<FailedCursor>(std::move(released));
    }
    return MakeRocksCursor(*engine_, family, begin, end, nullptr);
  }
  Result<Extent> AtMost(Family family) const override {
    TRY(held_->Release());
    return ReadExtent(*engine_, family);
  }
  Error Report(Error error) const override { return engine_->Report(std::move(error)); }
  Status Commit(const Batch& batch, LogPosition position) override;
  LogPosition position() const override { return position_; }
  LogIndex FlushedIndex() const override { return progress_->flushed_index(); }
  Status Flush(Wait wait) override;
  std::unique_ptr<Reader> NewView() const override { return MakeView(/*is_live=*/false); }
  std::unique_ptr<Reader> NewLiveView() const override { return MakeView(/*is_live=*/true); }
  Status Checkpoint(const std::string& path) override;
  Result<std::unique_ptr<Backend>> OpenCheckpoint(const std::string& path) override;
  Result<std::unique_ptr<Backend>> NewIncoming() override;
  Status Adopt(std::unique_ptr<Backend> incoming) override;
  void Reclaim() override;
  std::optional<Status> reclaimed() const override { return reclaimer_->ended(); }
  std::uint64_t disk_bytes() const override { return progress_->file_bytes(); }
  Status health() const override { return progress_->health(); }

 private:
  Result<std::uint64_t> ReadNumber(std::string_view row) const;
  std::unique_ptr<Reader> MakeView(bool is_live) const;
  Status Fail(Error error);
  Status SwapDirectories(const std::string& incoming);

  const std::string path_;
  const Options options_;
  const std::shared_ptr<FlushProgress> progress_ = std::make_shared<FlushProgress>();
  std::shared_ptr<RocksEngine> engine_;
  std::unique_ptr<Reclaimer> reclaimer_;  // of engine_
  std::unique_ptr<HeldWrites> held_;      // for engine_
  LogPosition position_;
};

Status Moved(const std::error_code& failed, const std::string& what) {
  if (!failed) return {};
  return Error{Code::kInternal, what + ": " + failed.message()};
}

std::string ParentDirectory(const std::string& path) {
  const fs::path parent = fs::path(path).parent_path();
  return parent.empty() ? std::string(".") : parent.string();
}

Status SyncParent(const std::string& path) {
  std::unique_ptr<rocksdb::Directory> directory;
  rocksdb::Status status = rocksdb::Env::Default()->NewDirectory(ParentDirectory(path), &directory);
  if (status.ok()) status = directory->Fsync();
  if (!status.ok()) return ToError(status, "sync directory of " + path);
  return {};
}

// The first of `path.old`, `path.old.1`, ... that does not exist. A background thread may still
// be deleting the stores that earlier adoptions replaced, so their directories are left to it.
std::string UnusedOldPath(const std::string& path) {
  std::error_code failed;  // the rename reports it
  std::string old = path + ".old";
  for (int number = 1; fs::exists(old, failed); ++number) {
    old = path + ".old." + std::to_string(number);
  }
  return old;
}

// Moves a complete `path.next` into place, if there is one, and the store that was there aside.
Status FinishAdoption(const std::string& path) {
  std::error_code failed;
  const std::string next = path + ".next";
  if (!fs::exists(next, failed)) return Moved(failed, "look for " + next);
  if (fs::exists(path, failed)) fs::rename(path, UnusedOldPath(path), failed);
  TRY(Moved(failed, "rename " + path));
  fs::rename(next, path, failed);
  TRY(Moved(failed, "rename " + next));
  return SyncParent(path);
}

// Deletes a store on a background thread of the engine, because a large store takes a while.
void RemoveInBackground(const std::string& path) {
  const auto remove = [](void* argument) {
    const std::unique_ptr<std::string> doomed(static_cast<std::string*>(argument));
    std::error_code failed;  // the next Open tries again
    fs::remove_all(*doomed, failed);
  };
  rocksdb::Env::Default()->Schedule(remove, std::make_unique<std::string>(path).release());
}

void RemoveOldStores(const std::string& path) {
  const std::string old = fs::path(path).filename().string() + ".old";
  std::error_code failed;  // the next Open tries again
  for (fs::directory_iterator entry(ParentDirectory(path), failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string name = entry->path().filename();
    const bool numbered = name.starts_with(old + ".") &&
                          name.find_first_not_of("0123456789", old.size() + 1) == std::string::npos;
    if (name == old || numbered) RemoveInBackground(entry->path());
  }
}

Status RocksBackend::Open() {
  TRY(FinishAdoption(path_));
  RemoveOldStores(path_);
  engine_ = TRY(RocksEngine::Open(path_, options_, progress_));
  reclaimer_ = std::make_unique<Reclaimer>(*engine_);
  held_ = std::make_unique<HeldWrites>(*engine_, *progress_);
  position_.index = LogIndex{TRY(ReadNumber(kConsistentIndex))};
  position_.term = Term{TRY(ReadNumber(kTerm))};
  progress_->set_flushed_index(position_.index);
  return {};
}

Result<std::uint64_t> RocksBackend::ReadNumber(std::string_view row) const {
  std::string value;
  if (!TRY(Get(Family::kMeta, row, &value))) return std::uint64_t{0};
  if (value.size() != 8) return Error{Code::kDataLoss, "storage row " + std::string(row)};
  return ReadBigEndian64(value);
}

Status RocksBackend::Commit(const Batch& batch, LogPosition position) {
  CHECK(position.index >= position_.index);
  TRY(health());
  TRY(held_->Add(batch, position));
  position_ = position;
  return {};
}

std::unique_ptr<Reader> RocksBackend::MakeView(bool is_live) const {
  if (const Status released = held_->Release(); !released.ok()) {
    return std::make_unique<FailedView>(released.error());
  }
  return std::make_unique<RocksView>(engine_, is_live ? nullptr : engine_->db().GetSnapshot());
}

void RocksBackend::Reclaim() {
  static_cast<void>(held_->Release());  // health() reports a failure
  reclaimer_->Begin();
}

Status RocksBackend::Flush(Wait wait) {
  TRY(health());
  TRY(held_->Release());
  const WriteGate::Hold hold(engine_->write_gate());
  if (position_.index > FlushedIndex()) {
    progress_->Committed(engine_->db().GetLatestSequenceNumber(), position_.index, true);
  }
  rocksdb::FlushOptions options;
  options.wait = wait == Wait::kYes;
  options.allow_write_stall = true;
  const rocksdb::Status flushed = engine_->db().Flush(options, engine_->handles());
  // RocksDB starts no flush while full buffers wait for the disk. That is not a fault.
  if (wait == Wait::kNo && flushed.IsTryAgain()) {
    return Error{Code::kUnavailable, "flush storage: full buffers wait for the disk"};
  }
  if (!flushed.ok()) return Fail(ToError(flushed, "flush storage"));
  if (wait == Wait::kYes) progress_->Flushed(engine_->db().GetLatestSequenceNumber());
  return {};
}

// The checkpoint's own flush could take only part of a commit (write_gate.h), so it is turned off.
Status RocksBackend::Checkpoint(const std::string& path) {
  TRY(health());
  TRY(held_->Release());
  rocksdb::FlushOptions flush;
  flush.allow_write_stall = true;
  const rocksdb::Status flushed =
      engine_->RunFlushing([&] { return engine_->db().Flush(flush, engine_->handles()); });
  if (!flushed.ok()) return Fail(ToError(flushed, "flush storage"));
  rocksdb::Checkpoint* raw = nullptr;
  rocksdb::Status status = rocksdb::Checkpoint::Create(&engine_->db(), &raw);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint(raw);
  if (status.ok()) status = checkpoint->CreateCheckpoint(path, /*log_size_for_flush=*/UINT64_MAX);
  if (status.IsInvalidArgument()) {
    return Error{Code::kAlreadyExists, "checkpoint " + path + ": already exists"};
  }
  if (!status.ok()) return ToError(status, "checkpoint " + path);
  return {};
}

Result<std::unique_ptr<Backend>> RocksBackend::OpenCheckpoint(const std::string& path) {
  std::error_code failed;
  if (fs::exists(path + "/CURRENT", failed)) return OpenRocksBackend(path, options_);
  TRY(Moved(failed, "look for " + path));
  return Error{Code::kDataLoss, "there is no checkpoint at " + path};
}

Result<std::unique_ptr<Backend>> RocksBackend::NewIncoming() {
  const std::string path = path_ + ".incoming";
  std::error_code failed;
  fs::remove_all(path, failed);
  TRY(Moved(failed, "remove " + path));
  Options options = options_;
  options.log_warnings = false;
  return OpenRocksBackend(path, options);
}

Status RocksBackend::Adopt(std::unique_ptr<Backend> incoming) {
  auto* other = dynamic_cast<RocksBackend*>(incoming.get());
  CHECK(other != nullptr);
  const std::string other_path = other->path_;
  TRY(other->Flush(Wait::kYes));
  CHECK(other->engine_.use_count() == 1);  // `incoming` has no views
  CHECK(engine_.use_count() == 1);         // this store has no views
  incoming.reset();
  held_.reset();
  reclaimer_.reset();
  engine_.reset();
  const Status swapped = SwapDirectories(other_path);
  if (!swapped.ok()) return Fail(swapped.error());
  const Status opened = Open();
  if (!opened.ok()) return Fail(opened.error());
  return {};
}

Status RocksBackend::SwapDirectories(const std::string& incoming) {
  std::error_code failed;
  fs::rename(incoming, path_ + ".next", failed);  // from here on the new store counts
  TRY(Moved(failed, "rename " + incoming));
  TRY(SyncParent(path_));
  TRY(SyncParent(incoming));
  return FinishAdoption(path_);
}

Status RocksBackend::Fail(Error error) {
  progress_->Failed(error);
  return error;
}

}  // namespace

Result<std::unique_ptr<Backend>> OpenRocksBackend(const std::string& path, const Options& options) {
  TRY(Validate(options));
  auto backend = std::make_unique<RocksBackend>(path, options);
  TRY(backend->Open());
  return std::unique_ptr<Backend>(std::move(backend));
}

Result<std::unique_ptr<Reader>> OpenRocksReader(const std::string& path) {
  std::error_code failed;
  const std::string next = path + ".next";
  const std::string& shown = fs::exists(next, failed) ? next : path;
  if (!fs::exists(shown, failed)) return Error{Code::kNotFound, "there is no store at " + shown};
  return std::unique_ptr<Reader>(
      std::make_unique<RocksFiles>(TRY(RocksEngine::OpenReadOnly(shown))));
}

std::string RocksFileFormat() {
  return "rocksdb-7.8/1";
}

}  // namespace quorate::server::storage
