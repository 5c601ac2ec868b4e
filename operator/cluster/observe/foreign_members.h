// ObserveForeignMembers: asks the members that the operator did not add.
//
// Such members are asked for two reasons. While a cluster moves in from a running etcd
// (spec.bootstrap.migrateFrom), that one's members are part of the quorum, and before any member of
// ours serves they alone know the member list. And where spec.repair.foreignMembers is Remove,
// their health says whether one can be spared. Once the member list has only members of ours,
// nobody is asked any more.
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

// Fills observed.outside. If no member of ours has given the member list, it comes from there. What
// goes wrong is told in OutsideFacts::problem, for the user.
void ObserveForeignMembers(const plan::Desired& desired, const Connector& connect,
                           pki::CertificateStore& cert_store, std::chrono::milliseconds patience,
                           plan::Observed& observed);

}  // namespace quorate::op::observe
