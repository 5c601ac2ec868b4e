// ClientCa: the CA of spec.tls.clientCA, with which an application signs its own certificates.
//
// Members trust it on the client port only. Its extended key usage is clientAuth, so nobody who has
// it in a bundle accepts a server certificate from it.
//
// After two thirds of its lifetime a successor is created and trusted. After five sixths the
// successor is handed out. The old CA stays trusted until it expires.
//
// Thread: pure, except that keys are random.
#pragma once

#include <string>

#include "foundation/tls/certificate.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::pki {

struct ClientCa {
  tls::PemPair current;  // empty: there is none
  tls::PemPair next;
  std::string previous;  // only its certificate

  std::string trusted() const { return current.certificate + next.certificate + previous; }
};

// Returns a message, or "" if nothing is due.
std::string WhyClientCaIsDue(const ClientCa& ca, api::Time now);
Result<ClientCa> RenewClientCa(ClientCa ca, const api::EtcdCluster& cluster, api::Time now);

}  // namespace quorate::op::pki
