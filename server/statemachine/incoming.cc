#include "server/statemachine/incoming.h"

#include "foundation/base/log.h"
#include "server/snapshot/import.h"
#include "server/snapshot/snap_file.h"

namespace quorate::server::statemachine {

Result<Incoming> ReadIncoming(io::Disk& disk, const std::string& path,
                              const raft::SnapshotMetadata& snapshot, storage::Backend& backend) {
  Incoming incoming;
  incoming.backend = TRY(backend.NewIncoming());
  const auto imported = TRY(
      snapshot::ReadDatabase(disk, path, *incoming.backend, snapshot.conf_state, snapshot.index));
  incoming.restored = TRY(mvcc::Restore(*incoming.backend));
  log::Info("read a received snapshot",
            {{"index", imported.position.index}, {"rows", imported.rows}});
  return incoming;
}

void RemoveReceived(io::Disk& disk, const std::string& directory, LogIndex last) {
  const Status removed = [&]() -> Status {
    for (const std::string& name : TRY(disk.List(directory))) {
      const std::optional<LogIndex> index = snapshot::ParseReceivedFileName(name);
      if (index && *index <= last) TRY(disk.Remove(io::JoinPath(directory, name)));
    }
    return {};
  }();
  if (removed.ok()) return;
  log::Warn("failed to remove a received snapshot", {{"error", removed.error().message}});
}

}  // namespace quorate::server::statemachine
