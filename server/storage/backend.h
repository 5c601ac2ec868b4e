// Backend: the door to the store, ordered families of bytes that change in atomic batches.
//
// The store has no log of its own: a commit is in memory until a flush writes it to disk. After a
// crash the store is exactly as it was after some earlier commit (never between two, never half of
// one), and the raft log above FlushedIndex() restores the rest. RocksBackend is the real
// implementation, MemoryBackend the one for simulations. Both pass
// tests/contracts/backend_contract_test.cc.
//
// Errors: a failed Commit or Flush, or a read of damaged bytes, is final: health() keeps the first
// error, and the process must stop. kDataLoss means damage: a checksum error, a missing file or
// row, or EIO. Any other error of a read, such as EMFILE, fails only that read.
// Thread: Commit, Get, Scan, Flush, Checkpoint, Reclaim and Adopt belong to one thread
// (raft+apply). A view, its cursors, and FlushedIndex(), disk_bytes(), health() and NewIncoming()
// may be used from any thread. The store that NewIncoming returned belongs to its caller until it
// is adopted. Another thread may run a Commit if the owning one only looks up rows meanwhile.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/storage/batch.h"
#include "server/storage/schema.h"

namespace quorate::server::storage {

// Cursor: walks rows in key order. Stands on a row while Valid().
class Cursor {
 public:
  virtual ~Cursor() = default;
  virtual bool Valid() const = 0;
  virtual void Next() = 0;                     // REQUIRES: Valid()
  virtual std::string_view key() const = 0;    // until Next()
  virtual std::string_view value() const = 0;  // until Next()
  virtual Status status() const = 0;           // why it stopped, if not at the end
};

// Extent: an upper bound of what a family holds.
struct Extent {
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;      // keys and values
  std::uint64_t rows_gone = 0;  // about how many rows were deleted but are still counted
};

// Reader: reads the store's present state, or a view of it.
class Reader {
 public:
  virtual ~Reader() = default;
  // True and *value, or false when there is no such row.
  virtual Result<bool> Get(Family family, std::string_view key, std::string* value) const = 0;
  // Like Get, but never waits for the disk, so false proves nothing. Only for rows that are not
  // empty and never change.
  virtual bool GetFromMemory(Family /*family*/, std::string_view /*key*/,
                             std::string* /*value*/) const {
    return false;
  }
  // Calls `visit` with the value of each row, in the order of `keys`, at less cost than one Get for
  // each. The value is valid during that call. Errors: kDataLoss when a row is missing; the first
  // error of `visit`.
  using VisitValue = std::function<Status(std::string_view value)>;
  virtual Status ReadMany(Family family, std::span<const std::string_view> keys,
                          const VisitValue& visit) const;
  // Rows of [begin, end); an empty end means to the last row. The cursor sees the state of the
  // moment of the call and must not outlive the reader. In a family with range deletions, only
  // a view's cursor still sees the rows that are deleted after the call.
  virtual std::unique_ptr<Cursor> Scan(Family family, std::string_view begin,
                                       std::string_view end) const = 0;
  // An upper bound of what a scan of the whole family finds. Quick, because no row is read.
  virtual Result<Extent> AtMost(Family family) const = 0;
  // For an error that the caller has found in the rows. The store treats it as one of its own
  // reads' errors: kDataLoss becomes its health(). Returns the error.
  virtual Error Report(Error error) const { return error; }
};

Error MissingRow(std::string_view key);  // kDataLoss

// LogPosition: how far the raft log is contained in the store.
struct LogPosition {
  LogIndex index;  // 0: nothing applied yet
  Term term;

  bool operator==(const LogPosition&) const = default;
};

// Sizes: the sizes that a member reports for its store.
struct Sizes {
  std::uint64_t bytes_total = 0;    // about the size of a snapshot: the same on every member
  std::uint64_t bytes_in_use = 0;   // always the same as bytes_total
  std::uint64_t bytes_on_disk = 0;  // the size of this member's files, compressed
};

class Backend : public Reader {
 public:
  // Applies the batch and moves the log position, atomically. REQUIRES: the position does not go
  // back.
  virtual Status Commit(const Batch& batch, LogPosition position) = 0;
  // The position of the last commit; after open, the one the store was found at.
  virtual LogPosition position() const = 0;
  // Everything up to this index survives a crash. Never decreases. It may be lower than the index
  // that is on disk.
  virtual LogIndex FlushedIndex() const = 0;

  enum class Wait { kNo, kYes };
  // Writes every commit so far to disk. kNo starts that and returns; FlushedIndex() says when it is
  // done. Errors: kUnavailable, only for kNo: earlier flushes still wait for the disk, and this one
  // was not started; call it again later. The store is sound. All other errors are final.
  virtual Status Flush(Wait wait) = 0;

  // A consistent state that later commits do not change. Drop it soon, because the store must keep
  // every row that it shows.
  virtual std::unique_ptr<Reader> NewView() const = 0;
  // A view that has all commits so far, but may show later ones too. Prefer it for frequent reads:
  // the end of a consistent view makes RocksDB rewrite the files that it has never compacted.
  virtual std::unique_ptr<Reader> NewLiveView() const { return NewView(); }

  // A copy of the present state as a store of its own at `path`, which must not exist (hard links
  // where the engine can). RocksBackend allows it on any thread that holds a view; the copy then
  // has the state after some commit during the call, or the last one before it.
  virtual Status Checkpoint(const std::string& path) = 0;
  // Opens such a copy, on the same file system, for Adopt, which moves it. Any thread.
  virtual Result<std::unique_ptr<Backend>> OpenCheckpoint(const std::string& path) = 0;

  // An empty store beside this one, to be filled by commits, for Adopt. The leftover of an earlier
  // attempt is removed.
  virtual Result<std::unique_ptr<Backend>> NewIncoming() = 0;
  // Replaces this store's content by that of `incoming` (from NewIncoming or OpenCheckpoint),
  // durably and atomically: after a crash the store is either the old or the new one. Quick when
  // `incoming` was flushed. REQUIRES: there is no view or cursor of either store.
  virtual Status Adopt(std::unique_ptr<Backend> incoming) = 0;

  // Starts to give the space of deleted rows back to the disk, beside all other work and without
  // filling the disk. If that is running already, it goes on.
  virtual void Reclaim() = 0;
  // How the last Reclaim ended; nullopt: it is running. Errors: kResourceExhausted: the disk has no
  // room for it, and only part of the space may have been given back. The store is sound.
  virtual std::optional<Status> reclaimed() const = 0;
  // The size of the store's files now.
  virtual std::uint64_t disk_bytes() const = 0;

  // The first fatal error, including errors of background work.
  virtual Status health() const = 0;
};

}  // namespace quorate::server::storage
