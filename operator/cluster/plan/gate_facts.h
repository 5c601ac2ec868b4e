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
  bool closed = false;  // the spec has windows, and none is open
  // The next opening while they are closed; nullopt if there is none.
  std::optional<api::Time> opens;
  std::string problem;  // what is wrong with a window in the spec; empty if nothing is

  bool operator==(const WindowFacts&) const = default;
};

// The EtcdFleet that selects the cluster. Its defaults are already applied to the spec.
struct FleetFacts {
  api::ClusterFleetStatus part;
  bool budget_exhausted = false;  // a fleet gives the cluster no turn
  std::int32_t max_updating = 1;  // of that fleet
  std::string holder{};           // its name; empty: part.name
  std::string why_no_turn{};      // follows "which", if no turn is to be expected
  bool refuses_defaults = false;  // the cluster keeps its previous ones

  bool operator==(const FleetFacts&) const = default;
};

// An EtcdBackup that the operator creates automatically before a change.
struct PlannedBackup {
  std::string name;                       // current or future name; empty if not read
  std::optional<api::BackupPhase> phase;  // nullopt if it does not exist yet
  std::string problem;                    // why it failed or has not started; empty if unknown
  bool running = false;                   // an attempt has a pod, and has not failed
  bool closes = false;                    // that pod closes the timeline first
  std::int64_t revision = 0;
  std::string location{};
  bool lacks_volume = false;  // the PVC of its store is gone, or being deleted

  bool operator==(const PlannedBackup&) const = default;
};

// A backup that was created before an update, has not started, and is no longer needed.
struct UnneededBackup {
  std::string name;
  std::string uid;

  bool operator==(const UnneededBackup&) const = default;
};

}  // namespace quorate::op::plan
