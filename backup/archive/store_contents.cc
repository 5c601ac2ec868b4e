#include "backup/archive/store_contents.h"

#include <algorithm>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/snapshot/object_names.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

// The time at which the archiver read the segment's last change. The name of a partial segment does
// not contain it.
snapshot::ArchiveTime ReadAt(const ArchiveLine& line, const StoredSegment& segment) {
  snapshot::ArchiveTime at = segment.until;
  if (!segment.partial()) return at;
  for (const UntimedSpan& span : line.untimed) {
    if (span.from == segment.from && span.revision > segment.last) at = std::max(at, span.until);
  }
  return at;
}

void SplitLine(ArchiveLine line, const snapshot::Timelines& timelines,
               std::vector<ArchiveLine>& out) {
  const std::vector<StoredSegment> segments = std::exchange(line.segments, {});
  const std::optional<Heartbeat> heartbeat = std::exchange(line.heartbeat, {});
  std::vector<Heartbeat> marks = std::exchange(line.marks, {});
  const std::vector<ForkMarker> forks = std::exchange(line.forks, {});
  std::vector<ArchiveLine> parts;
  const auto part_at = [&](snapshot::ArchiveTime time) -> ArchiveLine& {
    std::string timeline = snapshot::TimelineOf(timelines, line.folder, line.label, time);
    const auto known = std::ranges::find(parts, timeline, &ArchiveLine::timeline);
    if (known != parts.end()) return *known;
    parts.push_back(line);
    parts.back().timeline = std::move(timeline);
    return parts.back();
  };
  // The part in which the line started must still record that time.
  if (heartbeat && heartbeat->since) {
    part_at(*heartbeat->since).heartbeat = Heartbeat{0, *heartbeat->since, heartbeat->since};
  }
  for (const StoredSegment& segment : segments) {
    part_at(ReadAt(line, segment)).segments.push_back(segment);
  }
  for (const Heartbeat& mark : marks) {
    ArchiveLine& part = part_at(mark.at);
    part.marks.push_back(mark);
    part.heartbeat = mark;
  }
  for (const ForkMarker& fork : forks) part_at(fork.at).forks.push_back(fork);
  if (heartbeat) part_at(heartbeat->at).heartbeat = heartbeat;
  if (parts.empty()) part_at(snapshot::ArchiveTime{});
  std::ranges::move(parts, std::back_inserter(out));
}

// Whether the backup is ahead of what the cluster had when the line began, although it is older.
bool IsOfLostHistory(const ArchiveLine& line, const snapshot::Entry& entry,
                     snapshot::ArchiveTime begin) {
  return snapshot::CreatedAt(entry) < begin && !line.segments.empty() &&
         entry.manifest.revision > line.segments.front().first;
}

}  // namespace

const backup_contract::FolderOrigin* StoreContents::OriginOf(const std::string& folder) const {
  const auto found = origins.find(folder);
  return found == origins.end() ? nullptr : &found->second;
}

bool StoreContents::PredatesOrigins(const std::string& folder) const {
  return !origins.contains(folder) && FoldersOf(*this).contains(folder);
}

bool StoreContents::HasRecord(const std::string& timeline) const {
  return std::ranges::count(timelines, timeline, &snapshot::StoredTimeline::id) > 0;
}

