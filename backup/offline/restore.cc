#include "backup/offline/restore.h"

#include <algorithm>
#include <set>

#include "backup/offline/restored_database.h"
#include "server/membership/ids.h"
#include "server/membership/initial_cluster.h"
#include "server/snapshot/database_checksums.h"
#include "server/snapshot/etcd_barrier.h"
#include "server/wal/writer.h"
#include "server/wire/raftpb.h"

namespace quorate::backup::offline {
namespace {

constexpr Term kTerm{1};  // for all entries in the log of a new cluster
constexpr const char* kUnfinished = ".restoring";

struct Plan {
  Restored restored;
  server::raft::ConfState conf_state;
  LogIndex last;  // there is one entry for each member
};

// Checks names, URLs and ids, in the same order as etcdutl.
Result<Plan> MakePlan(const RestoreOptions& options) {
  if ((options.bump_revision > 0) != options.mark_compacted) {
    return Error{Code::kInvalidArgument, "--mark-compacted required if --revision-bump > 0"};
  }
  if (options.allow_incomplete && !options.mark_compacted) {
    return Error{Code::kInvalidArgument,
                 "--allow-incomplete needs --bump-revision and --mark-compacted"};
  }
  const auto urls = TRY(server::membership::ParseInitialCluster(options.initial_cluster));
  const auto advertised = TRY(server::membership::ParseUrls(options.initial_advertise_peer_urls));
  TRY(server::membership::CheckInitialCluster(urls, options.initial_cluster, options.name,
                                              advertised));

  Plan plan;
  Restored& restored = plan.restored;
  restored.members = server::membership::MakeMembers(urls, options.initial_cluster_token);
  std::vector<MemberId> ids;
  for (const server::membership::Member& member : restored.members) {
    ids.push_back(member.id);
    if (member.name == options.name) restored.self = member.id;
  }
  restored.cluster = server::membership::MakeClusterId(ids);
  plan.conf_state.voters = std::move(ids);
  plan.last = LogIndex{restored.members.size()};
  restored.data_directory =
      options.data_directory.empty() ? options.name + ".etcd" : options.data_directory;
  restored.wal_directory = options.wal_directory.empty()
                               ? io::JoinPath(restored.data_directory, "member/wal")
                               : options.wal_directory;
  while (restored.wal_directory.size() > 1 && restored.wal_directory.ends_with('/')) {
    restored.wal_directory.pop_back();  // kUnfinished is appended to the name
  }
  return plan;
}

// Checks that the target is empty, so that no files of the user are overwritten. Allowed are our
// own unfinished restore, the snapshot that a backup was downloaded to, and a volume's lost+found.
Status CheckDirectories(io::Disk& disk, const Restored& restored) {
  auto names = disk.List(restored.data_directory);
  if (names.ok()) {
    std::erase(*names, server::snapshot::kRestoringMemberName);
    std::erase(*names, kFetchedSnapshotName);
    std::erase(*names, "lost+found");
  }
  const bool absent = !names.ok() && names.error().code == Code::kNotFound;
  if (!absent && (!names.ok() || !names->empty())) {
    return Error{Code::kFailedPrecondition,
                 "data-dir \"" + restored.data_directory + "\" not empty or could not be read"};
  }
  if (TRY(io::Exists(disk, restored.wal_directory))) {
    return Error{Code::kFailedPrecondition, "wal-dir \"" + restored.wal_directory + "\" exists"};
  }
  return {};
}

// Writes the log that every member of a new cluster begins with: all members, added and committed.
Status WriteLog(io::Disk& disk, const std::string& directory, const Plan& plan) {
  TRY(disk.MakeDirectories(io::ParentOf(directory)));
  const auto writer = TRY(
      server::wal::Writer::Create(disk, directory, {plan.restored.self, plan.restored.cluster}));
  std::vector<server::raft::Entry> entries;
  for (const server::membership::Member& member : plan.restored.members) {
    const server::raft::ConfChange change{0, server::raft::ConfChangeType::kAddNode, member.id,
                                          server::membership::ToJson(member)};
    entries.push_back({server::raft::EntryType::kConfChange, kTerm, LogIndex{entries.size() + 1},
                       server::raft::Payload(server::wire::EncodeConfChange(change))});
  }
  const server::raft::HardState state{kTerm, plan.restored.members.front().id, plan.last};
  writer->Append(entries, &state);
  writer->Mark({plan.last, kTerm, plan.conf_state});
  return writer->Sync();
}

Result<std::optional<std::string>> ChooseRootHash(io::Disk& disk, std::string_view path,
                                                  const RestoreOptions& options) {
  if (!options.choose_root_hash) return std::optional<std::string>();
  const RootLogin login = TRY(ReadRootLogin(disk, path));
  if (!login.is_required) return std::optional<std::string>();
  return std::optional(TRY(options.choose_root_hash(login)));
}

// store: already has the history, in the directory `building`; null: nothing has been written.
Status WriteDatabase(io::ChecksummedDisk& disk, std::string_view path,
                     const RestoreOptions& options, Plan& plan, const std::string& building,
                     std::unique_ptr<StoreWriter> store) {
  Restored& restored = plan.restored;
  const bool has_history = store != nullptr;
  if (!has_history) TRY(io::RemoveTree(disk, building));
  TRY(disk.MakeDirectories(building + "/snap"));
  const std::optional<std::string> root_hash = TRY(ChooseRootHash(disk, path, options));
  const DatabaseChanges changes{restored.members,
                                plan.conf_state,
                                plan.last,
                                kTerm,
                                options.bump_revision,
                                options.later,
                                options.bumped_revision_min,
                                options.dropped_accounts,
                                root_hash};
  Revisions revisions;
  if (options.format == DatabaseFormat::kQuorate) {
    if (!has_history) store = TRY(StoreWriter::Create(disk, building));
    revisions = TRY(WriteRestoredRows(disk, path, *store, changes, has_history));
    restored.ignored_buckets = TRY(store->Finish(plan.conf_state, restored.members));
    TRY(server::snapshot::CreateEtcdBarrier(disk, building + "/snap"));
  } else {
    const std::string database = building + "/snap/db";
    revisions = TRY(WriteRestoredDatabase(disk, path, database, changes, options.may_move_file));
    TRY(server::snapshot::SaveChecksums(disk, database));  // syncs the directory
  }
  restored.revision = revisions.latest;
  restored.revision_bumped = revisions.bumped;
  return {};
}

// Adds the log to the directory `building`, and moves that to its place.
Status CompleteMember(io::Disk& disk, const RestoreOptions& options, const Plan& plan,
                      const std::string& building) {
  const Restored& restored = plan.restored;
  // If the log is in another directory, it is complete before the database gets its name.
  const bool apart = !options.wal_directory.empty();
  const std::string log = apart ? restored.wal_directory + kUnfinished : building + "/wal";
  TRY(io::RemoveTree(disk, log));
  TRY(WriteLog(disk, log, plan));
  if (options.before_completion) TRY(options.before_completion(restored));
  if (apart) {
    TRY(disk.Rename(log, restored.wal_directory));
    TRY(disk.SyncDirectory(io::ParentOf(restored.wal_directory)));
  }
  TRY(disk.Rename(building, io::JoinPath(restored.data_directory, "member")));
  return disk.SyncDirectory(restored.data_directory);
}

}  // namespace

Result<Restored> RestoreSnapshot(io::Disk& disk, std::string_view path,
                                 const RestoreOptions& options) {
  io::ChecksummedDisk checked(disk);
  return RestoreSnapshot(checked, path, options);
}

Result<Restored> RestoreSnapshot(io::ChecksummedDisk& disk, std::string_view path,
                                 const RestoreOptions& options, ReceivedSnapshot received) {
  Plan plan = TRY(MakePlan(options));
  const Restored& restored = plan.restored;
  TRY(CheckDirectories(disk, restored));
  if (!options.skip_hash_check) TRY(CheckDigest(disk, path));
  if (!received.completeness)
    received.completeness = TRY(CheckCompleteness(disk, path, options.expected));
  plan.restored.completeness = *std::move(received.completeness);
  if (const auto& defect = restored.completeness.defect; defect && !options.allow_incomplete) {
    return Error{Code::kDataLoss, "the snapshot is incomplete: " + *defect +
                                      " (a restore with --allow-incomplete recovers what is left)"};
  }
  const std::string building =
      io::JoinPath(restored.data_directory, server::snapshot::kRestoringMemberName);
  Status built = WriteDatabase(disk, path, options, plan, building, std::move(received.store));
  if (built.ok()) built = CompleteMember(disk, options, plan, building);
  if (built.ok()) return std::move(plan.restored);
  // Half a member is of no use to anybody, and it may have filled the disk.
  for (const std::string& half : {building, restored.wal_directory + kUnfinished}) {
    const Status removed = io::RemoveTree(disk, half);
    static_cast<void>(removed.ok());  // if this fails, the next restore removes it
  }
  return built.error();
}

}  // namespace quorate::backup::offline
