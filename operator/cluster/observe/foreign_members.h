// ObserveForeignMembers: queries the members that the operator did not add.
//
// They are queried for two reasons. During a migration (spec.bootstrap.migrateFrom), the source
// cluster's members are part of the quorum, and only they know the member list until one of ours
// serves. And with spec.repair.foreignMembers Remove, their health determines whether one can be
// removed. Once the member list has only our members, no queries are sent.
//
// Thread: as for Observer.
#pragma once

#include <chrono>

#include "operator/cluster/observe/observer.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::observe {

// Whether spec.bootstrap.migrateFrom is set.
bool MovesIn(const plan::Desired& desired);

// Fills observed.outside, and also the member list if none of our members returned it. Errors are
// reported to the user through OutsideFacts::problem.
void ObserveForeignMembers(const plan::Desired& desired, const Connector& connect,
                           pki::CertificateStore& cert_store, std::chrono::milliseconds patience,
                           plan::Observed& observed);

}  // namespace quorate::op::observe
