// PlanRenewal, Renew: decide which certificates of a CertBundle are due, and issue them.
//
// A certificate is reissued after two thirds of its lifetime, or when its names change. A CA is
// rotated in three phases. A client that reloads the Secret within each phase is not disrupted:
//
//   1. both the old and the new CA are trusted
//   2. all certificates are reissued by the new CA
//   3. the old CA is no longer trusted
//
// Each phase lasts at least tls.caOverlap, so that applications can reload the Secret. Every phase,
// including the last, also waits until all members have reloaded it. A certificate that is missing
// or would expire in the meantime is issued without waiting.
//
// Each CA has a unique subject, and each certificate has the key identifier of its CA. Release
// 0.2.0 had neither; a new CA of that release that shadows the old one in OpenSSL is replaced.
//
// If an issuer supplies only the server certificate, applications trust its CA and the operator's,
// and members only the operator's. A running cluster gets there through the same three phases.
//
// There is no state besides the CertBundle: the phase follows from which CA signed what and which
// CAs are trusted. So the same rules apply to supplied certificates (mode Secrets) and to damaged
// Secrets.
//
// Thread: pure, except that keys are random.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/pki/cert_bundle.h"

namespace quorate::op::pki {

// What the CertBundle should contain.
struct DesiredCerts {
  api::TlsSpec spec;
  std::string cluster;                    // its name
  std::vector<std::string> server_hosts;  // names that clients dial
  std::vector<std::string> peer_hosts;    // names that members dial
  std::string endpoints;
  // False while the client Service is missing, whose addresses are among the server's hosts.
  bool knows_all_hosts = true;
  bool authenticates = false;  // spec.auth.enabled
  // In modes Secrets and CertManager: the contents of the source Secrets.
  std::optional<CertBundle> supplied_certs;
  bool supplies_only_server = false;  // the operator signs the other certificates
  // Whether applications use or have used TLS. Until then they get no certificate or endpoints.
  bool publishes_connection = true;
  // TLS is being disabled. Supplied certificates stay in use unchanged until then.
  bool disabling_tls = false;
  // The first member that has not loaded the current ca.crt or its current certificate; "": none.
  std::string late;

  bool IsSupplied(Leaf leaf) const {
    return supplied_certs && (!supplies_only_server || leaf == Leaf::kServer);
  }
  bool NeedsOwnCa() const { return !IsSupplied(Leaf::kOperator); }
};

enum class RenewalStep : std::uint8_t {
  kNothing,
  kRemoveShadowingCas,  // CAs that OpenSSL would mistake for the one in use
  kMakeAuthority,
  kTrust,           // add the current CA to the trusted ones
  kDistrustIssuer,  // for members, if nothing that they verify depends on it
  kIssue,           // certificates
  kRemoveOldCas,
  kPublishEndpoints,  // in the connection Secret
  kRecordTimes,       // restore the lost timestamps of the current phase
  kRecordGeneration,  // record a lowered caGeneration, so that the next raise rotates the CA
};

struct RenewalPlan {
  RenewalStep work = RenewalStep::kNothing;
  std::string why;                   // message; set if there is work
  std::string waiting;               // message: what the next phase waits for; "": nothing
  std::optional<int> phases_done{};  // of three; nullopt: no CA rotation is in progress
};

RenewalPlan PlanRenewal(const CertBundle& certs, const DesiredCerts& desired, api::Time now);
// Does everything that is due.
Result<CertBundle> Renew(CertBundle certs, const DesiredCerts& desired, api::Time now);

// A new key and certificate, signed by the CA. Only the operator's certificate has a common name,
// because etcd treats it as a user name.
Result<tls::PemPair> IssueLeaf(Leaf leaf, const std::vector<std::string>& hosts,
                               const tls::PemPair& authority, api::Duration life, api::Time now);

// Returns when the certificates in use expire, and when the first CA in their chains does,
// regardless of who issued them. An operator-issued CA that is no longer in use is ignored.
api::CertificatesStatus DatesOf(const CertBundle& certs);

}  // namespace quorate::op::pki
