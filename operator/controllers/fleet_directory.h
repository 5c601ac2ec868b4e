// FleetDirectory: finds the EtcdFleets of a cluster.
//
// A cluster belongs to at most one fleet of its own namespace, and to at most one cross-namespace
// fleet: one with a namespaceSelector, which counts only in the operator's namespace.
//
// Ownership: borrows the reader. It reads the fleets of each namespace once, so it is short-lived.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_fleet.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers {

// On an EtcdFleet: the clusters that get no turn, and so block no rollout, separated by commas.
inline constexpr std::string_view kAnnotationSkip = "quorate.dev/skip";

struct FleetLink {
  enum class Relation : std::uint8_t {
    kSelected,
    kLeft,  // the local fleet no longer selects the cluster, which drops its defaults
    kLost,  // the cluster keeps the last defaults
  };

  std::string name;  // NAMESPACE/NAME for a cross-namespace fleet
  Relation relation = Relation::kSelected;
  std::shared_ptr<const api::EtcdFleet> fleet{};  // only with kSelected
  api::RawObject defaults{};                      // that the cluster is to get from it
  std::string why_lost{};                         // follows the fleet's name in a sentence
};

struct FleetMembership {
  std::optional<FleetLink> local{};
  std::optional<FleetLink> cross_namespace{};
};

class FleetDirectory {
 public:
  explicit FleetDirectory(kube::Reader& cached) : cached_(cached) {}

  // Uses this version of a fleet in place of the cached one.
  Status Update(const api::EtcdFleet& fleet);
  Result<FleetMembership> MembershipOf(const api::EtcdCluster& cluster);

 private:
  using Fleets = std::map<std::string, std::shared_ptr<const api::EtcdFleet>>;  // by name

  Result<Fleets*> FleetsIn(const std::string& ns);
  Result<std::optional<FleetLink>> FindLocal(const api::EtcdCluster& cluster);
  Result<std::optional<FleetLink>> FindCrossNamespace(const api::EtcdCluster& cluster);

  kube::Reader& cached_;
  std::map<std::string, Fleets> fleets_;  // by namespace
};

// The name of one of the fleet's clusters in its status and annotations.
std::string NameInFleet(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster);
std::vector<std::string> ListSkipped(const api::EtcdFleet& fleet);
bool IsSkipped(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster);
bool WaitsForTurn(const api::EtcdCluster& cluster);
// Whether the fleet lets the cluster restart healthy members now.
bool HasTurn(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster);

}  // namespace quorate::op::controllers
