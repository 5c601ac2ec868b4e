// Manifest: describes one backup; stored beside it as manifest.json and written last.
//
// A folder without a manifest is not a backup, because its run did not finish. Unknown fields are
// ignored, but an unknown format is refused. FORMAT.md shows examples.
//
// The manifest of an encrypted backup has a sealed part: everything that says something about the
// content. Without the key, a manifest can be listed and copied, and OpenManifest reads the rest.
//
// Errors: kDataLoss when the text is not a manifest; kUnimplemented for the format of a later
//   version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/codec/seal.h"
#include "backup/contract/backup_owner.h"
#include "backup/offline/completeness.h"
#include "backup/offline/inventory.h"
#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

inline constexpr std::string_view kManifestName = "manifest.json";
inline constexpr std::string_view kSnapshotName = "snapshot.db.zst";
inline constexpr std::string_view kFormat = "quorate.dev/backup/v1";
inline constexpr std::string_view kEncryptedFormat = "quorate.dev/backup/v2";
inline constexpr std::uint64_t kManifestBytesMax = 1ULL << 20U;

// MemberHash: the HashKV that a member returned for the backup's revision, and how far that member
// was compacted at the time.
struct MemberHash {
  std::uint32_t hash = 0;
  std::int64_t compact_revision = -1;  // -1: never compacted

  bool operator==(const MemberHash&) const = default;
};

struct Manifest {
  std::string created;     // "2026-11-21T08:43:00Z"
  std::string cluster_id;  // hexadecimal
  std::string name_space;  // of the EtcdCluster, as the next two; empty outside Kubernetes
  std::string cluster_name;
  std::string cluster_uid;
  std::string timeline;   // as the writer knew it (timeline.h); empty in backups of 0.2.0
  std::string member;     // name of the member that sent the snapshot
  std::string member_id;  // hexadecimal
  std::string server_version;
  std::string storage_version;     // of the file; empty before 3.6
  std::int64_t revision = 0;       // the backup contains every change up to this one
  std::uint64_t size_bytes = 0;    // of the snapshot file, with its SHA-256
  std::uint64_t stored_bytes = 0;  // after compression and encryption
  std::string sha256;              // of the stored object, hexadecimal
  std::string database_sha256;     // of the database inside, hexadecimal; sealed
  std::vector<MemberHash> hashes;  // at `revision`; empty if the member returned none; sealed
  // At `revision`, from the member's key index. Absent before 0.4.0, or if it told none; sealed.
  std::optional<std::int64_t> key_count;
  // Leases, users, roles and alarms. Empty in older backups, or if the member told none; sealed.
  offline::Inventory inventory;
  // The cluster was about to return to an earlier state when the backup was made: what a restore of
  // that state is told, "ns/db/uid/20261121T084300Z-42-9f3c01ab --time=..."; "": no such return.
  std::string returns_to;
  // The snapshot's last revision, if changes were made while it was taken; 0: none, or unknown.
  std::int64_t last_revision = 0;
  bool without_leader = false;  // so the member may lack writes from before `created`
  std::string tool;             // program and version that made the backup
  // The key that an encrypted backup needs, as in SealKey; empty for other backups.
  std::string key;
  std::string key_id;
  std::string sealed;                                 // the sealed part, hexadecimal
  std::optional<backup_contract::BackupOwner> owner;  // only from an operator of 0.7 or later

  // The revision that a restore of the backup alone has. Reports and comparisons use this one.
  std::int64_t last() const { return last_revision > revision ? last_revision : revision; }
  bool encrypted() const { return !key_id.empty(); }
  offline::ExpectedContent content() const { return {revision, key_count}; }
  bool operator==(const Manifest&) const = default;
};

// The folder of the cluster's backups and archive. Without a uid, the cluster's id takes its place.
std::string FolderOf(const Manifest& manifest);

std::string ToJson(const Manifest& manifest);
// Leaves the sealed fields empty.
Result<Manifest> ParseManifest(std::string_view json);

// The text of an encrypted backup's manifest.
std::string SealManifest(Manifest manifest, const codec::SealKey& key);
// Reads the sealed fields too, and proves that nothing in the text was changed. Errors:
// kFailedPrecondition when it was sealed with another key; kDataLoss.
Result<Manifest> OpenManifest(std::string_view json, const codec::SealKey& key);

}  // namespace quorate::backup::snapshot
