// How TLS files are loaded in their common variations, and reloaded when they change.

#include <gmock/gmock.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>

#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/tls.h"
#include "foundation/tls/tls_session.h"
#include "tests/foundation/net/fixture.h"
#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace quorate::net {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string TextOf(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  return {data, static_cast<std::size_t>(size)};
}

tls::KeyHandle NewKey(const std::string& kind) {
  if (kind == "RSA") {
    return tls::KeyHandle(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048}));
  }
  if (kind == "EC") return tls::KeyHandle(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-384"));
  return tls::KeyHandle(EVP_PKEY_Q_keygen(nullptr, nullptr, kind.c_str()));
}

// A self-signed certificate for 127.0.0.1.
std::string CertificateOf(EVP_PKEY* key) {
  const tls::CertificateHandle certificate(X509_new());
  X509* made = certificate.get();
  X509_set_version(made, X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(made), 7);
  X509_gmtime_adj(X509_getm_notBefore(made), -60);
  X509_gmtime_adj(X509_getm_notAfter(made), 3600);
  X509_set_pubkey(made, key);
  X509_NAME* subject = X509_get_subject_name(made);
  const std::string name = "server";
  X509_NAME_add_entry_by_NID(subject, NID_commonName, MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(name.data()), -1, -1, 0);
  X509_set_issuer_name(made, subject);
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, made, made, nullptr, nullptr, 0);
  X509_EXTENSION* names =
      X509V3_EXT_conf_nid(nullptr, &context, NID_subject_alt_name, "IP:127.0.0.1");
  X509_add_ext(made, names, -1);
  X509_EXTENSION_free(names);
  const bool has_own_digest = EVP_PKEY_get_id(key) == EVP_PKEY_ED25519;
  X509_sign(made, key, has_own_digest ? nullptr : EVP_sha256());
  const tls::BioHandle bio(BIO_new(BIO_s_mem()));
  PEM_write_bio_X509(bio.get(), made);
  return TextOf(bio.get());
}

enum class Form { kPkcs8, kTraditional, kEncrypted, kTraditionalEncrypted };

std::string KeyText(EVP_PKEY* key, Form form) {
  const tls::BioHandle bio(BIO_new(BIO_s_mem()));
  const bool encrypted = form == Form::kEncrypted || form == Form::kTraditionalEncrypted;
  const EVP_CIPHER* cipher = encrypted ? EVP_aes_256_cbc() : nullptr;
  std::string password = encrypted ? "secret" : "";
  if (form == Form::kPkcs8 || form == Form::kEncrypted) {
    PEM_write_bio_PKCS8PrivateKey(bio.get(), key, cipher, encrypted ? password.data() : nullptr,
                                  static_cast<int>(password.size()), nullptr, nullptr);
  } else {
    PEM_write_bio_PrivateKey_traditional(
        bio.get(), key, cipher,
        encrypted ? reinterpret_cast<unsigned char*>(password.data()) : nullptr,
        static_cast<int>(password.size()), nullptr, nullptr);
  }
  return TextOf(bio.get());
}

// A CRL that revokes one certificate. Like etcd, the server does not check its signature.
std::string RevocationListOf(const std::string& certificate_pem, bool der) {
  const tls::BioHandle in(BIO_new_mem_buf(certificate_pem.data(), -1));
  const tls::CertificateHandle certificate(PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr));
  const tls::RevocationListHandle list(X509_CRL_new());
  X509_CRL_set_version(list.get(), X509_CRL_VERSION_2);
  X509_CRL_set_issuer_name(list.get(), X509_get_issuer_name(certificate.get()));
  ASN1_TIME* now = X509_gmtime_adj(nullptr, 0);
  X509_CRL_set1_lastUpdate(list.get(), now);
  X509_REVOKED* revoked = X509_REVOKED_new();
  X509_REVOKED_set_serialNumber(revoked, X509_get_serialNumber(certificate.get()));
  X509_REVOKED_set_revocationDate(revoked, now);
  X509_CRL_add0_revoked(list.get(), revoked);
  ASN1_TIME_free(now);
  const tls::KeyHandle key = NewKey("EC");
  X509_CRL_sign(list.get(), key.get(), EVP_sha256());
  const tls::BioHandle out(BIO_new(BIO_s_mem()));
  if (der) {
    i2d_X509_CRL_bio(out.get(), list.get());
  } else {
    PEM_write_bio_X509_CRL(out.get(), list.get());
  }
  return TextOf(out.get());
}

