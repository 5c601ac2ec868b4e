// FindFormerClients: who still speaks the way that is to end while TLS is switched on or off.
//
// Asked only while the members accept both, and everybody was told to speak the other way.
//
// Thread: any.
#pragma once

#include <vector>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::observe {

void FindFormerClients(const plan::Desired& desired, const pki::CertificateStore& cert_store,
                       const std::vector<pki::RunningMember>& members, plan::Time now,
                       plan::FormerClients& clients);

}  // namespace quorate::op::observe
