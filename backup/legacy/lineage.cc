#include "backup/legacy/lineage.h"

#include <algorithm>
#include <utility>

#include "backup/archive/origins.h"
#include "backup/archive/store_positions.h"
#include "backup/contract/resolution.h"
#include "backup/legacy/unrecorded_history.h"
#include "backup/legacy/use_count.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

using backup_contract::kInitialTimeline;
using backup_contract::kRestoreRevisionMargin;
using backup_contract::Position;

// RecordedFork: the start of a timeline that a folder records.
struct RecordedFork {
  backup_contract::Timeline record;
  snapshot::ArchiveTime start;
  Position source{};
  bool is_from_other_store = false;
  bool is_inherited = false;  // with the volumes of an earlier cluster
};

// ClusterFacts: what one folder shows of its cluster.
struct ClusterFacts {
  Trace head;
  Position position;
  std::vector<Trace> states{};  // of each backup with a manifest, and then of each line's end
  std::vector<RecordedFork> forks{};
  snapshot::ArchiveTime begin = snapshot::ArchiveTime::max();  // of its backups and lines
  std::int64_t highest = 0;                                    // revision of any timeline
  bool has_base = false;                                       // a backup or a fork, usable or not
  bool is_ahead = false;         // its times are in the future, so they prove nothing
  bool has_handed_over = false;  // at its head
  bool is_idle_copy = false;

  bool Records(const std::string& timeline) const {
    return std::ranges::any_of(forks, [&](const auto& fork) { return fork.record.id == timeline; });
  }
  bool HasHadId(const std::string& id) const {
    return std::ranges::any_of(states, [&](const Trace& one) { return one.state.cluster == id; });
  }
  // Manifests and records have whole seconds.
  snapshot::ArchiveTime end() const {
    return std::chrono::floor<std::chrono::seconds>(head.state.time);
  }
};

RecordedFork ForkOf(const StoreContents& contents, const TimelineRecords& records,
                    const snapshot::StoredTimeline& timeline) {
  const auto& record = *std::ranges::find(records, timeline.id, &backup_contract::Timeline::id);
  RecordedFork fork{record, timeline.start};
  if (record.source_timeline.empty() || record.source.empty()) return fork;
  fork.source =
      MakePosition(records, record.source_timeline, record.source_cluster, record.branch_revision);
  fork.is_from_other_store = std::ranges::none_of(contents.entries, [&](const auto& entry) {
    return snapshot::FolderAbove(entry.location) == snapshot::FolderAbove(record.source);
  });
  return fork;
}

ClusterFacts FactsOf(const StoreContents& contents, const TimelineRecords& records,
                     const Trace& head) {
  ClusterFacts facts{head, PositionOf(records, head)};
  for (const snapshot::Entry& entry : contents.entries) {
    if (snapshot::FolderAbove(entry.location) != head.folder) continue;
    facts.has_base = true;
    if (!entry.has_manifest()) continue;
    const snapshot::DatedState state{snapshot::CreatedAt(entry), entry.manifest.last(),
                                     entry.manifest.cluster_id};
    facts.states.push_back({head.folder, entry.timeline, state, nullptr, &entry});
    facts.begin = std::min(facts.begin, state.time);
  }
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != head.folder || line.last() == 0) continue;
    facts.states.push_back(
        {head.folder, line.timeline, {line.end(), line.last(), ToHex(line.cluster)}, &line});
    facts.begin = std::min(facts.begin, line.begin().value_or(facts.begin));
  }
  for (const Trace& one : facts.states) facts.highest = std::max(facts.highest, one.state.revision);
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    if (timeline.folder == head.folder) facts.forks.push_back(ForkOf(contents, records, timeline));
  }
  facts.has_handed_over = std::ranges::any_of(contents.closings, [&](const auto& stored) {
    return !stored.closing.handover.empty() &&
           Compare(stored.position, facts.position) == backup_contract::Order::kSame;
  });
  return facts;
}

bool IsParentOf(const ClusterFacts& cluster, const backup_contract::Timeline& fork) {
  if (fork.source_timeline != kInitialTimeline) return cluster.Records(fork.source_timeline);
  return cluster.HasHadId(fork.source_cluster) ||
         snapshot::FolderAbove(fork.source) == cluster.head.folder;
}

bool IsFromElsewhere(const ClusterFacts& cluster, const backup_contract::Timeline& record) {
  return !record.source.empty() && !record.source.starts_with(cluster.head.folder + "/") &&
         !IsParentOf(cluster, record);
}

bool WasCopiedAt(const ClusterFacts& copy, const ClusterFacts& parent, const RecordedFork& fork) {
  return IsParentOf(parent, fork.record) && !parent.Records(fork.record.id) &&
         IsFromElsewhere(copy, fork.record);
}

