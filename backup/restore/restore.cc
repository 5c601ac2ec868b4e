#include "backup/restore/restore.h"

#include <utility>

#include "backup/contract/failure.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/inventory.h"
#include "backup/offline/receive_snapshot.h"
#include "backup/restore/confirm_damage.h"
#include "backup/restore/disk_space.h"
#include "backup/restore/scratch_disk.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::backup::restore {
namespace {

using snapshot::DamagedBackup;

// Download checks the file's SHA-256. A plain file may have got that from Download itself, so only
// the copying of its rows can show that it is sound.
offline::RestoreOptions OptionsFor(const snapshot::Entry& entry, offline::RestoreOptions options) {
  options.skip_hash_check = true;
  options.may_move_file = !entry.plain;
  options.expected = entry.manifest.content();
  return options;
}

Result<offline::Restored> RestoreFetched(const objectstore::ObjectStore& store,
                                         const snapshot::Entry& entry, io::ChecksummedDisk& disk,
                                         const std::string& path,
                                         const offline::RestoreOptions& options,
                                         offline::ReceivedSnapshot received) {
  auto restored = offline::RestoreSnapshot(disk, path, options, std::move(received));
  // With an archive, the damage may be a segment's.
  if (restored.ok() || restored.error().code != Code::kDataLoss || options.later != nullptr)
    return restored;
  return DamagedBackup(store, entry, restored.error().message);
}

// Compares the file's HashKV with the member's hash for the same compact revision, if there is one.
Result<std::optional<std::uint32_t>> CompareHash(objectstore::ObjectStore& store,
                                                 const snapshot::Entry& entry, io::Disk& disk,
                                                 const std::string& database) {
  auto hashed = offline::HashKvOfFile(disk, database, Revision{entry.manifest.revision});
  // The cluster may have been compacted beyond the revision before it made the snapshot.
  if (!hashed.ok() && hashed.error() == errors::Compacted()) return std::optional<std::uint32_t>();
  const auto file = TRY(std::move(hashed));
  for (const auto& noted : entry.manifest.hashes) {
    if (noted.compact_revision != file.compact_revision) continue;
    if (noted.hash == file.hash) return std::optional<std::uint32_t>(file.hash);
    // Without keys, the hash of etcd and of release 0.4 depends on the progress of a compaction.
    if (entry.manifest.key_count == 0 && file.compact_revision > 0) continue;
    return DamagedBackup(store, entry,
                         "its HashKV at revision " + std::to_string(entry.manifest.revision) +
                             " is " + std::to_string(file.hash) + " where its manifest says " +
                             std::to_string(noted.hash));
  }
  return std::optional<std::uint32_t>();
}

// Compares a database that has only the backup's data with what the member told.
Status CompareWithManifest(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                           io::Disk& disk, const std::string& database, VerifyResult& result) {
  result.hash = TRY(CompareHash(store, entry, disk, database));
  auto match = TRY(offline::CompareInventory(disk, database, entry.manifest.inventory));
  result.same = std::move(match.same);
  if (match.difference.empty()) return {};
  return DamagedBackup(store, entry,
                       "the restored data differs from the cluster's: " + match.difference);
}

// Downloads the snapshot into `folder` and restores it. `inspect` gets a database with only the
// backup's data. The archive is replayed afterwards, so that its damage never condemns the backup.
Result<offline::Restored> FetchAndRestore(
    objectstore::ObjectStore& store, const snapshot::Entry& entry, io::ChecksummedDisk& checked,
    const std::string& folder, const offline::RestoreOptions& requested,
    const snapshot::Watcher& watcher, const std::function<Status(const std::string&)>& inspect) {
  const offline::RestoreOptions options = OptionsFor(entry, requested);
  const std::string snapshot = io::JoinPath(folder, offline::kFetchedSnapshotName);
  const std::string member = io::JoinPath(options.data_directory, "member");
  std::optional<offline::Restored> restored;
  std::optional<offline::Completeness> completeness;
  const auto download = [&](const offline::SnapshotSink& sink) {
    return failure::Attribute(snapshot::Download(store, entry, sink, watcher),
                              failure::StoreReason);
  };
  const auto read_backup = [&]() -> Status {
    if (restored) TRY(io::RemoveTree(checked, member));  // of the first read
    auto received = TRY(failure::Attribute(
        offline::ReceiveSnapshot(checked, snapshot, options, download), failure::DiskReason));
    if (options.later == nullptr) {
      restored = TRY(RestoreFetched(store, entry, checked, snapshot, options, std::move(received)));
      return inspect(member + "/snap/db");
    }
    completeness = received.completeness;
    if (!completeness)
      completeness = TRY(offline::CheckCompleteness(checked, snapshot, options.expected));
    const auto& defect = completeness->defect;
    if (defect && !options.allow_incomplete)
      return DamagedBackup(store, entry, "the snapshot is incomplete: " + *defect);
    return inspect(snapshot);
  };
  TRY(ConfirmDamage(store, entry,
                    [&] { return failure::Attribute(read_backup(), failure::DatabaseReason); }));
  if (restored) return *std::move(restored);
  return failure::Attribute(
      RestoreFetched(store, entry, checked, snapshot, options, {completeness, nullptr}),
      failure::DatabaseReason);
}

Result<VerifyResult> RestoreAndCompare(objectstore::ObjectStore& store,
                                       const snapshot::Entry& entry, io::ChecksummedDisk& disk,
                                       const std::string& folder, const snapshot::Watcher& watcher,
                                       const VerifiedHistory& history) {
  offline::RestoreOptions options;
  options.data_directory = io::JoinPath(folder, "data");
  options.later = history.later;
  // The source has compacted its history, so all of it may be far larger than any volume.
  options.mark_compacted = history.later != nullptr;
  options.bump_revision = options.mark_compacted ? 1 : 0;
  VerifyResult result;
  const auto compare = [&](const std::string& database) {
    return CompareWithManifest(store, entry, disk, database, result);
  };
  const auto restored = TRY(FetchAndRestore(store, entry, disk, folder, options, watcher, compare));
  if (!entry.plain)
    snapshot::ClearDamage(store, snapshot::FolderAbove(entry.location), entry.location);
  result.restored = true;
  result.revision = restored.revision;
  if (restored.completeness.key_count_compared) result.key_count = entry.manifest.key_count;
  const std::string restored_file = options.data_directory + "/member/snap/db";
  result.content_hash = TRY(offline::ContentHashOfFile(disk, restored_file));
  result.root_login = TRY(offline::ReadRootLogin(disk, restored_file));
  if (history.later != nullptr && history.with_hash) {
    result.later_hash = TRY(offline::HashKvWithHistory(
        disk, io::JoinPath(folder, offline::kFetchedSnapshotName), *history.later));
  }
  return result;
}

Result<VerifyResult> CompareChecksums(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                                      io::Disk& disk, const std::string& folder,
                                      const snapshot::Watcher& watcher) {
  if (!entry.plain) {
    const auto discard = [](std::string_view) { return Status(); };
    TRY(ConfirmDamage(store, entry,
                      [&] { return snapshot::Download(store, entry, discard, watcher); }));
    return VerifyResult{};
  }
  // Nothing but the snapshot file itself tells its revision.
  const std::string snapshot = io::JoinPath(folder, offline::kFetchedSnapshotName);
  TRY(snapshot::Fetch(store, entry, disk, snapshot, watcher));
  const auto file = TRY(failure::Attribute(offline::HashKvOfFile(disk, snapshot, Revision{0}),
                                           failure::DatabaseReason));
  return VerifyResult{.revision = file.revision};
}

}  // namespace

