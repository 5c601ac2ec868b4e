// Validate for EtcdRole and EtcdUser; see validate.h.
//
// Thread: pure functions.
#pragma once

#include <vector>

#include "operator/api/etcd_auth.h"
#include "operator/api/validate.h"

namespace quorate::op::api {

std::vector<Violation> Validate(const EtcdRole& role);
std::vector<Violation> Validate(const EtcdUser& user);

}  // namespace quorate::op::api
