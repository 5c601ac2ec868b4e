// Save: sends one member's snapshot to a store.
//
// The bytes go from the member through zstd, and AES-256-GCM if there is a key, to the store,
// without touching a disk. The manifest is written last, so a backup is either complete or not
// there. Save then reads the manifest and the snapshot's size back from the store. After a failure,
// the bytes already sent are discarded.
//
// The member is also asked which leases, users, roles and alarms the snapshot must have
// (backup/snapshot/inventory_collector.h). A refusal leaves that out of the manifest.
//
// A snapshot that lacks revisions, or disagrees with the member's key index, is not stored
// (backup/offline/completeness.h). If a member fails, the next one is tried.
//
// Credentials may allow nothing but writing. What they keep us from reading is not checked then.
//
// A member whose revision is lower than that of the cluster's newest backup is refused: it lags, or
// the cluster has lost data, and its backups must not push out the better ones.
//
// Thread: one. Receiving, compressing and uploading overlap, so the upload and the limiter are used
//   from another thread during the call.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/codec/rate_limiter.h"
#include "backup/codec/seal.h"
#include "backup/codec/zstd_stream.h"
#include "backup/contract/contract.h"
#include "backup/contract/folder_origin.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/manifest.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::backup::snapshot {

// Is called while bytes are transferred. total 0: unknown.
using Watcher = std::function<void(std::uint64_t done, std::uint64_t total)>;

// StoredRevision: the revision of a backup, or the last one of a folder.
struct StoredRevision {
  std::string location{};
  std::int64_t revision = 0;  // 0: there is none
  bool is_folder = false;
};

struct SaveOptions {
  // The cluster, which determines the folder <namespace>/<name>/<uid>. Without a uid, the cluster's
  // id takes its place.
  std::string name_space{};
  std::string cluster_name{};
  std::string cluster_uid{};
  bool from_leader = false;  // false: from a follower, if one answers
  std::string tool{};        // for the manifest, as the next one
  std::string returns_to{};
  // Is called while bytes are transferred; true ends the run and discards the bytes already sent.
  // Empty: cannot be interrupted.
  std::function<bool()> interrupted{};
  std::optional<codec::SealKey> key{};  // encrypts the backup
  int compression_level = codec::kCompressionLevel;
  codec::RateLimiter* limiter = nullptr;  // borrowed; null: as fast as possible
  bool allow_lower_revision = false;      // also store what is older than the newest backup
  // What the first backup of a timeline is compared with if `origin` does not say it; see
  // legacy/earlier_revision.h.
  std::function<Result<StoredRevision>(objectstore::ObjectStore&, const Manifest&)>
      find_earlier_revision{};
  // When the cluster last went on without some of its changes. Backups made before may have a
  // higher revision. Without `timelines`, it starts a timeline. nullopt: never.
  std::optional<std::chrono::system_clock::time_point> recovered_at{};
  std::vector<backup_contract::Timeline> timelines{};  // recorded, unless the store has them
  // The limits of the process, which determine the compression threads and the upload's buffer.
  std::size_t cpus = 1;
  std::optional<std::uint64_t> memory_limit_bytes{};
  // Closes the cluster to writes, once the store has accepted one. It stays closed after a failure.
  bool is_final = false;
  backup_contract::FolderOrigin origin{};  // recorded like the timelines
  std::string handover{};                  // of a final backup; its name must be unused
  std::optional<backup_contract::BackupOwner> owner{};  // for the manifest
};

struct Saved {
  std::string location;  // the backup's folder, relative to the store
  Manifest manifest;
  std::map<std::string, Error> failed{};  // the endpoints that were tried before
};

// `now`: the time of this call. The backup's time is that at which its revision was known.
Result<Saved> Save(etcdclient::Client& client, objectstore::ObjectStore& store,
                   const SaveOptions& options, std::chrono::system_clock::time_point now,
                   const Watcher& watcher);

// Whether an entry of StatusResponse.errors says that the cluster is closed to writes.
bool IsClosedNotice(const std::string& error);

// Chooses the member to read from: a healthy follower with the highest applied index; otherwise the
// leader; otherwise any member that answers. from_leader: prefers the leader.
struct Source {
  std::string endpoint;
  std::string name;
  etcdserverpb::StatusResponse status;
};
Result<Source> ChooseSource(etcdclient::Client& client, bool from_leader,
                            const std::map<std::string, Error>& failed = {});

}  // namespace quorate::backup::snapshot