http::HttpClientOptions ClientWithFiles(const tls::TlsClientOptions& options) {
  http::HttpClientOptions client;
  client.tls = tls::TlsClient::Make(options).value();
  client.idle_connections_max = 0;
  return client;
}

void Greet(const std::shared_ptr<http::HttpExchange>& exchange) {
  exchange->Respond({200, {}, "hello"});
}

// Returns "ok", or why a client that trusts the CA file cannot connect to such a server.
std::string Try(const tls::TlsServerOptions& server, const std::string& ca_file) {
  const auto made = tls::TlsServer::Make(server);
  if (!made.ok()) return made.error().message;
  tls::TlsClientOptions client;
  client.trusted_ca_file = ca_file;
  HttpHarness harness(Greet, {}, *made, ClientWithFiles(client));
  const auto answer = harness.Get("/");
  return answer.ok() ? "ok" : answer.error().message;
}

tls::TlsServerOptions ServerOf(const std::string& certificate, const std::string& key) {
  tls::TlsServerOptions options;
  options.cert_file = certificate;
  options.key_file = key;
  return options;
}

TEST(TlsFilesTest, EveryKeyTypeWorks) {
  const TempFolder folder;
  for (const char* kind : {"RSA", "EC", "ED25519"}) {
    const tls::KeyHandle key = NewKey(kind);
    const std::string certificate = folder.Write("cert.pem", CertificateOf(key.get()));
    for (const Form form : {Form::kPkcs8, Form::kTraditional}) {
      if (form == Form::kTraditional && std::string(kind) == "ED25519") continue;
      const std::string file = folder.Write("key.pem", KeyText(key.get(), form));
      EXPECT_EQ(Try(ServerOf(certificate, file), certificate), "ok")
          << test::ContentOf(file).substr(0, 30);
    }
  }
}

std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
  return text;
}

std::string Utf16(const std::string& text) {
  std::string wide = "\xff\xfe";
  for (const char c : text) wide += {c, '\0'};
  return wide;
}

TEST(TlsFilesTest, AcceptsCommonFileFormatVariations) {
  const Certificates files;
  const TempFolder& folder = files.folder();
  const std::string certificate = test::ContentOf(folder.File("server.pem"));
  const std::string key = test::ContentOf(folder.File("server.key"));
  const std::string authority = test::ContentOf(folder.File("ca.pem"));
  const std::string no_end = certificate.substr(0, certificate.size() - 1);
  const std::vector<std::string> variants = {
      Replaced(certificate, "\n", "\r\n"),
      Replaced(certificate, "\n", "\r"),
      "\xef\xbb\xbf" + certificate,
      Utf16(certificate),
      "Subject: CN=server\nIssuer: CN=test ca\n\n" + certificate,
      "    " + Replaced(certificate, "\n", "\n    "),
      no_end + authority,  // joined with cat, although the first file ends without a line end
      authority + certificate,
      key + certificate + authority,
      "#" + Replaced(authority, "\n", "\n#") + "\n" + certificate,
  };
  for (const std::string& variant : variants) {
    const std::string file = folder.Write("variant.pem", variant);
    EXPECT_EQ(Try(ServerOf(file, folder.File("server.key")), folder.File("ca.pem")), "ok")
        << variant;
  }
  const std::string both = folder.Write("both.pem", certificate + key);
  EXPECT_EQ(Try(ServerOf(both, both), folder.File("ca.pem")), "ok");
  const std::string parameters =
      "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
  const std::string with_parameters = folder.Write("parameters.pem", parameters + key);
  EXPECT_EQ(Try(ServerOf(both, with_parameters), folder.File("ca.pem")), "ok");
}

