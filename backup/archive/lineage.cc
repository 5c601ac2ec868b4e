#include "backup/archive/lineage.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "backup/archive/origins.h"
#include "backup/contract/resolution.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

using backup_contract::kRestoreRevisionMargin;

// ClusterFacts: what one folder shows of its cluster.
struct ClusterFacts {
  Trace head;
  std::vector<const snapshot::Entry*> backups{};  // those with a manifest
  std::vector<const ArchiveLine*> lines{};
  std::vector<const snapshot::StoredTimeline*> records{};
  // Without those that it has inherited with its volumes.
  std::vector<const snapshot::StoredTimeline*> own_records{};
  snapshot::ArchiveTime begin = snapshot::ArchiveTime::max();  // of its backups and lines
  std::int64_t highest = 0;                                    // revision of any timeline
  bool has_base = false;                                       // a backup or a fork, usable or not
  bool is_ahead = false;   // its times are in the future, so they prove nothing
  bool has_moved = false;  // it is below StoreContents::moved_to
  bool is_idle_copy = false;

  bool Records(const std::string& timeline) const {
    return std::ranges::find(records, timeline, &snapshot::StoredTimeline::id) != records.end();
  }
};

ClusterFacts FactsOf(const StoreContents& contents, const Trace& head) {
  ClusterFacts facts{head};
  for (const snapshot::Entry& entry : contents.entries) {
    if (snapshot::FolderAbove(entry.location) != head.folder) continue;
    facts.has_base = true;
    if (!entry.has_manifest()) continue;
    facts.backups.push_back(&entry);
    facts.begin = std::min(facts.begin, snapshot::CreatedAt(entry));
    facts.highest = std::max(facts.highest, entry.manifest.last());
  }
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != head.folder || line.last() == 0) continue;
    facts.lines.push_back(&line);
    facts.begin = std::min(facts.begin, line.begin().value_or(facts.begin));
    facts.highest = std::max(facts.highest, line.last());
  }
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    if (timeline.folder == head.folder) facts.records.push_back(&timeline);
  }
  facts.has_moved =
      !contents.moved_to.empty() && snapshot::FolderAbove(head.folder) == contents.moved_to;
  return facts;
}

bool IsParentOf(const ClusterFacts& cluster, const backup_contract::Timeline& fork) {
  return cluster.Records(fork.source_timeline) ||
         (fork.source_timeline == backup_contract::kInitialTimeline &&
          snapshot::FolderAbove(fork.source) == cluster.head.folder);
}

bool IsFromElsewhere(const ClusterFacts& cluster, const backup_contract::Timeline& record) {
  return !record.source.empty() && !record.source.starts_with(cluster.head.folder + "/") &&
         !IsParentOf(cluster, record);
}

// Whether `other` was still running when `child` started this timeline.
bool RanOnAfter(const ClusterFacts& other, const ClusterFacts& child,
                const snapshot::StoredTimeline& timeline) {
  const backup_contract::Timeline& record = timeline.record;
  // A restore starts a margin above every stored revision, so a higher one came later, whatever the
  // clocks said.
  if (record.start_revision > kRestoreRevisionMargin &&
      other.highest >
          std::max(record.start_revision - kRestoreRevisionMargin, record.branch_revision))
    return true;
  const bool is_at_fork = IsParentOf(other, record) &&
                          other.head.timeline == record.source_timeline &&
                          other.head.state.revision <= record.branch_revision;
  // It is usual to keep the old cluster for a while after a move.
  if (is_at_fork && (other.is_ahead || (child.has_moved && !other.has_moved))) return false;
  return std::chrono::floor<std::chrono::seconds>(other.head.state.time) > timeline.start;
}

bool HasHadId(const ClusterFacts& cluster, const std::string& id) {
  return std::ranges::any_of(cluster.backups, [&](const snapshot::Entry* backup) {
    return backup->manifest.cluster_id == id;
  });
}

// Restores by hand and by release 0.2 have no record, so only the order of the clusters is known.
bool MayBeUnrecordedRestore(const ClusterFacts& cluster, const ClusterFacts& earlier) {
  if (cluster.backups.empty() || earlier.head.state.time > cluster.begin) return false;
  const snapshot::Entry& first = *cluster.backups.front();
  const bool is_managed =
      !first.manifest.cluster_uid.empty() && !first.manifest.cluster_name.empty();
  return !is_managed || (first.timeline == backup_contract::kInitialTimeline &&
                         first.manifest.revision > kRestoreRevisionMargin &&
                         !HasHadId(earlier, first.manifest.cluster_id));
}

// The user has decided against the earlier cluster by giving this one its first data, or that of
// another cluster. A restore of its own data is no such decision.
bool Replaces(const ClusterFacts& cluster, const ClusterFacts& earlier) {
  return MayBeUnrecordedRestore(cluster, earlier) ||
         std::ranges::any_of(cluster.own_records, [&](const snapshot::StoredTimeline* timeline) {
           const bool takes_over =
               timeline->start <= cluster.begin || IsFromElsewhere(cluster, timeline->record);
           return takes_over && !earlier.Records(timeline->id) &&
                  !RanOnAfter(earlier, cluster, *timeline);
         });
}

