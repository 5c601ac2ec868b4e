#include "foundation/tls/tls_session.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>

#include "foundation/base/bytes.h"
#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/record_queue.h"
#include "foundation/tls/tls_context.h"

namespace quorate::tls {
namespace {

constexpr unsigned int kHostFlags =
    X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;

// SSL_get_error needs an empty error queue. Clearing it visits every slot, even if it is empty.
void ForgetErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

bool IsLiteral(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> address{};
  return inet_pton(AF_INET, host.c_str(), address.data()) == 1 ||
         inet_pton(AF_INET6, host.c_str(), address.data()) == 1;
}

TlsSession::Names NamesOf(X509* certificate) {
  TlsSession::Names names;
  auto* list = static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  if (list == nullptr) return names;
  for (int i = 0; i < sk_GENERAL_NAME_num(list); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(list, i);
    if (name->type == GEN_DNS) {
      names.dns.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
                             static_cast<std::size_t>(ASN1_STRING_length(name->d.dNSName)));
    } else if (name->type == GEN_IPADD) {
      const int size = ASN1_STRING_length(name->d.iPAddress);
      if (size != 4 && size != 16) continue;
      std::array<char, INET6_ADDRSTRLEN> text{};
      inet_ntop(size == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(name->d.iPAddress),
                text.data(), text.size());
      names.addresses.emplace_back(text.data());
    }
  }
  names.present = !names.dns.empty() || !names.addresses.empty();
  GENERAL_NAMES_free(list);
  return names;
}

class OpenSslSession final : public TlsSession {
 public:
  explicit OpenSslSession(std::shared_ptr<const LoadedTls> loaded)
      : loaded_(std::move(loaded)), ssl_(SSL_new(loaded_->context.get())) {
    SSL_set_bio(ssl_.get(), in_.MakeBio(), out_.MakeBio());  // ssl_ owns the BIOs
  }

  void BecomeServer() { SSL_set_accept_state(ssl_.get()); }

  Status BecomeClient(std::string host, bool verify) {
    if (host.ends_with('.')) host.pop_back();  // certificates name hosts without the root's dot
    const bool literal = IsLiteral(host);
    if (!literal && !host.empty()) {
      // This is SSL_set_tlsext_host_name, written out because that macro uses C-style casts.
      std::string name = host;
      SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    }
    if (verify && !host.empty()) {
      X509_VERIFY_PARAM* rules = SSL_get0_param(ssl_.get());
      X509_VERIFY_PARAM_set_hostflags(rules, kHostFlags);
      const int set = literal ? X509_VERIFY_PARAM_set1_ip_asc(rules, host.c_str())
                              : X509_VERIFY_PARAM_set1_host(rules, host.c_str(), host.size());
      if (set != 1) return Error{Code::kInvalidArgument, "tls: bad server name " + host};
    }
    SSL_set_connect_state(ssl_.get());
    return {};
  }

  void Feed(std::string_view ciphertext) override { in_.Append(ciphertext); }

  Result<bool> Handshake() override {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl_.get());
    if (result == 1) {
      TRY(CheckRules());
      return true;
    }
    if (SSL_get_error(ssl_.get(), result) == SSL_ERROR_WANT_READ) return false;
    const long verdict = SSL_get_verify_result(ssl_.get());
    if (verdict != X509_V_OK) {
      ERR_clear_error();
      return Error{Code::kUnauthenticated, std::string("tls: failed to verify certificate: ") +
                                               X509_verify_cert_error_string(verdict)};
    }
    return Error{Code::kUnauthenticated, "tls: " + OpenSslError()};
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
        return Error{Code::kUnavailable, "tls: " + OpenSslError()};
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
    const CertificateHandle certificate(SSL_get1_peer_certificate(ssl_.get()));
    peer.verified = certificate != nullptr && SSL_get_verify_result(ssl_.get()) == X509_V_OK &&
                    SSL_get_verify_mode(ssl_.get()) != SSL_VERIFY_NONE;
    if (peer.verified) peer.common_name = CommonNameOf(certificate.get());
    return peer;
  }

  std::string server_name() const override {
    const char* name = SSL_get_servername(ssl_.get(), TLSEXT_NAMETYPE_host_name);
    return name == nullptr ? "" : name;
  }

  Names peer_names() const override {
    const CertificateHandle certificate(SSL_get1_peer_certificate(ssl_.get()));
    return certificate == nullptr ? Names{} : NamesOf(certificate.get());
  }

 private:
  Status CheckRules() const {
    const CertificateHandle certificate(SSL_get1_peer_certificate(ssl_.get()));
    if (certificate == nullptr) return {};
    TRY(CheckRevoked(certificate.get()));
    // The chain that was sent along is checked too, as in etcd.
    STACK_OF(X509)* sent = SSL_get_peer_cert_chain(ssl_.get());
    for (int i = 0; i < sk_X509_num(sent); ++i) TRY(CheckRevoked(sk_X509_value(sent, i)));
    const std::vector<std::string>& cns = loaded_->allowed_cns;
    const std::vector<std::string>& hosts = loaded_->allowed_hostnames;
    const bool allowed =
        (cns.empty() ||
         std::find(cns.begin(), cns.end(), CommonNameOf(certificate.get())) != cns.end()) &&
        (hosts.empty() || std::any_of(hosts.begin(), hosts.end(), [&](const std::string& host) {
           return CertificateNames(certificate.get(), host);
         }));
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
};

}  // namespace

bool CertificateNames(X509* certificate, const std::string& host) {
  if (IsLiteral(host)) return X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
  // OpenSSL would take ".a" for every name below a.
  if (host.empty() || host.front() == '.') return false;
  return X509_check_host(certificate, host.data(), host.size(), kHostFlags, nullptr) == 1;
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
  TRY(session->BecomeClient(options.server_name.empty() ? host : options.server_name,
                            !options.insecure_skip_verify));
  return std::unique_ptr<TlsSession>(std::move(session));
}

bool HostMatches(std::string_view pattern, std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  return pattern == host || (pattern.starts_with("*.") && host.ends_with(pattern.substr(1)));
}

}  // namespace quorate::tls
