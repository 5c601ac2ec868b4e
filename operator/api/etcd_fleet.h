// EtcdFleet: defaults for many clusters, and how many of them may be updated at the same time.
//
// Data only. The member initialisers are the defaults, equal to those of the CRD. How a cluster
// takes the defaults is in fleet_defaults.h.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/meta.h"

namespace quorate::op::api {

struct FleetSpec {
  ClusterSelector selector;
  RawObject defaults;             // a part of ClusterSpec, as EtcdClusters write it
  std::int32_t max_updating = 1;  // clusters whose members are restarted at the same time, 0..1000

  bool operator==(const FleetSpec&) const = default;
};

struct FleetStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  RawObject defaults;                     // the newest ones that are valid; these apply
  std::int32_t clusters = 0;
  std::int32_t ready_clusters = 0;
  std::vector<std::string> updating;             // the clusters whose turn it is
  std::int32_t waiting = 0;                      // clusters that wait for their turn
  std::map<std::string, std::int32_t> phases;    // clusters by status.phase
  std::map<std::string, std::int32_t> versions;  // and by status.currentVersion
  std::vector<Condition> conditions;

  bool operator==(const FleetStatus&) const = default;
};

struct EtcdFleet {
  ObjectMeta meta;
  FleetSpec spec;
  FleetStatus status;

  bool operator==(const EtcdFleet&) const = default;
};

template <>
struct Kind<EtcdFleet> {
  static constexpr std::string_view kName = "EtcdFleet";
  static constexpr std::string_view kPlural = "etcdfleets";
};

}  // namespace quorate::op::api
