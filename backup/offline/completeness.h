// Completeness: finds out whether a snapshot lacks rows of its member's history.
//
// Checksums and HashKV cannot tell, because they cover what the member's scan returned. The
// evidence here is independent of that scan:
//
//   - above the compact revision, revisions have no gaps, up to the backup's revision at least;
//   - a key that is updated or deleted there has an earlier row;
//   - the number of keys is the one that the member's key index reported.
//
// Compaction and --bump-revision leave gaps only up to the compact revision. A file that etcd wrote
// is a copy of its pages, not the result of a scan, so only its key count is compared.
//
// Errors: kDataLoss for a malformed file; the Disk's own. Missing rows are a result, not an error.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

struct ExpectedContent {
  std::int64_t revision = 0;                // the snapshot has every change up to it; 0: unknown
  std::optional<std::int64_t> key_count{};  // at that revision
};

struct Completeness {
  std::optional<std::string> defect{};  // "revisions 43 to 247 are missing"
  // False without an expected count, after a compaction beyond its revision, and with more keys
  // than LiveKeys holds.
  bool key_count_compared = false;
  std::int64_t last_revision = 0;                  // of the last row; 0: the rows were not read
  std::optional<std::int64_t> compact_revision{};  // -1: never compacted; nullopt: not read
};

Result<Completeness> CheckCompleteness(io::Disk& disk, std::string_view path,
                                       const ExpectedContent& expected);

// StreamCompleteness: the same for a snapshot that is never on disk. It cannot read etcd's files,
// and finds no defect in them.
class StreamCompleteness {
 public:
  explicit StreamCompleteness(const ExpectedContent& expected);
  ~StreamCompleteness();

  Status Write(std::string_view bytes);
  Completeness Finish() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::backup::offline
