// FindOtherCopies: the copies in the backup stores that a cluster's data does not contain.
//
// This is the one comparison between volumes or members and the stores. It is made before PVCs are
// adopted, again with the exact revision before their members get clients, and while a cluster that
// has formed or resumed serves and a store has yet to answer.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/last_members.h"

namespace quorate::op::plan {

// Whether the spec has bootstrap.continueFrom.
bool Continues(const View& view);

// The folder that spec.bootstrap names as the source of the cluster's data.
struct NamedSource {
  std::string store;
  std::string path;
};
std::optional<NamedSource> NamedSourceOf(const View& view);
// The same, if it may give other data than that which the volumes with these timelines came from.
std::optional<NamedSource> SourceToCompare(const View& view,
                                           const std::vector<model::Timeline>& timelines);

// The data that is compared.
struct OwnData {
  backup_contract::FolderOrigin origin;
  backup_contract::Position position;
  bool is_unused_copy = false;  // it was restored, and has had no write since
};
OwnData DataOf(const View& view, const VolumeSet& set);
// REQUIRES: the cluster has a quorum.
OwnData DataOfMembers(const View& view);

struct OtherCopy {
  const StoreAnswer* answer = nullptr;
  backup_contract::Copy copy;
  // kContained or kDiverged. kUnknown if only the members' revision can tell.
  backup_contract::Order order = backup_contract::Order::kUnknown;
  // The cluster does not go on without it unless the user approves. Other copies only raise a
  // condition, because the released forms of spec.bootstrap keep their meaning.
  bool blocks = false;
};
std::vector<OtherCopy> FindOtherCopies(const View& view, const OwnData& own);

// Whether a copy in this answer would block the PVCs or the resumed members if it had stopped, and
// does not otherwise.
bool WouldYieldIfStopped(const View& view, const StoreAnswer& answer);

// Whether the store has said what it has, although that may be damaged or ambiguous.
bool IsRead(const StoreAnswer& answer);
// Whether every store has answered that it has nothing of the cluster.
bool AreStoresEmpty(const View& view);
// Whether the cluster has an origin and members, so that new stores are compared with it.
bool IsComparing(const View& view);
// The name of a store and folder in model::Comparison.
std::string ComparisonKey(const std::string& store, bool of_source);

}  // namespace quorate::op::plan
