// ReadQuotas: asks a member which quotas it enforces, and how full they are.
//
// Thread: any.
#pragma once

#include <optional>

#include "foundation/etcdclient/client.h"
#include "operator/cluster/plan/space_facts.h"

namespace quorate::op::observe {

// nullopt: it did not respond.
std::optional<plan::QuotaFacts> ReadQuotas(etcdclient::Client& client,
                                           const etcdclient::CallOptions& options);

}  // namespace quorate::op::observe
