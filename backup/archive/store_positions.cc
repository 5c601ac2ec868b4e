#include "backup/archive/store_positions.h"

#include <algorithm>
#include <map>

#include "backup/archive/origins.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

using backup_contract::kInitialTimeline;

// The cluster ID of the initial timeline, by folder and by the location of each backup.
std::map<std::string, std::string> InitialClusterIds(const StoreContents& contents) {
  std::map<std::string, std::string> ids;
  for (const ArchiveLine& line : contents.lines) {
    if (line.timeline == kInitialTimeline && line.last() != 0)
      ids[line.folder] = ToHex(line.cluster);
  }
  for (const snapshot::Entry& entry : contents.entries) {
    if (!entry.has_manifest() || entry.timeline != kInitialTimeline) continue;
    ids[entry.location] = ids[snapshot::FolderAbove(entry.location)] = entry.manifest.cluster_id;
  }
  return ids;
}

}  // namespace

TimelineRecords CompleteRecords(const StoreContents& contents) {
  std::map<std::string, backup_contract::Timeline> by_id;
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    backup_contract::Timeline& record = by_id[timeline.id];
    if (FormatTimeline(record).size() < FormatTimeline(timeline.record).size())
      record = timeline.record;
    record.id = timeline.id;
  }
  for (const Fork& fork : FindForks(contents)) {
    backup_contract::Timeline& record = by_id[fork.timeline->id];
    if (fork.parent_line == nullptr) continue;
    record.source_timeline = fork.parent_timeline;
    record.source_cluster = ToHex(fork.parent_line->cluster);
    record.branch_revision = record.start_revision = fork.branch;
  }
  std::map<std::string, std::string> ids = InitialClusterIds(contents);
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    backup_contract::Timeline& record = by_id[timeline.id];
    const snapshot::ArchiveTime before = timeline.start - std::chrono::milliseconds(1);
    if (record.parent.empty())
      record.parent = snapshot::LiveTimeline(contents.timelines, timeline.folder, before).id;
    if (record.parent_cluster.empty()) record.parent_cluster = ids[timeline.folder];
    for (const std::string& source : {record.source, snapshot::FolderAbove(record.source)}) {
      if (record.source_cluster.empty()) record.source_cluster = ids[source];
    }
  }
  TimelineRecords records;
  for (auto& [id, record] : by_id) records.push_back(std::move(record));
  return records;
}

backup_contract::Position PositionOf(const TimelineRecords& records, const Trace& trace) {
  backup_contract::Position position =
      MakePosition(records, trace.timeline, trace.state.cluster, trace.state.revision);
  if (trace.state.revision == 0) position.revision_max = backup_contract::kAnyRevision;
  return position;
}

std::int64_t LastInherited(const backup_contract::Position& position, const std::string& timeline,
                           const std::string& cluster_id) {
  const auto span =
      std::ranges::find(position.spans, backup_contract::TimelineKey(timeline, cluster_id),
                        &backup_contract::Span::timeline);
  return span == position.spans.end() ? 0 : span->last;
}

}  // namespace quorate::backup::archive
