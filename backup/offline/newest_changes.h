// NewestChanges: the last change of every key that a LaterHistory changes.
//
// If a restored cluster's history is marked as compacted, it needs only the last change of each
// key. Dropping the others keeps a database with a day of replayed changes within its quota.
//
// It keeps each changed key in memory once.
//
// Thread: any, after Read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "backup/offline/later_history.h"

namespace quorate::backup::offline {

class NewestChanges {
 public:
  static Result<NewestChanges> Read(LaterHistory& later);

  // Whether the key of this record was changed again after the revision.
  bool Outdates(std::string_view record, std::int64_t revision) const;

 private:
  std::unordered_map<std::string, std::int64_t> revisions_;  // by key
};

}  // namespace quorate::backup::offline
