// HistoryLoader: bulk-loads the revisions of a new RocksDB database.
//
//   HistoryLoader loader(scratch_directory);
//   TRY(loader.Put(key, value));  // in ascending order
//   TRY(loader.MoveInto(store_path));
//
// The rows go straight into table files for the last level, without sequence numbers. That is what
// a full compaction would leave, so RocksDB has no reason to rewrite them. Rows that are committed
// pass through a memtable, and are rewritten at least once.
//
// Errors: as OpenRocksBackend. After an error, the caller removes both directories.
// Thread: one at a time.
// Source: RocksDB, include/rocksdb/sst_file_writer.h and DB::IngestExternalFile.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::server::storage {

class HistoryLoader {
 public:
  // REQUIRES: the directory exists, on the file system of the database.
  explicit HistoryLoader(std::string directory);
  ~HistoryLoader();

  // A row of Family::kRev.
  Status Put(std::string_view key, std::string_view value);
  // Adds the rows to the database, durably. REQUIRES: it is closed and has no revisions.
  Status MoveInto(const std::string& path);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::server::storage
