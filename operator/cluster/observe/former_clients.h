// FindFormerClients: which clients still use the old protocol while TLS is switched on or off.
//
// The members are queried only while they accept both protocols, and clients have been told to use
// the new one.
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
