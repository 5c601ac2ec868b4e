// PositionRecord: where a cluster's data stands, as its History and its PVCs record it.
//
// The PVCs have their own copy, with the timelines, so that the record outlives the EtcdCluster. A
// cluster that adopts them inherits it.
//
// Invariants: a closing is recorded only while the members reject writes. It is removed from the
// PVCs and from the History before they accept writes again.
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/contract/folder_origin.h"
#include "backup/contract/position.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// On the EtcdCluster, a PositionRecord. On a PVC, a VolumePosition.
inline constexpr const char* kAnnotationPosition = "quorate.dev/position";
// On a final backup whose pod closes the timeline: PlannedStop::purpose.
inline constexpr const char* kAnnotationClosesFor = "quorate.dev/closes-for";

// The end of the current timeline's writes.
struct Closing {
  std::int64_t revision = 0;
  api::Time time{};
  std::string handover{};  // its name, if another cluster may continue from here
  std::string store{};     // the EtcdBackupStore with the final backup, if there is one
  std::string backup{};    // its location
  // Whether the backup stores have recorded the closing; nullopt while that is being tried.
  std::optional<bool> stored{};
  std::string problem{};  // why they have not

  bool operator==(const Closing&) const = default;
};

// How far the cluster's data has been compared with its backup stores (origin.h).
struct Comparison {
  bool holds_clients = false;
  std::vector<std::string> stores{};                      // that have answered
  std::vector<backup_contract::FolderPosition> others{};  // copies with writes that it lacks
  // The first of them, from FormatOffer(). It is also the value of api::kAnnotationNewerBackup, and
  // removing that annotation gives them up.
  std::string offer{};
  // The user has approved the volumes before their revision was known, and so chooses again if they
  // turn out to lack writes.
  bool was_approved = false;
  bool operator==(const Comparison&) const = default;
};

// As the spec.source of an EtcdRestore.
std::string FormatOffer(const api::RestoreSpec& source);

struct PositionRecord {
  std::optional<Closing> closing{};
  std::string received{};  // the handover that the data came from, if any
  backup_contract::FolderOrigin origin{};
  Comparison comparison{};  // not on PVCs

  bool IsHandedOver() const { return closing && !closing->handover.empty(); }
  bool operator==(const PositionRecord&) const = default;
};

struct VolumePosition {
  std::vector<backup_contract::Timeline> timelines{};
  PositionRecord record{};
  // The cluster's revision after the member was removed. The volume has nothing later.
  std::optional<std::int64_t> revision_max{};
  // It is being adopted although the cluster had gone on without it, so its timeline must fork.
  bool outdated = false;

  bool operator==(const VolumePosition&) const = default;
};

// ParseVolumePosition returns nullopt for the PVCs of releases before 0.6.
std::string FormatVolumePosition(const VolumePosition& position);
std::optional<VolumePosition> ParseVolumePosition(const std::string& annotation);
backup_contract::Position PositionOf(const VolumePosition& volume, const std::string& cluster_id);

// A deletion, a handover or a hibernation that the user has asked for.
struct PlannedStop {
  std::string purpose;
  std::string backup_name;
  std::optional<api::LocalRef> store;  // for the final backup
  std::string handover{};
};
std::optional<PlannedStop> PlannedStopOf(const api::EtcdCluster& cluster);

// Sets spec.replicas to 0 if the cluster was handed over, so that every controller treats it as
// hibernated, whatever manifest is applied.
void StopIfHandedOver(api::EtcdCluster& cluster);

}  // namespace quorate::op::model
