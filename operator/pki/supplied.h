// SuppliedCertificates: reads and verifies the certificates of tls.mode Secrets and CertManager.
//
// Members get a supplied certificate only if it has no defect that the one in use does not have. So
// a bad renewal never breaks a cluster, and a cluster that works despite a defect still gets its
// renewals. A cluster that does not serve TLS yet gets only certificates without defects.
//
// Thread: any.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"
#include "operator/pki/cert_bundle.h"

namespace quorate::op::pki {

struct SuppliedCertificates {
  CertBundle certs;                                 // only the leaves and trusted CAs are set
  std::array<std::string, kLeaves.size()> secrets;  // the name of each leaf's Secret
};

// nullopt: the operator issues the certificates itself.
// Errors: kFailedPrecondition if a Secret is missing or incomplete; the message says what to do.
Result<std::optional<SuppliedCertificates>> ReadSupplied(kube::Reader& reader,
                                                         const api::EtcdCluster& cluster);
// The certificate and key of a Secret that also has a ca.crt. Errors: the same.
Result<tls::PemPair> ReadSuppliedPair(const kube::Json& secret);

struct VerifiedCertificates {
  std::optional<CertBundle> usable;  // what the members should get; nullopt: nothing is good enough
  std::string defect;                // message naming the Secret and defect; "": none
};

// Pure.
VerifiedCertificates VerifySupplied(const api::EtcdCluster& cluster,
                                    const SuppliedCertificates& supplied, const CertBundle& in_use,
                                    api::Time now);

}  // namespace quorate::op::pki
