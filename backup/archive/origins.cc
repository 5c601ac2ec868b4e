#include "backup/archive/origins.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "backup/archive/store_positions.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

// A restored cluster has a new ID, and no change at or below its start revision. Other lines are
// the old cluster's, whose last objects may be dated after the restore.
const ArchiveLine* LineAfterRestore(const StoreContents& contents,
                                    const snapshot::StoredTimeline& timeline) {
  const std::int64_t start = timeline.record.start_revision;
  const ArchiveLine* first = nullptr;
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != timeline.folder || line.timeline != timeline.id || line.last() < start)
      continue;
    const auto is_older = [&](const ArchiveLine& part) {
      return part.cluster == line.cluster && !part.segments.empty() &&
             part.segments.front().first <= start;
    };
    if (std::ranges::any_of(contents.lines, is_older)) continue;
    if (first == nullptr || line.begin() < first->begin() ||
        (line.begin() == first->begin() && line.end() < first->end()))
      first = &line;
  }
  return first;
}

// The cluster may have been beyond the marker's revision when the timeline started. So times are
// known only from when the archiver had caught up.
std::optional<snapshot::ArchiveTime> CaughtUpAt(const ArchiveLine& line, std::int64_t revision) {
  const SegmentChain chain = ChainFrom(line, revision, {}, Usable::kAll);
  const auto whole = std::ranges::find(chain.segments, false, &StoredSegment::partial);
  if (whole != chain.segments.end()) return whole->until;
  if (line.heartbeat && line.heartbeat->revision == chain.last) return line.heartbeat->at;
  return std::nullopt;
}

// Whether the cluster of `line` has taken this revision of `earlier`, which is in another folder.
// nullopt: its folder does not say.
std::optional<bool> HasInherited(const ArchiveLine& line, const ArchiveLine& earlier,
                                 std::int64_t revision) {
  if (!line.ancestors) return std::nullopt;
  return std::ranges::any_of(*line.ancestors, [&](const backup_contract::FolderPosition& entry) {
    return entry.folder == earlier.folder &&
           revision <= LastInherited(entry.position, earlier.timeline, ToHex(earlier.cluster));
  });
}

// The line that the marker of `line` names. If its own folder lacks it, the cluster was re-created
// before the recovery, and the last earlier folder with that revision of the parent timeline has
// it.
const ArchiveLine* FindMarkedLine(const std::vector<ArchiveLine>& lines, const ArchiveLine& line,
                                  const std::string& parent_timeline) {
  const ForkMarker& marker = line.forks.back();
  const ArchiveLine* earlier = nullptr;
  for (const ArchiveLine& other : lines) {
    if (other.cluster != line.cluster || other.line != marker.line ||
        other.timeline == line.timeline || !other.Contains(marker.revision))
      continue;
    if (other.folder == line.folder) return &other;
    if (other.timeline == parent_timeline &&
        HasInherited(line, other, marker.revision).value_or(other.begin() <= marker.at) &&
        snapshot::FolderAbove(other.folder) == snapshot::FolderAbove(line.folder) &&
        (earlier == nullptr || earlier->end() < other.end()))
      earlier = &other;
  }
  return earlier;
}

void AddMarkedForks(const StoreContents& contents, const snapshot::StoredTimeline& timeline,
                    std::vector<Fork>& forks) {
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != timeline.folder || line.timeline != timeline.id || line.forks.empty())
      continue;
    const ForkMarker& marker = line.forks.back();
    const backup_contract::Timeline& record = timeline.record;
    const ArchiveLine* const parent = FindMarkedLine(
        contents.lines, line, record.fork_timeline.empty() ? record.parent : record.fork_timeline);
    const auto at = CaughtUpAt(line, marker.revision);
    if (parent == nullptr || !at) continue;
    forks.push_back(
        {&timeline, &line, parent->timeline, parent, marker.revision, marker.revision, *at});
  }
}

// The number of recorded forks that lead to the timeline.
std::size_t CountGenerations(const StoreContents& contents,
                             const snapshot::StoredTimeline& timeline) {
  std::size_t count = 0;
  for (const backup_contract::Timeline* record = &timeline.record;
       count < contents.timelines.size(); ++count) {
    const std::string& source = !record->source_timeline.empty() ? record->source_timeline
                                : !record->fork_timeline.empty() ? record->fork_timeline
                                                                 : record->parent;
    const auto found = std::ranges::find(contents.timelines, source, &snapshot::StoredTimeline::id);
    if (found == contents.timelines.end()) break;
    record = &found->record;
  }
  return count;
}

bool IsSourceOf(const Origin& origin, const Fork& fork) {
  return origin.backup->location == fork.timeline->record.source;
}