TEST(TlsFilesTest, AnErrorNamesTheFileTheReasonAndTheFix) {
  const Certificates files;
  const TempFolder& folder = files.folder();
  const std::string certificate = folder.File("server.pem");
  const std::string key = folder.File("server.key");
  const std::string text = test::ContentOf(certificate);
  const auto error_of = [&](const std::string& certificate_file, const std::string& key_file) {
    const auto made = tls::TlsServer::Make(ServerOf(certificate_file, key_file));
    return made.ok() ? "ok" : made.error().message;
  };
  const auto saved = [&](const std::string& bytes) { return folder.Write("bad.pem", bytes); };
  const std::string bad = "load " + folder.File("bad.pem") + ": ";

  EXPECT_EQ(error_of(key, certificate),
            "load " + key + ": expected a CERTIFICATE, but it holds only PRIVATE KEY");
  EXPECT_EQ(error_of(saved(""), key), bad + "expected a CERTIFICATE, but it holds no PEM block");
  EXPECT_EQ(error_of(saved(text.substr(0, text.size() / 2)), key),
            bad + "the CERTIFICATE in it is cut off: its END line is missing");
  EXPECT_THAT(error_of(saved(Replaced(text, "\nM", "\n?")), key),
              StartsWith(bad + "the CERTIFICATE in it is damaged"));
  EXPECT_THAT(error_of(saved("\x30\x82\x01\x02"), key), HasSubstr("openssl x509 -inform der"));
  EXPECT_THAT(error_of(certificate, folder.File("client.key")),
              StartsWith("load " + folder.File("client.key") +
                         ": the private key does not match the certificate in " + certificate +
                         " (CN \"server\")"));
  const tls::KeyHandle secret = NewKey("RSA");
  for (const Form form : {Form::kEncrypted, Form::kTraditionalEncrypted}) {
    EXPECT_THAT(error_of(certificate, saved(KeyText(secret.get(), form))),
                StartsWith(bad + "the private key is encrypted"));
  }
  tls::TlsServerOptions no_ca = files.MutualServer();
  no_ca.trusted_ca_file = saved("text");
  EXPECT_THAT(tls::TlsServer::Make(no_ca).error().message,
              StartsWith(bad + "expected a CERTIFICATE"));
}

TEST(TlsFilesTest, MissingOrConflictingOptionsGiveEtcdsErrors) {
  const Certificates files;
  tls::TlsServerOptions options = files.MutualServer();
  options.allowed_cns = {"a", "b"};
  options.allowed_hostnames = {"c"};
  EXPECT_EQ(tls::TlsServer::Make(options).error().message,
            "AllowedCNs and AllowedHostnames are mutually exclusive (cns=[\"a\" \"b\"], "
            "hostnames=[\"c\"])");
  EXPECT_EQ(tls::TlsServer::Make(ServerOf("/c", "")).error().message,
            "KeyFile and CertFile must both be present[key: , cert: /c]");
}

// Go trusts whatever the CA file holds, so clusters run with the issuing CA alone.
TEST(TlsFilesTest, TrustsARootOrAnIntermediateCa) {
  const TempFolder folder;
  const tls::PemPair root =
      tls::MakeCertificate({.common_name = "root", .organization = "", .hosts = {}, .is_ca = true})
          .value();
  const tls::PemPair issuer =
      tls::MakeCertificate(
          {.common_name = "issuer", .organization = "", .hosts = {}, .is_ca = true}, &root)
          .value();
  const tls::PemPair leaf =
      tls::MakeCertificate({.common_name = "leaf", .organization = "", .hosts = {"127.0.0.1"}},
                           &issuer)
          .value();
  const std::string chain = folder.Write("chain.pem", issuer.certificate + leaf.certificate);
  const std::string key = folder.Write("key.pem", leaf.key);
  const std::string from_root = folder.Write("root.pem", root.certificate);
  const std::string from_issuer = folder.Write("issuer.pem", issuer.certificate);
  EXPECT_EQ(Try(ServerOf(chain, key), from_root), "ok") << "the issuer is sent along";
  EXPECT_EQ(Try(ServerOf(chain, key), from_issuer), "ok");
}

TEST(TlsFilesTest, ClientsOfEveryCaInTheBundleAreAdmitted) {
  const Certificates ours;
  const Certificates theirs;
  tls::TlsServerOptions server = ours.MutualServer();
  server.trusted_ca_file =
      ours.folder().Write("bundle.pem", test::ContentOf(theirs.folder().File("ca.pem")) +
                                            test::ContentOf(ours.folder().File("ca.pem")));
  for (const Certificates* each : {&ours, &theirs}) {
    tls::TlsClientOptions client = each->Client(true);
    client.trusted_ca_file = ours.folder().File("ca.pem");
    HttpHarness harness(Greet, {}, tls::TlsServer::Make(server).value(), ClientWithFiles(client));
    EXPECT_TRUE(harness.Get("/").ok());
  }
}