// A cluster that is re-created on its volumes keeps its ID. If it has been behind the earlier
// cluster's end, those volumes were outdated or cloned.
bool Continues(const ClusterFacts& cluster, const ClusterFacts& earlier) {
  const Trace& end = earlier.head;
  if (end.line == nullptr && end.backup == nullptr) return cluster.Records(end.timeline);
  bool is_later = false;
  bool was_behind = false;
  const auto compare = [&](const std::string& timeline, const snapshot::DatedState& state) {
    // The volumes of older releases do not record their timeline.
    const bool may_be_same =
        timeline == end.timeline ||
        (timeline == backup_contract::kInitialTimeline && !cluster.Records(end.timeline));
    if (!may_be_same || state.cluster != end.state.cluster) return;
    is_later |=
        earlier.is_ahead || state.time >= std::chrono::floor<std::chrono::seconds>(end.state.time);
    was_behind |= state.revision < end.state.revision;
  };
  for (const snapshot::Entry* backup : cluster.backups)
    compare(backup->timeline,
            {snapshot::CreatedAt(*backup), backup->manifest.last(), backup->manifest.cluster_id});
  for (const ArchiveLine* line : cluster.lines)
    compare(line->timeline, {line->end(), line->last(), ToHex(line->cluster)});
  return is_later && !was_behind;
}

// The earlier cluster never had a key, or its backups have been deleted.
bool OutlivesEmpty(const ClusterFacts& cluster, const ClusterFacts& earlier) {
  const bool is_empty =
      !earlier.has_base || (earlier.highest == 1 && earlier.head.state.revision == 1);
  return is_empty && earlier.head.state.time <= cluster.head.state.time;
}

bool IsIdleCopyOf(const ClusterFacts& copy, const ClusterFacts& parent) {
  return std::ranges::any_of(copy.records, [&](const snapshot::StoredTimeline* timeline) {
    return timeline->id == copy.head.timeline &&
           timeline->record.start_revision == copy.head.state.revision &&
           IsParentOf(parent, timeline->record) && !parent.Records(timeline->id) &&
           IsFromElsewhere(copy, timeline->record) && RanOnAfter(parent, copy, *timeline);
  });
}

bool Supersedes(const ClusterFacts& cluster, const ClusterFacts& other) {
  return Replaces(cluster, other) || Continues(cluster, other) || OutlivesEmpty(cluster, other);
}

// The oldest cluster first.
std::vector<ClusterFacts> FactsOfAll(const StoreContents& contents, const std::vector<Trace>& heads,
                                     snapshot::ArchiveTime now) {
  const std::vector<Origin> origins = FindOrigins(contents, Usable::kAll);
  std::vector<ClusterFacts> clusters;
  for (const Trace& head : heads) {
    ClusterFacts& facts = clusters.emplace_back(FactsOf(contents, head));
    facts.has_base |= std::ranges::find(origins, head.folder, &Origin::folder) != origins.end();
    facts.is_ahead = snapshot::IsFromTheFuture(head.state.time, now);
  }
  // A cluster that is re-created on its volumes archives its timeline from the fork again.
  std::ranges::stable_sort(clusters, {}, [](const ClusterFacts& cluster) {
    return std::pair(cluster.begin, cluster.head.state.time);
  });
  std::set<std::string> seen;
  for (ClusterFacts& cluster : clusters) {
    for (const snapshot::StoredTimeline* timeline : cluster.records) {
      if (seen.insert(timeline->id).second) cluster.own_records.push_back(timeline);
    }
    cluster.is_idle_copy = std::ranges::any_of(
        clusters, [&](const ClusterFacts& other) { return IsIdleCopyOf(cluster, other); });
  }
  return clusters;
}

}  // namespace

Lineage FindLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                    snapshot::ArchiveTime now) {
  if (heads.size() <= 1) return {heads, {}};
  if (const auto own = std::ranges::find(heads, contents.current, &Trace::folder);
      own != heads.end() && !contents.current.empty())
    return {{*own}, {}};
  const std::vector<ClusterFacts> clusters = FactsOfAll(contents, heads, now);
  Lineage lineage;
  for (const ClusterFacts& cluster : clusters) {
    const auto supersedes_it = [&](const ClusterFacts& other) {
      if (&other == &cluster || other.is_idle_copy || !Supersedes(other, cluster)) return false;
      // Two folders with the same state supersede each other. The later cluster stays.
      return &other > &cluster || !Supersedes(cluster, other);
    };
    if (cluster.is_idle_copy) {
      lineage.idle_copies.insert(cluster.head.folder);
    } else if (std::ranges::none_of(clusters, supersedes_it)) {
      lineage.tips.push_back(cluster.head);
    }
  }
  // Wrong clocks can make the evidence circular.
  return lineage.tips.empty() ? Lineage{heads, {}} : lineage;
}

std::vector<std::string> FolderAndAncestors(const StoreContents& contents,
                                            const std::string& folder) {
  snapshot::Timelines records = contents.timelines;
  const auto end_of = [&](const std::string& other) {
    snapshot::ArchiveTime end;
    for (const ArchiveLine& line : contents.lines) {
      if (line.folder == other) end = std::max(end, line.end());
    }
    return end;
  };
  std::ranges::stable_sort(records, [&](const auto& a, const auto& b) {
    return a.start != b.start ? a.start > b.start : end_of(a.folder) > end_of(b.folder);
  });
  std::vector<std::string> folders = {folder};
  const auto add = [&](const std::string& other) {
    if (std::ranges::find(folders, other) == folders.end()) folders.push_back(other);
  };
  for (std::size_t next = 0; next < folders.size();) {
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): `add` moves the folders
    const std::string child = folders[next++];
    for (const snapshot::StoredTimeline& own : records) {
      if (own.folder != child) continue;
      // A cluster that is re-created on its volumes records the same timelines again.
      for (const snapshot::StoredTimeline& other : records) {
        if (other.id == own.id || other.id == own.record.source_timeline) add(other.folder);
      }
      if (own.record.source_timeline == backup_contract::kInitialTimeline &&
          objectstore::CheckKey(own.record.source).ok())
        add(snapshot::FolderAbove(own.record.source));
    }
  }
  return folders;
}

}  // namespace quorate::backup::archive
