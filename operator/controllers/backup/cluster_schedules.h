// ListSchedulesOf: the EtcdBackupSchedules that back up a cluster, by its name or by its labels.
//
// Thread: any.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "operator/backup_plan/scheduled_runs.h"
#include "operator/controllers/listing.h"

namespace quorate::op::controllers::backup {

inline Result<std::vector<api::EtcdBackupSchedule>> ListSchedulesOf(
    kube::Reader& cached, const api::EtcdCluster& cluster) {
  std::vector<api::EtcdBackupSchedule> schedules;
  // A schedule with a selector names no cluster.
  for (const std::string& name : {cluster.meta.name, std::string()}) {
    for (api::EtcdBackupSchedule& schedule : TRY(ListOfCluster<api::EtcdBackupSchedule>(
             cached, kube::resources::kEtcdBackupSchedules, cluster.meta.namespace_name, name))) {
      if (backup_plan::Selects(schedule.spec, cluster)) schedules.push_back(std::move(schedule));
    }
  }
  return schedules;
}

}  // namespace quorate::op::controllers::backup