// A kubelet replaces a mounted Secret by moving one symbolic link.
TEST(TlsFilesTest, ReloadsASecretAfterItsSymlinkIsSwapped) {
  Certificates files;
  const TempFolder mount;
  const auto put = [&](const std::string& version) {
    std::filesystem::create_directory(mount.File(version));
    mount.Write(version + "/tls.crt", test::ContentOf(files.folder().File("server.pem")));
    mount.Write(version + "/tls.key", test::ContentOf(files.folder().File("server.key")));
    std::filesystem::create_symlink(version, mount.File("..data_tmp"));
    std::filesystem::rename(mount.File("..data_tmp"), mount.File("..data"));
  };
  put("..first");
  std::filesystem::create_symlink("..data/tls.crt", mount.File("tls.crt"));
  std::filesystem::create_symlink("..data/tls.key", mount.File("tls.key"));
  const auto server =
      tls::TlsServer::Make(ServerOf(mount.File("tls.crt"), mount.File("tls.key"))).value();
  tls::TlsClientOptions client = files.Client(false);
  client.server_name = "renewed.example";
  HttpHarness harness(Greet, {}, server, ClientWithFiles(client));
  EXPECT_FALSE(harness.Get("/").ok());
  files.Issue("server", "server", {"renewed.example"});
  put("..second");
  EXPECT_TRUE(test::WaitFor([&] { return harness.Get("/").ok(); }));
  EXPECT_EQ(server->files().reloads, 1U);
  EXPECT_EQ(server->files().refused, "");
}

TEST(TlsFilesTest, ADamagedRenewalIsReportedAndTheOldFilesStayInUse) {
  const Certificates files;
  const auto server = tls::TlsServer::Make(files.Server()).value();
  HttpHarness harness(Greet, {}, server, ClientWithFiles(files.Client(false)));
  const std::string whole = test::ContentOf(files.folder().File("server.pem"));
  files.folder().Write("server.pem", whole.substr(0, 200));
  EXPECT_TRUE(test::WaitFor([&] { return !server->files().refused.empty(); }));
  EXPECT_THAT(server->files().refused, HasSubstr("server.pem: the CERTIFICATE in it is cut off"));
  EXPECT_TRUE(harness.Get("/").ok());
  files.folder().Write("server.pem", whole);
  EXPECT_TRUE(test::WaitFor([&] { return server->files().refused.empty(); }));
  EXPECT_TRUE(harness.Get("/").ok());
}

TEST(TlsFilesTest, AnExpiredCertificateDoesNotReplaceAValidOne) {
  const TempFolder folder;
  const auto save = [&](std::chrono::hours validity) {
    const tls::PemPair pair = tls::MakeCertificate({.common_name = "old",
                                                    .organization = "",
                                                    .hosts = {"127.0.0.1"},
                                                    .validity = validity,
                                                    .begins_ago = std::chrono::hours(48)})
                                  .value();
    folder.Write("key.pem", pair.key);
    folder.Write("cert.pem", pair.certificate);
  };
  save(std::chrono::hours(24));
  const auto server =
      tls::TlsServer::Make(ServerOf(folder.File("cert.pem"), folder.File("key.pem"))).value();
  EXPECT_GT(server->files().not_after, std::chrono::system_clock::now());
  save(std::chrono::hours(-24));
  EXPECT_TRUE(test::WaitFor(
      [&] { return server->files().refused.find("expired on 20") != std::string::npos; }));
  EXPECT_GT(server->files().not_after, std::chrono::system_clock::now());
  // At startup there is no better certificate, and clients might not check the date.
  EXPECT_TRUE(tls::TlsServer::Make(server->options()).ok());
}

