#include "backup/restore/restore.h"

#include <utility>

#include "backup/offline/hash_kv.h"
#include "backup/offline/inventory.h"
#include "backup/restore/disk_space.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::backup::restore {
namespace {

using snapshot::DamagedBackup;

// Only these errors of a restore are about the backup or the arguments. Others keep their stage,
// which is the disk, or what the archive has set.
void Attribute(const Error& error, snapshot::Stage& stage) {
  const Code code = error.code;
  if (code == Code::kDataLoss || code == Code::kAborted) stage = snapshot::Stage::kBackup;
  if (stage == snapshot::Stage::kDisk &&
      (code == Code::kInvalidArgument || code == Code::kOutOfRange)) {
    stage = snapshot::Stage::kArguments;
  }
}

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
Result<VerifyResult> FileRevision(io::Disk& disk, const std::string& snapshot,
                                  snapshot::Stage& stage) {
  const auto file = offline::HashKvOfFile(disk, snapshot, Revision{0});
  if (!file.ok()) {
    stage =
        file.error().code == Code::kDataLoss ? snapshot::Stage::kBackup : snapshot::Stage::kDisk;
    return file.error();
  }
  return VerifyResult{.revision = file->revision};
}

}  // namespace

Result<RestoreResult> Restore(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                              io::Disk& disk, const offline::RestoreOptions& options,
                              bool keep_existing, const snapshot::Watcher& watcher,
                              snapshot::Stage& stage) {
  stage = snapshot::Stage::kDisk;
  RestoreResult result;
  const std::string& directory = options.data_directory;
  const std::string snapshot = io::JoinPath(directory, offline::kFetchedSnapshotName);
  if (TRY(io::Exists(disk, io::JoinPath(directory, "member")))) {
    result.existed = true;
    if (keep_existing) {
      // A restore that was killed at its very end has left its snapshot, as large as the store.
      if (TRY(io::Exists(disk, snapshot))) TRY(disk.Remove(snapshot));
      return result;
    }
    return Error{
        Code::kFailedPrecondition,
        "data-dir \"" + directory + "\" already holds a member: restore into an empty directory"};
  }
  TRY(disk.MakeDirectories(directory));
  TRY(CheckDiskSpace(disk, directory, entry));
  io::ChecksummedDisk checked(disk);
  TRY(snapshot::Fetch(store, entry, checked, snapshot, watcher, stage));
  stage = snapshot::Stage::kDisk;
  auto restored = RestoreFetched(store, entry, checked, snapshot, options);
  if (!restored.ok()) Attribute(restored.error(), stage);
  const Status removed = io::RemoveTree(disk, snapshot);
  if (!restored.ok()) return std::move(restored).error();
  TRY(Status(removed));
  TRY(disk.SyncDirectory(directory));
  result.restored = std::move(restored).value();
  return result;
}

Result<VerifyResult> Verify(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                            io::Disk& disk, const std::string& scratch, bool checksum_only,
                            const snapshot::Watcher& watcher, snapshot::Stage& stage,
                            offline::LaterHistory* later) {
  stage = snapshot::Stage::kDisk;
  const std::string folder = io::JoinPath(scratch, "quorate-verify-" + entry.manifest.sha256);
  TRY(io::RemoveTree(disk, folder));
  TRY(disk.MakeDirectories(folder));
  const std::string snapshot = io::JoinPath(folder, offline::kFetchedSnapshotName);
  Result<VerifyResult> result = VerifyResult{};
  io::ChecksummedDisk checked(disk);
  Status fetched = snapshot::Fetch(store, entry, checked, snapshot, watcher, stage);
  if (!fetched.ok()) {
    result = std::move(fetched).error();
  } else if (!checksum_only) {
    stage = snapshot::Stage::kDisk;
    result = RestoreAndCompare(store, entry, checked, folder, snapshot, later);
    if (!result.ok()) Attribute(result.error(), stage);
  } else if (entry.plain) {
    result = FileRevision(disk, snapshot, stage);
  }
  const Status removed = io::RemoveTree(disk, folder);
  if (result.ok() && !removed.ok()) {
    stage = snapshot::Stage::kDisk;
    return removed.error();
  }
  return result;
}

}  // namespace quorate::backup::restore
