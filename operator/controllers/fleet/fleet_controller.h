// FleetController: checks the defaults of an EtcdFleet, gives its clusters their turn to restart
// or replace healthy members (plan/gate.h), and counts them.
//
// A cluster asks for its turn by its condition UpdateWaits with the reason WaitsForFleet, and has
// it while its name is in status.updating. It keeps the turn until it is Ready with the new spec.
// So a spec that one cluster fails with does not reach the others.
//
// Defaults with a mistake change no cluster: status.defaults keeps the newest ones without any.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_fleet.h"
#include "operator/controllers/access_object.h"
#include "operator/kube/client.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::fleet {

class FleetController : public runtime::Reconciler {
 public:
  FleetController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                  runtime::EventRecorder& events);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  Result<std::vector<api::EtcdCluster>> ClustersOf(const api::EtcdFleet& fleet);

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
};

// What the fleet's status is to say, apart from its conditions, and the condition Ready. `clusters`
// are those that belong to the fleet, as their objects are. Pure.
struct FleetReport {
  api::FleetStatus status;
  Readiness readiness;
};
FleetReport ReportOn(const api::EtcdFleet& fleet, const std::vector<api::EtcdCluster>& clusters);

}  // namespace quorate::op::controllers::fleet
