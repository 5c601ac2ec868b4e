#include "server/storage/history_loader.h"

#include <rocksdb/sst_file_reader.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include <optional>
#include <utility>
#include <vector>

#include "server/storage/rocks_engine.h"
#include "server/storage/rocks_options.h"

namespace quorate::server::storage {
namespace {

constexpr Options kLoaderOptions{.open_files_max = 20, .log_warnings = false};

rocksdb::Options MakeLastLevelOptions() {
  const auto families = MakeFamilies(kLoaderOptions, [] { return std::uint64_t{0}; });
  rocksdb::Options options(MakeDatabaseOptions(kLoaderOptions),
                           families[Slot(Family::kRev)].options);
  // The last level has no filters (optimize_filters_for_hits).
  options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->filter_policy.reset();
  // The disk writes while the next blocks are compressed. No WAL is waiting for it.
  options.bytes_per_sync = 1 << 20;
  options.strict_bytes_per_sync = false;
  return options;
}

Status ToLoadStatus(const rocksdb::Status& status) {
  return status.ok() ? Status() : ToError(status, "load storage");
}

// The text is that of RocksDB's LinkFile (env/fs_posix.cc).
bool IsFailedLink(const rocksdb::Status& status) {
  return status.IsIOError() && status.getState() != nullptr &&
         std::string_view(status.getState()).starts_with("while link file to ");
}

// RocksDB 7.8 ignores read errors while it looks up the first and last key of a file to ingest. It
// then aborts, or records a wrong key range and hides rows. This reads the two blocks into the
// database's cache first, and reports errors.
Status CacheOuterBlocks(RocksEngine& engine, const std::string& file) {
  rocksdb::SstFileReader reader(engine.db().GetOptions(engine.handle(Family::kRev)));
  TRY(ToLoadStatus(reader.Open(file)));
  const std::unique_ptr<rocksdb::Iterator> rows(reader.NewIterator({}));
  rows->SeekToFirst();
  TRY(ToLoadStatus(rows->status()));
  rows->SeekToLast();
  return ToLoadStatus(rows->status());
}

using KeyRanges = std::vector<std::pair<std::string, std::string>>;  // first and last key per file

// For a block that has left the cache before the ingestion.
Status CheckKeyRanges(RocksEngine& engine, const KeyRanges& written) {
  rocksdb::ColumnFamilyMetaData family;
  engine.db().GetColumnFamilyMetaData(engine.handle(Family::kRev), &family);
  KeyRanges recorded;
  for (const auto& level : family.levels) {
    for (const auto& file : level.files) recorded.emplace_back(file.smallestkey, file.largestkey);
  }
  if (recorded == written) return {};
  return ToLoadStatus(rocksdb::Status::IOError(
      "a new table file could not be read back; check the disk and repeat the restore"));
}

}  // namespace

struct HistoryLoader::State {
  Status FinishFile() {
    if (!writer) return {};
    rocksdb::ExternalSstFileInfo file;
    TRY(ToLoadStatus(writer->Finish(&file)));  // syncs
    key_ranges.emplace_back(file.smallest_key, file.largest_key);
    writer.reset();
    return {};
  }

  const rocksdb::Options options = MakeLastLevelOptions();
  std::string directory;
  std::vector<std::string> files;
  KeyRanges key_ranges;
  std::optional<rocksdb::SstFileWriter> writer;  // of the last file, until it is full
};

HistoryLoader::HistoryLoader(std::string directory) : state_(std::make_unique<State>()) {
  state_->directory = std::move(directory);
}

HistoryLoader::~HistoryLoader() = default;

Status HistoryLoader::Put(std::string_view key, std::string_view value) {
  auto& [options, directory, files, key_ranges, writer] = *state_;
  if (!writer) {
    writer.emplace(rocksdb::EnvOptions(options), options,
                   static_cast<rocksdb::ColumnFamilyHandle*>(nullptr),
                   /*invalidate_page_cache=*/false);
    files.push_back(directory + "/" + std::to_string(files.size()) + ".sst");
    TRY(ToLoadStatus(writer->Open(files.back())));
  }
  TRY(ToLoadStatus(writer->Put(key, value)));
  return writer->FileSize() < options.target_file_size_base ? Status() : state_->FinishFile();
}

Status HistoryLoader::MoveInto(const std::string& path) {
  TRY(state_->FinishFile());
  if (state_->files.empty()) return {};
  const auto progress = std::make_shared<FlushProgress>();
  const auto engine = TRY(RocksEngine::Open(path, kLoaderOptions, progress));
  for (const std::string& file : state_->files) TRY(CacheOuterBlocks(*engine, file));
  const auto ingest = [&](bool by_link) {
    rocksdb::IngestExternalFileOptions options;
    options.move_files = by_link;
    options.allow_global_seqno = false;
    options.write_global_seqno = false;
    return engine->db().IngestExternalFile(engine->handle(Family::kRev), state_->files, options);
  };
  const rocksdb::Status linked = ingest(true);
  // Some file systems without hard links answer EPERM, for which RocksDB does not copy by itself.
  TRY(ToLoadStatus(IsFailedLink(linked) ? ingest(false) : linked));
  TRY(CheckKeyRanges(*engine, state_->key_ranges));
  return progress->health();
}

}  // namespace quorate::server::storage
