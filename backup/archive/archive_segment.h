// SegmentWriter, Segment: encode and decode one gap-free piece of a cluster's history.
//
//   SegmentWriter writer;
//   writer.Begin(42, now);                     // the changes of revision 42 follow, in their order
//   writer.Add({.deleted = false, .record = kv.SerializeAsString()});
//   const std::string object = writer.Finish({.cluster = id, .line = 1, .from = before});
//
//   const Segment segment = TRY(Segment::Parse(object));
//   TRY(segment.ForEach([](const RevisionChanges& changes) { ... }));
//
// A record has the same bytes that etcd's backend stores for the change, so a restore writes
// identical rows. A segment that was modified, truncated or extended is refused. ARCHIVE.md
// describes the format.
//
// Invariants: every revision from first to last has changes, and timestamps never decrease.
// Ownership: the views that ForEach passes point into the Segment.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "backup/archive/revision_digest.h"
#include "backup/codec/zstd_stream.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/base/result.h"

namespace quorate::backup::archive {

// How an unencrypted segment of any format starts.
inline constexpr std::string_view kAnySegmentMagic = "quorate archive ";

struct SegmentHead {
  std::uint64_t cluster = 0;  // the cluster's id
  std::uint32_t line = 1;     // the line of the archive (archive_catalog.h)
  std::int64_t first = 0;     // revisions
  std::int64_t last = 0;
  // At `from` the cluster had no revision from `first` on, and at `until` none after `last`.
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;
  // Revisions up to this one were made while the archiver was down, at some time between `from` and
  // their timestamp. 0: none.
  std::int64_t late = 0;
  std::int64_t auth_revision = 0;  // of users and roles at the end of the segment; 0: unknown
  std::string timeline{};          // as known to the archiver; empty in segments of 0.2.0
  // Of the revision before `first`. Empty in segments of 0.2.0, and if that revision was compacted.
  RevisionDigest previous{};
  std::string fork_point{};  // ForkPointOf the timeline, as known to the archiver

  bool operator==(const SegmentHead&) const = default;
};

struct Change {
  bool deleted = false;
  std::string_view record;  // a serialized KeyValue; for a deletion it has only the key
};

struct RevisionChanges {
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;  // the revision existed by this time
  std::vector<Change> changes;
};

// The granted TTL in seconds of each lease that a key refers to; 0: the lease had already expired
// when the archiver queried it.
using LeaseTtls = std::map<std::int64_t, std::int64_t>;

class SegmentWriter {
 public:
  // REQUIRES: the segment is empty, or the revision follows last().
  void Begin(std::int64_t revision, snapshot::ArchiveTime at);
  // Adds the next change of the current revision.
  void Add(const Change& change);
  void AddLease(std::int64_t id, std::int64_t ttl);
  // Discards the current revision. REQUIRES: Begin was called since the last DropLast.
  void DropLast();

  bool empty() const { return body_.empty(); }
  std::size_t bytes() const { return body_.size(); }  // before compression
  std::int64_t first() const { return first_; }
  std::int64_t last() const { return last_; }

  // Fills in the head and returns the encoded segment. The writer keeps its content until Clear.
  // head.until is either zero, which selects the last revision's time, or an earlier time.
  // REQUIRES: !empty().
  std::string Finish(SegmentHead& head, int compression_level = codec::kCompressionLevel) const;
  void Clear() { *this = SegmentWriter(); }

 private:
  std::string leases_;
  std::string body_;
  std::int64_t first_ = 0;
  std::int64_t last_ = 0;
  snapshot::ArchiveTime begin_;  // of the first revision
  snapshot::ArchiveTime until_;
  // Before the last Begin.
  std::size_t bytes_before_ = 0;
  snapshot::ArchiveTime until_before_;
};

class Segment {
 public:
  // Errors: kDataLoss, with the cause; kUnimplemented for a newer format.
  static Result<Segment> Parse(std::string_view object);

  const SegmentHead& head() const { return head_; }
  const LeaseTtls& leases() const { return leases_; }
  // Visits each revision, oldest first. An error from `visit` stops the iteration and is returned.
  Status ForEach(const std::function<Status(const RevisionChanges&)>& visit) const;

 private:
  Status Check();

  SegmentHead head_;
  LeaseTtls leases_;
  std::string body_;
};

}  // namespace quorate::backup::archive
