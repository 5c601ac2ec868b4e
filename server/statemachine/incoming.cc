#include "server/statemachine/incoming.h"

#include "foundation/base/log.h"
#include "server/snapshot/import.h"
#include "server/snapshot/member_rows.h"
#include "server/snapshot/snap_file.h"

namespace quorate::server::statemachine {

Result<Incoming> ReadIncoming(io::Disk& disk, const std::string& directory,
                              const raft::SnapshotMetadata& snapshot, storage::Backend& backend) {
  Incoming incoming;
  incoming.backend = TRY(OpenReceivedFiles(disk, directory, snapshot.index, backend));
  const bool files = incoming.backend != nullptr;
  if (files) {
    TRY(snapshot::CorrectMemberRows(*incoming.backend));
  } else {
    const std::string path = io::JoinPath(directory, snapshot::ReceivedFileName(snapshot.index));
    incoming.backend = TRY(backend.NewIncoming());
    const auto members = TRY(snapshot::LoadReceivedMembers(disk, directory, snapshot.index));
    TRY(snapshot::ReadDatabase(disk, path, *incoming.backend, snapshot.conf_state, snapshot.index,
                               members));
  }
  TRY(MarkAsCopy(*incoming.backend));
  incoming.restored = TRY(mvcc::Restore(*incoming.backend));
  log::Info("read a received snapshot",
            {{"index", incoming.backend->position().index}, {"format", files ? "files" : "bbolt"}});
  return incoming;
}

Result<std::unique_ptr<storage::Backend>> OpenReceivedFiles(io::Disk& disk,
                                                            const std::string& directory,
                                                            LogIndex index,
                                                            storage::Backend& backend) {
  const std::string path = io::JoinPath(directory, snapshot::ReceivedDirectoryName(index));
  if (!TRY(io::Exists(disk, path))) return std::unique_ptr<storage::Backend>();
  std::unique_ptr<storage::Backend> opened = TRY(backend.OpenCheckpoint(path));
  if (opened->position().index == index) return opened;
  return Error{Code::kDataLoss,
               path + " ends at index " + std::to_string(opened->position().index.value)};
}

Status MarkAsCopy(storage::Backend& received) {
  storage::Batch batch;
  batch.Put(storage::Family::kIndex, storage::kUnconfirmedCopy, "");
  TRY(received.Commit(batch, received.position()));
  return received.Flush(storage::Backend::Wait::kYes);
}

void RemoveReceived(io::Disk& disk, const std::string& directory, LogIndex last) {
  const Status removed = [&]() -> Status {
    for (const std::string& name : TRY(disk.List(directory))) {
      const std::optional<LogIndex> index = snapshot::ParseReceivedFileName(name);
      if (!index || *index > last) continue;
      // A directory is renamed first, because one that has lost files must not keep its name.
      const std::string doomed =
          io::JoinPath(directory, std::string(snapshot::kPartialPrefix) + name);
      TRY(disk.Rename(io::JoinPath(directory, name), doomed));
      TRY(disk.SyncDirectory(directory));
      TRY(io::RemoveTree(disk, doomed));
    }
    return {};
  }();
  if (removed.ok()) return;
  log::Warn("failed to remove a received snapshot", {{"error", removed.error().message}});
}

Status RemovePartial(io::Disk& disk, const std::string& directory) {
  for (const std::string& name : TRY(disk.List(directory))) {
    if (name.starts_with("tmp-") || name.starts_with(snapshot::kPartialPrefix)) {
      TRY(io::RemoveTree(disk, io::JoinPath(directory, name)));
    }
  }
  return {};
}

}  // namespace quorate::server::statemachine
