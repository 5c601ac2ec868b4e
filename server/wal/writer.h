// Writer: appends to the write-ahead log.
//
// Append and Mark only fill a buffer. Sync writes the buffer in one call and makes it durable with
// one fdatasync. A segment that has reached its size is closed at the end of a Sync. The file grows
// in steps ahead of the records, so that most syncs change no metadata (FORMAT.md, "Writing").
// After any error of Write or Sync the writer is poisoned: both return the first error from then
// on, because the file's tail is unknown.
//
// Invariants: bytes that Sync made durable never change. A needed segment is locked
// (flock).
// Ownership: borrows the Disk, which must outlive it; owns the open segments.
// Thread: one at a time (the wal thread).
// Errors: kFailedPrecondition when another process holds the log; else the Disk's.
// Source: etcd server/storage/wal (behaviour); FORMAT.md (bytes); Rebello et al., ATC 2020 (why
// an error is final).
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "foundation/io/disk.h"
#include "server/wal/contents.h"
#include "server/wal/segment.h"

namespace quorate::server::wal {

struct WriterOptions {
  std::uint64_t segment_bytes = kSegmentBytes;
  std::uint64_t fill_step_bytes = 512U << 10U;  // a segment grows in steps of this size
  // No zeros are written unless the average write is smaller than this.
  std::uint64_t small_write_bytes = 32U << 10U;
  // Zeros are written ahead of the records in pieces of this size. A commit waits for each piece.
  std::uint64_t zero_step_bytes = 64U << 10U;
};

class Writer {
 public:
  // Makes a new log with a mark at index 0. The directory may exist, and may be a volume of its own
  // with other files in it. The first segment gets its name when it is complete; the leftover of an
  // interrupted attempt is replaced. Errors: kAlreadyExists when the directory has a log.
  static Result<std::unique_ptr<Writer>> Create(io::Disk& disk, std::string directory,
                                                const Metadata& metadata,
                                                WriterOptions options = {});

  // Continues where Replay ended. REQUIRES: !contents.torn, or RepairTail has run.
  static Result<std::unique_ptr<Writer>> Open(io::Disk& disk, std::string directory,
                                              const Contents& contents, WriterOptions options = {});

  ~Writer();
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  // Appends entries, then the hard state unless it is null. The entries replace the log from their
  // first index on. REQUIRES: entries are consecutive and leave no gap after last_index().
  void Append(std::span<const raft::Entry> entries, const raft::HardState* hard_state);

  // Marks that the state machine's own files have everything up to mark.index. Raises last_index()
  // to it.
  void Mark(const SnapshotMark& mark);

  // Gives the buffer to the kernel: it then survives the end of the process, but not a power
  // failure.
  Status Write();

  // Everything that was appended is durable when this returns ok.
  Status Sync();

  // No replay will begin before index any more: unlocks the segments that only have entries up to
  // it, so that PurgeSegments may remove them. REQUIRES: a Mark at or above index was synced.
  void ReleaseTo(LogIndex index);

  LogIndex last_index() const { return last_index_; }  // of the last entry or mark appended
  const Metadata& metadata() const { return metadata_; }
  std::uint64_t segment_sequence() const { return segments_.back().name.sequence; }
  std::size_t unsynced_bytes() const { return unsynced_bytes_; }

 private:
  struct Segment {
    SegmentName name;
    std::unique_ptr<io::File> file;
  };

  Writer(io::Disk& disk, std::string directory, const Metadata& metadata, WriterOptions options);
  void AppendHeader();
  Status Begin(std::unique_ptr<io::File> file, SegmentName name);
  Status Grow(std::uint64_t end);
  std::uint64_t ZerosAfter(std::uint64_t end);
  Status Cut();
  Status Poison(Status status);

  io::Disk& disk_;
  std::string directory_;
  Metadata metadata_;
  WriterOptions options_;
  Status poison_;

  std::vector<Segment> segments_;  // oldest first, the last is written to
  std::string buffer_;             // frames not yet handed to the kernel; they belong at offset_
  std::string scratch_;
  std::uint64_t offset_ = 0;
  std::uint64_t reserved_ = 0;             // the segment has blocks up to here
  std::uint64_t zeroed_ = 0;               // and they have been written up to here
  std::uint64_t write_bytes_average_ = 0;  // of the recent writes
  std::size_t unsynced_bytes_ = 0;
  std::uint32_t crc_ = 0;       // after the last frame in buffer_
  raft::HardState hard_state_;  // as of the end of buffer_
  LogIndex last_index_;
};

}  // namespace quorate::server::wal
