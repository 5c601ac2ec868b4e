#include "operator/controllers/fleet/fleet_controller.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "foundation/base/json_text.h"
#include "foundation/io/clock.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/listing.h"
#include "operator/kube/api_error.h"
#include "operator/model/fleet_defaults.h"

namespace quorate::op::controllers::fleet {
namespace {

using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::size_t kNamesMax = 5;        // in a message
constexpr std::size_t kInheritedMax = 256;  // as in the CRD

bool Has(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

bool IsClusterReady(const api::EtcdCluster& cluster) {
  return status::IsTrue(cluster.status.conditions, "Ready");
}

// Whether the cluster is still restarting or replacing members, or is unhealthy afterwards. A
// cluster that is waiting for something else, such as its maintenance window, lets others update.
bool NeedsTurn(const api::EtcdCluster& cluster) {
  if (cluster.meta.deleted || cluster.spec.replicas == 0 || cluster.status.closed_revision)
    return false;
  if (!cluster.status.update.failed.empty()) return true;  // it was rolled back
  if (cluster.status.plan.operation != api::Operation::kNone) return true;
  if (std::ranges::any_of(cluster.status.update.tasks, &api::TaskAdmission::admitted)) return true;
  if (status::IsTrue(cluster.status.conditions, "UpdateWaits")) return WaitsForTurn(cluster);
  return !IsClusterReady(cluster) || cluster.status.updated_replicas < cluster.status.replicas;
}

// One of the fleet's clusters.
struct Member {
  const api::EtcdCluster* cluster = nullptr;
  std::string name;
  FleetMembership membership;
  bool is_skipped = false;
  bool waits_for_other_fleet = false;
};

std::vector<Member> MembersOf(const api::EtcdFleet& fleet,
                              const std::vector<api::EtcdCluster>& clusters,
                              const Memberships& memberships) {
  std::vector<Member> members;
  for (const api::EtcdCluster& cluster : clusters) {
    Member member{&cluster, NameInFleet(fleet, cluster), {}, IsSkipped(fleet, cluster)};
    if (const auto found = memberships.find(member.name); found != memberships.end()) {
      member.membership = found->second;
    } else {
      member.membership.local = {fleet.meta.name, FleetLink::Relation::kSelected,
                                 std::make_shared<const api::EtcdFleet>(fleet)};
    }
    const std::optional<FleetLink>& local = member.membership.local;
    const std::optional<FleetLink>& cross = member.membership.cross_namespace;
    member.waits_for_other_fleet = fleet.spec.namespace_selector
                                       ? local && local->fleet && !HasTurn(*local->fleet, cluster)
                                       : cross && cross->fleet && IsSkipped(*cross->fleet, cluster);
    members.push_back(std::move(member));
  }
  return members;
}

// A turn that ends goes to the next name, so clusters that change often cannot keep others waiting.
std::vector<std::string> NextTurns(const api::EtcdFleet& fleet,
                                   const std::vector<Member>& members) {
  std::vector<std::string> turns;
  std::size_t next = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Member& member = members[i];
    if (!Has(fleet.status.updating, member.name)) continue;
    const bool is_idle = member.waits_for_other_fleet && WaitsForTurn(*member.cluster) &&
                         IsClusterReady(*member.cluster);
    if (NeedsTurn(*member.cluster) && !member.is_skipped && !is_idle) {
      turns.push_back(member.name);
    } else {
      next = i + 1;
    }
  }
  const auto most = static_cast<std::size_t>(std::max(fleet.spec.max_updating, 0));
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Member& member = members[(next + i) % members.size()];
    const bool is_due = WaitsForTurn(*member.cluster) && !member.cluster->meta.deleted &&
                        !member.is_skipped && !member.waits_for_other_fleet;
    if (turns.size() < most && is_due && !Has(turns, member.name)) turns.push_back(member.name);
  }
  std::ranges::sort(turns);
  return turns;
}

bool HasAppliedDefaults(const api::EtcdFleet& fleet, const api::RawObject& defaults,
                        const Member& member) {
  FleetMembership membership = member.membership;
  std::optional<FleetLink>& link =
      fleet.spec.namespace_selector ? membership.cross_namespace : membership.local;
  if (link && link->relation == FleetLink::Relation::kSelected) link->defaults = defaults;
  const api::ClusterFleetStatus& applied = member.cluster->status.fleet;
  const auto due = InheritFromFleets(*member.cluster, membership);
  return due.ok() && !due->fleet.refuses_defaults && due->fleet.part.name == applied.name &&
         due->fleet.part.defaults == applied.defaults;
}

// Counts the fields down to the second level, such as storage.size.
void CountInherited(const Member& member, api::FleetStatus& status) {
  const std::vector<api::FleetSource>& sources = member.cluster->status.fleet.sources;
  const std::optional<FleetLink>& link = member.membership.cross_namespace;
  if (sources.empty() || !link || sources.back().name != link->name) return;
  const kube::Json defaults = ParseJson(sources.back().defaults.json);
  if (!defaults.is_object()) return;
  const auto count = [&](const std::string& field) {
    if (status.inherited.size() < kInheritedMax || status.inherited.contains(field))
      ++status.inherited[field];
  };
  for (const auto& [field, value] : defaults.items()) {
    if (!value.is_object()) {
      count(field);
      continue;
    }
    for (const auto& inner : value.items()) count(field + "." + inner.key());
  }
}

bool IsBroken(const api::EtcdCluster& cluster) {
  return !cluster.status.update.failed.empty() ||
         status::IsTrue(cluster.status.conditions, "Stalled") ||
         status::IsTrue(cluster.status.conditions, "QuorumLost");
}

// "a, b and 7 more"
std::string NamesOf(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kNamesMax); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() <= kNamesMax) return text;
  return text + " and " + std::to_string(names.size() - kNamesMax) + " more";
}

