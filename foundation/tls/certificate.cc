#include "foundation/tls/certificate.h"

#include <arpa/inet.h>
#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>
#include <string_view>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/io/real_disk.h"
#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/pem_file.h"

namespace quorate::tls {
namespace {

Error Failed(const char* what) {
  return Error{Code::kInternal, std::string(what) + ": " + OpenSslError()};
}

std::string Drain(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  return {data, static_cast<std::size_t>(size)};
}

Status AddExtension(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str());
  if (extension == nullptr) return Failed("certificate extension");
  X509_add_ext(certificate, extension, -1);
  X509_EXTENSION_free(extension);
  return {};
}

std::string SubjectAltNames(const std::vector<std::string>& hosts) {
  std::string names;
  for (const std::string& host : hosts) {
    std::array<unsigned char, 16> address{};
    const bool literal = inet_pton(AF_INET, host.c_str(), address.data()) == 1 ||
                         inet_pton(AF_INET6, host.c_str(), address.data()) == 1;
    names += (names.empty() ? "" : ",") + std::string(literal ? "IP:" : "DNS:") + host;
  }
  return names;
}

void SetSubject(X509* certificate, const CertificateRequest& request) {
  X509_NAME* subject = X509_get_subject_name(certificate);
  const auto add = [subject](const char* field, const std::string& text) {
    if (text.empty()) return;
    X509_NAME_add_entry_by_txt(subject, field, MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(text.data()),
                               static_cast<int>(text.size()), -1, 0);
  };
  add("O", request.organization);
  add("CN", request.common_name);
  if (!request.unique_subject) return;
  add("serialNumber", ToHex(BytesOf(X509_get0_serialNumber(certificate))));
}

std::string ExtendedKeyUsages(const std::vector<KeyUsage>& usages) {
  std::string text;
  for (const KeyUsage usage : usages) {
    if (!text.empty()) text += ",";
    text += usage == KeyUsage::kServer ? "serverAuth" : "clientAuth";
  }
  return text;
}

Status Fill(X509* certificate, EVP_PKEY* key, const CertificateRequest& request, X509* issuer) {
  X509_set_version(certificate, X509_VERSION_3);
  std::array<unsigned char, 16> serial{};
  RAND_bytes(serial.data(), static_cast<int>(serial.size()));
  serial[0] = static_cast<unsigned char>((serial[0] & 0x7f) | 0x01);
  BIGNUM* number = BN_bin2bn(serial.data(), static_cast<int>(serial.size()), nullptr);
  BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate));
  BN_free(number);
  const auto now = request.now.value_or(std::chrono::system_clock::now());
  ASN1_TIME_set(X509_getm_notBefore(certificate),
                std::chrono::system_clock::to_time_t(now - request.begins_ago));
  ASN1_TIME_set(X509_getm_notAfter(certificate),
                std::chrono::system_clock::to_time_t(now + request.validity));
  SetSubject(certificate, request);
  X509_set_issuer_name(certificate, X509_get_subject_name(issuer));
  X509_set_pubkey(certificate, key);
  TRY(AddExtension(certificate, issuer, NID_basic_constraints,
                   request.is_ca ? "critical,CA:TRUE" : "critical,CA:FALSE"));
  TRY(AddExtension(certificate, issuer, NID_key_usage,
                   request.is_ca ? "critical,keyCertSign,cRLSign,digitalSignature"
                                 : "critical,digitalSignature,keyEncipherment"));
  TRY(AddExtension(certificate, issuer, NID_ext_key_usage, ExtendedKeyUsages(request.usages)));
  TRY(AddExtension(certificate, issuer, NID_subject_key_identifier, "hash"));
  if (request.authority_key_id && issuer != certificate &&
      X509_get0_subject_key_id(issuer) != nullptr) {
    TRY(AddExtension(certificate, issuer, NID_authority_key_identifier, "keyid:always"));
  }
  if (const std::string names = SubjectAltNames(request.hosts); !names.empty()) {
    TRY(AddExtension(certificate, issuer, NID_subject_alt_name, names));
  }
  return {};
}

