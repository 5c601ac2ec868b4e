// ListDisruptiveTasks, HoldOf, IsAdmitted: how EtcdTasks pass the disruption gate (plan/gate.h).
//
// The cluster's controller lists the tasks that want to restart or replace a healthy member, the
// planner answers in status.update.tasks, and a task disrupts a member only while it is admitted
// there.
//
// Thread: any.
#pragma once

#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_task.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::task {

// Returns their names, oldest first.
Result<std::vector<std::string>> ListDisruptiveTasks(kube::Reader& cached,
                                                     const api::EtcdCluster& cluster);

// Returns what the gate makes the task wait for; "" if nothing, or the gate has not answered yet.
std::string HoldOf(const api::EtcdTask& task, const api::EtcdCluster& cluster);

// Whether the task may take its next step. Replacing an unhealthy member is a repair, which is
// always allowed.
bool IsAdmitted(const api::EtcdTask& task, const api::EtcdCluster& cluster);

}  // namespace quorate::op::controllers::task
