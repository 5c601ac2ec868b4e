// LaterHistory: the changes made after a snapshot, for a restore to a point other than the
// snapshot's own revision.
//
// Errors: the implementation's own.
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::backup::offline {

struct LaterRow {
  std::int64_t revision = 0;
  std::int64_t sub = 0;  // the position within the revision, from 0
  bool deleted = false;
  std::string_view record;  // a serialized KeyValue; for a deletion it has only the key

  // An earlier restore has raised the revision to this one, and marked the history as compacted.
  bool is_bump() const { return record.empty(); }
};

class LaterHistory {
 public:
  virtual ~LaterHistory() = default;

  // The revision to restore.
  virtual std::int64_t last() const = 0;
  // Later rows of the snapshot are left out. It is below last() if the history forks in between.
  virtual std::int64_t last_of_snapshot() const = 0;
  // Visits every row after `revision` up to last(), in order. The rows of `revision` itself come
  // first if they are available, so that the caller can compare them.
  virtual Status Replay(std::int64_t revision,
                        const std::function<Status(const LaterRow&)>& visit) = 0;
  // After Replay: whether the visited changes were made after `rows`, which are the snapshot's rows
  // of the revision passed to Replay. True if the history has no record of that.
  // compacted: a compaction may have removed some of these rows.
  virtual bool Follows(const std::vector<LaterRow>& rows, bool compacted) const = 0;
  // After Replay: the ID and granted TTL in seconds of each lease in the rows; 0: unknown.
  virtual const std::map<std::int64_t, std::int64_t>& leases() const = 0;
  // Receives the auth revision of the snapshot, whose users and roles are the ones restored.
  virtual void NoteAuthRevision(std::int64_t revision) = 0;
};

}  // namespace quorate::backup::offline
