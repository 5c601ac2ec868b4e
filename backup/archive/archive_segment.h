// SegmentWriter, Segment: one gap-free piece of a cluster's history, as an object of the archive.
//
//   SegmentWriter writer;
//   writer.Begin(42, now);                     // the changes of revision 42 follow, in their order
//   writer.Add({.deleted = false, .record = kv.SerializeAsString()});
//   const std::string object = writer.Finish({.cluster = id, .line = 1, .from = before});
//
//   const Segment segment = TRY(Segment::Parse(object));
//   TRY(segment.ForEach([](const RevisionChanges& changes) { ... }));
//
// A record has the bytes that etcd's store keeps for the change, so a restore can write the same
// rows. A segment that was changed, cut off or prolonged is refused. ARCHIVE.md describes the
// bytes.
//
// Invariants: every revision from first to last has changes, and its time is not before that of the
//   revision before it.
// Ownership: the views that ForEach gives point into the Segment.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "backup/codec/zstd_stream.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/base/result.h"

namespace quorate::backup::archive {

struct SegmentHead {
  std::uint64_t cluster = 0;  // the cluster's id
  std::uint32_t line = 1;     // which of the histories that this cluster had (archive_catalog.h)
  std::int64_t first = 0;     // revisions
  std::int64_t last = 0;
  // At `from` the cluster had no revision from `first` on, and at `until` none after `last`.
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;
  // Revisions up to this one were made at some time between `from` and the time that they have,
  // because the archive was not being written then. 0: none.
  std::int64_t late = 0;
  std::int64_t auth_revision = 0;  // of users and roles when the segment ended; 0: not known
  std::string timeline{};          // as the archiver knew it; empty in segments of 0.2.0

  bool operator==(const SegmentHead&) const = default;
};

struct Change {
  bool deleted = false;
  std::string_view record;  // a KeyValue's bytes; those of a deletion have only the key
};

struct RevisionChanges {
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;  // when it had been made, as far as the archive knows
  std::vector<Change> changes;
};

// The granted seconds of each lease that a key names; 0: the lease had ended before it was asked.
using LeaseTtls = std::map<std::int64_t, std::int64_t>;

class SegmentWriter {
 public:
  // REQUIRES: the segment is empty, or the revision follows last().
  void Begin(std::int64_t revision, snapshot::ArchiveTime at);
  // Adds the next change of the revision that Begin has named.
  void Add(const Change& change);
  void AddLease(std::int64_t id, std::int64_t ttl);
  // Takes back the revision that Begin has named last. REQUIRES: a Begin since the last call.
  void DropLast();

  bool empty() const { return body_.empty(); }
  std::size_t bytes() const { return body_.size(); }  // before compression
  std::int64_t first() const { return first_; }
  std::int64_t last() const { return last_; }

  // Completes the head, and returns the object. The writer keeps its content until Clear.
  // REQUIRES: !empty(). head.until: zero, for the time of the last revision, or an earlier time.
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
  // Errors: kDataLoss, with what is wrong; kUnimplemented for the format of a later version.
  static Result<Segment> Parse(std::string_view object);

  const SegmentHead& head() const { return head_; }
  const LeaseTtls& leases() const { return leases_; }
  // Passes on each revision, oldest first. An Error from `visit` ends this and is returned.
  Status ForEach(const std::function<Status(const RevisionChanges&)>& visit) const;

 private:
  Status Check();

  SegmentHead head_;
  LeaseTtls leases_;
  std::string body_;
};

}  // namespace quorate::backup::archive
