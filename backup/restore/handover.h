// Handover: the newest state of a cluster that may have been stopped or moved.
//
// These functions wrap those of source.h. They follow a handover that the caller names, and keep a
// new cluster (QueryOptions::new_cluster) from starting on data that another one has taken.
//
// Thread: one.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "backup/restore/source.h"

namespace quorate::backup::restore {

struct ResolvedNewest {
  Resolved resolved;
  std::optional<std::string> handover{};  // the one that a manifest must name to get this state
};

// Resolve() without a target. `handover` is empty if the caller names none.
Result<ResolvedNewest> ResolveWithClosings(objectstore::ObjectStore& store, const std::string& path,
                                           const std::string& handover,
                                           const SourceOptions& options);

// For a restore of the newest state that names no handover. Errors: HandedOver; the store's.
Status CheckNotHandedOver(objectstore::ObjectStore& store, const std::string& path,
                          const SourceOptions& options);

struct HandoverRequest {
  std::string source{};  // NAMESPACE/NAME
  std::string handover{};
  objectstore::Wait wait{};
  std::function<void(const std::string&)> log{};
};

struct HandoverSource {
  Source source;
  // It is the offer, so the caller must call snapshot::HandoverRecords::Take. Otherwise it is the
  // newest state of a cluster with the caller's name that has taken the offer before.
  bool needs_receipt = false;
};

// Checks the store and the keys, and waits for the offer until it is interrupted.
Result<HandoverSource> AwaitHandover(objectstore::ObjectStore& store,
                                     const HandoverRequest& request, const SourceOptions& options);

}  // namespace quorate::backup::restore
