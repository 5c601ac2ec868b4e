#include "operator/controllers/phases.h"

#include <string>

#include "operator/cluster/status/conditions.h"
#include "operator/model/origin.h"
#include "operator/model/restore_record.h"

namespace quorate::op::controllers {

bool IsServing(const api::EtcdCluster& cluster) {
  const api::Operation operation = cluster.status.plan.operation;
  const std::string id = model::RecordedClusterId(cluster);
  return !id.empty() && cluster.status.cluster_id == id &&
         status::IsTrue(cluster.status.conditions, "Available") &&
         operation != api::Operation::kBootstrap && operation != api::Operation::kRestore &&
         !model::HoldsClients(model::HistoryOf(cluster));
}

bool IsFinished(const api::EtcdRestore& restore) {
  return restore.status.phase == api::RestorePhase::kCompleted ||
         restore.status.phase == api::RestorePhase::kFailed;
}

}  // namespace quorate::op::controllers