Result<RestoreResult> Restore(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                              io::Disk& disk, const offline::RestoreOptions& options,
                              bool keep_existing, const snapshot::Watcher& watcher) {
  RestoreResult result;
  const std::string& directory = options.data_directory;
  const std::string snapshot = io::JoinPath(directory, offline::kFetchedSnapshotName);
  if (TRY(failure::Attribute(io::Exists(disk, io::JoinPath(directory, "member")),
                             failure::DiskReason))) {
    result.existed = true;
    if (keep_existing) {
      // A restore that was killed at its very end has left its snapshot, as large as the store.
      if (TRY(failure::Attribute(io::Exists(disk, snapshot), failure::DiskReason)))
        TRY(failure::Attribute(disk.Remove(snapshot), failure::DiskReason));
      return result;
    }
    return Error{
        Code::kFailedPrecondition,
        "data-dir \"" + directory + "\" already holds a member: restore into an empty directory",
        backup_contract::kReasonDirectoryInUse};
  }
  TRY(failure::Attribute(disk.MakeDirectories(directory), failure::DiskReason));
  TRY(failure::Attribute(CheckDiskSpace(disk, directory, entry), failure::DiskReason));
  io::ChecksummedDisk checked(disk);
  auto restored = FetchAndRestore(store, entry, checked, directory, options, watcher,
                                  [](const std::string&) { return Status(); });
  if (!restored.ok()) {
    const std::string unfinished = io::JoinPath(directory, server::snapshot::kRestoringMemberName);
    static_cast<void>(io::RemoveTree(disk, unfinished).ok());  // or else the next restore does
  }
  const Status removed = failure::Attribute(io::RemoveTree(disk, snapshot), failure::DiskReason);
  if (!restored.ok()) return std::move(restored).error();
  TRY(Status(removed));
  TRY(failure::Attribute(disk.SyncDirectory(directory), failure::DiskReason));
  result.restored = std::move(restored).value();
  return result;
}

Result<VerifyResult> Verify(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                            io::Disk& disk, const std::string& scratch, bool checksum_only,
                            const snapshot::Watcher& watcher, const VerifiedHistory& history) {
  const std::string folder = io::JoinPath(scratch, "quorate-verify-" + entry.manifest.sha256);
  TRY(failure::Attribute(io::RemoveTree(disk, folder), failure::DiskReason));
  TRY(failure::Attribute(disk.MakeDirectories(folder), failure::DiskReason));
  ScratchDisk unsynced(disk);
  io::ChecksummedDisk checked(unsynced);
  auto result =
      checksum_only
          ? CompareChecksums(store, entry, checked, folder, watcher)
          : failure::Attribute(RestoreAndCompare(store, entry, checked, folder, watcher, history),
                               failure::DatabaseReason);
  const Status removed = failure::Attribute(io::RemoveTree(disk, folder), failure::DiskReason);
  if (result.ok() && !removed.ok()) {
    return removed.error();
  }
  return result;
}

}  // namespace quorate::backup::restore
