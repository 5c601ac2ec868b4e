// PemFile: reads certificates, private keys and revocation lists from PEM files, tolerating common
// variations.
//
// The blocks of a file may have any order, and a certificate, its chain and its key may share one
// file. Text around the blocks, Windows line ends, byte-order marks, UTF-16, indented lines, and
// blocks joined without a line end are all accepted. Only .cc files include this, because it names
// OpenSSL's types.
//
// Thread: any.
// Errors: FailedPrecondition `load FILE: REASON`, with what to do.
// Source: RFC 7468 (the format); Go's tls.X509KeyPair (which labels hold a key).
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/tls/openssl_objects.h"

namespace quorate::tls {

struct PemBlock {
  std::string label;       // "CERTIFICATE", "EC PRIVATE KEY", ...
  std::string content;     // DER; empty when encrypted
  bool encrypted = false;  // by a password
};

// Errors: FailedPrecondition for a block that is truncated or damaged.
Result<std::vector<PemBlock>> ParsePem(std::string_view bytes);

// The error for a file that cannot be used.
Error BadFile(const std::string& file, const std::string& reason);

// In the order of the file; at least one.
Result<std::vector<CertificateHandle>> ReadCertificates(const std::string& file);
Result<std::vector<CertificateHandle>> ParseCertificates(const PemFile& file);

struct CaBundle {
  std::vector<CertificateHandle> certificates;  // at least one
  std::string damage;                           // of the blocks that were skipped; "": none was
};
// Skips blocks that are cut off or damaged, as Go does.
Result<CaBundle> ReadCaBundle(const std::string& file);

// The first key of the file.
Result<KeyHandle> ReadPrivateKey(const std::string& file);
Result<KeyHandle> ParsePrivateKey(const PemFile& file);
// The first public key of the file; a certificate counts as the key that it certifies.
Result<KeyHandle> ParsePublicKey(const PemFile& file);
// Moves the certificate that belongs to the key to the front. FailedPrecondition: there is none.
Status MoveLeafToFront(std::vector<CertificateHandle>& chain, const KeyHandle& key,
                       const std::string& cert_file, const std::string& key_file);
// The serial numbers in all revocation lists of the file, as BytesOf returns them. The file is PEM,
// or a single list in DER.
Result<std::set<std::string>> ReadRevokedSerials(const std::string& file);

}  // namespace quorate::tls
