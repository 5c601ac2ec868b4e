#include "backup/archive/inherited_history.h"

#include <algorithm>

#include "backup/archive/lineage.h"
#include "backup/archive/resolver.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

std::vector<Ancestor> ForeignAncestors(const StoreContents& contents, const NewestStates& newest,
                                       snapshot::ArchiveTime now) {
  if (!newest.sides.empty()) return {};
  std::vector<Ancestor> ancestors = FindAncestors(contents, newest.folder, now);
  std::erase_if(ancestors,
                [&](const Ancestor& one) { return !contents.foreign.contains(one.folder); });
  return ancestors;
}

// A source may have run on after it was copied, and those writes were never the copy's.
bool IsInHistory(const RestorePlan& plan, const RestoreTarget& target, const Ancestor& ancestor,
                 const backup_contract::Position& position) {
  if (target.time) return *target.time <= ancestor.until;
  return target.revision <= LastInherited(position, plan.timeline, plan.cluster_id) ||
         (!target.timeline.empty() && plan.chain.until <= ancestor.until);
}

void CutLine(snapshot::ArchiveTime until, std::int64_t inherited, ArchiveLine& line) {
  std::erase_if(line.segments, [&](const StoredSegment& segment) {
    return segment.until > until && segment.first > inherited;
  });
  if (line.heartbeat) line.heartbeat->at = std::min(line.heartbeat->at, until);
}

// A rehearsal that the user has given up has states of the same time as the cluster.
Result<RestorePlan> ChoosePlanInLineage(const StoreContents& contents, const RestoreTarget& target,
                                        snapshot::ArchiveTime now) {
  Result<RestorePlan> any = ChooseRestorePlan(contents, target);
  if (any.ok() || any.error().code != Code::kInvalidArgument || !target.time) return any;
  const NewestStates newest = ResolveNewest(contents, now);
  if (!newest.sides.empty() || contents.OriginOf(newest.folder) == nullptr) return any;
  StoreContents lineage = contents;
  std::set<std::string> others = FoldersOf(contents);
  for (const std::string& folder : FolderAndAncestors(contents, newest.folder, now))
    others.erase(folder);
  lineage.foreign.merge(others);
  Result<RestorePlan> plan = ChooseRestorePlan(lineage, target);
  return plan.ok() ? plan : any;
}

}  // namespace

Result<RestorePlan> ChoosePlanInHistory(const StoreContents& contents, const RestoreTarget& target,
                                        snapshot::ArchiveTime now) {
  Result<RestorePlan> own = ChoosePlanInLineage(contents, target, now);
  if (own.ok() || own.error().code != Code::kNotFound || contents.foreign.empty()) return own;
  const NewestStates newest = ResolveNewest(contents, now);
  StoreContents earlier = contents;
  for (const Ancestor& ancestor : ForeignAncestors(contents, newest, now)) {
    earlier.foreign = FoldersOf(contents);
    earlier.foreign.erase(ancestor.folder);
    Result<RestorePlan> plan = ChooseRestorePlan(earlier, target);
    if (plan.ok() ? IsInHistory(*plan, target, ancestor, newest.position)
                  : plan.error().code != Code::kNotFound)
      return plan;
  }
  return own;
}

StoreContents WithInheritedHistory(StoreContents contents, snapshot::ArchiveTime now) {
  if (contents.foreign.empty()) return contents;
  const NewestStates newest = ResolveNewest(contents, now);
  for (const Ancestor& ancestor : ForeignAncestors(contents, newest, now)) {
    contents.foreign.erase(ancestor.folder);
    std::erase_if(contents.entries, [&](const snapshot::Entry& entry) {
      return snapshot::FolderAbove(entry.location) == ancestor.folder &&
             snapshot::CreatedAt(entry) > ancestor.until &&
             entry.manifest.revision >
                 LastInherited(newest.position, entry.timeline, entry.manifest.cluster_id);
    });
    std::erase_if(contents.timelines, [&](const snapshot::StoredTimeline& timeline) {
      return timeline.folder == ancestor.folder && timeline.start > ancestor.until &&
             LastInherited(newest.position, timeline.id, "") == 0;
    });
    for (ArchiveLine& line : contents.lines) {
      if (line.folder != ancestor.folder) continue;
      CutLine(ancestor.until, LastInherited(newest.position, line.timeline, ToHex(line.cluster)),
              line);
    }
  }
  return contents;
}

std::vector<RecoveryRange> JoinInheritedRanges(const std::vector<RecoveryRange>& ranges,
                                               const std::string& folder) {
  std::vector<RecoveryRange> joined;
  for (RecoveryRange range : ranges) {
    if (range.folder != folder) continue;
    for (std::size_t i = ranges.size(); i-- > 0;) {
      const RecoveryRange& earlier = ranges[i];
      if (earlier.folder == folder || earlier.cluster_id != range.cluster_id ||
          earlier.timeline != range.timeline || earlier.last < range.first ||
          earlier.until != range.from)
        continue;
      range.first = earlier.first;
      range.from = earlier.from;
      range.backups += earlier.backups;
      range.untimed.insert(range.untimed.begin(), earlier.untimed.begin(), earlier.untimed.end());
    }
    joined.push_back(std::move(range));
  }
  return joined;
}

}  // namespace quorate::backup::archive
