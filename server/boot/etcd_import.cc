#include "server/boot/etcd_import.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/boot/logged_members.h"
#include "server/membership/v2_store.h"
#include "server/mvcc/restore.h"
#include "server/snapshot/etcd_barrier.h"
#include "server/snapshot/import.h"
#include "server/snapshot/snap_file.h"
#include "server/storage/rocks_backend.h"
#include "server/wal/reader.h"

namespace quorate::server::boot {
namespace {

struct ImportPaths {
  explicit ImportPaths(const config::Options& options) : member(options.data_dir + "/member") {}

  std::string member;
  std::string store = member + "/store";
  std::string snap = member + "/snap";
  std::string database = snap + "/db";
  // While this file exists, the store is only a copy of etcd's database. Release 0.3.0 also
  // removes a file of such a name before it serves, and etcd leaves it alone.
  std::string marker = snap + "/partial-import";
};

// Either of two databases may have writes that the other lacks, so only the user can choose.
Status RefuseSecondDatabase(io::Disk& disk, const ImportPaths& paths) {
  if (TRY(io::Exists(disk, paths.marker))) return {};
  const auto store = storage::OpenRocksReader(paths.store);
  if (store.ok()) {
    std::string index;
    if (!TRY((*store)->Get(storage::Family::kMeta, storage::kConsistentIndex, &index))) return {};
  } else if (!TRY(io::Exists(disk, paths.store)) && store.error().code == Code::kNotFound) {
    return {};
  }
  return Error{
      Code::kFailedPrecondition,
      "there are two databases, Quorate's " + paths.store + " and etcd's " + paths.database +
          "; if etcd's files were copied back or restored, move member/store away; if etcd "
          "was only started here by mistake, move member/snap/db away"};
}

raft::ConfState ToConfState(const membership::Roster& roster) {
  raft::ConfState state;
  for (const auto& [id, member] : roster.members) {
    (member.is_learner ? state.learners : state.voters).push_back(id);
  }
  return state;
}

// As in etcd 3.6, skipping the check covers the snapshot, but not v2 writes in the log after it.
Result<std::optional<membership::Roster>> ReadV2Members(const config::Options& options,
                                                        std::string_view v2_store) {
  auto members = membership::ParseV2Store(v2_store);
  if (members.ok() || members.error().code != Code::kUnimplemented || !options.skip_v2_check) {
    return members;
  }
  log::Warn("not importing etcd's v2 data, because of --v2-deprecation=write-only-skip-check");
  return membership::ParseV2Store(v2_store, membership::V2Data::kIgnore);
}

// Gives an empty `cluster` the members as of the mark. Returns whether their URLs are known too.
Result<bool> LoadMembersAtMark(const config::Options& options, io::Disk& disk,
                               const wal::SnapshotMark& mark,
                               const snapshot::EtcdDatabase& database,
                               membership::Cluster& cluster) {
  if (mark.index == LogIndex{}) return true;
  const auto file = TRY(snapshot::FindSnapFile(disk, ImportPaths(options).snap, mark.index));
  std::optional<membership::Roster> v2;
  if (file) v2 = TRY(ReadV2Members(options, file->data.view()));
  // The marks of etcd 3.4 have no ConfState.
  const raft::ConfState state =
      mark.conf_state.value_or(file ? file->metadata.conf_state : database.conf_state);
  TRY(raft::Config::From(state));
  const membership::Roster described = v2.value_or(membership::Roster());
  storage::Batch unused;
  for (const MemberId id : described.removed) {
    cluster.Apply({.type = raft::ConfChangeType::kRemoveNode, .member = id}, {}, unused);
  }
  cluster.Reconcile(state, described.List(), unused);
  return std::ranges::all_of(cluster.roster()->List(), [&](const membership::Member& member) {
    return described.members.contains(member.id);
  });
}

// Follows the whole log, which also finds writes of v2 data in it.
Status FollowLog(const snapshot::EtcdDatabase& database, bool has_urls,
                 membership::Cluster& cluster, EtcdDirectory& found) {
  auto entry = found.start.entries.begin();
  const auto follow_to = [&](LogIndex last, const std::set<MemberId>* accepted) -> Status {
    for (; entry != found.start.entries.end() && entry->index <= last; ++entry) {
      TRY(FollowMembers(*entry, cluster, accepted));
    }
    return {};
  };
  TRY(follow_to(database.index, &database.known_ids));
  found.start.conf_state = ToConfState(*cluster.roster());
  storage::Batch unused;
  if (!has_urls) cluster.Reconcile(found.start.conf_state, database.members, unused);
  found.members = cluster.roster()->List();
  TRY(follow_to(found.start.hard_state.commit, nullptr));
  found.committed = *cluster.roster();
  return follow_to(LogIndex{UINT64_MAX}, nullptr);
}

Status RemoveStore(io::Disk& disk, const ImportPaths& paths) {
  for (const char* suffix : {".incoming", ".next", ".old", ""}) {
    TRY(io::RemoveTree(disk, paths.store + suffix));
  }
  return disk.SyncDirectory(paths.member);
}

Status RemoveMarker(io::Disk& disk, const ImportPaths& paths) {
  TRY(disk.Remove(paths.marker));
  return disk.SyncDirectory(paths.snap);
}

// The barrier comes first: etcd must never find the directory without both it and its database.
Status TakeOver(io::Disk& disk, const ImportPaths& paths, const snapshot::Imported& imported) {
  Status done = snapshot::CreateEtcdBarrier(disk, paths.snap);
  if (done.ok()) done = snapshot::RetireEtcdDatabase(disk, paths.snap, imported);
  if (!done.ok() && TRY(io::Exists(disk, paths.database))) {
    TRY(snapshot::RemoveEtcdBarrier(disk, paths.snap));
  }
  return done;
}

}  // namespace

Result<EtcdDirectory> InspectEtcdDirectory(const config::Options& options, io::Disk& disk) {
  const ImportPaths paths(options);
  EtcdDirectory found;
  found.lock = TRY(disk.Open(paths.database, io::OpenMode::kReadWrite));
  if (!TRY(found.lock->TryLock())) {
    return Error{Code::kFailedPrecondition, paths.database + " is in use; stop etcd first"};
  }
  TRY(RefuseSecondDatabase(disk, paths));
  const auto marks = TRY(wal::ValidSnapshots(disk, options.wal_dir));
  const snapshot::EtcdDatabase database = TRY(snapshot::FindEtcdDatabase(
      disk, paths.snap, marks.empty() ? LogIndex{} : marks.back().index));
  const Error mismatch{Code::kDataLoss,
                       database.path + " is at index " + std::to_string(database.index.value) +
                           " and does not belong to the log in " + options.wal_dir +
                           "; to use this database, restore it into an empty directory with "
                           "`etcdutl snapshot restore`"};
  const wal::SnapshotMark* mark = nullptr;
  for (const wal::SnapshotMark& each : marks) {
    if (each.index <= database.index && (mark == nullptr || each.index >= mark->index))
      mark = &each;
  }
  if (mark == nullptr) return mismatch;
  wal::Contents log = TRY(wal::Replay(disk, options.wal_dir, *mark));
  if (log.tail.last_index < std::max(database.index, log.hard_state.commit)) return mismatch;
  found.database = database.path;
  found.identity = log.metadata;
  found.start = {.hard_state = log.hard_state,
                 .applied = database.index,
                 .compacted = {mark->index, mark->term},
                 .entries = std::move(log.entries)};
  membership::Cluster cluster(log.metadata.cluster, options.max_learners);
  const bool has_urls = TRY(LoadMembersAtMark(options, disk, *mark, database, cluster));
  TRY(FollowLog(database, has_urls, cluster, found));
  if (found.members.empty() && database.index != LogIndex{}) return mismatch;
  return found;
}

Result<std::unique_ptr<storage::Backend>> ImportEtcdDirectory(
    const config::Options& options, io::Disk& disk, const EtcdDirectory& directory,
    const storage::Options& store_options) {
  const ImportPaths paths(options);
  TRY(io::WriteFile(disk, paths.marker, AsBytes(directory.database)));
  TRY(RemoveStore(disk, paths));
  std::unique_ptr<storage::Backend> store;
  const auto imported = [&]() -> Result<snapshot::Imported> {
    store = TRY(storage::OpenRocksBackend(paths.store, store_options));
    auto copied =
        TRY(snapshot::ImportDatabase(disk, directory.database, *store, directory.start.conf_state,
                                     directory.start.applied, directory.members));
    TRY(mvcc::Restore(*store));  // a history that the member cannot open must be refused now
    return copied;
  }();
  if (!imported.ok()) {
    store.reset();
    Status removed = RemoveStore(disk, paths);
    if (removed.ok()) removed = RemoveMarker(disk, paths);
    if (!removed.ok()) {
      log::Warn("failed to remove an incomplete import", {{"error", removed.error().message}});
    }
    return imported.error();
  }
  TRY(TakeOver(disk, paths, *imported));
  TRY(RemoveMarker(disk, paths));
  log::Info("imported etcd's data",
            {{"index", imported->position.index}, {"rows", imported->rows}});
  log::Warn(
      "a start script that tests for member/snap/db will take this member for empty, because the "
      "import removed that file; make it test for the directory member/store too, and back up with "
      "`quoratectl snapshot save`",
      {{"data-dir", options.data_dir}});
  for (const std::string& bucket : imported->ignored) {
    log::Warn("skipped an unknown bucket", {{"bucket", bucket}});
  }
  return store;
}

}  // namespace quorate::server::boot
