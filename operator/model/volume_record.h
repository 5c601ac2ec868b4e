// VolumeRecordOf, ReadVolumeRecord: what a deleted cluster leaves on its PVCs for the next one.
//
// A reinstallation must neither switch off the compaction nor run an earlier minor version, but its
// EtcdCluster has no annotations and no status.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/api/names.h"
#include "operator/model/defaults_record.h"

namespace quorate::op::model {

// On such a PVC, and on the EtcdCluster that has adopted it: status.reached.version.
inline constexpr const char* kAnnotationReachedVersion = "quorate.dev/reached-version";

// The annotations for the PVCs of the cluster's last members.
inline api::Labels VolumeRecordOf(const api::EtcdCluster& cluster) {
  return {{std::string(api::kAnnotationDefaults), RecordedDefaults(cluster)},
          {kAnnotationReachedVersion, cluster.status.reached.version}};
}

struct VolumeRecord {
  bool compacts = false;  // by default
  std::string version;    // empty if unknown
};

inline VolumeRecord ReadVolumeRecord(api::Labels annotations) {
  api::EtcdCluster earlier;
  earlier.status.defaults = annotations[std::string(api::kAnnotationDefaults)];
  return {!earlier.status.defaults.empty() && DefaultsOf(earlier) == Defaults::kSecond,
          annotations[kAnnotationReachedVersion]};
}

}  // namespace quorate::op::model
