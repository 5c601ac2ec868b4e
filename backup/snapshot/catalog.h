// Catalog: lists, finds and deletes the backups in a store.
//
// A backup is a folder with a manifest. A folder without a manifest comes from a backup that did
// not finish, and is not listed. A single snapshot file, as `etcdctl snapshot save` makes it, can
// be found too, but it is never listed or deleted.
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/codec/keys.h"
#include "backup/contract/contract.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/archive_time.h"
#include "backup/snapshot/damage.h"
#include "backup/snapshot/manifest.h"
#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

struct Entry {
  std::string location{};  // the backup's folder, relative to the store
  Manifest manifest{};
  std::string problem{};  // why the backup cannot be used; empty: it is good
  // kDataLoss: it is damaged; kUnimplemented: it has a later format; otherwise the store's error.
  Code problem_code = Code::kDataLoss;
  std::string_view problem_reason{};
  // A snapshot file without a manifest: `location` is its own key, and only the manifest's
  // stored_bytes is set.
  bool plain = false;
  std::optional<codec::SealKey> key{};  // of an encrypted backup, after Unlock
  bool sealed_only = false;             // after Unlock: its archive must be encrypted too
  // A sentence that says why "latest" could mean another backup too; empty: there is no doubt.
  std::string doubt{};
  std::string timeline = backup_contract::kInitialTimeline;  // set by AssignTimelines
  bool newer_is_damaged = false;  // "latest" has skipped a damaged manifest

  // Whether the backup may well be good, although its manifest cannot be read here and now.
  bool unreadable() const {
    return !problem.empty() && problem_code != Code::kDataLoss && !has_manifest();
  }
  // Whether all of its objects exist, even if it is marked as damaged or its key is missing.
  bool is_complete() const {
    return problem.empty() || (has_manifest() && !problem_reason.empty());
  }
  bool has_manifest() const { return problem.empty() || !manifest.created.empty(); }
  bool operator==(const Entry&) const = default;
};

// "a/b" for a backup at "a/b/20261121T084300Z-42-9f3c01ab"; "": it lies in no folder.
std::string FolderAbove(const std::string& location);

// When the backup began. If the manifest has no valid time, so long ago that it is never chosen.
ArchiveTime CreatedAt(const Entry& entry);
// What the name of a backup says; nullopt and 0: nothing.
std::optional<ArchiveTime> TimeInName(std::string_view location);
std::int64_t RevisionInName(std::string_view location);

// The entry's problem, with its code. REQUIRES: it has one.
Error ErrorOf(const Entry& entry);
// kDataLoss with the backup's address and advice, for a backup that a restore needs.
Error DamagedBackup(const objectstore::ObjectStore& store, const Entry& entry,
                    const std::string& why);
Error NoBackupBelow(const objectstore::ObjectStore& store, const std::string& folder);

// BackupCollector: makes entries of the objects of a listing.
class BackupCollector {
 public:
  // Ignores objects that are not of a backup.
  void Add(const objectstore::ObjectInfo& object);
  // The folders that have a manifest, oldest first.
  std::vector<std::string> Locations() const;
  // Reads the manifests, except those of the good entries in `known`. A backup whose snapshot is
  // not in the listing has a problem.
  std::vector<Entry> Finish(objectstore::ObjectStore& store,
                            const std::vector<Entry>& known = {}) const;
  const std::vector<DamageMarker>& markers() const { return markers_; }

 private:
  struct Objects {
    bool manifest = false;
    bool snapshot = false;
  };

  std::map<std::string, Objects> found_;  // by location
  std::vector<DamageMarker> markers_;
};

// Gives the entries with these locations a problem. Pure.
void MarkDamaged(const std::set<std::string>& damaged, std::vector<Entry>& entries);

// The backups directly in a cluster's folder, found without listing its archive; oldest first.
// known: as for BackupCollector.
Result<std::vector<Entry>> ListOwn(objectstore::ObjectStore& store, const std::string& folder,
                                   const std::vector<Entry>& known = {});

// All backups below `folder` ("": in the whole store), oldest first.
Result<std::vector<Entry>> List(objectstore::ObjectStore& store, const std::string& folder);

// Finds one backup by its own folder, or the newest good one below FOLDER by "FOLDER/latest" or
// "latest", or a snapshot file by its key. now: nullopt: by the machine's clock.
//
// Errors: kNotFound, with what is missing; kDataLoss for a damaged manifest;
// kAlreadyExists if "latest" could mean several clusters of one name (cluster_lineage.h). The
// store's own, also if it does not give a manifest that may be the newest.
//
// recency.h says which backup is the newest.
Result<Entry> Find(objectstore::ObjectStore& store, const std::string& location,
                   std::optional<std::chrono::system_clock::time_point> now = {});

// Finds the key of an encrypted backup and reads the sealed part of its manifest; call this before
// the backup is fetched. Errors: those of Keys; kDataLoss when the manifest was changed;
// kUnauthenticated when the backup is not encrypted and the keys demand it.
Status Unlock(objectstore::ObjectStore& store, const codec::Keys& keys, Entry& entry);

// The newest good backup of this cluster in the folder, as Find has it; nullopt: there is none.
Result<std::optional<Entry>> Newest(objectstore::ObjectStore& store, const std::string& folder,
                                    const std::string& cluster_id,
                                    std::optional<std::chrono::system_clock::time_point> now = {});

// Whether the last part of the location says another time or revision than the manifest. If so, one
// backup lies in the place of another. A name that says neither is right for every backup.
bool IsMisplaced(const std::string& location, const Manifest& manifest);

// Writes the text of a manifest and reads it back, if that is allowed. Errors: the store's;
// kDataLoss when it returns another text.
Status PutManifest(objectstore::ObjectStore& store, const std::string& key,
                   const std::string& text);

// Deletes the manifest first, so that an interrupted deletion leaves no listed backup. Ok when
// there was none. Errors: kFailedPrecondition when the folder contains other objects.
Status Delete(objectstore::ObjectStore& store, const std::string& location);

// Retention: which backups of a cluster stay. The rules hold for each cluster by itself.
struct Retention {
  std::size_t keep_last = 0;  // how many of the newest good ones to keep; 0: no such rule
  std::optional<std::chrono::seconds> max_age;  // keeps younger ones
};

// Which backups may be deleted, according to backup/retention. Entries with a problem are never
// chosen. A cluster is what has its own folder, so a re-created one counts as another. Pure.
std::vector<std::string> Expired(const std::vector<Entry>& entries, const Retention& rules,
                                 std::chrono::system_clock::time_point now);

}  // namespace quorate::backup::snapshot
