// ParsedCertificate: the parts of an X.509 certificate that decide whether it is accepted.
//
// OpenSSL decodes the certificate and checks signatures. What the fields mean is decided here and
// in chain.h, by the rules of Go's crypto/x509. Only .cc files include this header.
//
// Thread: any; a ParsedCertificate is immutable.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/tls/openssl_objects.h"

namespace quorate::tls {

// Subject alternative names, or one half of a CA's name constraints.
struct GeneralNames {
  std::vector<std::string> dns;
  std::vector<std::string> emails;
  std::vector<std::string> uris;
  std::vector<std::string> addresses;  // 4 or 16 bytes; in a constraint, a mask follows

  std::size_t size() const { return dns.size() + emails.size() + uris.size() + addresses.size(); }
  bool operator==(const GeneralNames&) const = default;
};

struct ParsedCertificate {
  CertificateHandle handle;
  std::string subject;  // DER
  std::string issuer;   // DER
  CertificateDates dates;
  // Why Go cannot parse it, such as "negative serial number". Empty if it can.
  std::string malformed;
  bool has_unhandled_critical_extension = false;

  bool is_ca = false;
  // Whether its signatures count. A root of version 1 or 2 may sign although it is not marked as
  // CA.
  bool may_sign = false;
  std::optional<std::int64_t> max_intermediates;
  bool allows_server_auth = true;
  bool allows_client_auth = true;
  bool has_policy_constraints = false;

  std::optional<GeneralNames> names;
  bool has_name_constraints = false;
  GeneralNames permitted;
  GeneralNames excluded;
};

ParsedCertificate ParseCertificate(CertificateHandle certificate);

// Errors: kUnauthenticated with the reason, such as "insecure algorithm SHA1-RSA".
Status CheckSignature(const ParsedCertificate& certificate, const ParsedCertificate& issuer);
// Checks that the certificate's key has a type and size that Go accepts in a handshake. Errors: as
// above.
Status CheckHandshakeKey(const ParsedCertificate& certificate);

// The usual text form of an address of 4 or 16 bytes.
std::string FormatAddress(const std::string& bytes);

}  // namespace quorate::tls
