#include "backup/archive/archive_position.h"

#include <algorithm>
#include <utility>

#include "backup/archive/store_contents.h"
#include "backup/contract/failure.h"
#include "backup/legacy/ancestor_search.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

// The search for the last segment starts this many revisions before the cluster's revision, and
// widens by the factor until it finds one.
constexpr std::int64_t kLookBack = 1024;
constexpr std::int64_t kLookBackFactor = 32;
constexpr std::int64_t kLookBackMax = std::int64_t{1} << 40U;

// Lists a line's markers, its first segment and its last segments.
Result<std::vector<ArchiveLine>> ListEnds(objectstore::ObjectStore& store, const std::string& path,
                                          std::int64_t near_revision) {
  const std::string prefix = path + "/";
  LineCollector collector;
  bool found = false;
  const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
    collector.Add(object);
    found = found || ParseSegmentName(snapshot::NameIn(object.key)).has_value();
    return true;
  };
  for (std::int64_t back = kLookBack; !found; back *= kLookBackFactor) {
    if (back >= std::min(near_revision, kLookBackMax)) {
      TRY(store.Scan(prefix, "", add));
      return collector.Finish(store);
    }
    TRY(store.Scan(prefix, prefix + snapshot::RevisionText(near_revision - back), add));
  }
  const objectstore::Visitor add_first = [&](const objectstore::ObjectInfo& object) {
    collector.Add(object);
    return false;
  };
  TRY(store.Scan(prefix, "", add_first));
  return collector.Finish(store);
}

// The numbers of the cluster's lines, highest first.
Result<std::vector<std::uint32_t>> LineNumbers(objectstore::ObjectStore& store,
                                               const std::string& folder, std::uint64_t cluster) {
  const std::string archive = FolderOfArchive(folder);
  std::vector<std::uint32_t> numbers;
  for (const std::string& name : TRY(store.ListFolders(archive))) {
    const auto line = ParseLineFolder(snapshot::PrefixOf(archive) + name);
    if (line && line->cluster == cluster) numbers.push_back(line->line);
  }
  std::ranges::sort(numbers, std::greater());
  return numbers;
}

Result<Resumed> ResumeAt(objectstore::ObjectStore& store, const ArchiveLine& line,
                         ArchivePosition position, const FindKey& find_key) {
  position.last = std::max<std::int64_t>(line.last(), 1);
  if (line.heartbeat && line.heartbeat->revision == position.last) {
    position.known_until = line.heartbeat->at;
  }
  Resumed resumed{.next_line = position.next_line};
  const auto newest = std::ranges::find(line.segments, position.last, &StoredSegment::last);
  if (newest != line.segments.end()) {
    position.known_until = std::max(position.known_until, newest->until);
    position.last_stored = newest->last;
    const std::string object = TRY(GetSegment(store, newest->key()));
    if (const auto key = ParseSegmentKey(object); key.ok()) position.last_key = *key;
    const auto segment = ParseStoredSegment(store, newest->key(), object, find_key);
    const auto keep_tail = [&](const RevisionChanges& changes) -> Status {
      if (changes.revision != position.last) return {};
      for (const Change& change : changes.changes) {
        position.tail.push_back({change.deleted, std::string(change.record)});
      }
      return {};
    };
    resumed.last_segment = segment.ok() ? segment->ForEach(keep_tail) : segment.error();
  }
  resumed.position = std::move(position);
  return resumed;
}

}  // namespace

Result<Resumed> ResumeLine(objectstore::ObjectStore& store, const std::string& folder,
                           const snapshot::Timelines& timelines, const ClusterState& state,
                           const FindKey& find_key) {
  const std::vector<std::uint32_t> numbers = TRY(LineNumbers(store, folder, state.cluster));
  const std::uint32_t next_line = numbers.empty() ? 1 : numbers.front() + 1;
  const std::string timeline = snapshot::LiveTimeline(timelines, folder).id;
  for (const std::uint32_t number : numbers) {
    const std::vector<ArchiveLine> ends =
        TRY(ListEnds(store, FolderOfLine(folder, state.cluster, number), state.revision));
    const auto since = ends.empty() ? std::nullopt : ends.front().begin();
    if (!since) continue;
    const std::vector<ArchiveLine> parts = SplitByTimeline(ends, timelines);
    if (std::ranges::find(parts, timeline, &ArchiveLine::timeline) == parts.end()) break;
    return ResumeAt(store, ends.front(), {state.cluster, number, next_line, timeline, *since},
                    find_key);
  }
  return Resumed{.next_line = next_line};
}

Result<std::vector<ArchiveLine>> ListLineEnds(objectstore::ObjectStore& store,
                                              const std::string& folder, std::uint64_t cluster,
                                              std::int64_t from_revision) {
  std::vector<ArchiveLine> lines;
  for (const std::uint32_t number : TRY(LineNumbers(store, folder, cluster))) {
    auto ends = TRY(ListEnds(store, FolderOfLine(folder, cluster, number), from_revision));
    if (!ends.empty()) lines.push_back(std::move(ends.front()));
  }
  return lines;
}

Result<EarlierArchive> FindEarlierArchive(objectstore::ObjectStore& store,
                                          const std::string& folder,
                                          const backup_contract::FolderOrigin& origin,
                                          const std::string& timeline, const ClusterState& state) {
  std::vector<std::string> folders;
  for (const backup_contract::FolderPosition& entry : origin.ancestors) {
    if (snapshot::FolderAbove(entry.folder) == snapshot::FolderAbove(folder))
      folders.push_back(entry.folder);
  }
  if (!origin.known() || IsNamedIn(origin.ancestors, ""))
    folders = TRY(ListSiblings(store, folder));
  EarlierArchive earlier;
  for (const std::string& sibling : folders) {
    const auto lines = ListLineEnds(store, sibling, state.cluster, state.revision);
    if (!lines.ok() && failure::IsTransient(lines.error())) return lines.error();
    if (!lines.ok() || lines->empty()) continue;
    const ArchiveLine& line = lines->front();
    if ((line.label.empty() ? backup_contract::kInitialTimeline : line.label) != timeline) continue;
    earlier.folders.push_back(sibling);
    if (std::pair(line.last(), line.end()) < std::pair(earlier.last, earlier.end)) continue;
    earlier.last = line.last();
    earlier.end = line.end();
    earlier.last_folder = sibling;
  }
  return earlier;
}

ArchivePosition NewLine(std::uint64_t cluster, std::uint32_t line, const std::string& timeline,
                        std::int64_t revision, snapshot::ArchiveTime at) {
  return {.cluster = cluster,
          .line = line,
          .next_line = line + 1,
          .timeline = timeline,
          .since = at,
          .last = std::max<std::int64_t>(revision - 1, 1),  // revision 1 has no changes
          .known_until = at,
          .is_new = true,
          .optional_until = revision};
}

}  // namespace quorate::backup::archive
