#include "foundation/tls/cert_pool.h"

#include <openssl/err.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <string_view>
#include <utility>

#include "foundation/base/strings.h"
#include "foundation/io/real_disk.h"
#include "foundation/tls/pem_file.h"

namespace quorate::tls {
namespace {

// Where Debian, Fedora, openSUSE, OpenELEC, RHEL and Alpine keep their bundle.
constexpr std::array<std::string_view, 6> kSystemBundles = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/cert.pem",
};

std::string VariableOr(const char* name, const char* fallback) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : fallback;
}

std::vector<std::string> SystemCaFiles(io::Disk& disk) {
  std::vector<std::string> files;
  if (auto bundle = FindSystemCaBundle(disk)) files.push_back(*std::move(bundle));
  const std::string directories = VariableOr("SSL_CERT_DIR", "/etc/ssl/certs:/etc/pki/tls/certs");
  for (const std::string& directory : strings::Split(directories, ':')) {
    const Result<std::vector<std::string>> names = disk.List(directory);
    if (!names.ok()) continue;
    for (const std::string& name : *names) files.push_back(io::JoinPath(directory, name));
  }
  return files;
}

}  // namespace

std::optional<std::string> FindSystemCaBundle(io::Disk& disk) {
  if (std::string chosen = VariableOr("SSL_CERT_FILE", ""); !chosen.empty()) return chosen;
  const auto* const bundle = std::ranges::find_if(
      kSystemBundles, [&disk](std::string_view path) { return disk.Stat(path).ok(); });
  if (bundle == kSystemBundles.end()) return std::nullopt;
  return std::string(*bundle);
}

CertPool::CertPool(std::vector<CertificateHandle> certificates) {
  for (CertificateHandle& certificate : certificates) Add(ParseCertificate(std::move(certificate)));
}

CertPool CertPool::OfSystem() {
  io::RealDisk disk;
  std::set<std::string> encoded;  // most CAs are in three files, and decoding is slow
  for (const std::string& file : SystemCaFiles(disk)) {
    const Result<std::string> bytes = io::ReadFile(disk, file);
    if (!bytes.ok()) continue;
    Result<std::vector<PemBlock>> blocks = ParsePem(*bytes);
    if (!blocks.ok()) continue;
    for (PemBlock& block : *blocks) {
      if (block.label == "CERTIFICATE") encoded.insert(std::move(block.content));
    }
  }
  CertPool pool;
  for (const std::string& der : encoded) {
    const auto* at = reinterpret_cast<const unsigned char*>(der.data());
    CertificateHandle certificate(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
    if (certificate != nullptr) pool.Add(ParseCertificate(std::move(certificate)));
  }
  ERR_clear_error();
  return pool;
}

void CertPool::Add(ParsedCertificate certificate) {
  if (Contains(certificate)) return;
  std::vector<ParsedCertificate>& namesakes = by_subject_[certificate.subject];
  namesakes.push_back(std::move(certificate));
}

const std::vector<ParsedCertificate>& CertPool::WithSubject(const std::string& subject) const {
  static const std::vector<ParsedCertificate> none;
  const auto found = by_subject_.find(subject);
  return found == by_subject_.end() ? none : found->second;
}

bool CertPool::Contains(const ParsedCertificate& certificate) const {
  return std::ranges::any_of(WithSubject(certificate.subject), [&](const ParsedCertificate& other) {
    return X509_cmp(other.handle.get(), certificate.handle.get()) == 0;
  });
}

}  // namespace quorate::tls
