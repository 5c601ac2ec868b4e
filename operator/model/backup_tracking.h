// BackupTracking: what the last `quoratectl backup untracked` has found in each store of a cluster.
//
// It is an annotation of the EtcdCluster. If that is lost, the stores are asked again.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// As a label of that command's pod, the cluster's name. As an annotation of the cluster, the JSON
// of FormatTracking; and of the pod, the same with only its store.
inline constexpr const char* kTrackedBackups = "quorate.dev/tracked-backups";

struct StoreTracking {
  std::string digest{};                  // of the reasons for which the store was asked
  std::optional<api::Time> time{};       // when that pod was created, by the API server's clock
  std::set<std::string> earlier_uids{};  // this and the next as in UntrackedBackups
  std::int64_t unmanaged = 0;

  bool operator==(const StoreTracking&) const = default;
};
using BackupTracking = std::map<std::string, StoreTracking>;  // by store

std::string FormatTracking(const std::string& cluster_uid, const BackupTracking& tracking);
// Empty if the text was written for another UID.
BackupTracking ParseTracking(const std::string& cluster_uid, const std::string& text);
BackupTracking TrackingOf(const api::EtcdCluster& cluster);

// The UIDs besides its own whose backups in this store the cluster's retention may delete. Empty
// until the store has been asked after the last of `backups` was created, because the cluster of
// such a folder may turn out to be running.
std::set<std::string> InheritedUids(const api::EtcdCluster& cluster, const std::string& store,
                                    const std::vector<api::EtcdBackup>& backups);
// Whether a completed one of `backups` in this store is not older than the answer.
bool HasBackupSince(const StoreTracking& answer, const std::string& store,
                    const std::vector<api::EtcdBackup>& backups);

// Whether only retention may delete the cluster's stored backups.
bool ProtectsBackups(const api::EtcdCluster& cluster);

}  // namespace quorate::op::model
