// LaterHistory: the changes that a cluster made after a snapshot, for a restore that goes further
// than the snapshot, or not as far.
//
// Errors: the implementation's own.
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::offline {

struct LaterRow {
  std::int64_t revision = 0;
  std::int64_t sub = 0;  // the place among the changes of this revision, from 0
  bool deleted = false;
  std::string_view record;  // a KeyValue's bytes; those of a deletion have only the key
};

class LaterHistory {
 public:
  virtual ~LaterHistory() = default;

  // The revision to restore. What the snapshot has beyond it is left out.
  virtual std::int64_t last() const = 0;
  // Passes on every row after `revision` up to last(), in order. Rows of `revision` itself come
  // first if they are known, so that the caller can compare them.
  virtual Status Replay(std::int64_t revision,
                        const std::function<Status(const LaterRow&)>& visit) = 0;
  // After Replay: id and granted seconds of each lease that the rows name; 0: not known.
  virtual const std::map<std::int64_t, std::int64_t>& leases() const = 0;
  // Is told the revision of users and roles in the snapshot, which are restored as they are there.
  virtual void NoteAuthRevision(std::int64_t revision) = 0;
};

}  // namespace quorate::backup::offline
