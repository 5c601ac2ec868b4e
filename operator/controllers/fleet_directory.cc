#include "operator/controllers/fleet_directory.h"

#include <algorithm>
#include <utility>

#include "foundation/base/strings.h"
#include "operator/cluster/plan/gate.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/listing.h"
#include "operator/kube/api_error.h"
#include "operator/model/fleet_defaults.h"

namespace quorate::op::controllers {
namespace {

// A fleet that its controller has not seen yet has no validated defaults.
FleetLink Selected(std::string name, const std::shared_ptr<const api::EtcdFleet>& fleet) {
  return {std::move(name), FleetLink::Relation::kSelected, fleet,
          fleet->status.observed_generation < 0 ? fleet->spec.defaults : fleet->status.defaults};
}

// What the cluster's status says that it has from the fleet of one kind; nullopt: it had none.
std::optional<api::FleetSource> FindRecordedSource(const api::EtcdCluster& cluster,
                                                   bool cross_namespace) {
  const api::ClusterFleetStatus& recorded = cluster.status.fleet;
  const std::vector<api::FleetSource> only = {{recorded.name, recorded.defaults}};
  for (const api::FleetSource& source : recorded.sources.empty() ? only : recorded.sources) {
    if (!source.name.empty() && (source.name.find('/') != std::string::npos) == cross_namespace)
      return source;
  }
  return std::nullopt;
}

FleetLink Lost(const api::FleetSource& source, std::string why) {
  return {source.name, FleetLink::Relation::kLost, nullptr,
          model::DefaultsOfDeletedFleet(source.defaults), std::move(why)};
}

}  // namespace

Result<FleetDirectory::Fleets*> FleetDirectory::FleetsIn(const std::string& ns) {
  if (const auto known = fleets_.find(ns); known != fleets_.end()) return &known->second;
  auto listed = ListObjects<api::EtcdFleet>(cached_, kube::resources::kEtcdFleets, ns);
  // The operator may be newer than its CRDs. In that case there are no fleets.
  if (!listed.ok() && !kube::IsNotFound(listed.error())) return std::move(listed).error();
  Fleets& fleets = fleets_[ns];
  if (!listed.ok()) return &fleets;
  for (api::EtcdFleet& fleet : *listed) {
    const std::string name = fleet.meta.name;
    fleets[name] = std::make_shared<const api::EtcdFleet>(std::move(fleet));
  }
  return &fleets;
}

Status FleetDirectory::Update(const api::EtcdFleet& fleet) {
  Fleets* const fleets = TRY(FleetsIn(fleet.meta.namespace_name));
  (*fleets)[fleet.meta.name] = std::make_shared<const api::EtcdFleet>(fleet);
  return {};
}

Result<std::optional<FleetLink>> FleetDirectory::FindLocal(const api::EtcdCluster& cluster) {
  const Fleets* const fleets = TRY(FleetsIn(cluster.meta.namespace_name));
  for (const auto& [name, fleet] : *fleets) {
    if (!fleet->spec.namespace_selector && model::Selects(fleet->spec.selector, cluster))
      return std::optional(Selected(name, fleet));
  }
  const auto before = FindRecordedSource(cluster, /*cross_namespace=*/false);
  if (!before) return std::optional<FleetLink>();
  const auto same = fleets->find(before->name);
  if (same == fleets->end()) {
    const bool is_superseded =
        before->defaults.json.empty() && !cluster.status.fleet.sources.empty();
    return is_superseded ? std::nullopt : std::optional(Lost(*before, "no longer exists"));
  }
  if (same->second->spec.namespace_selector &&
      cluster.meta.namespace_name != cached_.own_namespace())
    return std::optional(Lost(*before, "is refused because of its namespaceSelector"));
  return std::optional(FleetLink{before->name, FleetLink::Relation::kLeft});
}

Result<std::optional<FleetLink>> FleetDirectory::FindCrossNamespace(
    const api::EtcdCluster& cluster) {
  const std::string own(cached_.own_namespace());
  const auto before = FindRecordedSource(cluster, /*cross_namespace=*/true);
  // One edit of a selector can drop hundreds of clusters, so they keep what they have.
  const auto lost = [&](const char* why) {
    const bool matters = before && (!before->defaults.json.empty() || WaitsForTurn(cluster));
    return matters ? std::optional(Lost(*before, why)) : std::nullopt;
  };
  const char* const why_not_found = before && !before->name.starts_with(own + "/")
                                        ? "is not in the namespace of this operator"
                                        : "no longer exists";
  if (own.empty()) return lost(why_not_found);
  bool still_exists = false;
  std::optional<api::Labels> labels;
  for (const auto& [name, fleet] : *TRY(FleetsIn(own))) {
    const std::string full_name = kube::ToString({own, name});
    still_exists |= before && before->name == full_name;
    if (!fleet->spec.namespace_selector) continue;
    if (!labels) {
      // A namespace that is not cached yet is an error, or its cluster would form without defaults.
      const auto ns = cached_.Get(kube::resources::kNamespaces, {"", cluster.meta.namespace_name});
      if (!ns.ok() && kube::IsForbidden(ns.error())) return lost("may not read Namespaces");
      if (!ns.ok()) return Error{Code::kUnavailable, ns.error().message};
      labels = kube::TextMap(*ns, "/metadata/labels");
    }
    if (model::Selects(*fleet->spec.namespace_selector, *labels) &&
        model::Selects(fleet->spec.selector, cluster))
      return std::optional(Selected(full_name, fleet));
  }
  return lost(still_exists ? "no longer selects the cluster" : why_not_found);
}

Result<FleetMembership> FleetDirectory::MembershipOf(const api::EtcdCluster& cluster) {
  FleetMembership membership;
  membership.local = TRY(FindLocal(cluster));
  membership.cross_namespace = TRY(FindCrossNamespace(cluster));
  return membership;
}

std::string NameInFleet(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster) {
  if (!fleet.spec.namespace_selector) return cluster.meta.name;
  return kube::ToString({cluster.meta.namespace_name, cluster.meta.name});
}

std::vector<std::string> ListSkipped(const api::EtcdFleet& fleet) {
  const auto skip = fleet.meta.annotations.find(std::string(kAnnotationSkip));
  if (skip == fleet.meta.annotations.end()) return {};
  const std::string own = fleet.meta.namespace_name + "/";
  std::vector<std::string> names;
  for (const std::string& entry : strings::Split(skip->second, ',')) {
    std::string_view name = strings::Trim(entry, " \t\r\n");
    if (!fleet.spec.namespace_selector && name.starts_with(own)) name.remove_prefix(own.size());
    if (!name.empty()) names.emplace_back(name);
  }
  return names;
}

bool IsSkipped(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster) {
  return std::ranges::count(ListSkipped(fleet), NameInFleet(fleet, cluster)) > 0;
}

bool WaitsForTurn(const api::EtcdCluster& cluster) {
  const api::Condition* waits = status::FindCondition(cluster.status.conditions, "UpdateWaits");
  return waits != nullptr && waits->status == api::ConditionStatus::kTrue &&
         waits->reason == plan::kHeldByFleet;
}

bool HasTurn(const api::EtcdFleet& fleet, const api::EtcdCluster& cluster) {
  return fleet.spec.max_updating > 0 &&
         std::ranges::count(fleet.status.updating, NameInFleet(fleet, cluster)) > 0;
}

}  // namespace quorate::op::controllers
