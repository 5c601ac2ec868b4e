// ContinuityCheck: checks that an archive continues a snapshot, by comparing their shared revision.
//
// After a recovery that lost changes, the same revision numbers are assigned again. Replaying one
// history's changes onto the other's snapshot would produce a state that never existed.
//
// Thread: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "backup/offline/later_history.h"

namespace quorate::backup::offline {

class ContinuityCheck {
 public:
  // Takes the snapshot's rows in order, and keeps those of the last revision.
  void AddFromSnapshot(const LaterRow& row) {
    if (row.revision != revision_) snapshot_.clear();
    revision_ = row.revision;
    snapshot_[row.sub] = {row.deleted, std::string(row.record)};
  }
  // Takes the archive's rows of that revision.
  void AddFromArchive(const LaterRow& row) {
    archive_[row.sub] = {row.deleted, std::string(row.record)};
  }

  // compacted: the snapshot's compact revision; up to it, rows may be gone. Errors: kAborted.
  // REQUIRES: `later` has been replayed.
  Status Check(std::int64_t compacted, const LaterHistory& later) const {
    std::vector<LaterRow> rows;
    rows.reserve(snapshot_.size());
    for (const auto& [sub, row] : snapshot_)
      rows.push_back({revision_, sub, row.first, row.second});
    const bool same =
        compacted >= revision_ ? std::ranges::includes(archive_, snapshot_) : archive_ == snapshot_;
    if ((same || archive_.empty()) && later.Follows(rows, compacted >= revision_)) return {};
    return Error{
        Code::kAborted,
        "the backup and the archive belong to different histories: at revision " +
            std::to_string(revision_) +
            " their changes differ, as after a recovery that lost changes; choose another backup"};
  }

 private:
  using Rows = std::map<std::int64_t, std::pair<bool, std::string>>;  // by sub-revision

  std::int64_t revision_ = 0;
  Rows snapshot_;
  Rows archive_;
};

}  // namespace quorate::backup::offline
