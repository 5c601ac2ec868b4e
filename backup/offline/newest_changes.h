// NewestChanges: the last change of every key that a LaterHistory changes.
//
// If a restored cluster's history is marked as compacted, it needs only the last change of each
// key. Dropping the others keeps a database with a day of replayed changes within its quota.
//
// It keeps each changed key in memory once, except those that were both created and deleted.
//
// Thread: any, after Read.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <unordered_map>

#include "backup/offline/later_history.h"

namespace quorate::backup::offline {

class NewestChanges {
 public:
  // `after`: the last revision that is taken from the snapshot.
  static Result<NewestChanges> Read(LaterHistory& later, std::int64_t after);

  // Whether the restored state can do without this row of the snapshot or the later history.
  bool Outdates(const LaterRow& row) const;
  bool LeavesAnyKey() const;

 private:
  struct LastChange {
    std::int64_t revision = 0;  // 0: a deletion
    bool is_new = false;        // the key does not exist at the end of the snapshot
  };

  std::int64_t after_ = std::numeric_limits<std::int64_t>::max();
  std::unordered_map<std::string, LastChange> changes_;  // by key
};

}  // namespace quorate::backup::offline
