#include "server/config/tls.h"

#include <gmock/gmock.h>
#include <stdlib.h>

#include <filesystem>

#include "foundation/tls/certificate.h"
#include "server/config/validate.h"

namespace quorate::server::config {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

std::string TlsErrorOf(Options options) {
  const Status status = Complete(options);
  return status.ok() ? "ok" : status.error().message;
}

std::vector<std::string> WarningsOf(Options options) {
  EXPECT_TRUE(Complete(options).ok());
  return options.warnings;
}

// A member with a certificate for each side.
Options Secured() {
  Options options;
  options.listen_client_urls = {"https://127.0.0.1:2379"};
  options.listen_peer_urls = {"https://127.0.0.1:2380"};
  options.client_tls.cert_file = "/c.crt";
  options.client_tls.key_file = "/c.key";
  options.peer_tls.cert_file = "/p.crt";
  options.peer_tls.key_file = "/p.key";
  return options;
}

TlsOptions TlsOf(Options options) {
  const Status status = Complete(options);
  if (!status.ok()) ADD_FAILURE() << status.error().message;
  return MakeTls(options);
}

TEST(TlsTest, EachSideGetsItsOwnFilesAndRules) {
  Options options = Secured();
  options.client_tls.trusted_ca_file = "/ca.crt";
  options.client_tls.client_cert_auth = true;
  options.client_tls.crl_file = "/c.crl";
  options.client_tls.allowed_hostnames = {"h"};
  options.peer_tls.trusted_ca_file = "/pca.crt";
  options.peer_tls.allowed_cns = {"etcd"};
  options.cipher_suites = {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"};
  options.tls_max_version = "TLS1.3";
  const TlsOptions tls = TlsOf(options);
  ASSERT_TRUE(tls.clients && tls.peers);
  EXPECT_EQ(tls.clients->cert_file + tls.clients->key_file, "/c.crt/c.key");
  EXPECT_EQ(tls.clients->trusted_ca_file + tls.clients->crl_file, "/ca.crt/c.crl");
  EXPECT_TRUE(tls.clients->client_cert_auth);
  EXPECT_FALSE(tls.clients->verify_client_address);
  EXPECT_THAT(tls.clients->allowed_hostnames, ElementsAre("h"));
  EXPECT_THAT(tls.clients->alpn, ElementsAre("h2", "http/1.1"));
  EXPECT_EQ(tls.peers->cert_file + tls.peers->key_file, "/p.crt/p.key");
  EXPECT_THAT(tls.peers->allowed_cns, ElementsAre("etcd"));
  EXPECT_TRUE(tls.peers->verify_client_address);
  EXPECT_EQ(tls.to_peers.cert_file + tls.to_peers.key_file, "/p.crt/p.key");
  EXPECT_EQ(tls.to_peers.trusted_ca_file, "/pca.crt");
  EXPECT_THAT(tls.to_peers.allowed_cns, ElementsAre("etcd"));
  EXPECT_FALSE(tls.to_peers.insecure_skip_verify);
  for (const auto& suites :
       {tls.clients->cipher_suites, tls.peers->cipher_suites, tls.to_peers.cipher_suites}) {
    EXPECT_EQ(suites, options.cipher_suites);
  }
  options.peer_tls.skip_client_san_verification = true;
  EXPECT_FALSE(TlsOf(options).peers->verify_client_address);
}

TEST(TlsTest, AnotherCertificateMayBeUsedTowardsPeers) {
  Options options = Secured();
  options.peer_tls.client_cert_file = "/pc.crt";
  EXPECT_EQ(TlsErrorOf(options),
            "ClientKeyFile and ClientCertFile must both be present or both absent: key: , cert: "
            "/pc.crt]");
  options.peer_tls.client_key_file = "/pc.key";
  const TlsOptions tls = TlsOf(options);
  EXPECT_EQ(tls.to_peers.cert_file + tls.to_peers.key_file, "/pc.crt/pc.key");
  EXPECT_EQ(tls.peers->cert_file, "/p.crt");
}

TEST(TlsTest, OnlyUrlsThatAskForTlsNeedIt) {
  const TlsOptions plain = TlsOf(Options());
  EXPECT_FALSE(plain.clients || plain.peers);
  for (const char* url : {"https://127.0.0.1:9", "unixs://socket"}) {
    Options options;
    options.listen_metrics_urls = {url};
    options.client_tls = Secured().client_tls;
    EXPECT_TRUE(TlsOf(options).clients.has_value()) << url;
  }
}

TEST(TlsTest, AnHttpsUrlWithoutACertificateIsRefusedAsInEtcd) {
  Options options = Secured();
  options.client_tls = {};
  EXPECT_EQ(TlsErrorOf(options),
            "TLS key/cert (--cert-file, --key-file) must be provided for client url "
            "https://127.0.0.1:2379 with HTTPS scheme");
  options.listen_client_urls = {"http://127.0.0.1:2379"};
  options.listen_metrics_urls = {"https://127.0.0.1:2381"};
  EXPECT_EQ(
      TlsErrorOf(options),
      "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
  options.peer_tls = {};
  EXPECT_THAT(TlsErrorOf(options), testing::StartsWith("cannot listen on TLS for 127.0.0.1:2380: "
                                                       "KeyFile and CertFile are not presented"));
}

TEST(TlsTest, FlagsThatContradictEachOtherAreRefusedAsInEtcd) {
  Options options = Secured();
  options.client_tls.key_file = "";
  EXPECT_EQ(TlsErrorOf(options), "KeyFile and CertFile must both be present[key: , cert: /c.crt]");
  options = Secured();
  options.peer_tls.allowed_cns = {"a", "b"};
  options.peer_tls.allowed_hostnames = {"c"};
  EXPECT_EQ(TlsErrorOf(options),
            "AllowedCNs and AllowedHostnames are mutually exclusive (cns=[\"a\" \"b\"], "
            "hostnames=[\"c\"])");
}

TEST(TlsTest, AnHttpUrlBesideCertificatesIsWarnedOfAsInEtcd) {
  Options options = Secured();
  options.listen_client_urls = {"http://127.0.0.1:2378", "https://127.0.0.1:2379"};
  options.client_tls.client_cert_auth = true;
  EXPECT_THAT(WarningsOf(options),
              ElementsAre("scheme is http or unix while key and cert files are present; ignoring "
                          "key and cert files: http://127.0.0.1:2378",
                          "scheme is http or unix while --client-cert-auth is enabled; ignoring "
                          "client cert auth for this URL: http://127.0.0.1:2378"));
  options = Secured();
  options.listen_peer_urls = {"http://127.0.0.1:2380"};
  options.peer_tls.client_cert_auth = true;
  EXPECT_THAT(WarningsOf(options),
              ElementsAre(HasSubstr("scheme is HTTP while key and cert files are present"),
                          HasSubstr("scheme is HTTP while --peer-client-cert-auth is enabled")));
  EXPECT_THAT(WarningsOf(Secured()), IsEmpty());
}

// Such a member accepts every client, although its administrator expects revocation to apply.
TEST(TlsTest, WarnsOfCertificateRulesWithoutClientCertAuth) {
  Options options = Secured();
  options.client_tls.crl_file = "/revoked";
  options.peer_tls.allowed_cns = {"member"};
  EXPECT_THAT(
      WarningsOf(options),
      UnorderedElementsAre(
          HasSubstr("have no effect, because no certificate is required; set --trusted-ca-file"),
          HasSubstr("set --peer-trusted-ca-file")));
  options.client_tls.trusted_ca_file = "/ca";
  options.peer_tls.client_cert_auth = true;
  EXPECT_THAT(WarningsOf(options), IsEmpty());
}

TEST(TlsTest, VersionsAndCipherSuitesAreCheckedEvenWithoutTls) {
  Options options;
  options.tls_min_version = "TLS1.1";
  EXPECT_EQ(TlsErrorOf(options),
            "unexpected TLS version \"TLS1.1\" (must be one of: TLS1.2, TLS1.3)");
  options.tls_min_version = "TLS1.3";
  options.tls_max_version = "TLS1.2";
  EXPECT_EQ(TlsErrorOf(options), "min version (TLS1.3) is greater than max version (TLS1.2)");
  options.tls_max_version = "";
  options.cipher_suites = {"x"};
  EXPECT_EQ(TlsErrorOf(options), "cipher suites cannot be configured when only TLS1.3 is enabled");
  options.tls_min_version = "";
  EXPECT_EQ(TlsErrorOf(options), "unexpected TLS cipher suite \"x\"");
  options.cipher_suites = {"TLS_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_AES_128_GCM_SHA256"};
  EXPECT_THAT(WarningsOf(options), ElementsAre(HasSubstr("TLS_RSA_WITH_RC4_128_SHA is broken")));
}

TEST(TlsTest, ASelfSignedCertificateStandsInForAMissingOne) {
  std::string folder = (std::filesystem::temp_directory_path() / "quorate-tls-XXXXXX").string();
  ASSERT_NE(mkdtemp(folder.data()), nullptr);
  Options options;
  options.data_dir = folder;
  options.listen_client_urls = {"https://127.0.0.1:2379", "https://[::1]:2379"};
  options.listen_peer_urls = {"https://127.0.0.1:2380"};
  options.client_tls.auto_tls = true;
  options.peer_tls.auto_tls = true;
  options.self_signed_cert_validity = 2;
  ASSERT_TRUE(Complete(options).ok());
  const TlsOptions tls = MakeTls(options);
  EXPECT_EQ(tls.clients->cert_file, folder + "/fixtures/client/cert.pem");
  EXPECT_EQ(tls.peers->key_file, folder + "/fixtures/peer/key.pem");
  EXPECT_TRUE(tls.to_peers.insecure_skip_verify);
  const Status kept = EnsureSelfSignedCertificates(options);
  ASSERT_TRUE(kept.ok()) << kept.error().message;
  EXPECT_TRUE(tls::TlsServer::Make(*tls.clients).ok());
  EXPECT_TRUE(tls::TlsServer::Make(*tls.peers).ok());
  const auto dates = tls::ReadCertificateDates(tls.clients->cert_file).value();
  EXPECT_GT(dates.not_after - dates.not_before, std::chrono::hours(24 * 365 * 2 - 1));
  std::filesystem::remove_all(folder);
}

TEST(TlsTest, AutoTlsIsCheckedAsInEtcd) {
  Options options = Secured();
  options.client_tls.auto_tls = true;
  EXPECT_THAT(WarningsOf(options), ElementsAre("ignoring client auto TLS since certs given"));
  options.client_tls = {};
  options.client_tls.auto_tls = true;
  options.client_tls.client_cert_auth = true;
  EXPECT_THAT(WarningsOf(options), ElementsAre(HasSubstr("a client needs no certificate")));
  EXPECT_FALSE(TlsOf(options).clients->client_cert_auth);
  options.self_signed_cert_validity = 0;
  EXPECT_EQ(TlsErrorOf(options), "selfSignedCertValidity is invalid,it should be greater than 0");
  options.self_signed_cert_validity = 1000;
  EXPECT_THAT(TlsErrorOf(options), HasSubstr("expected 1 to 100 years"));
}

}  // namespace
}  // namespace quorate::server::config
