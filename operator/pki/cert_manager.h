// CertManager: requests a cluster's certificates from cert-manager (tls.mode CertManager).
//
// There is one Certificate object for each Leaf. cert-manager issues and renews it, and stores it
// in a Secret with the same name. From there on it is handled as in mode Secrets. That Secret must
// also contain the issuer's CA (ca.crt), because members and clients verify each other. ACME
// issuers do not provide it.
//
// Thread: any; the functions are stateless.
// Source: cert-manager pkg/apis/certmanager/v1/types_certificate.go. renewBefore is left to
//   cert-manager, whose default is a third of the lifetime that the issuer actually grants.
#pragma once

#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"
#include "operator/pki/renewal.h"

namespace quorate::op::pki {

// Whether cert-manager signs this certificate, and not the operator.
bool IsRequested(const api::EtcdCluster& cluster, Leaf leaf);

// "<cluster>-issued-server", ...: the Certificate and its Secret.
std::string IssuedName(const std::string& cluster, Leaf leaf);

struct Issuance {
  std::string due;      // message: what RequestCertificates would do; "": nothing
  std::string problem;  // message: why it cannot; "": it can
};

// Checks whether all Certificate objects that the cluster needs exist and are up to date.
Result<Issuance> ObserveIssuance(kube::Client& kube, const api::EtcdCluster& cluster,
                                 const DesiredCerts& desired);
// Creates or updates the Certificate objects.
Status RequestCertificates(kube::Client& kube, const api::EtcdCluster& cluster,
                           const DesiredCerts& desired);
// Returns cert-manager's reason why the certificate has not been issued.
Result<std::string> WhyNotIssued(kube::Client& kube, const api::EtcdCluster& cluster, Leaf leaf);

}  // namespace quorate::op::pki
