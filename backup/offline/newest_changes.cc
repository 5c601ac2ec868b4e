#include "backup/offline/newest_changes.h"

#include <algorithm>

#include "backup/offline/hash_kv.h"
#include "server/mvcc/record.h"

namespace quorate::backup::offline {

Result<NewestChanges> NewestChanges::Read(LaterHistory& later, std::int64_t after) {
  NewestChanges newest;
  newest.after_ = after;
  TRY(later.Replay(after, [&](const LaterRow& row) -> Status {
    if (row.revision <= after) return {};
    const auto [at, is_first] = newest.changes_.try_emplace(std::string(KeyOfRecord(row.record)));
    if (server::mvcc::Record record; is_first && server::mvcc::Decode(row.record, &record)) {
      at->second.is_new = record.create_revision.value == row.revision;
    }
    at->second.revision = row.deleted ? 0 : row.revision;
    if (row.deleted && at->second.is_new) newest.changes_.erase(at);
    return {};
  }));
  return newest;
}

bool NewestChanges::Outdates(const LaterRow& row) const {
  const auto found = changes_.find(std::string(KeyOfRecord(row.record)));
  if (found == changes_.end()) return row.revision > after_;
  return row.deleted || found->second.revision != row.revision;
}

bool NewestChanges::LeavesAnyKey() const {
  return std::ranges::any_of(changes_, [](const auto& key) { return key.second.revision != 0; });
}

}  // namespace quorate::backup::offline
