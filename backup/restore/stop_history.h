// StopHistory: the planned stops and moves that a store records, and what they mean for a restore.
//
// Thread: one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "backup/archive/store_contents.h"
#include "backup/snapshot/closings.h"

namespace quorate::backup::restore {

struct Move {
  snapshot::StoredClosing source{};
  bool has_offer = false;  // false: it went through another store, and this one has its closing
  backup_contract::HandoverState state{};
};

// Whether the folder's data has come by this handover of the NAMESPACE/NAME `source`.
bool HasHandover(const backup_contract::FolderOrigin& origin, const std::string& source,
                 const std::string& handover);

class StopHistory {
 public:
  // Reads the clusters with these NAMESPACE/NAMEs, and those that they have moved to. It skips what
  // the credentials do not cover, and lists backups and archives only if there has been a stop.
  static Result<StopHistory> Read(objectstore::ObjectStore& store, std::vector<std::string> names);

  const std::vector<snapshot::StoredClosing>& closings() const { return closings_; }
  // The moves whose source has neither withdrawn them nor continued. Of the moves of one cluster,
  // the latest comes first.
  std::vector<Move> StandingMoves() const;

  // Whether the cluster has a later revision or timeline.
  bool HasContinued(const snapshot::StoredClosing& record) const;
  // The same, or whether it has been running without writes.
  bool HasReopened(const snapshot::StoredClosing& record) const;
  // The folders with data that descends from a target of the move. A copy that was restored
  // without the handover is not among them.
  std::set<std::string> DescendantsOf(const Move& move) const;
  // Whether the latest cluster with the target's name has stopped without handing over, and
  // `position` has the stored writes of all with that name. Never true if the source has the same
  // name, because the store cannot tell the sides apart then.
  bool HasTargetStopped(const Move& move, const backup_contract::Position& position) const;

 private:
  struct Latest {
    std::int64_t revision = 0;
    snapshot::ArchiveTime time{};
  };

  Status AddRecords(objectstore::ObjectStore& store, const std::string& name);
  Status AddContents(objectstore::ObjectStore& store, const std::string& name);
  // An empty cluster ID matches any.
  Latest LatestOn(const std::string& timeline, const std::string& cluster_id) const;

  std::vector<snapshot::StoredClosing> closings_;
  std::vector<Move> moves_;
  archive::StoreContents contents_;
};

}  // namespace quorate::backup::restore
