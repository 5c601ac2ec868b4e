// CertManager: asks cert-manager for the certificates of a cluster (tls.mode CertManager).
//
// There is one Certificate object for each pki::Leaf. cert-manager signs and renews it, and keeps
// it in a Secret of the same name. From there on everything is as with mode Secrets. The issuer's
// CA must be in that Secret too (ca.crt), because members and clients have to check each other;
// ACME issuers give none.
//
// Thread: any; the functions keep nothing.
// Source: cert-manager pkg/apis/certmanager/v1/types_certificate.go. renewBefore is left to
// cert-manager, whose default is a third of the life that the issuer really gives.
#pragma once

#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"
#include "operator/pki/renewal.h"

namespace quorate::op::pki {

// "<cluster>-issued-server", ...: the Certificate and its Secret.
std::string IssuedName(const std::string& cluster, Leaf leaf);

struct Issuance {
  std::string due;      // sentence: what RequestCertificates would do; "": nothing
  std::string problem;  // sentence: why it cannot; "": it can
};

// Looks whether cert-manager was asked for all that the cluster needs.
Result<Issuance> ObserveIssuance(kube::Client& kube, const api::EtcdCluster& cluster,
                                 const DesiredCerts& desired);
// Creates and corrects the Certificate objects.
Status RequestCertificates(kube::Client& kube, const api::EtcdCluster& cluster,
                           const DesiredCerts& desired);
// Why the certificate is not there, in cert-manager's words.
Result<std::string> WhyNotIssued(kube::Client& kube, const api::EtcdCluster& cluster, Leaf leaf);

}  // namespace quorate::op::pki