bool CanBeParent(const StoreContents& contents, const Origin& origin, const Fork& fork) {
  const bool continues_source =
      origin.continues() && origin.timeline == fork.parent_timeline && IsSourceOf(origin, fork);
  if (!(continues_source || fork.HasParent(origin.folder, origin.timeline)) ||
      origin.revision > fork.branch)
    return false;
  if (fork.parent_line != nullptr) return origin.line == fork.parent_line;
  // After an unrecorded recovery, only the restored backup tells which history was meant.
  return IsSourceOf(origin, fork) ||
         std::ranges::none_of(contents.lines, [&](const ArchiveLine& line) {
           return &line != origin.line && fork.HasParent(line.folder, line.timeline) &&
                  line.Contains(fork.branch);
         });
}

std::string ClusterIdAfter(const StoreContents& contents, const Fork& fork) {
  if (fork.line != nullptr) return ToHex(fork.line->cluster);
  const auto backup =
      std::ranges::find(contents.entries, fork.timeline->id, &snapshot::Entry::timeline);
  return backup == contents.entries.end() ? "" : backup->manifest.cluster_id;
}

std::optional<Origin> OriginAt(const StoreContents& contents, const Fork& fork,
                               const std::vector<Origin>& origins, Usable usable) {
  std::vector<const Origin*> parents;
  for (const Origin& origin : origins) {
    if (CanBeParent(contents, origin, fork)) parents.push_back(&origin);
  }
  // The restored backup comes first, because the timeline started with its users and leases.
  std::ranges::sort(parents, std::greater(), [&](const Origin* parent) {
    return std::tuple(IsSourceOf(*parent, fork), parent->revision, parent->at);
  });
  for (const Origin* const parent : parents) {
    SegmentChain chain = parent->Chain(usable);
    if (std::max(chain.last, parent->last_in_snapshot()) < fork.branch) continue;
    std::erase_if(chain.segments,
                  [&](const StoredSegment& one) { return one.first > fork.branch; });
    Origin origin{parent->backup,
                  fork.timeline->folder,
                  ClusterIdAfter(contents, fork),
                  fork.timeline->id,
                  fork.line,
                  fork.start,
                  fork.at,
                  parent->inherited};
    // Without the segments up to CaughtUpAt, only the fork is left, and only its parent can date
    // it.
    if (fork.parent_line != nullptr &&
        ChainFrom(*fork.line, fork.start, {}, usable).until < fork.at) {
      origin.is_dead_end = true;
      origin.at = parent->at;
      for (const StoredSegment& one : chain.segments) {
        if (one.last <= fork.branch && !one.partial()) origin.at = std::max(origin.at, one.until);
      }
    }
    origin.inherited.push_back(
        {parent->timeline, std::move(chain.segments), fork.branch, fork.start});
    return origin;
  }
  return std::nullopt;
}

std::optional<Origin> OriginAfter(const ArchiveLine& earlier, const ArchiveLine& line,
                                  const std::vector<Origin>& origins, Usable usable) {
  const std::int64_t last = earlier.last();
  const Origin* parent = nullptr;
  for (const Origin& origin : origins) {
    // With a backup below that end, the cluster was re-created on outdated volumes.
    if (origin.line == &line && (origin.forked() ? origin.continues() : origin.revision < last))
      return std::nullopt;
    if (origin.line == &earlier && origin.revision <= last &&
        (parent == nullptr || parent->revision < origin.revision ||
         (parent->revision == origin.revision && !origin.forked())))
      parent = &origin;
  }
  if (parent == nullptr) return std::nullopt;
  SegmentChain chain = parent->Chain(usable);
  if (chain.last < last) return std::nullopt;
  Origin origin = *parent;
  origin.folder = line.folder;
  origin.line = &line;
  origin.revision = last;
  origin.at = std::min(chain.until, line.begin().value_or(chain.until));
  origin.inherited.push_back({line.timeline, std::move(chain.segments), last, last});
  return origin;
}

// An inherited record puts its fork into the new folder too, whose line does not start there.
void AddContinuations(const StoreContents& contents, const std::string& timeline, Usable usable,
                      std::vector<Origin>& origins) {
  for (bool has_added = true; std::exchange(has_added, false);) {
    for (const ArchiveLine& line : contents.lines) {
      if (!timeline.empty() && line.timeline != timeline) continue;
      const ArchiveLine* const earlier = FindContinuedLine(contents.lines, line);
      auto origin =
          earlier == nullptr ? std::nullopt : OriginAfter(*earlier, line, origins, usable);
      if (!origin) continue;
      std::erase_if(origins, [&](const Origin& one) { return one.line == &line && one.forked(); });
      origins.push_back(*std::move(origin));
      has_added = true;
    }
  }
}

}  // namespace

