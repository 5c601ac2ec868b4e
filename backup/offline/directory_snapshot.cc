#include "backup/offline/directory_snapshot.h"

#include <algorithm>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/io/real_random.h"
#include "server/apply/applier.h"
#include "server/auth/tokens.h"
#include "server/lease/lessor.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/database_checksums.h"
#include "server/snapshot/export.h"
#include "server/snapshot/import.h"
#include "server/snapshot/snap_file.h"
#include "server/storage/rocks_backend.h"
#include "server/wal/reader.h"
#include "server/wal/restored_log.h"
#include "server/wire/raftpb.h"

namespace quorate::backup::offline {
namespace {

constexpr std::size_t kCompactionStepRows = 10000;

// Returns null if the file does not exist. NFS locks only files that are open for writing, so a
// read-only NFS mount stays unlocked.
Result<std::unique_ptr<io::File>> LockIfPresent(io::Disk& disk, const std::string& path) {
  if (!TRY(io::Exists(disk, path))) return std::unique_ptr<io::File>();
  auto file = disk.Open(path, io::OpenMode::kReadWrite);
  if (!file.ok()) file = TRY(disk.Open(path, io::OpenMode::kRead));
  if (const Result<bool> locked = (*file)->TryLock(); !locked.ok() || *locked) return file;
  return Error{Code::kFailedPrecondition,
               path + " is locked by a running member; stop it, or save through --endpoints"};
}

Status CopyDatabaseFiles(io::Disk& disk, const std::string& from, const std::string& to) {
  TRY(disk.MakeDirectories(to));
  std::vector<std::byte> buffer(std::size_t{1} << 20);
  for (const std::string& name : TRY(disk.List(from))) {
    if (TRY(disk.Stat(io::JoinPath(from, name))).directory) continue;
    const auto source = TRY(disk.Open(io::JoinPath(from, name), io::OpenMode::kRead));
    const auto target = TRY(disk.Open(io::JoinPath(to, name), io::OpenMode::kCreateNew));
    std::uint64_t offset = 0;
    while (const std::size_t bytes = TRY(source->ReadAt(offset, buffer))) {
      TRY(target->Append(std::span(buffer).first(bytes)));
      offset += bytes;
    }
  }
  return {};
}

// The database that the member's next start would use: a directory of RocksDB or a bbolt file.
Result<std::optional<std::string>> FindCurrentDatabase(io::Disk& disk, const std::string& member,
                                                       LogIndex newest_mark) {
  const std::string snap = member + "/snap/";
  if (TRY(io::Exists(disk, snap + "db"))) {
    if (TRY(io::Exists(disk, member + "/store"))) {
      return Error{Code::kFailedPrecondition,
                   member +
                       " has both etcd's database snap/db and Quorate's database store; copy "
                       "the directory without the one that is out of date"};
    }
    return std::optional(TRY(server::snapshot::FindEtcdDatabase(disk, snap, newest_mark)).path);
  }
  for (const std::string& path : {snap + server::snapshot::ReceivedDirectoryName(newest_mark),
                                  snap + server::snapshot::ReceivedFileName(newest_mark),
                                  member + "/store.next", member + "/store"}) {
    if (TRY(io::Exists(disk, path))) return std::optional(path);
  }
  return std::optional<std::string>();
}

Result<std::unique_ptr<server::storage::Backend>> OpenCopy(
    io::Disk& disk, const std::optional<std::string>& database, const std::string& copy) {
  const bool is_bolt = database && !TRY(disk.Stat(*database)).directory;
  if (database && !is_bolt) TRY(CopyDatabaseFiles(disk, *database, copy));
  auto backend = TRY(server::storage::OpenRocksBackend(copy, {.log_warnings = false}));
  if (is_bolt) {
    io::ChecksummedDisk checked(disk);
    TRY(server::snapshot::LoadChecksums(checked, *database));
    TRY(server::snapshot::ImportDatabase(checked, *database, *backend, std::nullopt));
  }
  return backend;
}

Result<server::wal::Contents> ReadLogAfter(io::Disk& disk, const std::string& directory,
                                           LogIndex applied) {
  const auto marks = TRY(server::wal::NewestSnapshots(disk, directory, applied));
  const auto begin = std::find_if(marks.rbegin(), marks.rend(),
                                  [&](const auto& mark) { return mark.index <= applied; });
  const Error mismatch{Code::kDataLoss,
                       "the database ends at index " + std::to_string(applied.value) +
                           ", and the WAL in " + directory +
                           " does not continue it; use another member's directory"};
  if (begin == marks.rend()) return mismatch;
  if (applied == LogIndex{} && server::wal::IsRestoredLog(marks)) return mismatch;
  server::wal::Contents log = TRY(server::wal::Replay(disk, directory, *begin));
  const LogIndex last = begin->index + log.entries.size();
  if (last < std::max(applied, log.hard_state.commit)) return mismatch;
  std::erase_if(log.entries, [&](const auto& entry) { return entry.index <= applied; });
  return log;
}

Status ApplyMembershipChange(server::apply::Applier& applier, const server::raft::Entry& entry,
                             const server::membership::Cluster& cluster) {
  if (entry.type != server::raft::EntryType::kConfChange) {
    return Error{Code::kUnimplemented, "the WAL has a joint configuration change"};
  }
  applier.ApplyConfChange(entry, TRY(server::wire::DecodeConfChange(entry.data.view())));
  server::raft::ConfState state;
  for (const server::membership::Member& member : cluster.roster()->List()) {
    (member.is_learner ? state.learners : state.voters).push_back(member.id);
  }
  applier.SetConfState(server::snapshot::ToJson(state));
  return {};
}

struct NoWaiters final : server::apply::Waiters {
  bool Waits(std::uint64_t /*request_id*/) const override { return false; }
};

Result<DirectorySnapshot> ApplyLog(const server::wal::Contents& log, const io::Clock& clock,
                                   server::storage::Backend& backend) {
  DirectorySnapshot saved;
  saved.cluster = log.metadata.cluster;
  saved.member = log.metadata.member;
  server::lease::Lessor lessor({}, clock);
  server::membership::Cluster cluster(saved.cluster, SIZE_MAX);
  TRY(lessor.Load(backend));
  TRY(cluster.Load(backend));
  server::storage::Batch batch;
  server::mvcc::Restored index = TRY(server::mvcc::Restore(backend));
  const auto store = server::mvcc::Store::Open(
      {.backend = &backend, .batch = &batch, .leases = &lessor}, std::move(index));
  io::RealRandom random;
  server::auth::Tokens tokens(clock, random);
  const NoWaiters waiters;
  const auto applier = TRY(server::apply::Applier::Open(
      {&backend, &batch, store.get(), &lessor, &cluster, &tokens, &waiters},
      {.cluster = saved.cluster, .member = saved.member, .quota_bytes = -1}));
  saved.committed_revision = store->revision();
  for (const server::raft::Entry& entry : log.entries) {
    if (entry.type == server::raft::EntryType::kNormal) {
      TRY(applier->ApplyEntry(entry).fatal);
    } else {
      TRY(ApplyMembershipChange(*applier, entry, cluster));
    }
    TRY(applier->Commit());
    if (entry.index <= log.hard_state.commit) {
      saved.committed_revision = store->revision();
    } else {
      ++saved.unconfirmed_entries;
    }
  }
  while (applier->maintenance_due()) TRY(applier->Maintain({kCompactionStepRows}));
  saved.last_term = applier->position().term;
  saved.last_index = applier->position().index;
  saved.revision = store->revision();
  saved.wal_entries = log.entries.size();
  return saved;
}

Result<DirectorySnapshot> SaveThrough(io::Disk& disk, const io::Clock& clock,
                                      const MemberDirectories& source, const std::string& scratch,
                                      const std::string& path) {
  const std::string member = source.data + "/member";
  const std::string wal = source.wal.empty() ? member + "/wal" : source.wal;
  const auto marks = TRY(server::wal::NewestSnapshots(disk, wal, LogIndex{UINT64_MAX}));
  const auto database =
      TRY(FindCurrentDatabase(disk, member, marks.empty() ? LogIndex{} : marks.back().index));
  const auto backend = TRY(OpenCopy(disk, database, scratch + "/store"));
  const auto log = TRY(ReadLogAfter(disk, wal, backend->position().index));
  const DirectorySnapshot saved = TRY(ApplyLog(log, clock, *backend));
  if (saved.last_index == LogIndex{}) {
    return Error{Code::kNotFound, "the member in " + source.data + " has not received any data"};
  }
  const std::string part = scratch + "/snapshot";
  TRY(server::snapshot::WriteFile(*backend->NewView(), disk, part, /*with_digest=*/true));
  const auto file = TRY(disk.Open(part, io::OpenMode::kReadWrite));
  TRY(file->Sync());
  TRY(disk.Rename(part, path));
  TRY(disk.SyncDirectory(io::ParentOf(path)));
  return saved;
}

}  // namespace

Result<DirectorySnapshot> SaveDirectorySnapshot(io::Disk& disk, const io::Clock& clock,
                                                const MemberDirectories& source,
                                                const std::string& path) {
  const std::string member = source.data + "/member";
  if (!TRY(io::Exists(disk, member))) {
    return Error{Code::kNotFound,
                 source.data + " is not a member's data directory: there is no " + member};
  }
  if (const auto target = disk.Stat(path); target.ok() && target->directory) {
    return Error{Code::kInvalidArgument, path + " is a directory; name the snapshot file to write"};
  }
  const auto lock = TRY(LockIfPresent(disk, member + "/LOCK"));
  const auto etcd_lock = TRY(LockIfPresent(disk, member + "/snap/db"));
  const std::string scratch = path + ".quorate-tmp";
  TRY(io::RemoveTree(disk, scratch));  // of an interrupted attempt
  TRY(disk.MakeDirectories(scratch));
  auto saved = SaveThrough(disk, clock, source, scratch, path);
  const Status removed = io::RemoveTree(disk, scratch);
  if (saved.ok() && !removed.ok()) return removed.error();
  return saved;
}

std::optional<std::string> FindDirectoryBehind(io::Disk& disk, const std::string& path) {
  for (const std::string_view suffix : {"member/snap/db", "member/snap/db.imported", ""}) {
    if (!path.ends_with(suffix)) continue;
    std::string directory = path.substr(0, path.size() - suffix.size());
    if (directory.empty()) directory = ".";
    if (disk.Stat(directory + "/member/store").ok()) return directory;
  }
  return std::nullopt;
}

}  // namespace quorate::backup::offline
