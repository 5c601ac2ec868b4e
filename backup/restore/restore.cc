#include "backup/restore/restore.h"

#include <utility>

#include "backup/contract/failure.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/inventory.h"
#include "backup/restore/disk_space.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::backup::restore {
namespace {

using snapshot::DamagedBackup;

// Fetch has checked the file's SHA-256. A plain file may have got that from Fetch itself, so only
// the copying of its rows can show that it is sound.
Result<offline::Restored> RestoreFetched(const objectstore::ObjectStore& store,
                                         const snapshot::Entry& entry, io::ChecksummedDisk& disk,
                                         const std::string& path, offline::RestoreOptions options) {
  options.skip_hash_check = true;
  options.may_move_file = !entry.plain;
  options.expected = entry.manifest.content();
  auto restored = offline::RestoreSnapshot(disk, path, options);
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
    return DamagedBackup(store, entry,
                         "its HashKV at revision " + std::to_string(entry.manifest.revision) +
                             " is " + std::to_string(file.hash) + " where its manifest says " +
                             std::to_string(noted.hash));
  }
  return std::optional<std::uint32_t>();
}

Result<VerifyResult> RestoreAndCompare(objectstore::ObjectStore& store,
                                       const snapshot::Entry& entry, io::ChecksummedDisk& disk,
                                       const std::string& folder, const std::string& snapshot,
                                       offline::LaterHistory* later) {
  offline::RestoreOptions options;
  options.later = later;
  options.data_directory = io::JoinPath(folder, "data");
  const auto restored = TRY(RestoreFetched(store, entry, disk, snapshot, options));
  VerifyResult result;
  result.restored = true;
  result.revision = restored.revision;
  if (restored.completeness.key_count_compared) result.key_count = entry.manifest.key_count;
  const std::string database = io::JoinPath(restored.data_directory, "member/snap/db");
  result.content_hash = TRY(offline::ContentHashOfFile(disk, database));
  if (later != nullptr) {
    result.later_hash = TRY(offline::HashKvOfFile(disk, database, Revision{later->last()})).hash;
  } else {
    result.hash = TRY(CompareHash(store, entry, disk, database));
    auto match = TRY(offline::CompareInventory(disk, database, entry.manifest.inventory));
    if (!match.difference.empty()) {
      return DamagedBackup(store, entry,
                           "the restored data differs from the cluster's: " + match.difference);
    }
    result.same = std::move(match.same);
  }
  return result;
}

// Nothing but the snapshot file itself tells its revision.
Result<VerifyResult> FileRevision(io::Disk& disk, const std::string& snapshot) {
  const auto file = offline::HashKvOfFile(disk, snapshot, Revision{0});
  if (!file.ok()) {
    return file.error();
  }
  return VerifyResult{.revision = file->revision};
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
  TRY(snapshot::Fetch(store, entry, checked, snapshot, watcher));
  auto restored = failure::Attribute(RestoreFetched(store, entry, checked, snapshot, options),
                                     failure::DatabaseReason);
  const Status removed = failure::Attribute(io::RemoveTree(disk, snapshot), failure::DiskReason);
  if (!restored.ok()) return std::move(restored).error();
  TRY(Status(removed));
  TRY(failure::Attribute(disk.SyncDirectory(directory), failure::DiskReason));
  result.restored = std::move(restored).value();
  return result;
}

Result<VerifyResult> Verify(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                            io::Disk& disk, const std::string& scratch, bool checksum_only,
                            const snapshot::Watcher& watcher, offline::LaterHistory* later) {
  const std::string folder = io::JoinPath(scratch, "quorate-verify-" + entry.manifest.sha256);
  TRY(failure::Attribute(io::RemoveTree(disk, folder), failure::DiskReason));
  TRY(failure::Attribute(disk.MakeDirectories(folder), failure::DiskReason));
  const std::string snapshot = io::JoinPath(folder, offline::kFetchedSnapshotName);
  Result<VerifyResult> result = VerifyResult{};
  io::ChecksummedDisk checked(disk);
  Status fetched = snapshot::Fetch(store, entry, checked, snapshot, watcher);
  if (!fetched.ok()) {
    result = std::move(fetched).error();
  } else if (!checksum_only) {
    result = failure::Attribute(RestoreAndCompare(store, entry, checked, folder, snapshot, later),
                                failure::DatabaseReason);
  } else if (entry.plain) {
    result = failure::Attribute(FileRevision(disk, snapshot), failure::DatabaseReason);
  }
  const Status removed = failure::Attribute(io::RemoveTree(disk, folder), failure::DiskReason);
  if (result.ok() && !removed.ok()) {
    return removed.error();
  }
  return result;
}

}  // namespace quorate::backup::restore
