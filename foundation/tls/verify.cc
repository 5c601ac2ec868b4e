#include "foundation/tls/verify.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <memory>
#include <optional>
#include <utility>

#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/pem_file.h"
#include "foundation/tls/tls_context.h"

namespace quorate::tls {
namespace {

using DefectKind = CertificateDefect::Kind;

struct Verification {
  std::string usage;  // that is being checked
  std::vector<CertificateDefect> defects;

  void Add(CertificateDefect defect) {
    const bool known = std::ranges::any_of(defects, [&](const CertificateDefect& other) {
      return other.kind == defect.kind && other.what == defect.what;
    });
    if (!known) defects.push_back(std::move(defect));
  }
};

std::string InRfc3339(std::chrono::system_clock::time_point time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts)};
}

CertificateDefect DefectIn(X509_STORE_CTX* context, const std::string& usage) {
  const int error = X509_STORE_CTX_get_error(context);
  const X509* certificate = X509_STORE_CTX_get_current_cert(context);
  const CertificateDates dates = certificate ? DatesOf(certificate) : CertificateDates();
  const std::string of_issuer = X509_STORE_CTX_get_error_depth(context) > 0
                                    ? "depends on the CA \"" + dates.common_name + "\", which "
                                    : "";
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return {DefectKind::kExpired, "", of_issuer + "expired at " + InRfc3339(dates.not_after)};
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return {DefectKind::kNotYetValid, "",
              of_issuer + "is not valid before " + InRfc3339(dates.not_before)};
    case X509_V_ERR_INVALID_PURPOSE:
      return {DefectKind::kWrongUsage, usage, of_issuer + "does not allow the key usage " + usage};
    default:
      return {DefectKind::kUntrusted, "",
              std::string("has no valid chain to a trusted CA (") +
                  X509_verify_cert_error_string(error) + ")"};
  }
}

// Lets the verification continue after an error, so that it finds all of them.
int RecordDefect(int ok, X509_STORE_CTX* context) {
  if (ok == 1) return 1;
  auto* verification = static_cast<Verification*>(X509_STORE_CTX_get_ex_data(context, 0));
  verification->Add(DefectIn(context, verification->usage));
  return 1;
}

struct FreeBorrowingStack {
  void operator()(STACK_OF(X509) * stack) const { sk_X509_free(stack); }
};

Status VerifyChain(X509_STORE* store, const std::vector<CertificateHandle>& chain,
                   std::optional<KeyUsage> usage, std::chrono::system_clock::time_point now,
                   Verification& verification) {
  const std::unique_ptr<STACK_OF(X509), FreeBorrowingStack> issuers(sk_X509_new_null());
  for (std::size_t i = 1; i < chain.size(); ++i) sk_X509_push(issuers.get(), chain[i].get());
  const std::unique_ptr<X509_STORE_CTX, FreeWith<X509_STORE_CTX_free>> context(
      X509_STORE_CTX_new());
  if (X509_STORE_CTX_init(context.get(), store, chain.front().get(), issuers.get()) != 1) {
    return Error{Code::kInternal, "verify certificate: " + OpenSslError()};
  }
  X509_VERIFY_PARAM* rules = X509_STORE_CTX_get0_param(context.get());
  X509_VERIFY_PARAM_set_time(rules, std::chrono::system_clock::to_time_t(now));
  X509_VERIFY_PARAM_set_auth_level(rules, 1);  // as in handshakes
  if (usage) {
    const bool server = *usage == KeyUsage::kServer;
    X509_STORE_CTX_set_purpose(context.get(),
                               server ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT);
    verification.usage = server ? "serverAuth" : "clientAuth";
  }
  X509_STORE_CTX_set_ex_data(context.get(), 0, &verification);
  X509_STORE_CTX_set_verify_cb(context.get(), RecordDefect);
  if (X509_verify_cert(context.get()) != 1) RecordDefect(0, context.get());
  ERR_clear_error();
  return {};
}

}  // namespace

Result<std::vector<CertificateDefect>> VerifyCertificate(const PemFile& chain,
                                                         const VerifyOptions& options) {
  const std::vector<CertificateHandle> certificates = TRY(ParseCertificates(chain));
  const std::unique_ptr<X509_STORE, FreeWith<X509_STORE_free>> store(X509_STORE_new());
  for (const CertificateHandle& authority :
       TRY(ParseCertificates({.name = "the trusted CAs", .bytes = options.authorities}))) {
    X509_STORE_add_cert(store.get(), authority.get());
  }
  FindChainsAsGoDoes(store.get());
  Verification verification;
  if (options.usages.empty()) {
    TRY(VerifyChain(store.get(), certificates, std::nullopt, options.now, verification));
  }
  for (const KeyUsage usage : options.usages) {
    TRY(VerifyChain(store.get(), certificates, usage, options.now, verification));
  }
  for (const std::string& host : options.hosts) {
    const std::string name = host.starts_with("*.") ? "any-host" + host.substr(1) : host;
    if (CertificateNames(certificates.front().get(), name)) continue;
    verification.Add({DefectKind::kMissingName, host, "lacks the name " + host});
  }
  return std::move(verification.defects);
}

}  // namespace quorate::tls
