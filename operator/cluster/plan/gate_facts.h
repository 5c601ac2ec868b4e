// WindowFacts, FleetFacts, PlannedBackup: the parts of Observed that the disruption gate reads.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::plan {

// Whether a maintenance window of the spec is open.
struct WindowFacts {
  bool closed = false;             // the spec has windows, and none is open
  std::optional<api::Time> opens;  // the next one, while they are closed; nullopt: none ever opens
  std::string problem;             // sentence: what is wrong with a window of the spec; "": nothing

  bool operator==(const WindowFacts&) const = default;
};

// The EtcdFleet that selects the cluster. The spec has its defaults already.
struct FleetFacts {
  api::ClusterFleetStatus part;
  bool budget_exhausted = false;  // other clusters of the fleet are being updated
  std::int32_t max_updating = 1;

  bool operator==(const FleetFacts&) const = default;
};

// An EtcdBackup that the operator makes by itself before it changes something.
struct PlannedBackup {
  std::string name;                       // that it has, or will get; "": not read
  std::optional<api::BackupPhase> phase;  // nullopt: there is none yet
  std::string problem;                    // why it failed or does not begin; "": none known

  bool operator==(const PlannedBackup&) const = default;
};

// A backup that was created before an update, has not started, and is no longer needed.
struct UnneededBackup {
  std::string name;
  std::string uid;

  bool operator==(const UnneededBackup&) const = default;
};

}  // namespace quorate::op::plan
