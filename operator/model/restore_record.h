// RestoreOrder, Incarnation: what an EtcdCluster records about its in-place restores.
//
// RestoreController writes an order to the EtcdCluster once the user has approved an EtcdRestore.
// The planner stops all members and then carries out the order in a single write, whose annotations
// BeginIncarnation() computes. That write moves the current cluster ID to the list of past IDs and
// consumes the order. From then on one seed may bootstrap a cluster, until its ID is recorded.
//
// Invariants: an order is carried out at most once. The ID of a past cluster never counts as the
// current ID, wherever it is still written.
// Thread: pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

struct RestoreOrder {
  std::string restore;  // UID of the EtcdRestore
  std::string name;     // its name
  // The backup to restore; nullopt for an undo of the last restore.
  std::optional<api::RestoreSpec> source;
  std::int64_t revision = 0;   // the newest one that clients may have seen; 0 if unknown
  std::string content_hash{};  // of the keys in a test restore of the source; empty if unknown
  // For the record of the new timeline: the backup's location and the restored revision.
  std::string source_path{};
  std::int64_t source_revision = 0;  // 0 if unknown

  bool operator==(const RestoreOrder&) const = default;
};

// The data that the cluster has had since its last restore. Without a restore, all fields are
// empty.
struct Incarnation {
  std::string restore;  // UID of the EtcdRestore that started it
  std::string name;
  std::optional<api::RestoreSpec> source;  // nullopt after an undo, which uses retained volumes
  std::int64_t floor = 0;  // no client has seen this revision; restored data starts at or above it
  std::vector<std::string> past;      // IDs (hex) of replaced clusters, newest last
  std::vector<std::string> gone;      // those of them whose retained volumes are deleted
  std::vector<std::string> restores;  // UIDs of all restores that were carried out
  std::string content_hash{};  // required of the first member before it serves; empty if unknown
  std::string difference{};    // why that member must not serve; empty if nothing was found
  std::int64_t source_revision = 0;  // of the restored data before the bump; 0: unknown

  bool operator==(const Incarnation&) const = default;
};

// Returns the pending order, or nullopt if there is none or it was already carried out.
std::optional<RestoreOrder> OrderOf(const api::EtcdCluster& cluster);
Incarnation IncarnationOf(const api::EtcdCluster& cluster);
bool IsPast(const Incarnation& incarnation, const std::string& cluster_id);
// Whether this EtcdRestore was carried out.
bool IsDone(const Incarnation& incarnation, const std::string& restore);

// The least by which any restore raises the revision, as etcd's documentation advises.
inline constexpr std::int64_t kRevisionBumpMin = 1'000'000'000;
// The value of --bump-revision that takes the restored data to the floor. It depends only on the
// record, so every attempt to restore starts at the same revision.
std::int64_t RevisionBumpOf(const Incarnation& incarnation);

// Returns the ID (hex) of the most recently bootstrapped cluster, from the annotation or the
// status; "" if there is none.
std::string RecordedClusterId(const api::EtcdCluster& cluster);

// Returns the time of the last quorum recovery, or nullopt. Writes that only the lost members had
// are gone, so earlier backups may have a higher revision than the cluster.
std::optional<api::Time> RecoveredAt(const api::EtcdCluster& cluster);

// New values of annotations; nullopt removes the annotation.
using AnnotationChanges = std::map<std::string, std::optional<std::string>>;

// The annotations that hand an order to the planner.
AnnotationChanges MakeOrder(const RestoreOrder& order);
// The annotations that rule out an undo to this past cluster, so that its volumes may be deleted.
AnnotationChanges ReleasePastCluster(const api::EtcdCluster& cluster,
                                     const std::string& cluster_id);
// The annotations that keep the first restored member from ever serving, because its data differs
// from the test restore. The user must undo the restore, or restore another backup.
AnnotationChanges RejectRestoredData(const api::EtcdCluster& cluster,
                                     const std::string& difference);
// The annotations that end the current cluster and consume the order of this EtcdRestore.
// Errors: kFailedPrecondition if the cluster has no such order, or there is nothing to undo.
Result<AnnotationChanges> BeginIncarnation(const api::EtcdCluster& cluster,
                                           const std::string& restore);

}  // namespace quorate::op::model
