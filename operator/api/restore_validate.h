// Validate for EtcdRestore; see validate.h.
//
// Thread: pure functions.
#pragma once

#include <vector>

#include "operator/api/etcd_restore.h"
#include "operator/api/validate.h"

namespace quorate::op::api {

std::vector<Violation> Validate(const EtcdRestore& restore);

}  // namespace quorate::op::api
