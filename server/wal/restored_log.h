// IsRestoredLog: tells whether a restore has written the beginning of a log.
//
// Such a log begins at index 1, like that of a new cluster, but the restored data is only in the
// database. Replaying it onto an empty database would give a member without that data.
#pragma once

#include <algorithm>
#include <span>

#include "server/wal/contents.h"

namespace quorate::server::wal {

// A restore, by etcd too, writes one entry of term 1 for each member, and then a mark.
inline bool IsRestoredLog(std::span<const SnapshotMark> marks) {
  return std::ranges::any_of(marks, [](const SnapshotMark& mark) {
    return mark.term == Term{1} && mark.conf_state &&
           mark.index.value == mark.conf_state->voters.size();
  });
}

}  // namespace quorate::server::wal
