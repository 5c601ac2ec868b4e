// History: the record of a cluster's timelines, and of the volumes that each fork left behind.
//
// No single place survives every tool: `kubectl replace` and `helm upgrade --force` drop an
// object's annotations, and Velero drops its status. So the record is stored in both, and the copy
// with the higher sequence number counts. It is written to the annotations first, atomically with
// the cluster ID, and the cluster controller copies it to status.history before its next step. The
// annotations have the format of release 0.3, so that the operator can be rolled back. Only
// history.cc knows it.
//
//   History history = HistoryOf(cluster);
//   history.order.reset();
//   // Patch WriteHistory(history) into the cluster, with its resourceVersion.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/contract.h"
#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/model/position.h"

namespace quorate::op::model {

using backup_contract::Timeline;

// An approved in-place restore that the planner has yet to carry out.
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

// The last in-place restore or undo. Without one, all fields are empty.
struct LastRestore {
  std::string restore;  // UID of the EtcdRestore
  std::string name;
  std::optional<api::RestoreSpec> source;  // nullopt after an undo, which uses retained volumes
  std::int64_t floor = 0;  // no client has seen this revision; restored data starts at or above it
  std::vector<std::string> past;      // IDs (hex) of replaced clusters, newest last
  std::vector<std::string> gone;      // those of them whose retained volumes are deleted
  std::vector<std::string> restores;  // UIDs of all restores that were carried out
  std::string content_hash{};    // required of the first member before it serves; empty if unknown
  std::string failure{};         // why that member will never serve; empty if it may
  std::string failure_reason{};  // the same in CamelCase
  std::int64_t source_revision = 0;  // of the restored data before the bump; 0: unknown
  std::int32_t past_voters = 0;      // of the newest replaced cluster; 0: unknown

  bool operator==(const LastRestore&) const = default;
};

struct FormerVolume {
  std::string uid;  // of the PVC; empty if the member had lost it
  std::string member;
  bool votes = false;  // it holds the data of a voter, and that data is not known to be damaged

  bool operator==(const FormerVolume&) const = default;
};

// The members that a quorum recovery left behind. They have the same cluster ID as the current
// ones, so the two sets must never run at the same time. An undo swaps the sets in a single write.
struct FormerMembers {
  std::int32_t voters = 0;  // of the inactive set; 0 if none is recorded
  std::vector<FormerVolume> volumes;
  std::optional<api::Time> since;  // when the cluster left them behind
  bool undone = false;             // the current set of members was reinstated by an undo
  // The volumes that an undo is restarting; empty once their members have a quorum.
  std::vector<FormerVolume> returning;

  bool operator==(const FormerMembers&) const = default;

  // Whether no member may run on the PVC with this UID.
  bool Has(std::string_view uid) const;
};

// An EtcdRestore of any mode that began to change the cluster.
struct StartedRestore {
  std::string key;  // made from its name and spec, so a copy from Git has the same one
  std::string uid;
  api::Time time;
  std::string failure{};  // why its order lapsed; empty if it did not

  bool operator==(const StartedRestore&) const = default;
};

struct History {
  std::int64_t sequence = 0;        // the number of writes
  std::vector<Timeline> timelines;  // the most recent ones, oldest first; see timeline.h
  std::optional<RestoreOrder> order;
  LastRestore last_restore;
  FormerMembers old_members;
  // The last quorum recovery or its undo. Earlier backups may have a higher revision than the
  // cluster.
  std::optional<api::Time> recovered_at;
  std::string restored_from;            // the backup that spec.bootstrap.restore took
  std::vector<StartedRestore> started;  // the most recent ones
  PositionRecord position{};

  bool operator==(const History&) const = default;
};

// Errors: kDataLoss, with the part that cannot be read and how to repair it.
Result<History> ReadHistory(const api::EtcdCluster& cluster);

// For code that runs only after ReadHistory() has succeeded, or that can work with an older state:
// falls back to the copy in the status.
History HistoryOf(const api::EtcdCluster& cluster);

// New values of annotations; nullopt removes the annotation.
using AnnotationChanges = std::map<std::string, std::optional<std::string>>;

// The annotations that store `history` with the next sequence number.
AnnotationChanges WriteHistory(const History& history);

// What makes the two copies equal again: first the annotations, if they were dropped, edited, or
// written by an older operator; then status.history. nullopt: nothing, or the record is unreadable.
std::optional<AnnotationChanges> AnnotationsToRepair(const api::EtcdCluster& cluster);
std::optional<api::RawObject> StatusToRepair(const api::EtcdCluster& cluster);

}  // namespace quorate::op::model
