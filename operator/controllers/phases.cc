#include "controllers/phases.h"

#include <string>

#include "api/restore_record.h"
#include "status/conditions.h"

namespace quorate::controllers {

bool Serves(const api::EtcdCluster& cluster) {
  const api::Operation operation = cluster.status.plan.operation;
  const std::string id = api::RecordedClusterId(cluster);
  return !id.empty() && cluster.status.cluster_id == id &&
         status::IsTrue(cluster.status.conditions, "Available") &&
         operation != api::Operation::kBootstrap && operation != api::Operation::kRestore;
}

bool IsOver(const api::EtcdRestore& restore) {
  return restore.status.phase == api::ReturnPhase::kCompleted ||
         restore.status.phase == api::ReturnPhase::kFailed;
}

}  // namespace quorate::controllers
