#include "server/snapshot/member_rows.h"

#include <string>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/membership/cluster.h"
#include "server/membership/v2_store.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/snap_file.h"

namespace quorate::server::snapshot {

Status CorrectMemberRows(storage::Backend& store,
                         const std::vector<membership::Member>& described) {
  std::string row;
  if (!TRY(store.Get(storage::Family::kMeta, storage::kConfState, &row))) return {};
  const raft::ConfState state = TRY(ParseConfState(row));
  membership::Cluster cluster(ClusterId{}, 0);
  TRY(cluster.Load(store));
  storage::Batch batch;
  const auto changed = cluster.Reconcile(state, described, batch);
  const auto roster = cluster.roster();
  for (const MemberId id : changed) {
    const membership::Member* member = roster->Find(id);
    log::Warn("corrected a member from the Raft configuration",
              {{"member", ToHex(id.value)},
               {"now", member == nullptr ? "not a member" : membership::ToJson(*member)}});
  }
  if (!TRY(store.Get(storage::Family::kMeta, storage::kStorageVersion, &row))) {
    row = membership::kStorageVersion;
  }
  const std::string version = membership::StorageVersionAt(roster->version);
  if (row != version) batch.Put(storage::Family::kMeta, storage::kStorageVersion, version);
  return batch.empty() ? Status() : store.Commit(batch, store.position());
}

Status SaveReceivedMembers(io::Disk& disk, std::string_view directory,
                           const raft::Snapshot& snapshot) {
  constexpr membership::Version kFirstWithCurrentRows{3, 6, 0};
  const auto roster = TRY(membership::ParseV2Store(snapshot.data.view()));
  if (!roster || roster->version >= kFirstWithCurrentRows) return {};
  return io::WriteFile(disk, io::JoinPath(directory, ReceivedMembersName(snapshot.metadata.index)),
                       AsBytes(membership::ToJson(roster->List())));
}

Result<std::vector<membership::Member>> LoadReceivedMembers(io::Disk& disk,
                                                            std::string_view directory,
                                                            LogIndex index) {
  const std::string path = io::JoinPath(directory, ReceivedMembersName(index));
  if (!TRY(io::Exists(disk, path))) return std::vector<membership::Member>();
  auto members = membership::ParseMembers(TRY(io::ReadFile(disk, path)));
  if (!members.ok()) return Error{Code::kDataLoss, path + ": " + members.error().message};
  return members;
}

}  // namespace quorate::server::snapshot