std::string DescribeRollout(const api::EtcdFleet& fleet, const api::FleetStatus& status,
                            const std::vector<Member>& members) {
  std::string text =
      "updating: " + NamesOf(status.updating) + "; waiting: " + std::to_string(status.waiting);
  const auto broken = std::ranges::find_if(members, [&](const Member& member) {
    return Has(status.updating, member.name) && IsBroken(*member.cluster);
  });
  if (broken == members.end()) return text;
  std::string skipped;
  for (const Member& member : members) {
    if (member.is_skipped) skipped += member.name + ",";
  }
  return text + "; the rollout has stopped at " + broken->name +
         ". If spec.defaults broke it, correct them, or the next cluster breaks too. If the cause "
         "is in that cluster, go on without it: kubectl -n " +
         fleet.meta.namespace_name + " annotate --overwrite etcdfleet " + fleet.meta.name + " " +
         std::string(kAnnotationSkip) + "=" + skipped + broken->name;
}

Readiness ReadinessOf(const api::EtcdFleet& fleet, const api::FleetStatus& status,
                      const std::vector<Member>& members) {
  if (!status.updating.empty()) return {false, "Updating", DescribeRollout(fleet, status, members)};
  const auto names_if = [&](const auto& holds) {
    std::vector<std::string> names;
    for (const Member& member : members) {
      if (!member.is_skipped && holds(member)) names.push_back(member.name);
    }
    return NamesOf(names);
  };
  if (status.waiting > 0) {
    const std::string held = names_if([](const Member& member) {
      return member.waits_for_other_fleet && WaitsForTurn(*member.cluster);
    });
    return {false, "UpdatesHeld",
            "clusters waiting for an update: " + std::to_string(status.waiting) +
                (held.empty() || fleet.spec.max_updating == 0 ? "; raise spec.maxUpdating"
                                                              : "; another fleet holds " + held)};
  }
  const std::string unready =
      names_if([](const Member& member) { return !IsClusterReady(*member.cluster); });
  if (!unready.empty()) {
    return {false, "ClustersNotReady",
            "not Ready: " + unready + "; see kubectl get etcdclusters" +
                (fleet.spec.namespace_selector ? " -A" : "")};
  }
  const std::string behind = names_if(
      [&](const Member& member) { return !HasAppliedDefaults(fleet, status.defaults, member); });
  if (!behind.empty())
    return {false, "DefaultsNotTaken", "the current defaults are not applied yet to: " + behind};
  const auto skipped = std::ranges::count(members, true, &Member::is_skipped);
  return {true, "AllClustersReady",
          "all clusters are Ready with the current defaults" +
              (skipped == 0 ? ""
                            : ", except for " + std::to_string(skipped) + " in the annotation " +
                                  std::string(kAnnotationSkip))};
}

std::string DescribeUnknownSkips(const api::EtcdFleet& fleet, const std::vector<Member>& members) {
  std::vector<std::string> unknown = ListSkipped(fleet);
  std::erase_if(unknown, [&](const std::string& name) {
    return std::ranges::count(members, name, &Member::name) > 0;
  });
  if (unknown.empty()) return "";
  return std::string(kAnnotationSkip) +
         " names clusters that are not in this fleet: " + NamesOf(unknown) +
         (fleet.spec.namespace_selector ? " (write NAMESPACE/NAME); " : "; ");
}

