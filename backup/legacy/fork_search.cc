#include "backup/legacy/fork_search.h"

#include <algorithm>
#include <functional>
#include <map>
#include <span>

#include "backup/archive/change_stream.h"
#include "backup/archive/store_contents.h"
#include "backup/contract/failure.h"
#include "backup/legacy/ancestor_search.h"
#include "backup/legacy/use_count.h"

namespace quorate::backup::archive {
namespace {

// These limit how long the search delays the archive.
constexpr std::int64_t kComparedRevisionsMax = 32768;
constexpr std::size_t kComparedSegmentsMax = 128;
constexpr std::size_t kComparedLinesMax = 4;
constexpr std::chrono::seconds kHistoryTimeout{5};

struct ComparedRevision {
  RevisionDigest digest;
  bool has_put = false;

  void Add(bool deleted, std::string_view record) {
    digest.Add(deleted, record);
    has_put = has_put || !deleted;
  }
};
using ComparedHistory = std::map<std::int64_t, ComparedRevision>;

Result<ComparedHistory> ReadArchivedEnd(objectstore::ObjectStore& store, const ArchiveLine& line,
                                        std::int64_t last, const FindKey& find_key,
                                        bool sealed_only) {
  std::vector<StoredSegment> segments = line.segments;
  std::erase_if(segments, [&](const StoredSegment& segment) {
    return segment.first > last || segment.last < last - kComparedRevisionsMax;
  });
  ComparedHistory history;
  const auto add = [&](const RevisionChanges& changes) -> Status {
    if (changes.revision > last || history.contains(changes.revision)) return {};
    for (const Change& change : changes.changes)
      history[changes.revision].Add(change.deleted, change.record);
    return {};
  };
  for (const StoredSegment& stored :
       std::span(segments).last(std::min(segments.size(), kComparedSegmentsMax))) {
    const auto segment = ReadSegment(store, stored.key(), find_key, sealed_only);
    if (!segment.ok() && failure::IsTransient(segment.error())) return segment.error();
    if (segment.ok()) TRY(segment->ForEach(add));
  }
  return history;
}

// Leaves out the compact revision, which may have lost changes.
Result<ComparedHistory> ReadClusterHistory(const FollowedMember& member, const ClusterState& state,
                                           std::int64_t first, std::int64_t last) {
  ComparedHistory history;
  auto watch = TRY(
      ChangeStream::Open(member.client(), member.endpoint(), std::max<std::int64_t>(first - 1, 1)));
  while (first <= last) {
    const auto response = TRY(watch->Next(kHistoryTimeout));
    if (!response) break;
    if (response->canceled()) {
      if (response->compact_revision() < first) break;
      first = response->compact_revision() + 1;
      history.clear();
      watch = TRY(ChangeStream::Open(member.client(), member.endpoint(), first - 1));
      continue;
    }
    if (response->header().cluster_id() != state.cluster) break;
    for (const mvccpb::Event& event : response->events()) {
      const std::int64_t revision = event.kv().mod_revision();
      if (revision >= first)
        history[revision].Add(event.type() == mvccpb::Event::DELETE, RecordOf(event));
    }
    if (!response->fragment() && history.lower_bound(last) != history.end()) return history;
  }
  return ComparedHistory();
}

// 0: none.
std::int64_t LastCommonRevision(const ComparedHistory& archived, const ComparedHistory& served) {
  std::int64_t common = 0;
  for (const auto& [revision, changes] : archived) {
    const auto other = served.find(revision);
    if (other == served.end()) continue;
    if (other->second.digest != changes.digest) break;
    if (changes.has_put || revision == common + 1) common = revision;
  }
  return common;
}

Result<std::vector<ArchiveLine>> ListEarlierLines(objectstore::ObjectStore& store,
                                                  const std::string& folder,
                                                  const std::string& timeline,
                                                  std::uint64_t cluster, std::int64_t first) {
  std::vector<ArchiveLine> found;
  for (const std::string& sibling : TRY(ListSiblings(store, folder))) {
    auto lines = ListLineEnds(store, sibling, cluster, first);
    if (!lines.ok() && failure::IsTransient(lines.error())) return lines.error();
    if (!lines.ok()) continue;
    for (ArchiveLine& line : *lines) {
      if ((line.label.empty() ? backup_contract::kInitialTimeline : line.label) == timeline)
        found.push_back(std::move(line));
    }
  }
  return found;
}

// Returns the last revision of a line that the cluster has too; 0: none.
using FindCommon = std::function<Result<std::int64_t>(const ArchiveLine&)>;

// A marker names no folder, so every line with its number and revision must have the same history.
// Readers look in the cluster's own folder first.
Result<std::optional<ForkMarker>> SearchOtherFolders(std::vector<ArchiveLine> lines,
                                                     const std::vector<ArchiveLine>& own,
                                                     const FindCommon& find_common) {
  std::ranges::sort(lines, std::greater(), &ArchiveLine::last);
  ForkMarker fork{};
  std::vector<std::pair<const ArchiveLine*, std::int64_t>> compared;
  for (const ArchiveLine& line : lines) {
    if (line.last() < fork.revision) break;
    const std::int64_t common = TRY(find_common(line));
    compared.emplace_back(&line, common);
    if (common > fork.revision) fork = {common, line.line, {}};
  }
  for (const ArchiveLine& line : own) compared.emplace_back(&line, 0);
  const bool is_ambiguous = std::ranges::any_of(compared, [&](const auto& one) {
    const auto& [line, common] = one;
    return line->line == fork.line && line->Contains(fork.revision) && common < fork.revision;
  });
  return fork.revision == 0 || is_ambiguous ? std::optional<ForkMarker>() : fork;
}

}  // namespace

Result<std::optional<ForkMarker>> SearchFork(objectstore::ObjectStore& store,
                                             const std::string& folder,
                                             const snapshot::Timelines& timelines,
                                             const std::string& parent_timeline,
                                             const FollowedMember& member,
                                             const ClusterState& state, const FindKey& find_key,
                                             bool sealed_only) {
  legacy::NoteUse();
  const snapshot::StoredTimeline live = snapshot::LiveTimeline(timelines, folder);
  const std::int64_t first = state.revision - kComparedRevisionsMax;
  auto lines = TRY(ListLineEnds(store, folder, state.cluster, first));
  lines.resize(std::min(lines.size(), kComparedLinesMax));
  lines = SplitByTimeline(std::move(lines), timelines);
  std::optional<ForkMarker> fork;
  const auto is_marked = [&](const ArchiveLine& line) {
    return line.timeline == live.id && !line.forks.empty() && line.last() != 0;
  };
  if (std::ranges::any_of(lines, is_marked)) return fork;
  std::erase_if(lines, [&](const ArchiveLine& line) { return line.timeline == live.id; });
  const FindCommon find_common = [&](const ArchiveLine& line) -> Result<std::int64_t> {
    const std::int64_t last = std::min(line.last(), state.revision);
    const ComparedHistory archived = TRY(ReadArchivedEnd(store, line, last, find_key, sealed_only));
    if (archived.empty()) return 0;
    const auto served =
        ReadClusterHistory(member, state, archived.begin()->first, archived.rbegin()->first);
    return served.ok() ? LastCommonRevision(archived, *served) : 0;
  };
  for (const ArchiveLine& line : lines) {
    const std::int64_t best = fork ? fork->revision : 0;
    if (std::min(line.last(), state.revision) <= best) continue;
    const std::int64_t common = TRY(find_common(line));
    if (common > best) fork = ForkMarker{common, line.line, {}};
  }
  if (!fork && !parent_timeline.empty()) {
    auto earlier = TRY(ListEarlierLines(store, folder, parent_timeline, state.cluster, first));
    fork = TRY(SearchOtherFolders(std::move(earlier), lines, find_common));
  }
  if (fork) fork->at = std::max(state.at, live.start);
  return fork;
}

}  // namespace quorate::backup::archive
