#include "backup/archive/untracked_backups.h"

#include <algorithm>
#include <chrono>
#include <ranges>

#include "backup/archive/lineage.h"
#include "backup/snapshot/keep_marker.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

using backup_contract::FolderOrigin;
using backup_contract::FolderPosition;

constexpr std::chrono::hours kSiteClockSkewMax{2};
constexpr std::chrono::minutes kHeartbeatAgeMax{15};

// A cluster without writes keeps its position, so only the times of its objects show that it runs.
bool MayBeIdle(const StoreContents& contents, const FolderOrigin& origin, const std::string& folder,
               snapshot::ArchiveTime now) {
  std::optional<snapshot::ArchiveTime> taken;
  for (const FolderPosition& entry : origin.ancestors) {
    const auto time = snapshot::ParseArchiveTime(entry.time);
    if (entry.folder == folder && time.ok()) taken = std::max(taken.value_or(*time), *time);
  }
  const auto is_later = [&](const snapshot::Entry& entry) {
    return snapshot::FolderAbove(entry.location) == folder &&
           (entry.unreadable() ||
            (taken && snapshot::CreatedAt(entry) > *taken + kSiteClockSkewMax));
  };
  const auto is_beating = [&](const ArchiveLine& line) {
    return line.folder == folder && taken && line.end() > std::max(*taken, now - kHeartbeatAgeMax);
  };
  return std::ranges::any_of(contents.entries, is_later) ||
         std::ranges::any_of(contents.lines, is_beating);
}

std::set<std::string> FindEndedFolders(const StoreContents& contents, const FolderOrigin& origin,
                                       snapshot::ArchiveTime now) {
  std::set<std::string> ended;
  if (origin.ancestors.empty()) return ended;
  const TimelineRecords records = CompleteRecords(contents);
  for (const Trace& head : FindHeads(contents, now)) {
    if (head.folder == origin.folder) continue;
    const backup_contract::Copy copy = CopyOf(contents, records, head);
    const bool is_covered =
        Covers(origin.ancestors, copy) ||
        (IsNamedIn(origin.ancestors, head.folder) && Covers(origin.given_up, copy));
    if (is_covered && !MayBeIdle(contents, origin, head.folder, now)) ended.insert(head.folder);
  }
  return ended;
}

backup_contract::UntrackedBackup ToUntracked(const snapshot::Entry& entry,
                                             backup_contract::BackupOwner owner) {
  const snapshot::Manifest& manifest = entry.manifest;
  return {entry.location,
          std::move(owner),
          manifest.created,
          manifest.cluster_id,
          entry.timeline,
          manifest.key,
          manifest.last(),
          static_cast<std::int64_t>(manifest.size_bytes),
          static_cast<std::int64_t>(manifest.stored_bytes)};
}

}  // namespace

Result<backup_contract::UntrackedBackups> FindUntrackedBackups(objectstore::ObjectStore& store,
                                                               const UntrackedQuery& query) {
  const StoreContents contents = TRY(ReadContents(store, snapshot::FolderAbove(query.folder)));
  FolderOrigin origin = TRY(snapshot::CompleteOrigin(store, query.origin));
  // The folders in between may have expired since this one stored its complete origin.
  if (const FolderOrigin* const stored = contents.OriginOf(query.folder)) {
    AddFolderPositions(stored->ancestors, origin.ancestors);
    AddFolderPositions(stored->given_up, origin.given_up);
  }
  origin.folder = query.folder;

  backup_contract::UntrackedBackups found;
  std::set<std::string> folders = FindEndedFolders(contents, origin, query.now);
  for (const std::string& folder : folders) found.earlier_uids.emplace(snapshot::NameIn(folder));
  folders.insert(query.folder);
  std::set<std::string> kept;
  for (const std::string& folder : folders) kept.merge(TRY(snapshot::ListKept(store, folder)));

  for (const snapshot::Entry& entry : contents.entries | std::views::reverse) {
    if (query.tracked.contains(backup_contract::TrackingIdOf(entry.location))) continue;
    const std::string folder = snapshot::FolderAbove(entry.location);
    std::optional<backup_contract::BackupOwner> owner = entry.manifest.owner;
    // An EtcdBackup would present a damaged backup as a good one.
    if (!owner || !entry.problem.empty() || !folders.contains(folder)) {
      ++found.unmanaged;
      continue;
    }
    if (kept.contains(entry.location)) owner->deletes = false;
    if (owner->deletes || (query.with_retained && folder == query.folder))
      found.backups.push_back(ToUntracked(entry, *std::move(owner)));
  }
  return found;
}

}  // namespace quorate::backup::archive