Result<std::string> ToPem(const std::vector<CertificateHandle>& certificates) {
  const BioHandle text(BIO_new(BIO_s_mem()));
  for (const CertificateHandle& certificate : certificates) {
    if (PEM_write_bio_X509(text.get(), certificate.get()) != 1) return Failed("encode certificate");
  }
  return Drain(text.get());
}

Result<std::string> ToPem(const KeyHandle& key) {
  const BioHandle text(BIO_new(BIO_s_mem()));
  if (PEM_write_bio_PKCS8PrivateKey(text.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) !=
      1) {
    return Failed("encode key");
  }
  return Drain(text.get());
}

// Names and addresses, as text.
std::vector<std::string> HostsOf(const X509* certificate) {
  std::vector<std::string> hosts;
  auto* names = static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i) {
    int kind = 0;
    const auto* value = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &kind));
    const unsigned char* bytes = ASN1_STRING_get0_data(value);
    const auto size = static_cast<std::size_t>(ASN1_STRING_length(value));
    if (kind == GEN_DNS) hosts.emplace_back(reinterpret_cast<const char*>(bytes), size);
    if (kind != GEN_IPADD || (size != 4 && size != 16)) continue;
    std::array<char, INET6_ADDRSTRLEN> text{};
    inet_ntop(size == 4 ? AF_INET : AF_INET6, bytes, text.data(), text.size());
    hosts.emplace_back(text.data());
  }
  GENERAL_NAMES_free(names);
  return hosts;
}

std::string DistinguishedName(const X509_NAME* name) {
  const BioHandle text(BIO_new(BIO_s_mem()));
  X509_NAME_print_ex(text.get(), name, 0, XN_FLAG_RFC2253);
  return Drain(text.get());
}

std::string KeyIdInHex(const ASN1_OCTET_STRING* id) {
  if (id == nullptr) return "";
  return ToHex(std::string_view(reinterpret_cast<const char*>(ASN1_STRING_get0_data(id)),
                                static_cast<std::size_t>(ASN1_STRING_length(id))));
}

// Whether there is a key, and a certificate that is valid now.
bool IsUsable(const std::string& certificate, const std::string& key) {
  const Result<CertificateDates> dates = ReadCertificateDates(certificate);
  return dates.ok() && dates->not_after > std::chrono::system_clock::now() &&
         ReadPrivateKey(key).ok();
}

}  // namespace

Result<PemPair> MakeCertificate(const CertificateRequest& request, const PemPair* issuer) {
  const KeyHandle key(EVP_EC_gen("P-256"));
  std::vector<CertificateHandle> made;
  made.emplace_back(X509_new());
  const CertificateHandle& certificate = made.front();
  if (key == nullptr || certificate == nullptr) return Failed("make key");
  CertificateHandle issuer_certificate;
  KeyHandle issuer_key;
  if (issuer != nullptr) {
    const BioHandle certificate_bio(
        BIO_new_mem_buf(issuer->certificate.data(), static_cast<int>(issuer->certificate.size())));
    const BioHandle key_bio(
        BIO_new_mem_buf(issuer->key.data(), static_cast<int>(issuer->key.size())));
    issuer_certificate.reset(PEM_read_bio_X509(certificate_bio.get(), nullptr, nullptr, nullptr));
    issuer_key.reset(PEM_read_bio_PrivateKey(key_bio.get(), nullptr, nullptr, nullptr));
    if (issuer_certificate == nullptr || issuer_key == nullptr) return Failed("read issuer");
  }
  X509* signer = issuer == nullptr ? certificate.get() : issuer_certificate.get();
  TRY(Fill(certificate.get(), key.get(), request, signer));
  EVP_PKEY* signing_key = issuer == nullptr ? key.get() : issuer_key.get();
  if (X509_sign(certificate.get(), signing_key, EVP_sha256()) == 0) return Failed("sign");
  std::string key_pem = TRY(ToPem(key));
  return PemPair{TRY(ToPem(made)), std::move(key_pem)};
}