// It keeps its valid defaults and its turns, and selects nothing.
FleetReport Refuse(const api::EtcdFleet& fleet, Readiness readiness) {
  FleetReport report{{}, std::move(readiness)};
  report.status.defaults = fleet.status.defaults;
  report.status.updating = fleet.status.updating;
  return report;
}

}  // namespace

FleetReport ReportOn(const api::EtcdFleet& fleet, const std::vector<api::EtcdCluster>& clusters,
                     const Memberships& memberships) {
  FleetReport report;
  api::FleetStatus& status = report.status;
  std::string error;
  if (fleet.spec.defaults == fleet.status.defaults) {
    status.defaults = fleet.spec.defaults;
  } else {
    error = api::Describe(model::Validate(fleet));
    status.defaults = error.empty() ? fleet.spec.defaults : fleet.status.defaults;
  }
  const std::vector<Member> members = MembersOf(fleet, clusters, memberships);
  status.updating = NextTurns(fleet, members);
  std::set<std::string> namespaces;
  for (const Member& member : members) {
    const api::EtcdCluster& cluster = *member.cluster;
    ++status.clusters;
    const std::string& phase = cluster.status.phase;
    ++status.phases[phase.empty() ? "Pending" : phase];
    const std::string& version = cluster.status.current_version;
    if (!version.empty()) ++status.versions[version];
    if (IsClusterReady(cluster)) ++status.ready_clusters;
    if (WaitsForTurn(cluster) && !member.is_skipped && !Has(status.updating, member.name))
      ++status.waiting;
    if (!fleet.spec.namespace_selector) continue;
    namespaces.insert(cluster.meta.namespace_name);
    CountInherited(member, status);
  }
  status.namespaces = static_cast<std::int32_t>(namespaces.size());
  report.readiness = ReadinessOf(fleet, status, members);
  report.readiness.message.insert(0, DescribeUnknownSkips(fleet, members));
  if (!error.empty()) {
    report.readiness = {false, "InvalidDefaults",
                        error + "; the clusters keep their current defaults"};
  }
  return report;
}

Result<Requeue> FleetController::Reconcile(const kube::ObjectRef& ref) {
  // Bypass the cache: the status records which clusters may update, and a stale one would admit too
  // many.
  const auto read = TRY(context_.Read<api::EtcdFleet>(context_.live, resources::kEtcdFleets, ref));
  if (!read || read->meta.deleted) return Requeue{};
  FleetReport report = TRY(Survey(*read));
  api::EtcdFleet after = *read;
  after.status = std::move(report.status);
  after.status.conditions = read->status.conditions;
  TRY(WriteReadiness(context_, resources::kEtcdFleets, *read, std::move(after), report.readiness));
  return Requeue{};
}

Result<FleetReport> FleetController::Survey(const api::EtcdFleet& fleet) {
  kube::Reader& cached = context_.cached;
  const bool crosses = fleet.spec.namespace_selector.has_value();
  if (crosses && fleet.meta.namespace_name != cached.own_namespace()) {
    return Refuse(fleet, {false, "NotInOperatorNamespace",
                          "the fleet selects nothing, because spec.namespaceSelector is allowed "
                          "only in the operator's own namespace; remove that field"});
  }
  const auto own = crosses ? cached.Get(resources::kNamespaces, {"", fleet.meta.namespace_name})
                           : Result<kube::Json>(kube::Json());
  if (!own.ok() && kube::IsForbidden(own.error())) {
    return Refuse(fleet, {false, "NamespacesForbidden",
                          "the fleet selects nothing, because the operator may not read "
                          "Namespaces; let it list and watch them, as its chart does"});
  }
  FleetDirectory directory(cached);
  TRY(directory.Update(fleet));
  std::vector<api::EtcdCluster> clusters;
  Memberships memberships;
  for (api::EtcdCluster& cluster : TRY(ListObjects<api::EtcdCluster>(
           cached, resources::kEtcdClusters, crosses ? "" : fleet.meta.namespace_name))) {
    FleetMembership membership = TRY(directory.MembershipOf(cluster));
    const std::optional<FleetLink>& link = crosses ? membership.cross_namespace : membership.local;
    if (!link || !link->fleet || link->fleet->meta.name != fleet.meta.name) continue;
    memberships[NameInFleet(fleet, cluster)] = std::move(membership);
    clusters.push_back(std::move(cluster));
  }
  std::ranges::sort(clusters, {}, [](const api::EtcdCluster& one) {
    return std::tie(one.meta.namespace_name, one.meta.name);
  });
  return ReportOn(fleet, clusters, memberships);
}

}  // namespace quorate::op::controllers::fleet
