// FindTlsProblem: whether failed TLS handshakes may be hiding a quorum from the operator.
//
// A member that fails the handshake is running, and probably serves its peers and other clients.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::observe {

// The value for Observed::tls_problem, after the members were queried.
std::string FindTlsProblem(const plan::Desired& desired, const plan::Observed& observed,
                           plan::Time now);

}  // namespace quorate::op::observe