// Whether `other` was still running when `child` started this timeline.
bool RanOnAfter(const ClusterFacts& other, const ClusterFacts& child, const RecordedFork& fork) {
  const backup_contract::Timeline& record = fork.record;
  // A restore starts a margin above every revision in its store, so a higher one came later,
  // whatever the clocks said. A recovery starts at its branch revision.
  if (!fork.is_from_other_store &&
      record.start_revision > std::max(kRestoreRevisionMargin, record.branch_revision) &&
      other.highest >
          std::max(record.start_revision - kRestoreRevisionMargin, record.branch_revision))
    return true;
  // It is usual to keep the old cluster for a while after a move, and its archiver outlasts a
  // handover.
  const bool has_moved = other.has_handed_over || snapshot::FolderAbove(child.head.folder) !=
                                                      snapshot::FolderAbove(other.head.folder);
  if ((other.is_ahead || has_moved) &&
      Compare(fork.source, other.position) == backup_contract::Order::kSame)
    return false;
  return other.end() > fork.start;
}

// The user has decided against the earlier cluster by giving this one its first data, or that of
// another cluster. A restore of its own data is no such decision.
bool Replaces(const StoreContents& contents, const ClusterFacts& cluster,
              const ClusterFacts& earlier) {
  const snapshot::Entry* const first = cluster.states.empty() ? nullptr : cluster.states[0].backup;
  if (first != nullptr && earlier.head.state.time <= cluster.begin &&
      snapshot::MayBeUnrecordedRestore(*first, contents.entries))
    return true;
  return std::ranges::any_of(cluster.forks, [&](const RecordedFork& fork) {
    const bool takes_over = fork.start <= cluster.begin || IsFromElsewhere(cluster, fork.record);
    return takes_over && !fork.is_inherited && !earlier.Records(fork.record.id) &&
           !RanOnAfter(earlier, cluster, fork);
  });
}

// A cluster that is re-created on its volumes stays on their timeline. If it has ever lacked a
// write of the earlier cluster there, those volumes were outdated or cloned.
bool Continues(const StoreContents& contents, const ClusterFacts& cluster,
               const ClusterFacts& earlier) {
  const Trace& end = earlier.head;
  if (end.is_only_record()) return cluster.Records(end.timeline);
  const bool is_relabeled = MayHaveLostTimeline(contents, cluster.head.folder, end.timeline);
  bool is_later = false;
  for (Trace one : cluster.states) {
    if (is_relabeled && one.timeline == kInitialTimeline) one.timeline = end.timeline;
    if (one.timeline != end.timeline || one.state.cluster != end.state.cluster) continue;
    if (!Contains(PositionOf({}, one), earlier.position)) return false;
    is_later |= earlier.is_ahead || one.state.time >= earlier.end();
  }
  return is_later;
}

// The earlier cluster never had a key, or its backups have been deleted.
bool OutlivesEmpty(const ClusterFacts& cluster, const ClusterFacts& earlier) {
  const bool is_empty =
      !earlier.has_base || (earlier.highest == 1 && earlier.head.state.revision == 1);
  return is_empty && earlier.head.state.time <= cluster.head.state.time;
}

bool IsIdleCopyOf(const ClusterFacts& copy, const ClusterFacts& parent) {
  return std::ranges::any_of(copy.forks, [&](const RecordedFork& fork) {
    return fork.record.id == copy.head.timeline &&
           fork.record.start_revision == copy.head.state.revision &&
           WasCopiedAt(copy, parent, fork) && RanOnAfter(parent, copy, fork) &&
           (Contains(parent.position, copy.position) ||
            Compare(parent.position, copy.position) == backup_contract::Order::kUnknown);
  });
}

bool Supersedes(const StoreContents& contents, const ClusterFacts& cluster,
                const ClusterFacts& other) {
  return Continues(contents, cluster, other) || Replaces(contents, cluster, other) ||
         OutlivesEmpty(cluster, other);
}

// The oldest cluster first.
std::vector<ClusterFacts> FactsOfAll(const StoreContents& contents, const std::vector<Trace>& heads,
                                     snapshot::ArchiveTime now) {
  const std::vector<Origin> origins = FindOrigins(contents, Usable::kAll);
  const TimelineRecords records = CompleteRecords(contents);
  std::vector<ClusterFacts> clusters;
  for (const Trace& head : heads) {
    ClusterFacts& facts = clusters.emplace_back(FactsOf(contents, records, head));
    facts.has_base |= std::ranges::find(origins, head.folder, &Origin::folder) != origins.end();
    facts.is_ahead = snapshot::IsFromTheFuture(head.state.time, now);
  }
  // A cluster that is re-created on its volumes may archive its timeline from the fork again.
  std::ranges::stable_sort(clusters, {}, [](const ClusterFacts& cluster) {
    return std::pair(cluster.begin, cluster.head.state.time);
  });
  std::set<std::string> seen;
  for (ClusterFacts& cluster : clusters) {
    for (RecordedFork& fork : cluster.forks)
      fork.is_inherited = !seen.insert(fork.record.id).second;
    cluster.is_idle_copy = std::ranges::any_of(
        clusters, [&](const ClusterFacts& other) { return IsIdleCopyOf(cluster, other); });
  }
  return clusters;
}

