// Chains: which CA of a bundle has signed which certificate, and how old a certificate is.
//
// All strings are PEM. An invalid one is treated as empty.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "foundation/tls/certificate.h"
#include "operator/pki/cert_bundle.h"

namespace quorate::op::pki {

std::vector<tls::CertificateFacts> FactsOf(const std::string& pem);
// Whether the first certificate of `pem` is in the bundle.
bool IsInBundle(const std::string& pem, const std::string& bundle);
bool HasSigned(const std::string& authority, const std::string& certificate);

// Returns the elapsed part of the certificate's lifetime in sixths, counted from when it was
// issued.
int SixthsElapsed(const tls::CertificateDates& dates, std::chrono::hours backdated, api::Time now);
inline constexpr int kRenewAfter = 4;
inline constexpr int kUrgentAfter = 5;
inline constexpr int kExpired = 6;

// The CAs between a certificate in use and its root. ca.crt can contain others too, such as a new
// CA that has signed nothing yet, or a corporate bundle.
std::vector<std::string> AuthoritiesInUse(const CertBundle& certs);
// Whether one of those has signed a certificate of the chain.
bool IsSignedByCaInUse(const CertBundle& certs, const std::string& chain);

// Without a key identifier, OpenSSL takes the first valid CA with the issuer's subject and tries no
// other. Returns the bundle without the CAs that it would take instead of the one that signed the
// chain; the same string if there are none.
std::string WithoutShadowingCas(const std::string& bundle, const std::string& chain, api::Time now);

}  // namespace quorate::op::pki
