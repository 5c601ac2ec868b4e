// FleetController: validates the defaults of an EtcdFleet, limits how many of its clusters restart
// or replace healthy members at a time (operator/cluster/plan/gate.h), and counts the clusters.
//
// A cluster requests a turn through its UpdateWaits condition with the reason WaitsForFleet, and
// has the turn while its name is in status.updating. It keeps the turn until it is Ready with the
// new spec, so a spec that breaks one cluster does not reach the others.
//
// A cross-namespace fleet gives a turn only to a cluster that has the turn of its local fleet.
//
// Invalid defaults change no cluster: status.defaults keeps the newest valid ones.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_fleet.h"
#include "operator/controllers/access_object.h"
#include "operator/controllers/context.h"
#include "operator/controllers/fleet_directory.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::fleet {

// The fleet's status without its conditions, and its Ready condition.
struct FleetReport {
  api::FleetStatus status;
  Readiness readiness;
};

// By NameInFleet. A cluster without an entry belongs to this fleet alone.
using Memberships = std::map<std::string, FleetMembership>;

// `clusters` are the fleet's clusters as stored, without the defaults applied, in the order in
// which they get their turns. Pure.
FleetReport ReportOn(const api::EtcdFleet& fleet, const std::vector<api::EtcdCluster>& clusters,
                     const Memberships& memberships = {});

class FleetController : public runtime::Reconciler {
 public:
  explicit FleetController(const Context& context) : context_(context) {}

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  Result<FleetReport> Survey(const api::EtcdFleet& fleet);

  const Context context_;
};

}  // namespace quorate::op::controllers::fleet
