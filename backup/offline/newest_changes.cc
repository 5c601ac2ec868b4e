#include "backup/offline/newest_changes.h"

#include "backup/offline/hash_kv.h"

namespace quorate::backup::offline {

Result<NewestChanges> NewestChanges::Read(LaterHistory& later) {
  NewestChanges newest;
  TRY(later.Replay(0, [&](const LaterRow& row) -> Status {
    newest.revisions_[std::string(KeyOfRecord(row.record))] = row.revision;
    return {};
  }));
  return newest;
}

bool NewestChanges::Outdates(std::string_view record, std::int64_t revision) const {
  const auto found = revisions_.find(std::string(KeyOfRecord(record)));
  return found != revisions_.end() && found->second > revision;
}

}  // namespace quorate::backup::offline
