#include "foundation/tls/tls_session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/tls/chain.h"
#include "foundation/tls/name_matching.h"
#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/record_queue.h"
#include "foundation/tls/tls_context.h"

namespace quorate::tls {
namespace {

// SSL_get_error needs an empty error queue. Clearing it visits every slot, even if it is empty.
void ForgetErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// For an alert from the other side, this is Go's text, which etcd's users search for.
std::string SessionError() {
  const int alert = ERR_GET_REASON(ERR_peek_error()) - SSL_AD_REASON_OFFSET;
  if (ERR_GET_LIB(ERR_peek_error()) != ERR_LIB_SSL || alert < 0 || alert > UINT8_MAX) {
    return "tls: " + OpenSslError();
  }
  ERR_clear_error();
  switch (alert) {
    case SSL_AD_UNKNOWN_CA:
      return "remote error: tls: unknown certificate authority";
    case SSL_AD_CERTIFICATE_EXPIRED:
      return "remote error: tls: expired certificate";
    case SSL_AD_CERTIFICATE_REQUIRED:
      return "remote error: tls: certificate required";
    default:
      return std::string("remote error: tls: ") + SSL_alert_desc_string_long(alert);
  }
}

// OpenSSL chooses the alert for the other side by this code.
int VerifyErrorFor(const CertificateDefect& defect) {
  switch (defect.kind) {
    case CertificateDefect::Kind::kUntrusted:
      return X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
    case CertificateDefect::Kind::kExpired:
      return X509_V_ERR_CERT_HAS_EXPIRED;
    default:
      return X509_V_ERR_CERT_REJECTED;
  }
}

class OpenSslSession final : public TlsSession {
 public:
  explicit OpenSslSession(std::shared_ptr<const LoadedTls> loaded)
      : loaded_(std::move(loaded)), ssl_(SSL_new(loaded_->context.get())) {
    SSL_set_bio(ssl_.get(), in_.MakeBio(), out_.MakeBio());  // ssl_ owns the BIOs
    SSL_set_app_data(ssl_.get(), this);
  }

  void BecomeServer() { SSL_set_accept_state(ssl_.get()); }

  void BecomeClient(std::string host) {
    if (host.ends_with('.')) host.pop_back();  // certificates name hosts without the root's dot
    host_ = std::move(host);
    if (!host_.empty() && ParseAddress(host_).empty()) {
      // This is SSL_set_tlsext_host_name, written out because that macro uses C-style casts.
      SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host_.data());
    }
    SSL_set_connect_state(ssl_.get());
  }

  // `sent` begins with the other side's own certificate. Returns one of OpenSSL's X509_V codes.
  int VerifyPeer(STACK_OF(X509) * sent) {
    if (loaded_->trusted) {
      const std::vector<CertificateDefect> defects = FindDefectsOf(sent);
      if (!defects.empty()) {
        refusal_ = ToHandshakeError(defects.front());
        return VerifyErrorFor(defects.front());
      }
    }
    if (const Status allowed = CheckRules(sent); !allowed.ok()) {
      refusal_ = allowed.error();
      return X509_V_ERR_CERT_REJECTED;
    }
    verified_ = loaded_->trusted.has_value();
    return X509_V_OK;
  }

  void Feed(std::string_view ciphertext) override { in_.Append(ciphertext); }

  Result<bool> Handshake() override {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl_.get());
    if (result == 1) return true;
    if (SSL_get_error(ssl_.get(), result) == SSL_ERROR_WANT_READ) return false;
    const std::string reason = SessionError();
    return refusal_.value_or(Error{Code::kUnauthenticated, reason});
  }

  Result<std::size_t> Read(char* buffer, std::size_t size) override {
    if (in_.bytes().empty() && SSL_has_pending(ssl_.get()) == 0) return std::size_t{0};
    ForgetErrors();
    const int count = SSL_read(ssl_.get(), buffer, static_cast<int>(size));
    if (count > 0) return static_cast<std::size_t>(count);
    switch (SSL_get_error(ssl_.get(), count)) {
      case SSL_ERROR_WANT_READ:
      case SSL_ERROR_WANT_WRITE:
        return std::size_t{0};
      case SSL_ERROR_ZERO_RETURN:
        return Error{Code::kUnavailable, "EOF"};
      default:
        return Error{Code::kUnavailable, SessionError()};
    }
  }

  Status Write(std::string_view plaintext) override {
    while (!plaintext.empty()) {
      const std::size_t piece = std::min<std::size_t>(plaintext.size(), 1 << 30);
      const int count = SSL_write(ssl_.get(), plaintext.data(), static_cast<int>(piece));
      if (count <= 0) return Error{Code::kUnavailable, "tls: " + OpenSslError()};
      plaintext.remove_prefix(static_cast<std::size_t>(count));
    }
    return {};
  }

  void CloseNotify() override {
    ERR_clear_error();
    if (SSL_is_init_finished(ssl_.get())) SSL_shutdown(ssl_.get());
    ERR_clear_error();
  }

  std::string_view output() const override { return out_.bytes(); }
  void Consume(std::size_t bytes) override { out_.Consume(bytes); }

