// Certificates: makes certificates, also self-signed ones that stay in files, and reads dates.
//
// Thread: any.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::tls {

struct PemPair {
  std::string certificate;  // PEM
  std::string key;          // PEM, unencrypted PKCS#8
};

// PemFile: the content of a file, and the name under which errors speak of it.
struct PemFile {
  std::string name;
  std::string bytes;
};

// For libraries that read only clean PEM. The files may be saved in any way that
// foundation/tls/pem_file.h lists. In the answer, the certificate that belongs to the key comes
// first, then its chain. Errors: FailedPrecondition `load FILE: REASON`, with what to do.
Result<PemPair> CleanPair(const PemFile& certificate, const PemFile& key);
Result<std::string> CleanCertificates(const PemFile& file);

// The extended key usages serverAuth and clientAuth.
enum class KeyUsage { kServer, kClient };

// A new certificate is valid from this long ago, so that clocks behind ours accept it at once.
inline constexpr std::chrono::hours kBackdated{1};

struct CertificateRequest {
  std::string common_name;
  std::string organization;        // "": left out
  std::vector<std::string> hosts;  // names and addresses for the SAN (subject alternative names)
  std::chrono::hours validity{24 * 365};
  std::chrono::hours begins_ago = kBackdated;
  bool is_ca = false;
  std::optional<std::chrono::system_clock::time_point> now{};  // nullopt: the system's time
  std::vector<KeyUsage> usages = {KeyUsage::kServer, KeyUsage::kClient};  // at least one
  bool unique_subject = false;   // adds a random serialNumber attribute to the subject
  bool authority_key_id = true;  // names the issuer's key, if the issuer has a key identifier
};

// Makes an ECDSA P-256 key and its certificate; `issuer` null: self-signed.
Result<PemPair> MakeCertificate(const CertificateRequest& request, const PemPair* issuer = nullptr);

struct CertificateDates {
  std::chrono::system_clock::time_point not_before;
  std::chrono::system_clock::time_point not_after;
  std::string common_name;
};

struct CertificateFacts {
  CertificateDates dates;
  std::vector<std::string> hosts;  // names and addresses of the SAN
  std::string fingerprint;         // SHA-256 in hex
  std::string subject;             // as in RFC 2253
  std::string issuer;
  std::string subject_key_id;  // hex; "": it has none
  std::string authority_key_id;
};
// All certificates of the file, in its order.
Result<std::vector<CertificateFacts>> ReadCertificateFacts(const PemFile& file);
// The certificates of a PEM text, each as a text of its own.
std::vector<std::string> SplitCertificates(const std::string& pem);
// A name or address as CertificateFacts::hosts has it: "2001:db8::1" for "2001:DB8:0::1".
std::string CanonicalHost(const std::string& host);
// Whether one of the authorities has signed the file's first certificate.
Result<bool> IsSignedBy(const PemFile& file, const PemFile& authorities);

// Reads the first certificate in a PEM file.
Result<CertificateDates> ReadCertificateDates(const std::string& file);

// Makes a self-signed certificate for these names and addresses, as etcd's --auto-tls does, in the
// two files below. A certificate that is there and has not expired is kept.
Status KeepSelfSigned(const std::string& directory, const std::vector<std::string>& hosts,
                      std::chrono::hours validity);
std::string SelfSignedCertificate(const std::string& directory);  // DIRECTORY/cert.pem
std::string SelfSignedKey(const std::string& directory);          // DIRECTORY/key.pem

}  // namespace quorate::tls
