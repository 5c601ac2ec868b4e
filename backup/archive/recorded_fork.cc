#include "backup/archive/recorded_fork.h"

#include <algorithm>

#include "backup/archive/store_contents.h"
#include "backup/archive/store_positions.h"
#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

// The newest line of the timeline comes first, because an earlier one has a history that was lost.
Result<std::optional<ForkMarker>> LocateIn(objectstore::ObjectStore& store,
                                           const std::string& folder, const std::string& timeline,
                                           std::uint64_t cluster, std::int64_t fork) {
  const auto timelines = snapshot::ListTimelines(store, folder);
  if (!timelines.ok() && failure::IsTransient(timelines.error())) return timelines.error();
  if (!timelines.ok()) return std::optional<ForkMarker>();
  for (const ArchiveLine& line :
       SplitByTimeline(TRY(ListLineEnds(store, folder, cluster, fork)), *timelines)) {
    const std::int64_t revision = std::min(line.last(), fork);
    if (line.timeline == timeline && line.Contains(revision))
      return std::optional(ForkMarker{revision, line.line, {}});
  }
  return std::optional<ForkMarker>();
}

}  // namespace

Result<std::optional<ForkMarker>> LocateFork(objectstore::ObjectStore& store,
                                             const std::string& folder,
                                             const snapshot::Timelines& timelines,
                                             const backup_contract::Timeline& record,
                                             const backup_contract::FolderOrigin& origin,
                                             const ClusterState& state) {
  std::optional<ForkMarker> marker;
  for (const ArchiveLine& line : SplitByTimeline(
           TRY(ListLineEnds(store, folder, state.cluster, state.revision)), timelines)) {
    if (line.timeline == record.id && !line.forks.empty() && line.last() != 0) return marker;
  }
  marker = TRY(LocateIn(store, folder, record.fork_timeline, state.cluster, record.fork_revision));
  for (const backup_contract::FolderPosition& entry : origin.ancestors) {
    if (marker) break;
    if (snapshot::FolderAbove(entry.folder) != snapshot::FolderAbove(folder)) continue;
    const std::int64_t taken =
        LastInherited(entry.position, record.fork_timeline, ToHex(state.cluster));
    marker = TRY(LocateIn(store, entry.folder, record.fork_timeline, state.cluster,
                          std::min(taken, record.fork_revision)));
  }
  if (marker) marker->at = std::max(state.at, snapshot::LiveTimeline(timelines, folder).start);
  return marker;
}

}  // namespace quorate::backup::archive