Result<PemPair> CleanPair(const PemFile& certificate, const PemFile& key) {
  std::vector<CertificateHandle> chain = TRY(ParseCertificates(certificate));
  const KeyHandle own = TRY(ParsePrivateKey(key));
  TRY(MoveLeafToFront(chain, own, certificate.name, key.name));
  std::string key_pem = TRY(ToPem(own));
  return PemPair{TRY(ToPem(chain)), std::move(key_pem)};
}

Result<std::string> CleanCertificates(const PemFile& file) {
  return ToPem(TRY(ParseCertificates(file)));
}

Result<std::vector<CertificateFacts>> ReadCertificateFacts(const PemFile& file) {
  std::vector<CertificateFacts> facts;
  for (const CertificateHandle& certificate : TRY(ParseCertificates(file))) {
    facts.push_back(
        {.dates = DatesOf(certificate.get()),
         .hosts = HostsOf(certificate.get()),
         .fingerprint = FingerprintOf(certificate.get()),
         .subject = DistinguishedName(X509_get_subject_name(certificate.get())),
         .issuer = DistinguishedName(X509_get_issuer_name(certificate.get())),
         .subject_key_id = KeyIdInHex(X509_get0_subject_key_id(certificate.get())),
         .authority_key_id = KeyIdInHex(X509_get0_authority_key_id(certificate.get()))});
  }
  return facts;
}

std::vector<std::string> SplitCertificates(const std::string& pem) {
  static constexpr std::string_view kBegin = "-----BEGIN CERTIFICATE-----";
  static constexpr std::string_view kEnd = "-----END CERTIFICATE-----";
  std::vector<std::string> parts;
  for (std::size_t begin = pem.find(kBegin); begin != std::string::npos;) {
    const std::size_t end = pem.find(kEnd, begin);
    if (end == std::string::npos) break;
    parts.push_back(pem.substr(begin, end + kEnd.size() - begin) + "\n");
    begin = pem.find(kBegin, end);
  }
  return parts;
}

std::string CanonicalHost(const std::string& host) {
  std::array<unsigned char, 16> address{};
  std::array<char, INET6_ADDRSTRLEN> text{};
  for (const int family : {AF_INET, AF_INET6}) {
    if (inet_pton(family, host.c_str(), address.data()) == 1) {
      return inet_ntop(family, address.data(), text.data(), text.size());
    }
  }
  return host;
}

Result<bool> IsSignedBy(const PemFile& file, const PemFile& authorities) {
  const std::vector<CertificateHandle> certificates = TRY(ParseCertificates(file));
  for (const CertificateHandle& authority : TRY(ParseCertificates(authorities))) {
    if (X509_verify(certificates.front().get(), X509_get0_pubkey(authority.get())) == 1) {
      return true;
    }
  }
  OpenSslError();  // empties the queue of what did not fit
  return false;
}

Result<CertificateDates> ReadCertificateDates(const std::string& file) {
  return DatesOf(TRY(ReadCertificates(file)).front().get());
}

Status KeepSelfSigned(const std::string& directory, const std::vector<std::string>& hosts,
                      std::chrono::hours validity) {
  const std::string certificate = SelfSignedCertificate(directory);
  const std::string key = SelfSignedKey(directory);
  if (IsUsable(certificate, key)) return {};
  const PemPair made = TRY(MakeCertificate({.common_name = "",
                                            .organization = "etcd",
                                            .hosts = hosts,
                                            .validity = validity,
                                            .is_ca = true}));
  io::RealDisk disk;
  TRY(disk.MakeDirectories(directory));
  TRY(io::WriteFile(disk, key, AsBytes(made.key)));
  TRY(io::WriteFile(disk, certificate, AsBytes(made.certificate)));
  log::Warn("made a self-signed TLS certificate", {{"cert-file", certificate}});
  return {};
}

std::string SelfSignedCertificate(const std::string& directory) {
  return io::JoinPath(directory, "cert.pem");
}

std::string SelfSignedKey(const std::string& directory) {
  return io::JoinPath(directory, "key.pem");
}

}  // namespace quorate::tls
