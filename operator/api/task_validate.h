// Validate for EtcdTask; see validate.h.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "operator/api/etcd_task.h"
#include "operator/api/validate.h"

namespace quorate::op::api {

std::vector<Violation> Validate(const EtcdTask& task);

// The JSON names of the operations that are set, such as "restart". A valid task has exactly one.
std::vector<std::string> TaskTypeNames(const TaskSpec& spec);

}  // namespace quorate::op::api
