#include "backup/store_contents.h"

#include <algorithm>
#include <utility>

#include "backup/object_names.h"
#include "base/bytes.h"

namespace quorate::backup {
namespace {

// When the archiver read the segment's last change. A partial segment's own name does not say that.
ArchiveTime ReadAt(const ArchiveLine& line, const StoredSegment& segment) {
  ArchiveTime at = segment.until;
  if (!segment.partial()) return at;
  for (const Untimed& span : line.untimed) {
    if (span.from == segment.from && span.revision > segment.last) at = std::max(at, span.until);
  }
  return at;
}

void SplitLine(ArchiveLine line, const Timelines& timelines, std::vector<ArchiveLine>& out) {
  const std::vector<StoredSegment> segments = std::exchange(line.segments, {});
  const std::optional<Confirmed> confirmed = std::exchange(line.confirmed, {});
  std::vector<Confirmed> marks = std::exchange(line.marks, {});
  std::vector<ArchiveLine> parts;
  const auto part_at = [&](ArchiveTime time) -> ArchiveLine& {
    std::string timeline = TimelineOf(timelines, line.folder, line.label, time);
    const auto known = std::ranges::find(parts, timeline, &ArchiveLine::timeline);
    if (known != parts.end()) return *known;
    parts.push_back(line);
    parts.back().timeline = std::move(timeline);
    return parts.back();
  };
  // The part in which the line began must still say when that was.
  if (confirmed && confirmed->since) {
    part_at(*confirmed->since).confirmed = Confirmed{0, *confirmed->since, confirmed->since};
  }
  for (const StoredSegment& segment : segments) {
    part_at(ReadAt(line, segment)).segments.push_back(segment);
  }
  for (const Confirmed& mark : marks) {
    ArchiveLine& part = part_at(mark.at);
    part.marks.push_back(mark);
    part.confirmed = mark;
  }
  if (confirmed) part_at(confirmed->at).confirmed = confirmed;
  if (parts.empty()) part_at(ArchiveTime{});
  std::ranges::move(parts, std::back_inserter(out));
}

// Whether the backup is ahead of what the cluster had when the line began, although it is older.
bool IsOfLostHistory(const ArchiveLine& line, const Entry& entry, ArchiveTime begin) {
  return CreatedAt(entry) < begin && !line.segments.empty() &&
         entry.manifest.revision > line.segments.front().first;
}

}  // namespace

Result<StoreContents> ReadContents(objectstore::ObjectStore& store, const std::string& folder,
                                   const ContentsOptions& options) {
  StoreContents contents;
  BackupCollector backups;
  LineCollector lines;
  bool cancelled = false;
  const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
    backups.Add(object);
    lines.Add(object);
    if (auto timeline = ParseTimelineKey(object.key)) contents.timelines.push_back(*timeline);
    cancelled = options.cancelled && options.cancelled();
    return !cancelled;
  };
  TRY(store.Scan(PrefixOf(folder), "", add));
  if (cancelled) return Error{Code::kCancelled, "the listing was interrupted"};
  if (options.with_backups) contents.entries = backups.Finish(store);
  AssignTimelines(contents.entries, contents.timelines);
  contents.lines = SplitByTimeline(TRY(lines.Finish(store)), contents.timelines);
  return contents;
}

void AssignTimelines(std::vector<Entry>& entries, const Timelines& timelines) {
  for (Entry& entry : entries) {
    entry.timeline = TimelineOf(timelines, FolderAbove(entry.location), entry.manifest.timeline,
                                CreatedAt(entry));
  }
}

std::vector<ArchiveLine> SplitByTimeline(std::vector<ArchiveLine> lines,
                                         const Timelines& timelines) {
  std::vector<ArchiveLine> parts;
  for (ArchiveLine& line : lines) SplitLine(std::move(line), timelines, parts);
  return parts;
}

const ArchiveLine* LineOf(const std::vector<ArchiveLine>& lines, const Entry& entry) {
  const std::string folder = FolderAbove(entry.location);
  const ArchiveTime created = CreatedAt(entry);
  const ArchiveLine* found = nullptr;
  ArchiveTime found_begin;
  bool superseded = false;
  for (const ArchiveLine& line : lines) {
    const auto exact_begin = line.begin();
    if (line.folder != folder || line.timeline != entry.timeline || !exact_begin ||
        ToHex(line.cluster) != entry.manifest.cluster_id) {
      continue;
    }
    // A manifest has whole seconds.
    const ArchiveTime begin = std::chrono::floor<std::chrono::seconds>(*exact_begin);
    superseded = found != nullptr && begin > created;
    if (superseded) continue;
    found = &line;
    found_begin = begin;
  }
  if (found == nullptr || IsOfLostHistory(*found, entry, found_begin)) return nullptr;
  // The history went back at an unknown time between two lines, and this backup came after that.
  if (superseded && created > found->end() && entry.manifest.revision < found->last()) {
    return nullptr;
  }
  return found;
}

}  // namespace quorate::backup