// Retention may have made the original look younger than its copy.
std::string FindOriginal(const std::vector<const ClusterFacts*>& tips) {
  const auto is_copy_of = [](const ClusterFacts* copy, const ClusterFacts* parent) {
    return std::ranges::any_of(
        copy->forks, [&](const RecordedFork& fork) { return WasCopiedAt(*copy, *parent, fork); });
  };
  for (const ClusterFacts* tip : tips) {
    if (std::ranges::any_of(tips, [&](const auto* other) { return is_copy_of(other, tip); }) &&
        std::ranges::none_of(tips, [&](const auto* other) { return is_copy_of(tip, other); }))
      return tip->head.folder;
  }
  return {};
}

// Until when `other` has the history of `child`; nullopt: it is no parent.
std::optional<snapshot::ArchiveTime> ParentUntil(const StoreContents& contents,
                                                 const ClusterFacts& child,
                                                 const ClusterFacts& other) {
  if (Continues(contents, child, other)) return other.head.state.time;
  std::optional<snapshot::ArchiveTime> until;
  for (const RecordedFork& fork : child.forks) {
    const backup_contract::Timeline& record = fork.record;
    const bool was_live = record.parent == kInitialTimeline ? other.HasHadId(record.parent_cluster)
                                                            : other.Records(record.parent);
    if ((was_live || IsParentOf(other, record)) && !other.Records(record.id))
      until = std::max(until.value_or(fork.start), fork.start);
  }
  return until;
}

}  // namespace

Lineage InferLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                     snapshot::ArchiveTime now) {
  legacy::NoteUse();
  const std::vector<ClusterFacts> clusters = FactsOfAll(contents, heads, now);
  Lineage lineage;
  std::vector<const ClusterFacts*> tips;
  for (const ClusterFacts& cluster : clusters) {
    const auto supersedes_it = [&](const ClusterFacts& other) {
      if (&other == &cluster || other.is_idle_copy || !Supersedes(contents, other, cluster))
        return false;
      // Two folders with the same state supersede each other. The later cluster stays.
      return &other > &cluster || !Supersedes(contents, cluster, other);
    };
    if (cluster.is_idle_copy) {
      lineage.idle_copies.insert(cluster.head.folder);
    } else if (std::ranges::none_of(clusters, supersedes_it)) {
      tips.push_back(&cluster);
      lineage.tips.push_back(cluster.head);
    }
  }
  lineage.original = FindOriginal(tips);
  // Wrong clocks can make the evidence circular.
  return lineage.tips.empty() ? Lineage{heads} : lineage;
}

std::vector<Ancestor> InferAncestors(StoreContents contents, const std::string& folder,
                                     snapshot::ArchiveTime now) {
  legacy::NoteUse();
  contents.foreign.clear();
  std::vector<ClusterFacts> clusters = FactsOfAll(contents, FindHeads(contents, now), now);
  std::ranges::reverse(clusters);
  std::vector<Ancestor> found = {{folder, snapshot::ArchiveTime::max()}};
  for (std::size_t next = 0; next < found.size(); ++next) {
    const auto child = std::ranges::find_if(
        clusters, [&](const ClusterFacts& one) { return one.head.folder == found[next].folder; });
    if (child == clusters.end()) continue;
    for (const ClusterFacts& other : clusters) {
      if (std::ranges::find(found, other.head.folder, &Ancestor::folder) != found.end()) continue;
      if (const auto until = ParentUntil(contents, *child, other))
        found.push_back({other.head.folder, std::min(*until, found[next].until)});
    }
  }
  found.erase(found.begin());
  return found;
}

bool MayHaveLostTimeline(const StoreContents& contents, const std::string& folder,
                         const std::string& timeline) {
  legacy::NoteUse();
  return timeline != kInitialTimeline &&
         std::ranges::all_of(contents.timelines, [&](const snapshot::StoredTimeline& stored) {
           return stored.id != timeline ||
                  (stored.folder != folder && snapshot::MayBeLabeledInitial(stored.record));
         });
}

}  // namespace quorate::backup::archive