Result<StoreContents> ReadContents(objectstore::ObjectStore& store, const std::string& folder,
                                   const ContentsOptions& options) {
  StoreContents contents;
  snapshot::BackupCollector backups;
  LineCollector lines;
  std::vector<std::string> closings;
  std::vector<std::string> origins;
  bool cancelled = false;
  const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
    backups.Add(object);
    lines.Add(object);
    if (options.with_backups && snapshot::IsClosingKey(object.key)) closings.push_back(object.key);
    if (snapshot::IsOriginKey(object.key)) origins.push_back(object.key);
    if (auto timeline = snapshot::ParseTimelineKey(object.key, object.size))
      contents.timelines.push_back(*timeline);
    cancelled = options.cancelled && options.cancelled();
    return !cancelled;
  };
  TRY(store.Scan(snapshot::PrefixOf(folder), "", add));
  if (cancelled) return Error{Code::kCancelled, "the listing was interrupted"};
  if (options.with_backups) contents.entries = backups.Finish(store);
  AssignTimelines(contents.entries, contents.timelines);
  contents.lines = SplitByTimeline(TRY(lines.Finish(store)), contents.timelines);
  for (snapshot::StoredTimeline& timeline : contents.timelines)
    TRY(snapshot::ReadRecord(store, timeline));
  for (const std::string& key : closings) TRY(snapshot::ReadClosing(store, key, contents.closings));
  for (const std::string& key : origins)
    TRY(snapshot::ReadOriginRecord(store, key, contents.origins));
  for (ArchiveLine& line : contents.lines) {
    const backup_contract::FolderOrigin* const origin = contents.OriginOf(line.folder);
    if (origin != nullptr && !IsNamedIn(origin->ancestors, "")) line.ancestors = origin->ancestors;
  }
  contents.damaged = snapshot::FindDamaged(store, backups.markers());
  snapshot::MarkDamaged(contents.damaged, contents.entries);
  MarkDamagedSegments(contents);
  return contents;
}

std::set<std::string> FoldersOf(const StoreContents& contents) {
  std::set<std::string> folders;
  for (const snapshot::Entry& entry : contents.entries)
    folders.insert(snapshot::FolderAbove(entry.location));
  for (const ArchiveLine& line : contents.lines) folders.insert(line.folder);
  for (const snapshot::StoredTimeline& timeline : contents.timelines)
    folders.insert(timeline.folder);
  for (const auto& [folder, origin] : contents.origins) folders.insert(folder);
  return folders;
}

void MarkDamagedSegments(StoreContents& contents) {
  for (const std::string& key : contents.damaged) {
    const auto named = ParseSegmentName(snapshot::NameIn(key));
    if (!named) continue;
    for (ArchiveLine& line : contents.lines) {
      for (StoredSegment& segment :
           std::ranges::equal_range(line.segments, named->first, {}, &StoredSegment::first)) {
        if (segment.key() == key) segment.damaged = true;
      }
    }
  }
}

void AssignTimelines(std::vector<snapshot::Entry>& entries, const snapshot::Timelines& timelines) {
  for (snapshot::Entry& entry : entries) {
    entry.timeline = snapshot::TimelineOf(timelines, snapshot::FolderAbove(entry.location),
                                          entry.manifest.timeline, snapshot::CreatedAt(entry));
  }
}

std::vector<ArchiveLine> SplitByTimeline(std::vector<ArchiveLine> lines,
                                         const snapshot::Timelines& timelines) {
  std::vector<ArchiveLine> parts;
  for (ArchiveLine& line : lines) SplitLine(std::move(line), timelines, parts);
  return parts;
}

const ArchiveLine* LineOf(const std::vector<ArchiveLine>& lines, const snapshot::Entry& entry) {
  const std::string folder = snapshot::FolderAbove(entry.location);
  const snapshot::ArchiveTime created = snapshot::CreatedAt(entry);
  const ArchiveLine* found = nullptr;
  snapshot::ArchiveTime found_begin;
  bool superseded = false;
  for (const ArchiveLine& line : lines) {
    const auto exact_begin = line.begin();
    if (line.folder != folder || line.timeline != entry.timeline || !exact_begin ||
        ToHex(line.cluster) != entry.manifest.cluster_id) {
      continue;
    }
    // A manifest has whole seconds.
    const snapshot::ArchiveTime begin = std::chrono::floor<std::chrono::seconds>(*exact_begin);
    superseded = found != nullptr && begin > created;
    if (superseded) continue;
    found = &line;
    found_begin = begin;
  }
  if (found == nullptr || IsOfLostHistory(*found, entry, found_begin)) return nullptr;
  // The history was rolled back at an unknown time between two lines, and this backup is later.
  if (superseded && created > found->end() && entry.manifest.revision < found->last()) {
    return nullptr;
  }
  return found;
}

}  // namespace quorate::backup::archive
