#include "operator/controllers/fleet_membership.h"

#include <optional>
#include <string>
#include <utility>

#include "operator/api/json.h"
#include "operator/api/reached.h"
#include "operator/cluster/status/conditions.h"
#include "operator/model/fleet_defaults.h"
#include "operator/model/fleet_layers.h"
#include "operator/model/history.h"
#include "operator/model/served_spec.h"

namespace quorate::op::controllers {
namespace {

using Relation = FleetLink::Relation;

bool Is(const std::optional<FleetLink>& link, Relation relation) {
  return link && link->relation == relation;
}

api::RawObject DefaultsOf(const std::optional<FleetLink>& link) {
  return link ? link->defaults : api::RawObject();
}

std::string DescribeProblem(const FleetMembership& membership, std::string of_defaults) {
  for (const auto* link : {&membership.local, &membership.cross_namespace}) {
    if (!Is(*link, Relation::kLost)) continue;
    const bool is_named =
        !membership.local || Is(membership.local, Relation::kLeft) || link == &membership.local;
    return (is_named ? "it" : (*link)->name) + " " + (*link)->why_lost +
           ", and the cluster keeps its last defaults; create a fleet that selects the cluster, or "
           "set the values in the cluster's spec";
  }
  return of_defaults;
}

// The fleet of the cluster's namespace comes first. With one order, two clusters never wait for
// each other's turn.
void CheckTurns(const api::EtcdCluster& cluster, const FleetMembership& membership,
                plan::FleetFacts& facts) {
  for (const auto* link : {&membership.local, &membership.cross_namespace}) {
    if (!Is(*link, Relation::kSelected)) continue;
    const api::EtcdFleet& fleet = *(*link)->fleet;
    if (HasTurn(fleet, cluster)) continue;
    facts.holder = (*link)->name;
    facts.budget_exhausted = true;
    facts.max_updating = fleet.spec.max_updating;
    if (IsSkipped(fleet, cluster)) facts.why_no_turn = "skips this cluster";
    return;
  }
  // The rollout may have stopped at a bad default, and losing its fleet must not let it go on.
  const std::optional<FleetLink>& cross = membership.cross_namespace;
  if (!Is(cross, Relation::kLost) || !WaitsForTurn(cluster)) return;
  facts.holder = cross->name;
  facts.budget_exhausted = true;
  facts.why_no_turn = cross->why_lost + "; the update goes on when a fleet selects this namespace";
}

}  // namespace

Result<FleetCluster> InheritFromFleets(api::EtcdCluster cluster,
                                       const FleetMembership& membership) {
  const auto& [local, cross] = membership;
  if (!local && !cross) return FleetCluster{std::move(cluster), {}};
  // What remains of a deleted local fleet only fills the gaps.
  const bool is_reversed = Is(local, Relation::kLost) && Is(cross, Relation::kSelected);
  model::FleetLayers layers{DefaultsOf(local), DefaultsOf(cross)};
  if (is_reversed) std::swap(layers.upper, layers.lower);
  model::DefaultedCluster completed = TRY(model::ApplyFleetDefaults(cluster, MergeLayers(layers)));
  FleetCluster out{std::move(completed.cluster), {}};
  api::ClusterFleetStatus& part = out.fleet.part;
  const bool has_local = local && local->relation != Relation::kLeft;
  if (!has_local && !cross) {
    // The cluster keeps the defaults that its own spec cannot replace.
    if (completed.defaults.json.empty()) return out;
    part = {cluster.status.fleet.name, std::move(completed.defaults),
            "it no longer selects the cluster, which still needs status.fleet.defaults; set these "
            "values in the cluster's spec"};
    return out;
  }
  part = {has_local ? local->name : cross->name, std::move(completed.defaults),
          DescribeProblem(membership, std::move(completed.problem))};
  if (cross) {
    model::FleetLayers taken = SplitLayers(part.defaults, layers);
    if (is_reversed) std::swap(taken.upper, taken.lower);
    if (has_local) part.sources.push_back({local->name, std::move(taken.upper)});
    part.sources.push_back({cross->name, std::move(taken.lower)});
  }
  out.fleet.refuses_defaults = completed.refused;
  CheckTurns(out.cluster, membership, out.fleet);
  return out;
}

api::EtcdCluster WithoutHeldUpdate(FleetCluster read) {
  const api::ClusterStatus& seen = read.cluster.status;
  const bool is_unseen = seen.observed_generation != read.cluster.meta.generation ||
                         seen.fleet.defaults != read.fleet.part.defaults;
  // A cluster that is down may need the new spec to be recovered.
  const bool is_held = read.fleet.budget_exhausted &&
                       status::IsTrue(seen.conditions, "Available") &&
                       (is_unseen || seen.updated_replicas < seen.replicas);
  return is_held ? model::WithServedSpec(std::move(read.cluster)) : std::move(read.cluster);
}

Result<FleetCluster> ReadClusterOfFleet(kube::Reader& cached, api::EtcdCluster cluster) {
  const FleetMembership membership = TRY(FleetDirectory(cached).MembershipOf(cluster));
  return InheritFromFleets(std::move(cluster), membership);
}

Result<api::EtcdCluster> ReadCluster(kube::Reader& cached, const kube::Json& object) {
  api::EtcdCluster cluster = TRY(api::FromJson<api::EtcdCluster>(object));
  // With a copy in the status, backups go on while the cluster is stalled.
  if (cluster.status.history.json.empty()) TRY(model::ReadHistory(cluster));
  cluster = WithoutHeldUpdate(TRY(ReadClusterOfFleet(cached, std::move(cluster))));
  api::KeepReachedVersion(cluster);
  model::StopIfHandedOver(cluster);
  return cluster;
}

}  // namespace quorate::op::controllers
