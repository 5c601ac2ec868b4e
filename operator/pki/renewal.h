// PlanRenewal, Carry: decide what is due in a wallet, and do it.
//
// A certificate is made again when two thirds of its life are over, or when its names change. A CA
// is replaced in three passes. Who reads the Secret again within a pass notices nothing:
//
//   1. everybody trusts both the old CA and the new one
//   2. the new one signs all certificates anew
//   3. nobody trusts the old one any more
//
// Each pass takes at least tls.caOverlap, so that applications can read the Secret again. A pass
// also waits until every member has read it, and so does the end of the last one. A certificate
// that is missing or would expire meanwhile does not wait.
//
// Each CA has a subject of its own, and each certificate has the key identifier of its CA. Release
// 0.2.0 had neither; a new CA of that release that hides the old one from OpenSSL is replaced.
//
// The state is the wallet itself: the passes follow from who signed what and who is trusted. So the
// same rules hold for certificates that come from elsewhere (mode Secrets), and for a wallet that
// somebody has damaged.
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

// What the wallet should hold.
struct DesiredCerts {
  api::TlsSpec spec;
  std::string cluster;                    // its name
  std::vector<std::string> server_hosts;  // under which clients reach the members
  std::vector<std::string> peer_hosts;    // under which members reach each other
  std::string endpoints;
  // False while the client Service is missing, whose addresses are among the server's hosts.
  bool knows_all_hosts = true;
  bool authenticates = false;  // spec.auth.enabled
  // With modes Secrets and CertManager: what the Secrets hold that the certificates come from.
  std::optional<CertBundle> supplied_certs;
  // Whether applications use TLS, or did. Before that they get no certificate and no address.
  bool publishes_connection = true;
  // TLS is being switched off. Certificates that came from elsewhere serve to the end as they are.
  bool disabling_tls = false;
  // The first member that still has to read the present ca.crt or its present certificate; "":
  // none.
  std::string late;
};

enum class RenewalStep : std::uint8_t {
  kNothing,
  kRemoveShadowingCas,  // CAs that OpenSSL would mistake for the one in use
  kMakeAuthority,
  kTrust,             // the present CA too
  kIssue,             // certificates
  kRemoveOldCas,      // former CAs
  kPublishEndpoints,  // applications of the endpoints
  kRecordTimes,       // of the current pass, which were lost
  kRecordGeneration,  // that was lowered, so that the next raise rotates the CA
};

struct RenewalPlan {
  RenewalStep work = RenewalStep::kNothing;
  std::string why;                   // sentence, with any work
  std::string waiting;               // sentence: what the next pass waits for; "": nothing
  std::optional<int> phases_done{};  // of the three passes; nullopt: no CA is being replaced
};

RenewalPlan PlanRenewal(const CertBundle& certs, const DesiredCerts& desired, api::Time now);
// Does everything that is due.
Result<CertBundle> Renew(CertBundle certs, const DesiredCerts& desired, api::Time now);

// A new key and certificate, signed by the CA. Only the operator's certificate has a common name,
// because etcd takes that for the name of a user.
Result<tls::PemPair> IssueLeaf(Leaf leaf, const std::vector<std::string>& hosts,
                               const tls::PemPair& authority, api::Duration life, api::Time now);

// When the certificates in use expire, and when the first of the CAs does that vouch for them. It
// does not matter who made them. A CA of the operator that nobody uses any more is left out.
api::CertificatesStatus DatesOf(const CertBundle& certs);

}  // namespace quorate::op::pki
