#include "backup/offline/store_writer.h"

#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/mvcc/restore.h"
#include "server/snapshot/importer.h"
#include "server/storage/history_loader.h"
#include "server/storage/rocks_backend.h"

namespace quorate::backup::offline {
namespace {

// Only the small buckets and the checkpoint of the key index pass through the write buffers.
constexpr server::storage::Options kStoreWriterOptions{.write_buffers_max = 2,
                                                       .log_warnings = false};

template <typename T>
Result<T> AsLocalFault(Result<T> result) {
  if (result.ok() || result.error().code != Code::kDataLoss) return result;
  return Error{Code::kInternal, result.error().message};
}

// Opens the database as a member's start does, and counts its rows from the files' own totals.
Status CheckWrittenStore(const std::string& path, std::uint64_t rows, LogIndex index) {
  const auto store = TRY(server::storage::OpenRocksReader(path));
  const std::uint64_t found = TRY(store->AtMost(server::storage::Family::kRev)).rows;
  if (found != rows) {
    return Error{Code::kInternal, path + " has " + std::to_string(found) + " revisions after " +
                                      std::to_string(rows) + " were written"};
  }
  std::string stored;  // the last commit has the log position
  TRY(store->Get(server::storage::Family::kMeta, server::storage::kConsistentIndex, &stored));
  if (stored.size() != 8 || ReadBigEndian64(stored) != index.value) {
    return Error{Code::kInternal, path + " lacks the rows that were written last"};
  }
  TRY(server::mvcc::Restore(*store));
  return {};
}

}  // namespace

struct StoreWriter::State {
  State(io::Disk& real_disk, const std::string& member)
      : disk(real_disk), path(member + "/store") {}

  Status Open() {
    TRY(disk.MakeDirectories(scratch));
    backend = TRY(server::storage::OpenRocksBackend(path, kStoreWriterOptions));
    importer.emplace(backend.get(), [this](std::string_view key, std::string_view value) {
      ++rows;
      last_revision = static_cast<std::int64_t>(ReadBigEndian64(key));
      return AsLocalFault(loader.Put(key, value));
    });
    return {};
  }

  Status Close() {
    const LogIndex index = backend->position().index;
    importer.reset();  // frees the key index before the check loads it again
    backend.reset();
    TRY(loader.MoveInto(path));
    TRY(io::RemoveTree(disk, scratch));
    TRY(disk.SyncDirectory(io::ParentOf(path)));
    return CheckWrittenStore(path, rows, index);
  }

  io::Disk& disk;
  const std::string path;
  const std::string scratch = path + ".incoming";
  server::storage::HistoryLoader loader{scratch};
  std::unique_ptr<server::storage::Backend> backend;
  std::optional<server::snapshot::Importer> importer;
  std::uint64_t rows = 0;  // of the history
  std::int64_t last_revision = 0;
};

StoreWriter::StoreWriter(std::unique_ptr<State> state) : state_(std::move(state)) {}

StoreWriter::~StoreWriter() = default;

Result<std::unique_ptr<StoreWriter>> StoreWriter::Create(io::Disk& disk,
                                                         const std::string& member) {
  auto state = std::make_unique<State>(disk, member);
  TRY(AsLocalFault(state->Open()));
  return std::unique_ptr<StoreWriter>(new StoreWriter(std::move(state)));
}

void StoreWriter::BeginBucket(std::string_view name) {
  state_->importer->BeginBucket(name);
}

Status StoreWriter::Put(std::string_view key, std::string_view value) {
  Status put = state_->importer->Put(key, value);
  if (put.ok()) return state_->importer->indexed();
  TRY(AsLocalFault(state_->backend->health()));
  return put;
}

Result<std::vector<std::string>> StoreWriter::Finish(
    const server::raft::ConfState& conf_state,
    const std::vector<server::membership::Member>& members) {
  auto imported = state_->importer->Finish(conf_state, LogIndex{}, members);
  TRY(AsLocalFault(state_->backend->health()));
  if (!imported.ok()) return imported.error();
  TRY(AsLocalFault(state_->Close()));
  return std::move(imported->ignored);
}

std::int64_t StoreWriter::last_revision() const {
  return state_->last_revision;
}

}  // namespace quorate::backup::offline
