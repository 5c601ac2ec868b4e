// RestoreOrder, Incarnation: what an EtcdCluster has on record about its returns to earlier states.
//
// RestoreController writes an order onto the EtcdCluster once a person has approved an EtcdRestore.
// The planner stops all members and then carries the order out in a single write, for which
// BeginIncarnation() makes the annotations. That write moves the id of the cluster so far to the
// past and uses the order up. From then on one seed may form a cluster, until its id is on record.
//
// Invariants: an order is carried out at most once. The id of a past cluster never counts as the
// id of the present one, wherever it is still written.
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
  // The backup to return to; nullopt: the cluster as it was before its last return.
  std::optional<api::RestoreSpec> source;
  std::int64_t revision = 0;   // the newest one that clients may know; 0: not known
  std::string content_hash{};  // of the keys that a trial of the source restored; "": not known
  // For the record of the timeline that it starts: the backup's location and the restored revision.
  std::string source_path{};
  std::int64_t source_revision = 0;  // 0: not known

  bool operator==(const RestoreOrder&) const = default;
};

// The data that the cluster has since its last return. Without a return, all fields are empty.
struct Incarnation {
  std::string restore;  // UID of the EtcdRestore that began it
  std::string name;
  std::optional<api::RestoreSpec> source;  // nullopt: kept volumes serve again
  std::int64_t floor = 0;  // no client has seen this revision; restored data starts at or above it
  std::vector<std::string> past;      // ids (hex) of clusters that gave way; the newest last
  std::vector<std::string> gone;      // those of them whose kept volumes are deleted
  std::vector<std::string> restores;  // UIDs of all that were carried out
  std::string content_hash{};  // that the first member must have before it serves; "": not known
  std::string difference{};    // why it may not serve, as a sentence; "": nothing was found
  std::int64_t source_revision = 0;  // of the restored data before the bump; 0: unknown

  bool operator==(const Incarnation&) const = default;
};

// The order that waits to be carried out; nullopt: there is none, or it was carried out before.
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

// The id (hex) of the cluster that was formed last, by its annotation or status; "": none is.
std::string RecordedClusterId(const api::EtcdCluster& cluster);

// When the cluster last went on from the member that was left. Changes that only the others had are
// gone, so backups made before may have a higher revision than the cluster. nullopt: never.
std::optional<api::Time> RecoveredAt(const api::EtcdCluster& cluster);

// New values of annotations; nullopt: the annotation goes.
using AnnotationChanges = std::map<std::string, std::optional<std::string>>;

// The annotations by which the planner gets an order.
AnnotationChanges MakeOrder(const RestoreOrder& order);
// The annotations after which no return can be taken back to this past cluster, so that its volumes
// may be deleted.
AnnotationChanges ReleasePastCluster(const api::EtcdCluster& cluster,
                                     const std::string& cluster_id);
// The annotations after which the first member that was restored never serves: it has other data
// than the trial had. A person takes the return back, or returns to another backup.
AnnotationChanges RejectRestoredData(const api::EtcdCluster& cluster,
                                     const std::string& difference);
// The annotations that end the present cluster and use up the order of this EtcdRestore.
// Errors: kFailedPrecondition if the cluster has no such order, or nothing to go back to.
Result<AnnotationChanges> BeginIncarnation(const api::EtcdCluster& cluster,
                                           const std::string& restore);

}  // namespace quorate::op::model
