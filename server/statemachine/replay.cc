#include "server/statemachine/replay.h"

#include <algorithm>
#include <utility>

#include "foundation/base/log.h"
#include "foundation/base/site.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/import.h"
#include "server/snapshot/member_rows.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/wal/reader.h"
#include "server/wal/repair.h"
#include "server/wal/restored_log.h"
#include "server/wal/segment.h"
#include "server/wire/raftpb.h"

namespace quorate::server::statemachine {
namespace {

Status AdoptReceived(io::Disk& disk, const std::string& directory, const wal::SnapshotMark& mark,
                     storage::Backend& backend) {
  auto files = TRY(OpenReceivedFiles(disk, directory, mark.index, backend));
  const std::string path = io::JoinPath(directory, snapshot::ReceivedFileName(mark.index));
  if (files == nullptr && !TRY(io::Exists(disk, path))) return {};
  log::Info("installing a snapshot that was received before the last stop",
            {{"index", mark.index}});
  QUORATE_CRASH_SITE("app.received_before_import");
  if (files != nullptr) {
    TRY(MarkAsCopy(*files));
    return backend.Adopt(std::move(files));
  }
  const auto members = TRY(snapshot::LoadReceivedMembers(disk, directory, mark.index));
  TRY(snapshot::ImportDatabase(disk, path, backend, mark.conf_state, mark.index, members));
  TRY(MarkAsCopy(backend));
  QUORATE_CRASH_SITE("app.received_after_import");
  return disk.Remove(path);
}

// Installs a received snapshot if a crash came between its durable mark and its installation. The
// log begins after that mark.
Status InstallReceived(io::Disk& disk, const std::string& directory,
                       const std::vector<wal::SnapshotMark>& marks, storage::Backend& backend) {
  if (marks.empty() || marks.back().index <= backend.position().index) return {};
  Status adopted = AdoptReceived(disk, directory, marks.back(), backend);
  if (adopted.ok() || adopted.error().code != Code::kDataLoss) return adopted;
  // The member cannot go back to its old store: it may have acknowledged the snapshot's index and
  // entries after it, and the others count on that.
  return Error{Code::kDataLoss,
               "the snapshot that this member received is damaged (" + adopted.error().message +
                   "); the other members have the data: remove this member and add it again "
                   "with an empty data directory"};
}

Result<raft::ConfState> ConfStateOf(const storage::Backend& backend,
                                    const wal::SnapshotMark& mark) {
  std::string json;
  if (TRY(backend.Get(storage::Family::kMeta, storage::kConfState, &json))) {
    return snapshot::ParseConfState(json);
  }
  return mark.conf_state.value_or(raft::ConfState{});
}

}  // namespace

Result<Replayed> ReplayLog(io::Disk& disk, const std::string& wal_directory,
                           const std::string& snapshot_directory, storage::Backend& backend,
                           const wal::WriterOptions& options) {
  const LogIndex stored = backend.position().index;
  const auto marks = TRY(wal::NewestSnapshots(disk, wal_directory, stored));
  TRY(InstallReceived(disk, snapshot_directory, marks, backend));
  const LogIndex applied = backend.position().index;
  if (applied == LogIndex{} && wal::IsRestoredLog(marks)) {
    return Error{Code::kDataLoss,
                 "the database is missing, and the log lacks the restored data; remove this member "
                 "and add it again, or restore a backup"};
  }
  const wal::SnapshotMark* best = nullptr;
  for (const wal::SnapshotMark& mark : marks) {
    if (mark.index <= applied && (best == nullptr || mark.index >= best->index)) best = &mark;
  }
  if (best == nullptr) {
    return Error{
        Code::kDataLoss,
        "the database ends at index " + std::to_string(applied.value) +
            " but the log begins later; remove this member and add it again, or restore a backup"};
  }
  Replayed replayed;
  replayed.mark = *best;
  wal::Contents contents = TRY(wal::Replay(disk, wal_directory, replayed.mark));
  if (contents.torn) {
    // Entries are applied only after they are synced. So a torn write cannot explain entries that
    // the store has and the log lacks.
    if (contents.tail.last_index < applied) {
      return Error{Code::kDataLoss,
                   "wal: " + contents.torn->reason + ": " + contents.torn->path + " at offset " +
                       std::to_string(contents.torn->offset) + ", behind index " +
                       std::to_string(contents.tail.last_index.value) +
                       ", but the database has applied index " + std::to_string(applied.value) +
                       "; remove this member and add it again, or restore a backup"};
    }
    log::Warn("repairing a torn write at the end of the WAL",
              {{"path", contents.torn->path}, {"offset", contents.torn->offset}});
    QUORATE_CRASH_SITE("app.before_repair");
    TRY(wal::RepairTail(disk, *contents.torn));
    QUORATE_CRASH_SITE("app.after_repair");
    contents = TRY(wal::Replay(disk, wal_directory, replayed.mark));
  }
  replayed.identity = contents.metadata;
  replayed.writer = TRY(wal::Writer::Open(disk, wal_directory, contents, options));
  replayed.start.hard_state = contents.hard_state;
  replayed.start.entries = std::move(contents.entries);
  replayed.start.compacted = {replayed.mark.index, replayed.mark.term};
  replayed.start.conf_state = TRY(ConfStateOf(backend, replayed.mark));
  replayed.start.applied = applied;
  return replayed;
}

std::vector<raft::Entry> MakeBootstrapEntries(const std::vector<membership::Member>& members) {
  std::vector<raft::Entry> entries;
  for (const membership::Member& member : members) {
    raft::Entry entry;
    entry.type = raft::EntryType::kConfChange;
    entry.term = Term{1};
    entry.index = LogIndex{entries.size() + 1};
    entry.data = raft::Payload(wire::EncodeConfChange({.type = raft::ConfChangeType::kAddNode,
                                                       .member = member.id,
                                                       .context = membership::ToJson(member)}));
    entries.push_back(std::move(entry));
  }
  return entries;
}

bool IsBlank(const Replayed& replayed, const storage::Backend& backend) {
  return replayed.start.entries.empty() && replayed.start.hard_state == raft::HardState{} &&
         replayed.mark.index == LogIndex{} && backend.position().index == LogIndex{};
}

bool RemovedForGood(const membership::Roster& roster, MemberId self, const raft::Start& start) {
  if (!roster.removed.contains(self) || start.conf_state.voters.size() == 1) return false;
  return std::ranges::none_of(start.entries, [&](const raft::Entry& entry) {
    if (entry.index <= start.applied || entry.type != raft::EntryType::kConfChange) return false;
    const auto change = wire::DecodeConfChange(entry.data.view());
    return change.ok() && change->member == self && change->type == raft::ConfChangeType::kAddNode;
  });
}

Status Bootstrap(const std::vector<membership::Member>& members, Replayed& replayed) {
  raft::Start& start = replayed.start;
  start.entries = MakeBootstrapEntries(members);
  start.hard_state.term = Term{1};
  start.hard_state.commit = LogIndex{start.entries.size()};
  replayed.writer->Append(start.entries, &start.hard_state);
  QUORATE_CRASH_SITE("app.bootstrap_before_sync");
  return replayed.writer->Sync();
}

}  // namespace quorate::server::statemachine
