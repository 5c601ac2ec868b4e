// BeginRestore: how an in-place restore changes the History of a cluster.
//
// RestoreController writes an order to the EtcdCluster once the user has approved an EtcdRestore.
// The planner stops all members and then carries out the order in a single write, whose annotations
// BeginRestore() computes. That write moves the current cluster ID to the list of past IDs and
// consumes the order. From then on one seed may bootstrap a cluster, until its ID is recorded.
//
// Invariants: an order is carried out at most once. The ID of a past cluster never counts as the
// current ID, wherever it is still written.
// Thread: pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/model/history.h"

namespace quorate::op::model {

bool IsPast(const LastRestore& last_restore, const std::string& cluster_id);
// Whether this EtcdRestore was carried out.
bool IsDone(const LastRestore& last_restore, const std::string& restore);

// How long a cluster must be without a quorum before a plan treats that as a loss.
inline constexpr std::chrono::seconds kQuorumLossAfter{30};
// How long a restore may keep failing before it ends.
inline constexpr std::chrono::minutes kRestoreFailsAfter{15};

// The least by which any restore raises the revision, as etcd's documentation advises.
inline constexpr std::int64_t kRevisionBumpMin = 1'000'000'000;
// The value of --bump-revision that takes the restored data to the floor. It depends only on the
// record, so every attempt to restore starts at the same revision.
std::int64_t RevisionBumpOf(const LastRestore& last_restore);

// Returns the ID (hex) of the most recently bootstrapped cluster, from the annotation or the
// status; "" if there is none.
std::string RecordedClusterId(const api::EtcdCluster& cluster);
std::string RecordedClusterId(const api::EtcdCluster& cluster, const History& history);

// The number of voters. An adopted cluster that never had a quorum has none in its status.
std::int32_t VoterCountOf(const api::EtcdCluster& cluster);

// Why the last restore cannot be undone, given the number of usable volumes of the cluster that it
// replaced; nullopt: it can.
std::optional<std::string> ObstacleToUndo(const LastRestore& last_restore, std::int64_t volumes);

// The annotations that end the current cluster, consume the order of this EtcdRestore and start a
// timeline. Errors: kFailedPrecondition if the cluster has no such order, or there is nothing to
// undo.
Result<AnnotationChanges> BeginRestore(const api::EtcdCluster& cluster, const std::string& restore,
                                       api::Time now);

}  // namespace quorate::op::model
