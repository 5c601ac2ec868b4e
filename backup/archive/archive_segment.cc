#include "backup/archive/archive_segment.h"

#include <algorithm>

#include "backup/contract/failure.h"
#include "backup/contract/revision_range.h"
#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "foundation/base/fields.h"

namespace quorate::backup::archive {
namespace {

constexpr std::string_view kSegmentMagic = "quorate archive 1\n";
constexpr std::size_t kSegmentDigestBytes = 32;

enum Field : std::uint32_t {
  kCluster = 1,
  kLine = 2,
  kFirst = 3,
  kLast = 4,
  kFrom = 5,
  kUntil = 6,
  kLate = 7,
  kAuthRevision = 8,
  kLeaseId = 9,
  kLeaseTtl = 10,  // of the lease before it
  kTime = 11,      // starts a revision
  kPut = 12,
  kDeletion = 13,
  kTimeline = 14,
  kPrevious = 15,
  kForkPoint = 16,
  kPreviousIsComplete = 17,
};

// The field of mvccpb.KeyValue with this name.
constexpr std::uint32_t kModRevision = 3;

std::uint64_t Milliseconds(snapshot::ArchiveTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

snapshot::ArchiveTime TimeOf(const fields::Reader& reader) {
  return snapshot::ArchiveTime(std::chrono::milliseconds(reader.signed_number()));
}

bool IsStoredTime(snapshot::ArchiveTime time) {
  return time >= snapshot::ArchiveTime() && time <= snapshot::kArchiveTimeMax;
}

Error BadSegment(const std::string& why) {
  return failure::Damaged("the segment is damaged: " + why);
}

std::int64_t RevisionOf(std::string_view record) {
  fields::Reader reader(record);
  while (reader.Next()) {
    if (reader.field() == kModRevision) return reader.signed_number();
  }
  return 0;
}

}  // namespace

void SegmentWriter::Begin(std::int64_t revision, snapshot::ArchiveTime at) {
  CHECK(empty() || revision == last_ + 1);
  if (empty()) {
    first_ = revision;
    begin_ = at;
    until_ = at;
  }
  last_ = revision;
  bytes_before_ = body_.size();
  until_before_ = until_;
  until_ = std::max(until_, at);  // a clock may be set back
  fields::AppendNumber(body_, kTime, Milliseconds(until_));
}

void SegmentWriter::Add(const Change& change) {
  fields::AppendText(body_, change.deleted ? kDeletion : kPut, change.record);
}

void SegmentWriter::AddLease(std::int64_t id, std::int64_t ttl) {
  fields::AppendNumber(leases_, kLeaseId, static_cast<std::uint64_t>(id));
  fields::AppendNumber(leases_, kLeaseTtl, static_cast<std::uint64_t>(ttl));
}

void SegmentWriter::DropLast() {
  CHECK(body_.size() > bytes_before_);
  body_.resize(bytes_before_);
  --last_;
  until_ = until_before_;
}

std::string SegmentWriter::Finish(SegmentHead& head, int compression_level) const {
  CHECK(!empty());
  head.first = first_;
  head.last = last_;
  head.from = std::min(head.from, begin_);
  if (head.until == snapshot::ArchiveTime{}) head.until = until_;
  head.until = std::max(head.until, head.from);
  std::string front;
  fields::AppendNumber(front, kCluster, head.cluster);
  fields::AppendNumber(front, kLine, head.line);
  fields::AppendNumber(front, kFirst, static_cast<std::uint64_t>(head.first));
  fields::AppendNumber(front, kLast, static_cast<std::uint64_t>(head.last));
  fields::AppendNumber(front, kFrom, Milliseconds(head.from));
  fields::AppendNumber(front, kUntil, Milliseconds(head.until));
  fields::AppendNumber(front, kLate, static_cast<std::uint64_t>(head.late));
  fields::AppendNumber(front, kAuthRevision, static_cast<std::uint64_t>(head.auth_revision));
  if (!head.timeline.empty()) fields::AppendText(front, kTimeline, head.timeline);
  if (!head.previous.empty()) fields::AppendText(front, kPrevious, head.previous.bytes());
  if (!head.fork_point.empty()) fields::AppendText(front, kForkPoint, head.fork_point);
  if (head.previous.complete()) fields::AppendNumber(front, kPreviousIsComplete, 1);
  front += leases_;
  std::string object(kSegmentMagic);
  const auto keep = [&](std::string_view bytes) -> Status {
    object += bytes;
    return {};
  };
  codec::Compressor compressor(keep, compression_level);
  CHECK(compressor.Write(front).ok() && compressor.Write(body_).ok() && compressor.Finish().ok());
  return object + Sha256::Of(object);
}

Result<Segment> Segment::Parse(std::string_view object) {
  if (!object.starts_with(kSegmentMagic)) {
    if (!object.starts_with(kAnySegmentMagic)) return BadSegment("it has no segment header");
    return failure::Unsupported("the segment has a newer format: use a newer quoratectl");
  }
  if (object.size() < kSegmentMagic.size() + kSegmentDigestBytes)
    return BadSegment("it is truncated");
  const std::string_view content = object.substr(0, object.size() - kSegmentDigestBytes);
  if (Sha256::Of(content) != object.substr(content.size()))
    return BadSegment("its SHA-256 differs");
  Segment segment;
  codec::Decompressor decompressor([&](std::string_view bytes) -> Status {
    segment.body_ += bytes;
    return {};
  });
  Status inflated = decompressor.Write(content.substr(kSegmentMagic.size()));
  if (inflated.ok()) inflated = decompressor.Finish();
  if (!inflated.ok()) return BadSegment(inflated.error().message);
  TRY(segment.Check());
  return segment;
}

// Reads the head and the leases, and checks the invariants.
Status Segment::Check() {
  fields::Reader reader(body_);
  std::int64_t lease = 0;
  bool previous_is_complete = false;
  while (reader.Next()) {
    if (reader.field() == kCluster) head_.cluster = reader.number();
    if (reader.field() == kLine) head_.line = static_cast<std::uint32_t>(reader.number());
    if (reader.field() == kFirst) head_.first = reader.signed_number();
    if (reader.field() == kLast) head_.last = reader.signed_number();
    if (reader.field() == kFrom) head_.from = TimeOf(reader);
    if (reader.field() == kUntil) head_.until = TimeOf(reader);
    if (reader.field() == kLate) head_.late = reader.signed_number();
    if (reader.field() == kAuthRevision) head_.auth_revision = reader.signed_number();
    if (reader.field() == kTimeline) head_.timeline = reader.text();
    if (reader.field() == kPrevious) head_.previous = RevisionDigest(std::string(reader.text()));
    if (reader.field() == kForkPoint) head_.fork_point = reader.text();
    if (reader.field() == kPreviousIsComplete) previous_is_complete = reader.number() != 0;
    if (reader.field() == kLeaseId) lease = reader.signed_number();
    if (reader.field() == kLeaseTtl) leases_[lease] = reader.signed_number();
  }
  if (reader.malformed()) return BadSegment("its fields cannot be read");
  if (!backup_contract::IsRevision(head_.first) || !backup_contract::IsRevision(head_.late) ||
      !IsStoredTime(head_.from) || !IsStoredTime(head_.until)) {
    return BadSegment("a revision or a time is out of range");
  }
  if (!head_.previous.empty() && !previous_is_complete) head_.previous.MarkIncomplete();
  snapshot::ArchiveTime before = head_.from;
  std::int64_t reached = head_.first - 1;
  TRY(ForEach([&](const RevisionChanges& changes) -> Status {
    if (changes.changes.empty() || changes.at < before || !IsStoredTime(changes.at)) {
      return BadSegment("revision " + std::to_string(changes.revision) +
                        " has no changes or an invalid time");
    }
    for (const Change& change : changes.changes) {
      if (!change.deleted && RevisionOf(change.record) != changes.revision) {
        return BadSegment("a change with a different revision is stored at revision " +
                          std::to_string(changes.revision));
      }
    }
    before = changes.at;
    reached = changes.revision;
    return {};
  }));
  if (head_.first >= 1 && reached == head_.last && head_.last >= head_.first) return {};
  return BadSegment("it ends at revision " + std::to_string(reached) + " and not at " +
                    std::to_string(head_.last));
}

Status Segment::ForEach(const std::function<Status(const RevisionChanges&)>& visit) const {
  fields::Reader reader(body_);
  RevisionChanges now;
  now.revision = head_.first - 1;
  while (reader.Next()) {
    if (reader.field() == kTime) {
      if (now.revision >= head_.first) TRY(visit(now));
      ++now.revision;
      now.at = TimeOf(reader);
      now.changes.clear();
    }
    if (reader.field() == kPut) now.changes.push_back({false, reader.text()});
    if (reader.field() == kDeletion) now.changes.push_back({true, reader.text()});
  }
  return now.revision >= head_.first ? visit(now) : Status();
}

}  // namespace quorate::backup::archive
