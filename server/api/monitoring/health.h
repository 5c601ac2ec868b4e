// Health: the HTTP pages /health, /livez and /readyz.
//
// /health fails when an alarm is raised, when there is no leader, and when a read fails. /livez
// checks only whether this member can read its own data, or is installing a snapshot. /readyz
// checks whether this member can serve clients: linearizable reads, no CORRUPT alarm, not a
// learner. A full store fails /health but not the other two, so that no probe kills a member that
// an administrator has to clean up.
//
// An unfit member fails the reads at once, with its reason.
//
// Source: etcd server/etcdserver/api/etcdhttp/health.go (bodies byte for byte).
#pragma once

#include <array>

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

struct HealthCheckName {
  const char* type;
  const char* name;
};
// The checks that Usage::checks counts, in the same order.
inline constexpr std::array<HealthCheckName, 5> kHealthChecks = {{{"livez", "serializable_read"},
                                                                  {"readyz", "data_corruption"},
                                                                  {"readyz", "serializable_read"},
                                                                  {"readyz", "linearizable_read"},
                                                                  {"readyz", "non_learner"}}};

void RegisterHealth(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