  // OpenSSL could free its buffers after each record (SSL_MODE_RELEASE_BUFFERS), but allocating
  // them again costs a request as much as its encryption.
  void Trim() override {
    SSL_free_buffers(ssl_.get());
    in_.Trim();
    out_.Trim();
  }

  TlsPeer peer() const override {
    TlsPeer peer;
    const unsigned char* name = nullptr;
    unsigned int size = 0;
    SSL_get0_alpn_selected(ssl_.get(), &name, &size);
    peer.alpn.assign(reinterpret_cast<const char*>(name), size);
    peer.server_name = server_name();
    peer.verified = verified_;
    if (verified_) peer.common_name = CommonNameOf(SSL_get0_peer_certificate(ssl_.get()));
    return peer;
  }

  std::string server_name() const override {
    const char* name = SSL_get_servername(ssl_.get(), TLSEXT_NAMETYPE_host_name);
    return name == nullptr ? "" : name;
  }

  Names peer_names() const override {
    CertificateHandle certificate(SSL_get1_peer_certificate(ssl_.get()));
    if (certificate == nullptr) return {};
    const GeneralNames all =
        ParseCertificate(std::move(certificate)).names.value_or(GeneralNames());
    Names names{
        .present = !all.dns.empty() || !all.addresses.empty(), .dns = all.dns, .addresses = {}};
    for (const std::string& address : all.addresses) {
      names.addresses.push_back(FormatAddress(address));
    }
    return names;
  }

 private:
  std::vector<CertificateDefect> FindDefectsOf(STACK_OF(X509) * sent) const {
    std::vector<CertificateHandle> presented;
    presented.reserve(static_cast<std::size_t>(sk_X509_num(sent)));
    for (int i = 0; i < sk_X509_num(sent); ++i) presented.push_back(Share(sk_X509_value(sent, i)));
    const KeyUsage usage = SSL_is_server(ssl_.get()) == 1 ? KeyUsage::kClient : KeyUsage::kServer;
    ChainRequirements requirements{{usage}, {}, std::chrono::system_clock::now()};
    if (!host_.empty()) requirements.hosts.push_back(host_);
    return FindDefects(std::move(presented), *loaded_->trusted, requirements);
  }

  Status CheckRules(STACK_OF(X509) * sent) const {
    // The intermediate CAs are checked too, as in etcd.
    for (int i = 0; i < sk_X509_num(sent); ++i) TRY(CheckRevoked(sk_X509_value(sent, i)));
    const std::vector<std::string>& cns = loaded_->allowed_cns;
    const std::vector<std::string>& hosts = loaded_->allowed_hostnames;
    if (cns.empty() && hosts.empty()) return {};
    const ParsedCertificate certificate = ParseCertificate(Share(sk_X509_value(sent, 0)));
    const bool allowed = std::ranges::count(cns, certificate.dates.common_name) > 0 ||
                         std::ranges::any_of(hosts, [&](const std::string& host) {
                           return CheckHost(certificate, host).ok();
                         });
    if (allowed) return {};
    return Error{Code::kUnauthenticated, "client certificate authentication failed"};
  }

  Status CheckRevoked(const X509* certificate) const {
    const std::string serial = BytesOf(X509_get0_serialNumber(certificate));
    if (!loaded_->revoked.contains(serial)) return {};
    return Error{Code::kUnauthenticated,
                 "transport: certificate serial " + ToHex(serial) + " revoked"};
  }

  const std::shared_ptr<const LoadedTls> loaded_;
  RecordQueue in_;   // ciphertext from the socket
  RecordQueue out_;  // ciphertext for the socket
  std::unique_ptr<SSL, FreeWith<SSL_free>> ssl_;
  std::string host_;  // that a client has dialled
  bool verified_ = false;
  std::optional<Error> refusal_;  // why the other side's certificate was refused
};

}  // namespace

int VerifyPeerOfSession(X509_STORE_CTX* verification, void*) {
  const auto* ssl = static_cast<const SSL*>(
      X509_STORE_CTX_get_ex_data(verification, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const int verdict = static_cast<OpenSslSession*>(SSL_get_app_data(ssl))
                          ->VerifyPeer(X509_STORE_CTX_get0_untrusted(verification));
  X509_STORE_CTX_set_error(verification, verdict);
  return verdict == X509_V_OK ? 1 : 0;
}

Result<std::unique_ptr<TlsSession>> TlsSession::ForServer(TlsServer& server) {
  auto session = std::make_unique<OpenSslSession>(server.impl().Current());
  session->BecomeServer();
  return std::unique_ptr<TlsSession>(std::move(session));
}

Result<std::unique_ptr<TlsSession>> TlsSession::ForClient(TlsClient& client,
                                                          const std::string& host) {
  const TlsClientOptions& options = client.options();
  auto session = std::make_unique<OpenSslSession>(client.impl().Current());
  session->BecomeClient(options.server_name.empty() ? host : options.server_name);
  return std::unique_ptr<TlsSession>(std::move(session));
}

bool HostMatches(std::string_view pattern, std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  return pattern == host || (pattern.starts_with("*.") && host.ends_with(pattern.substr(1)));
}

}  // namespace quorate::tls