const ArchiveLine* FindContinuedLine(const std::vector<ArchiveLine>& lines,
                                     const ArchiveLine& line) {
  const auto age = [](const ArchiveLine& one) { return std::pair(one.begin(), one.end()); };
  const ArchiveLine* found = nullptr;
  for (const ArchiveLine& other : lines) {
    if (line.line != 1 || other.folder == line.folder || other.cluster != line.cluster ||
        other.timeline != line.timeline ||
        snapshot::FolderAbove(other.folder) != snapshot::FolderAbove(line.folder))
      continue;
    const std::int64_t last = other.last();
    const bool touches = line.segments.empty() ? line.last() == last
                                               : line.segments.front().first == last ||
                                                     line.segments.front().first - 1 == last;
    if (last != 0 && touches && HasInherited(line, other, last).value_or(age(other) < age(line)) &&
        (found == nullptr || age(*found) < age(other)))
      found = &other;
  }
  return found;
}

SegmentChain ChainFrom(const ArchiveLine& line, std::int64_t revision, snapshot::ArchiveTime at,
                       Usable usable) {
  SegmentChain chain{{}, revision - 1, at};
  const bool strict = usable == Usable::kIntact;
  const StoredSegment* best = nullptr;
  const auto take_best = [&] {
    if (best == nullptr || best->last <= chain.last) return false;
    if (strict && best->key_missing && best->last > revision) return false;
    const bool follows_missing_key = !chain.segments.empty() && chain.segments.back().key_missing;
    if (strict && follows_missing_key && !line.CanVerifyAfter(revision)) return false;
    chain.segments.push_back(*best);
    chain.last = best->last;
    chain.until = std::max(chain.until, best->until);
    return true;
  };
  for (const StoredSegment& segment : line.segments) {
    if (strict && segment.damaged) continue;
    // No later segment can close the gap, because they are sorted by their first revision.
    if (segment.first > chain.last + 1 && !take_best()) {
      // The archive may start immediately after the revision.
      if (!chain.segments.empty() || segment.first > revision + 1) break;
      chain.last = revision;
    }
    if (segment.first > chain.last + 1) break;
    if (best == nullptr || segment.last > best->last) best = &segment;
  }
  take_best();
  chain.last = std::max(chain.last, revision);
  if (line.heartbeat && line.heartbeat->revision == chain.last) {
    chain.until = std::max(chain.until, line.heartbeat->at);
    chain.auth_revision = line.heartbeat->auth_revision;
  }
  return chain;
}

// Every cluster has an initial timeline. The IDs of the others are unique.
bool Fork::HasParent(const std::string& folder, const std::string& id) const {
  if (id != parent_timeline) return false;
  if (parent_line != nullptr) return folder == parent_line->folder;
  return id != backup_contract::kInitialTimeline ||
         folder == snapshot::FolderAbove(timeline->record.source);
}

std::vector<Fork> FindForks(const StoreContents& contents) {
  std::vector<Fork> forks;
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    const backup_contract::Timeline& record = timeline.record;
    if (snapshot::ForkPointOf(record).empty()) {
      AddMarkedForks(contents, timeline, forks);
      continue;
    }
    forks.push_back({&timeline, LineAfterRestore(contents, timeline), record.source_timeline,
                     nullptr, record.branch_revision, record.start_revision, timeline.start});
  }
  // A parent comes before its child, although its site's clock may have been ahead.
  std::ranges::stable_sort(forks, {}, [&](const Fork& fork) {
    return std::pair(CountGenerations(contents, *fork.timeline), fork.timeline->start);
  });
  return forks;
}

SegmentChain Origin::Chain(Usable usable) const {
  return line != nullptr && !is_dead_end ? ChainFrom(*line, revision, at, usable)
                                         : SegmentChain{{}, revision, at};
}

std::vector<Origin> FindOrigins(const StoreContents& contents, Usable usable) {
  std::vector<Origin> origins;
  for (const snapshot::Entry& entry : contents.entries) {
    if (usable == Usable::kAll ? !entry.is_complete() : !entry.problem.empty()) continue;
    origins.push_back({&entry, snapshot::FolderAbove(entry.location), entry.manifest.cluster_id,
                       entry.timeline, LineOf(contents.lines, entry), entry.manifest.revision,
                       snapshot::CreatedAt(entry)});
  }
  AddContinuations(contents, "", usable, origins);
  for (const Fork& fork : FindForks(contents)) {
    const auto is_continued = [&](const Origin& one) {
      return one.line == fork.line && one.continues();
    };
    if (std::ranges::any_of(origins, is_continued)) continue;
    if (auto origin = OriginAt(contents, fork, origins, usable))
      origins.push_back(*std::move(origin));
    AddContinuations(contents, fork.timeline->id, usable, origins);
  }
  std::erase_if(origins,
                [&](const Origin& origin) { return contents.foreign.contains(origin.folder); });
  std::ranges::stable_partition(origins, &Origin::forked);
  return origins;
}

}  // namespace quorate::backup::archive
