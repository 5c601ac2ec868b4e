// FindTlsProblem: whether failed TLS handshakes hide from the operator that there is a quorum.
//
// A member that fails the handshake runs, and probably serves its peers and other clients.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::observe {

// The value for Observed::tls_problem, once the members were asked.
std::string FindTlsProblem(const plan::Desired& desired, const plan::Observed& observed,
                           plan::Time now);

}  // namespace quorate::op::observe
