#include "operator/controllers/fleet_membership.h"

#include <algorithm>
#include <utility>

#include "operator/api/json.h"
#include "operator/api/reached.h"
#include "operator/controllers/listing.h"
#include "operator/kube/api_error.h"
#include "operator/model/fleet_defaults.h"
#include "operator/model/history.h"

namespace quorate::op::controllers {
namespace {

// A fleet that its controller has not seen yet has no validated defaults.
const api::RawObject& DefaultsOfFleet(const api::EtcdFleet& fleet) {
  return fleet.status.observed_generation < 0 ? fleet.spec.defaults : fleet.status.defaults;
}

bool HasTurn(const api::EtcdFleet& fleet, const std::string& cluster) {
  const auto& updating = fleet.status.updating;
  return std::ranges::find(updating, cluster) != updating.end();
}

// The cluster loses its defaults, except those that its own spec cannot replace.
Result<FleetCluster> LeaveFleet(const api::EtcdCluster& cluster) {
  model::DefaultedCluster kept = TRY(model::ApplyFleetDefaults(cluster, {}));
  FleetCluster out{std::move(kept.cluster), {}};
  if (kept.defaults.json.empty()) return out;
  out.fleet.part = {cluster.status.fleet.name, std::move(kept.defaults),
                    "it no longer selects the cluster, which still needs status.fleet.defaults; "
                    "set these values in the cluster's spec"};
  return out;
}

}  // namespace

const api::EtcdFleet* FleetOf(const std::vector<api::EtcdFleet>& fleets,
                              const api::EtcdCluster& cluster) {
  const api::EtcdFleet* first = nullptr;
  for (const api::EtcdFleet& fleet : fleets) {
    if (!model::Selects(fleet.spec.selector, cluster)) continue;
    if (first == nullptr || fleet.meta.name < first->meta.name) first = &fleet;
  }
  return first;
}

Result<FleetCluster> ReadClusterOfFleet(kube::Reader& cached, api::EtcdCluster cluster) {
  const std::string before = cluster.status.fleet.name;
  // The operator may be newer than its CRDs. In that case there are no fleets.
  auto listed = ListObjects<api::EtcdFleet>(cached, kube::resources::kEtcdFleets,
                                            cluster.meta.namespace_name);
  if (!listed.ok() && !kube::IsNotFound(listed.error())) return std::move(listed).error();
  const std::vector<api::EtcdFleet> fleets =
      listed.ok() ? std::move(listed).value() : std::vector<api::EtcdFleet>();
  const api::EtcdFleet* fleet = FleetOf(fleets, cluster);
  const bool lost = fleet == nullptr && !before.empty() &&
                    std::ranges::none_of(
                        fleets, [&](const api::EtcdFleet& one) { return one.meta.name == before; });
  if (fleet == nullptr && before.empty()) return FleetCluster{std::move(cluster), {}};
  if (fleet == nullptr && !lost) return LeaveFleet(cluster);

  const api::RawObject defaults =
      lost ? model::DefaultsOfDeletedFleet(cluster.status.fleet.defaults) : DefaultsOfFleet(*fleet);
  model::DefaultedCluster completed = TRY(model::ApplyFleetDefaults(cluster, defaults));
  FleetCluster out{std::move(completed.cluster), {}};
  out.fleet.part = {lost ? before : fleet->meta.name, std::move(completed.defaults),
                    std::move(completed.problem)};
  if (lost) {
    out.fleet.part.problem =
        "it no longer exists, and the cluster keeps its last defaults; create a fleet that selects "
        "the cluster, or set the values in the cluster's spec";
  } else {
    out.fleet.budget_exhausted = !HasTurn(*fleet, out.cluster.meta.name);
    out.fleet.max_updating = fleet->spec.max_updating;
  }
  return out;
}

Result<api::EtcdCluster> ReadCluster(kube::Reader& cached, const kube::Json& object) {
  api::EtcdCluster cluster = TRY(api::FromJson<api::EtcdCluster>(object));
  // With a copy in the status, backups go on while the cluster is stalled.
  if (cluster.status.history.json.empty()) TRY(model::ReadHistory(cluster));
  FleetCluster read = TRY(ReadClusterOfFleet(cached, std::move(cluster)));
  api::KeepReachedVersion(read.cluster);
  model::StopIfHandedOver(read.cluster);
  return std::move(read.cluster);
}

}  // namespace quorate::op::controllers