TEST(TlsFilesTest, ARevokedClientIsRefusedFromItsNextConnectionOn) {
  const Certificates files;
  const Certificates others;
  const std::string innocent = test::ContentOf(others.folder().File("client.pem"));
  const std::string client = test::ContentOf(files.folder().File("client.pem"));
  for (const bool der : {false, true}) {
    tls::TlsServerOptions options = files.MutualServer();
    options.crl_file = files.folder().Write("revoked.crl", RevocationListOf(innocent, der));
    HttpHarness harness(Greet, {}, tls::TlsServer::Make(options).value(),
                        ClientWithFiles(files.Client(true)));
    ASSERT_TRUE(harness.Get("/").ok());
    files.folder().Write("revoked.crl", RevocationListOf(client, der));
    ASSERT_TRUE(test::WaitFor([&] { return !harness.Get("/").ok(); }));
    EXPECT_THAT(harness.rejected.get_future().get().message,
                ::testing::MatchesRegex("transport: certificate serial [0-9a-f]+ revoked"));
  }
}

TEST(TlsFilesTest, ASelfSignedCertificateIsMadeOnceAndReplacedWhenItHasExpired) {
  const TempFolder folder;
  const std::string directory = folder.File("fixtures/client");
  const std::string certificate = tls::SelfSignedCertificate(directory);
  ASSERT_TRUE(
      tls::KeepSelfSigned(directory, {"127.0.0.1", "localhost"}, std::chrono::hours(24)).ok());
  EXPECT_EQ(Try(ServerOf(certificate, tls::SelfSignedKey(directory)), certificate), "ok");
  const std::string first = test::ContentOf(certificate);
  ASSERT_TRUE(tls::KeepSelfSigned(directory, {"127.0.0.1"}, std::chrono::hours(24)).ok());
  EXPECT_EQ(test::ContentOf(certificate), first);
  folder.Write("fixtures/client/cert.pem",
               tls::MakeCertificate({.common_name = "",
                                     .organization = "etcd",
                                     .hosts = {},
                                     .validity = std::chrono::hours(-1),
                                     .begins_ago = std::chrono::hours(2)})
                   .value()
                   .certificate);
  ASSERT_TRUE(tls::KeepSelfSigned(directory, {"127.0.0.1"}, std::chrono::hours(24)).ok());
  EXPECT_EQ(Try(ServerOf(certificate, tls::SelfSignedKey(directory)), certificate), "ok");
}

TEST(TlsFilesTest, APeersNameMayHaveAnyNumberOfLabelsBelowAWildcard) {
  EXPECT_TRUE(tls::HostMatches("*.etcd.svc", "member-0.etcd.svc"));
  EXPECT_TRUE(tls::HostMatches("*.etcd.svc", "10-0-0-7.pods.etcd.svc."));
  EXPECT_TRUE(tls::HostMatches("member-0.etcd.svc", "member-0.etcd.svc"));
  EXPECT_FALSE(tls::HostMatches("*.etcd.svc", "etcd.svc"));
  EXPECT_FALSE(tls::HostMatches("*.etcd.svc", "member-0.other.svc"));
}

TEST(CertificateDatesTest, AnExpiryThousandsOfYearsAwayIsInTheFuture) {
  const TempFolder folder;
  folder.Write("far.pem", R"(-----BEGIN CERTIFICATE-----
MIIBMjCB5aADAgECAhQ2HoHvO8zCbjIzpmaQABm00TohRDAFBgMrZXAwDjEMMAoG
A1UEAwwDZmFyMCAXDTI2MTIyNjE3NDQwMloYDzk5NjYxMjAxMTc0NDAyWjAOMQww
CgYDVQQDDANmYXIwKjAFBgMrZXADIQBdWs1JWdg7va8IlKY6tS6ZYEvKvOaSCmp1
Uo4ApZ+IvaNTMFEwHQYDVR0OBBYEFFP+OX5zLxJg9MMQCYcmaF7Y08GxMB8GA1Ud
IwQYMBaAFFP+OX5zLxJg9MMQCYcmaF7Y08GxMA8GA1UdEwEB/wQFMAMBAf8wBQYD
K2VwA0EA0o3jSwXITxmkWzZR9ZDOoXPiZNgUHZEaW8hO5VCMUGEtqFmDZcUdStpi
T4gmI7DBBLHxykDsFqCzDzgLajOlCg==
-----END CERTIFICATE-----
)");
  const auto dates = tls::ReadCertificateDates(folder.File("far.pem"));
  ASSERT_TRUE(dates.ok()) << dates.error().message;
  EXPECT_GT(dates->not_after - dates->not_before, std::chrono::years(100));
}

}  // namespace
}  // namespace quorate::net
