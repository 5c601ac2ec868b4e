#include "server/config/tls.h"

#include <algorithm>
#include <chrono>

#include "foundation/net/endpoint.h"
#include "foundation/tls/certificate.h"
#include "server/config/flag_values.h"

namespace quorate::server::config {
namespace {

using Urls = std::vector<std::string>;

constexpr std::uint64_t kValidityYearsMax = 100;

Urls Joined(Urls urls, const Urls& more) {
  urls.insert(urls.end(), more.begin(), more.end());
  return urls;
}

bool AnyAsksForTls(const Urls& urls) {
  return std::any_of(urls.begin(), urls.end(), IsTlsUrl);
}

// As in etcd, --auto-tls counts only if there is no certificate. Then it replaces the other flags
// of its side too.
bool IsSelfSigned(const TlsFlags& flags) {
  return flags.auto_tls && !flags.HasCertificate();
}

std::string ClientFixtures(const Options& options) {
  return options.data_dir + "/fixtures/client";
}

std::string PeerFixtures(const Options& options) {
  return options.data_dir + "/fixtures/peer";
}

tls::TlsServerOptions ServerSide(const Options& options, const TlsFlags& flags,
                                 const std::string& fixtures) {
  tls::TlsServerOptions tls;
  if (IsSelfSigned(flags)) {
    tls.cert_file = tls::SelfSignedCertificate(fixtures);
    tls.key_file = tls::SelfSignedKey(fixtures);
  } else {
    tls.cert_file = flags.cert_file;
    tls.key_file = flags.key_file;
    tls.trusted_ca_file = flags.trusted_ca_file;
    tls.crl_file = flags.crl_file;
    tls.client_cert_auth = flags.client_cert_auth;
    tls.client_cert_optional = flags.client_cert_optional;
    tls.allowed_cns = flags.allowed_cns;
    tls.allowed_hostnames = flags.allowed_hostnames;
  }
  tls.cipher_suites = options.cipher_suites;
  tls.min_version = options.tls_min_version;
  tls.max_version = options.tls_max_version;
  return tls;
}

tls::TlsClientOptions ToPeers(const Options& options) {
  const TlsFlags& flags = options.peer_tls;
  tls::TlsClientOptions tls;
  tls.min_version = options.tls_min_version;
  tls.max_version = options.tls_max_version;
  tls.cipher_suites = options.cipher_suites;
  if (IsSelfSigned(flags)) {
    tls.insecure_skip_verify = true;  // the peers' certificates are self-signed too
    return tls;
  }
  tls.trusted_ca_file = flags.trusted_ca_file;
  if (flags.HasCertificate()) {
    const bool own = flags.client_cert_file.empty();
    tls.cert_file = own ? flags.cert_file : flags.client_cert_file;
    tls.key_file = own ? flags.key_file : flags.client_key_file;
    tls.allowed_cns = flags.allowed_cns;
    tls.allowed_hostnames = flags.allowed_hostnames;
  }
  return tls;
}

Status KeepFor(const Options& options, const TlsFlags& flags, const Urls& urls,
               const std::string& fixtures) {
  if (!IsSelfSigned(flags) || !AnyAsksForTls(urls)) return {};
  std::vector<std::string> hosts;
  for (const std::string& url : urls) {
    const net::Endpoint endpoint = TRY(net::ParseUrl(url));
    if (endpoint.host.empty()) continue;
    if (std::find(hosts.begin(), hosts.end(), endpoint.host) != hosts.end()) continue;
    hosts.push_back(endpoint.host);
  }
  constexpr std::uint64_t kHoursOfYear = std::uint64_t{365} * 24;
  return tls::KeepSelfSigned(fixtures, hosts,
                             std::chrono::hours(options.self_signed_cert_validity * kHoursOfYear));
}

// These are checked even if nothing uses TLS.
Status CheckProtocols(Options& options) {
  TRY(tls::CheckTlsVersions(options.tls_min_version, options.tls_max_version));
  if (options.tls_min_version == "TLS1.3" && !options.cipher_suites.empty()) {
    return BadFlag("cipher suites cannot be configured when only TLS1.3 is enabled");
  }
  TRY(tls::CheckCipherSuites(options.cipher_suites));
  for (const std::string& suite : tls::UnusedCipherSuites(options.cipher_suites)) {
    options.warnings.push_back("the cipher suite " + suite +
                               " is broken and never used; remove it from --cipher-suites");
  }
  return {};
}

Status CheckSelfSigned(Options& options, const TlsFlags& flags, const std::string& side) {
  if (!flags.auto_tls) return {};
  if (flags.HasCertificate()) {
    options.warnings.push_back("ignoring " + side + " auto TLS since certs given");
    return {};
  }
  const std::uint64_t years = options.self_signed_cert_validity;
  if (years == 0) return BadFlag("selfSignedCertValidity is invalid,it should be greater than 0");
  if (years > kValidityYearsMax) {
    return BadFlag("--self-signed-cert-validity=" + std::to_string(years) + ": expected 1 to " +
                   std::to_string(kValidityYearsMax) + " years");
  }
  if (flags.client_cert_auth || !flags.trusted_ca_file.empty()) {
    options.warnings.push_back("with a self-signed certificate, a " + side +
                               " needs no certificate, as in etcd; to require one, set a "
                               "certificate and key instead of auto TLS");
  }
  return {};
}

// `scheme` and `flag` appear in etcd's messages.
void WarnOfPlaintext(Options& options, const TlsFlags& flags, const std::string& url,
                     const std::string& scheme, const std::string& flag) {
  if (flags.HasCertificate() || flags.auto_tls) {
    options.warnings.push_back("scheme is " + scheme +
                               " while key and cert files are present; ignoring key and cert "
                               "files: " +
                               url);
  }
  if (flags.client_cert_auth) {
    options.warnings.push_back("scheme is " + scheme + " while " + flag +
                               " is enabled; ignoring client cert auth for this URL: " + url);
  }
}

// A side that requires no certificates cannot reject any, as in etcd.
void WarnOfLostRules(Options& options, const TlsFlags& flags, const std::string& prefix) {
  if (flags.client_cert_auth || !flags.trusted_ca_file.empty()) return;
  if (flags.crl_file.empty() && flags.allowed_cns.empty() && flags.allowed_hostnames.empty()) {
    return;
  }
  options.warnings.push_back(
      "the revocation list and allowed names have no effect, because no certificate is required; "
      "set --" +
      prefix + "trusted-ca-file");
}

Status CheckPeers(Options& options) {
  const TlsFlags& flags = options.peer_tls;
  WarnOfLostRules(options, flags, "peer-");
  TRY(CheckSelfSigned(options, flags, "peer"));
  if (flags.HasCertificate() && flags.client_cert_file.empty() != flags.client_key_file.empty()) {
    return BadFlag("ClientKeyFile and ClientCertFile must both be present or both absent: key: " +
                   flags.client_key_file + ", cert: " + flags.client_cert_file + "]");
  }
  for (const std::string& url : options.listen_peer_urls) {
    if (!IsTlsUrl(url)) {
      WarnOfPlaintext(options, flags, url, "HTTP", "--peer-client-cert-auth");
    } else if (!flags.HasCertificate() && !flags.auto_tls) {
      return BadFlag("cannot listen on TLS for " + url.substr(url.find("://") + 3) +
                     ": KeyFile and CertFile are not presented; set --peer-cert-file and "
                     "--peer-key-file");
    }
  }
  return {};
}

Status CheckClients(Options& options) {
  const TlsFlags& flags = options.client_tls;
  WarnOfLostRules(options, flags, "");
  if (flags.client_cert_optional && !flags.client_cert_auth && flags.trusted_ca_file.empty()) {
    return BadFlag(
        "--quorate-client-cert-optional needs --trusted-ca-file, because only a client with a "
        "certificate can enable authentication");
  }
  const bool has_certificate = flags.HasCertificate() || flags.auto_tls;
  TRY(CheckSelfSigned(options, flags, "client"));
  for (const std::string& url :
       Joined(options.listen_client_urls, options.listen_client_http_urls)) {
    if (!IsTlsUrl(url)) {
      WarnOfPlaintext(options, flags, url, "http or unix", "--client-cert-auth");
    } else if (!has_certificate) {
      return BadFlag("TLS key/cert (--cert-file, --key-file) must be provided for client url " +
                     url + " with HTTPS scheme");
    }
  }
  if (AnyAsksForTls(options.listen_metrics_urls) && !has_certificate) {
    return BadFlag(
        "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
  }
  return {};
}

}  // namespace

bool IsTlsUrl(std::string_view url) {
  return url.starts_with("https://") || url.starts_with("unixs://");
}

TlsOptions MakeTls(const Options& options) {
  TlsOptions tls;
  if (AnyAsksForTls(Joined(Joined(options.listen_client_urls, options.listen_client_http_urls),
                           options.listen_metrics_urls))) {
    tls.clients = ServerSide(options, options.client_tls, ClientFixtures(options));
    tls.clients->alpn = {"h2", "http/1.1"};
  }
  if (AnyAsksForTls(options.listen_peer_urls)) {
    tls.peers = ServerSide(options, options.peer_tls, PeerFixtures(options));
    tls.peers->verify_client_address = !options.peer_tls.skip_client_san_verification;
    tls.peers->alpn = {"http/1.1"};
  }
  tls.to_peers = ToPeers(options);
  return tls;
}

Status EnsureSelfSignedCertificates(const Options& options) {
  TRY(KeepFor(options, options.peer_tls, options.listen_peer_urls, PeerFixtures(options)));
  return KeepFor(options, options.client_tls,
                 Joined(Joined(options.listen_client_urls, options.listen_client_http_urls),
                        options.listen_metrics_urls),
                 ClientFixtures(options));
}

Status CheckTls(Options& options) {
  // In a file, etcd treats 0 as the default.
  if (options.from_file && options.self_signed_cert_validity == 0) {
    options.self_signed_cert_validity = Options().self_signed_cert_validity;
  }
  TRY(CheckProtocols(options));
  TRY(CheckPeers(options));
  TRY(CheckClients(options));
  const TlsOptions tls = MakeTls(options);
  if (tls.peers) TRY(tls::Validate(*tls.peers));
  if (tls.clients) TRY(tls::Validate(*tls.clients));
  return tls::Validate(tls.to_peers);
}

}  // namespace quorate::server::config
