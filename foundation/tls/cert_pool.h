// CertPool: certificates that may be issuers in a chain, found by their subject.
//
// Only .cc files include this.
//
// Thread: any, once it is filled.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "foundation/io/disk.h"
#include "foundation/tls/parsed_certificate.h"

namespace quorate::tls {

// $SSL_CERT_FILE, or else the distribution's bundle of CAs.
std::optional<std::string> FindSystemCaBundle(io::Disk& disk);

class CertPool {
 public:
  CertPool() = default;
  explicit CertPool(std::vector<CertificateHandle> certificates);

  // The CAs that a Go program trusts by default: the distribution's bundle or $SSL_CERT_FILE, and
  // every file in /etc/ssl/certs and /etc/pki/tls/certs or $SSL_CERT_DIR. Skips what it cannot
  // read.
  static CertPool OfSystem();

  // Ignores a duplicate.
  void Add(ParsedCertificate certificate);
  bool Contains(const ParsedCertificate& certificate) const;

  // The subject is DER, and is compared byte for byte.
  const std::vector<ParsedCertificate>& WithSubject(const std::string& subject) const;

 private:
  std::map<std::string, std::vector<ParsedCertificate>> by_subject_;
};

}  // namespace quorate::tls
