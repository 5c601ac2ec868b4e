#include "backup/copy_archive.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "backup/archive_object.h"
#include "backup/archive_trim.h"
#include "backup/object_names.h"
#include "backup/write_once.h"

namespace quorate::backup {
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
  static std::tuple<std::int64_t, std::int64_t, ArchiveTime, ArchiveTime, std::string_view> Order(
      const StoredSegment& segment) {
    return {segment.first, segment.last, segment.from, segment.until, *segment.line_folder};
  }

  std::vector<StoredSegment> segments_;
};

// Segments that no restore from the other store needs. Both stores are looked at together:
// otherwise what was deleted in one would be sent again.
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
  return Useless(both, trim.now, trim.keep_for);
}

// Markers go first, so that no segment is in the copy without what is known about it.
Status CopyLine(objectstore::ObjectStore& from, const ArchiveLine& line,
                objectstore::ObjectStore& to, const ArchiveLine& copy, const SegmentSet& unwanted,
                Pace& pace, CopiedArchive& copied) {
  const std::string path = line.path();
  if (!line.label.empty() && copy.label.empty()) TRY(PutMarker(to, KeyOfLabel(path, line.label)));
  for (const Untimed& span : line.untimed) {
    if (!std::ranges::binary_search(copy.untimed, span))
      TRY(PutMarker(to, KeyOfUntimed(path, span)));
  }
  const SegmentSet there(copy.segments);
  for (const StoredSegment& segment : line.segments) {
    const StoredSegment* const known = there.Find(segment);
    if (known != nullptr && known->bytes == segment.bytes) continue;
    if (unwanted.Find(segment) != nullptr) continue;
    const auto sent = SendArchived(from, segment.key(), to, pace);
    if (!sent.ok() && sent.error().code != Code::kDataLoss) return sent.error();
    if (!sent.ok()) {
      copied.damaged.push_back(sent.error().message);
    } else if (*sent) {
      ++copied.segments;
    }
  }
  if (line.confirmed && line.confirmed != copy.confirmed)
    TRY(PutConfirmed(to, path, *line.confirmed));
  return {};
}

}  // namespace

Result<CopiedArchive> CopyArchive(objectstore::ObjectStore& from, const std::string& folder,
                                  objectstore::ObjectStore& to, Pace& pace, Stage& stage,
                                  const std::optional<CopyTrim>& trim) {
  stage = Stage::kStore;
  CopiedArchive copied;
  StoreContents here = TRY(ReadContents(from, folder, {.with_backups = false}));
  if (here.lines.empty()) return copied;
  StoreContents there = TRY(ReadContents(to, folder, {.with_backups = trim.has_value()}));
  const SegmentSet unwanted(trim ? FindUnwanted(here, there, *trim) : std::vector<StoredSegment>());
  const std::vector<ArchiveLine> copies = MergeLines(std::move(there.lines));
  const ArchiveLine none;
  for (const ArchiveLine& line : MergeLines(std::move(here.lines))) {
    TRY(CopyTimelines(from, line.folder, to));
    const auto copy = std::ranges::find(copies, line.path(), &ArchiveLine::path);
    TRY(CopyLine(from, line, to, copy == copies.end() ? none : *copy, unwanted, pace, copied));
  }
  if (there.entries.empty()) return copied;
  for (const ArchiveLine& copy : copies) {
    for (const StoredSegment& segment : copy.segments) {
      if (unwanted.Find(segment) == nullptr) continue;
      TRY(pace.Spend(0));
      TRY(to.Delete(segment.key()));
    }
  }
  return copied;
}

Result<bool> SendArchived(objectstore::ObjectStore& from, const std::string& key,
                          objectstore::ObjectStore& to, Pace& pace) {
  if (!ParseSegmentName(NameIn(key))) {
    const auto confirmed = TRY(ReadConfirmed(from, key));
    if (confirmed) TRY(PutConfirmed(to, FolderAbove(key), *confirmed));
    return false;
  }
  const auto object = ReadStoredSegment(from, key);
  if (!object.ok() && object.error().code == Code::kNotFound) return false;
  if (!object.ok()) return object.error();
  TRY(pace.Spend(object->size()));
  TRY(PutOnce(to, key, *object));
  return true;
}

}  // namespace quorate::backup
