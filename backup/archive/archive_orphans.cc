#include "backup/archive/archive_orphans.h"

#include <algorithm>

#include "backup/archive/archive_trim.h"
#include "backup/archive/cluster_manifests.h"
#include "backup/snapshot/closings.h"

namespace quorate::backup::archive {
namespace {

constexpr std::chrono::hours kArchiverSilence{24};

// Returns how many objects the archive had.
Result<std::size_t> DeleteAll(objectstore::ObjectStore& store, const std::string& folder,
                              const StoreContents& contents) {
  std::size_t deleted = 0;
  for (const ArchiveLine& line : MergeLines(contents.lines)) {
    for (const auto& object : TRY(store.List(line.path() + "/"))) {
      TRY(store.Delete(object.key));
      ++deleted;
    }
  }
  for (const snapshot::StoredTimeline& timeline : contents.timelines)
    TRY(store.Delete(timeline.key()));
  for (const snapshot::DamageMarker& marker : TRY(snapshot::ListDamageMarkers(store, folder))) {
    if (marker.folder == folder) TRY(store.Delete(marker.key));
  }
  TRY(snapshot::DeleteClosings(store, folder));
  TRY(DeleteManifests(store, folder));
  TRY(snapshot::DeleteOrigin(store, folder));
  return deleted;
}

}  // namespace

Result<std::size_t> DeleteOrphans(objectstore::ObjectStore& store, const std::string& location,
                                  snapshot::ArchiveTime now, bool cluster_gone) {
  const std::string folder = snapshot::FolderAbove(location);
  StoreContents contents = TRY(ReadContents(store, folder, {.with_backups = false}));
  // Another cluster may have its folder below this one.
  std::erase_if(contents.lines, [&](const ArchiveLine& line) { return line.folder != folder; });
  std::erase_if(contents.timelines, [&](const snapshot::StoredTimeline& timeline) {
    return timeline.folder != folder;
  });
  const bool written = std::ranges::any_of(
      contents.lines, [&](const ArchiveLine& line) { return line.end() > now - kArchiverSilence; });
  if (written && !cluster_gone) return std::size_t{0};
  contents.entries = TRY(snapshot::List(store, folder));
  std::erase_if(contents.entries, [&](const snapshot::Entry& entry) {
    return snapshot::FolderAbove(entry.location) != folder;
  });
  if (contents.entries.empty()) return DeleteAll(store, folder, contents);
  AssignTimelines(contents.entries, contents.timelines);
  return TrimArchive(store, contents, now, {});
}

}  // namespace quorate::backup::archive
