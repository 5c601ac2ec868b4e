#include "backup/archive/copy_archive.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "backup/archive/archive_object.h"
#include "backup/archive/archive_trim.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/write_once.h"

namespace quorate::backup::archive {
namespace {

constexpr std::chrono::hours kSentAnyway{24};

// SegmentSet: finds segments by their key, without building the keys.
class SegmentSet {
 public:
  explicit SegmentSet(std::vector<StoredSegment> segments) : segments_(std::move(segments)) {
    std::ranges::sort(segments_, {}, Order);
  }

  const StoredSegment* Find(const StoredSegment& segment) const {
    const auto found = std::ranges::lower_bound(segments_, Order(segment), {}, Order);
    return found != segments_.end() && Order(*found) == Order(segment) ? &*found : nullptr;
  }

 private:
  static std::tuple<std::int64_t, std::int64_t, snapshot::ArchiveTime, snapshot::ArchiveTime,
                    std::string_view>
  Order(const StoredSegment& segment) {
    return {segment.first, segment.last, segment.from, segment.until, *segment.line_folder};
  }

  std::vector<StoredSegment> segments_;
};

// Returns the segments that no restore from the destination needs. Both stores are considered
// together; otherwise a segment that was deleted at the destination would be copied again.
std::vector<StoredSegment> FindUnwanted(const StoreContents& here, const StoreContents& there,
                                        const CopyTrim& trim) {
  if (there.entries.empty()) {
    std::vector<StoredSegment> old;
    for (const ArchiveLine& line : here.lines) {
      for (const StoredSegment& segment : line.segments) {
        if (segment.until + kSentAnyway < trim.now) old.push_back(segment);
      }
    }
    return old;
  }
  StoreContents both{there.entries, here.lines, here.timelines};
  both.lines.insert(both.lines.end(), there.lines.begin(), there.lines.end());
  both.timelines.insert(both.timelines.end(), there.timelines.begin(), there.timelines.end());
  both.lines = SplitByTimeline(MergeLines(std::move(both.lines)), both.timelines);
  AssignTimelines(both.entries, both.timelines);
  return ExpiredSegments(both, trim.now, trim.keep_for);
}

// Markers are copied first, so that the copy never has a segment without its metadata.
Status CopyLine(objectstore::ObjectStore& from, const ArchiveLine& line,
                objectstore::ObjectStore& to, const ArchiveLine& copy, const SegmentSet& unwanted,
                codec::RateLimiter& limiter, CopiedArchive& copied) {
  const std::string path = line.path();
  if (!line.label.empty() && copy.label.empty()) TRY(PutMarker(to, KeyOfLabel(path, line.label)));
  for (const UntimedSpan& span : line.untimed) {
    if (!std::ranges::binary_search(copy.untimed, span))
      TRY(PutMarker(to, KeyOfUntimed(path, span)));
  }
  for (const std::int64_t revision : line.key_changes) {
    if (!std::ranges::binary_search(copy.key_changes, revision)) {
      TRY(PutMarker(to, KeyOfKeyChange(path, revision)));
    }
  }
  for (const ForkMarker& fork : line.forks) {
    if (!std::ranges::binary_search(copy.forks, fork)) TRY(PutMarker(to, KeyOfFork(path, fork)));
  }
  const SegmentSet there(copy.segments);
  for (const StoredSegment& segment : line.segments) {
    const StoredSegment* const known = there.Find(segment);
    if (known != nullptr && known->bytes == segment.bytes) continue;
    if (unwanted.Find(segment) != nullptr) continue;
    const auto sent = SendArchived(from, segment.key(), to, limiter);
    if (!sent.ok() && sent.error().code != Code::kDataLoss) return sent.error();
    if (!sent.ok()) {
      copied.damaged.push_back(sent.error().message);
    } else if (*sent) {
      ++copied.segments;
    }
  }
  if (line.heartbeat && line.heartbeat != copy.heartbeat)
    TRY(PutHeartbeat(to, path, *line.heartbeat));
  return {};
}

}  // namespace

Result<CopiedArchive> CopyArchive(objectstore::ObjectStore& from, const std::string& folder,
                                  objectstore::ObjectStore& to, codec::RateLimiter& limiter,
                                  const std::optional<CopyTrim>& trim) {
  CopiedArchive copied;
  StoreContents here = TRY(ReadContents(from, folder, {.with_backups = false}));
  if (here.lines.empty()) return copied;
  StoreContents there = TRY(ReadContents(to, folder, {.with_backups = trim.has_value()}));
  const SegmentSet unwanted(trim ? FindUnwanted(here, there, *trim) : std::vector<StoredSegment>());
  const std::vector<ArchiveLine> copies = MergeLines(std::move(there.lines));
  const ArchiveLine none;
  for (const ArchiveLine& line : MergeLines(std::move(here.lines))) {
    TRY(snapshot::CopyRecords(from, line.folder, to));
    const auto copy = std::ranges::find(copies, line.path(), &ArchiveLine::path);
    TRY(CopyLine(from, line, to, copy == copies.end() ? none : *copy, unwanted, limiter, copied));
  }
  if (there.entries.empty()) return copied;
  for (const ArchiveLine& copy : copies) {
    for (const StoredSegment& segment : copy.segments) {
      if (unwanted.Find(segment) == nullptr) continue;
      TRY(limiter.Acquire(0));
      TRY(to.Delete(segment.key()));
    }
  }
  return copied;
}

Result<bool> SendArchived(objectstore::ObjectStore& from, const std::string& key,
                          objectstore::ObjectStore& to, codec::RateLimiter& limiter) {
  if (!ParseSegmentName(snapshot::NameIn(key))) {
    const auto heartbeat = TRY(ReadHeartbeat(from, key));
    if (heartbeat) TRY(PutHeartbeat(to, snapshot::FolderAbove(key), *heartbeat));
    return false;
  }
  const auto object = ReadStoredSegment(from, key);
  if (!object.ok() && object.error().code == Code::kNotFound) return false;
  if (!object.ok()) return object.error();
  TRY(limiter.Acquire(object->size()));
  TRY(snapshot::PutOnce(to, key, *object));
  return true;
}

}  // namespace quorate::backup::archive
