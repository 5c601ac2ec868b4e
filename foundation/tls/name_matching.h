// NameMatching: matches a certificate's subject alternative names against a host, and against the
// name constraints of its CAs. The common name counts for neither. Only .cc files include this.
//
// Errors: kUnauthenticated with the text of Go's crypto/x509, without the prefix "x509: ".
// Thread: pure.
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/tls/parsed_certificate.h"

namespace quorate::tls {

// The host is a name, with or without a final dot, or an address. A "*" in the certificate stands
// for exactly one label, and only for the first.
Status CheckHost(const ParsedCertificate& certificate, std::string_view host);

Status CheckNameConstraints(const GeneralNames& names, const ParsedCertificate& authority);

// The 4 or 16 bytes of an address, or "" if the text is not one.
std::string ParseAddress(std::string_view text);

}  // namespace quorate::tls
