// The certificates of a cluster in the Secrets of a simulated Kubernetes.
#include "operator/pki/certificate_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"
#include "operator/model/encryption.h"
#include "tests/operator/pki/certificate_store_fixture.h"

namespace quorate::op::pki {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

TEST_F(CertificateStoreTest, MakesThreeSecretsThatBelongToTheCluster) {
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().due, HasSubstr("no CA yet"));
  Renew();
  const Report report = cert_store_.Observe(cluster_, {}).value();
  EXPECT_EQ(report.due, "");
  EXPECT_GT(
      report.dates.expires.value() - std::chrono::floor<std::chrono::seconds>(clock_.WallNow()),
      std::chrono::hours(2000));
  EXPECT_EQ(kube::ControllerUid(Secret("a-ca")), "") << "it stays as long as the data";
  for (const char* name : {"a-tls", "a-connection"}) {
    EXPECT_EQ(kube::ControllerUid(Secret(name)), "u-1") << name;
  }
  EXPECT_EQ(Value("a-connection", "endpoints"), "https://a-client.db.svc:2379");
  EXPECT_EQ(Value("a-connection", "ca.crt"), Value("a-tls", "ca.crt"));
  EXPECT_NE(Value("a-connection", "tls.key"), "");
  const auto access = cert_store_.Access(cluster_);
  ASSERT_TRUE(access.has_value());
  EXPECT_EQ(access->server_name, "a-client.db.svc");
}

TEST_F(CertificateStoreTest, ServesUnderEveryNameOfTheService) {
  Json service = kube::MakeObject(resources::kServices, {"db", "a-client"});
  service["spec"] = {{"type", "LoadBalancer"}, {"clusterIP", "10.96.0.9"}};
  api_.Put(resources::kServices, service);
  api_.Mutate(resources::kServices, {"db", "a-client"}, [](Json& object) {
    object["status"]["loadBalancer"]["ingress"] = {{{"ip", "203.0.113.7"}}};
  });
  cluster_.spec.tls.extra_sans = {"etcd.example.com"};
  Renew();
  const auto hosts = tls::ReadCertificateFacts({.name = "", .bytes = Value("a-tls", "server.crt")})
                         .value()[0]
                         .hosts;
  for (const char* host : {"a-client.db.svc.cluster.local", "*.a-peer.db.svc", "10.96.0.9",
                           "203.0.113.7", "etcd.example.com", "127.0.0.1"}) {
    EXPECT_THAT(hosts, Contains(std::string(host)));
  }
}

TEST_F(CertificateStoreTest, DoesNotRewriteUpToDateSecrets) {
  Renew();
  const std::size_t before = api_.writes().size();
  Renew();
  EXPECT_EQ(api_.writes().size(), before);
  const std::size_t reads = api_.reads();
  for (int i = 0; i < 20; ++i) static_cast<void>(cert_store_.Observe(cluster_, {}));
  EXPECT_LE(api_.reads(), reads + 5) << "they are remembered";
}

TEST_F(CertificateStoreTest, ManyClustersAreReadNoMoreOftenThanAHundred) {
  const auto become = [this](int number) {
    cluster_.meta.uid = "u-" + std::to_string(number);
    cluster_.meta.name = "a-" + std::to_string(number);
  };
  const auto reads_in_six_minutes = [&](int clusters) {
    const std::size_t before = api_.reads();
    for (int minute = 0; minute < 6; ++minute) {
      for (int i = 0; i < clusters; ++i) {
        become(i);
        static_cast<void>(cert_store_.Observe(cluster_, {}));
      }
      clock_.Advance(std::chrono::minutes(1));
    }
    return api_.reads() - before;
  };
  constexpr std::size_t kReads = 4;  // the Service and three Secrets
  for (int i = 0; i < 120; ++i) {
    become(i);
    Renew();
  }
  EXPECT_LE(reads_in_six_minutes(120), kReads * 3 * 120) << "every two minutes";
  clock_.Advance(std::chrono::hours(2));
  EXPECT_EQ(reads_in_six_minutes(3), kReads * 3 * 6) << "those that are gone do not count";
}

// No pod that mounts the Secret can start while it is missing, so it must come back quickly.
TEST_F(CertificateStoreTest, ADeletedSecretIsRecreatedWithTheSameCa) {
  Renew();
  const std::string ca = Value("a-tls", "ca.crt");
  ASSERT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  api_.Remove(resources::kSecrets, {"db", "a-tls"});
  clock_.Advance(std::chrono::minutes(1));
  EXPECT_NE(cert_store_.Observe(cluster_, {}).value().due, "");
  Renew();
  EXPECT_EQ(Value("a-tls", "ca.crt"), ca);
}

// The operator died after the first write.
TEST_F(CertificateStoreTest, ResumesAHalfWrittenChange) {
  api_.StopAfterWrites(1);
  EXPECT_FALSE(cert_store_.Renew(cluster_).ok());
  api_.Resume();
  Renew();
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  EXPECT_EQ(Value("a-tls", "ca.crt"), Value("a-ca", "tls.crt"));
}

TEST_F(CertificateStoreTest, AWrongCaInTheApplicationsSecretIsCorrected) {
  Renew();
  api_.Mutate(resources::kSecrets, {"db", "a-connection"},
              [](Json& secret) { secret["data"]["ca.crt"] = "b2xk"; });
  cert_store_.Forget("u-1");
  EXPECT_NE(cert_store_.Observe(cluster_, {}).value().due, "");
  Renew();
  EXPECT_EQ(Value("a-connection", "ca.crt"), Value("a-tls", "ca.crt"));
}

TEST_F(CertificateStoreTest, AForeignSecretIsNotTouched) {
  Json secret = kube::MakeObject(resources::kSecrets, {"db", "a-tls"});
  secret["stringData"] = {{"password", "x"}};
  api_.Put(resources::kSecrets, secret);
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().problem,
              HasSubstr("Secret a-tls exists and does not belong to this cluster"));
  EXPECT_FALSE(cert_store_.Renew(cluster_).ok());
  EXPECT_EQ(Value("a-tls", "password"), "x");
}

TEST_F(CertificateStoreTest, MissingPermissionsAreReportedAndBlockNothing) {
  api_.Inject({.method = "GET",
               .target_part = "secrets",
               .status = 403,
               .times = 9,
               .reason = "Forbidden"});
  const auto report = cert_store_.Observe(cluster_, {});
  ASSERT_TRUE(report.ok());
  EXPECT_THAT(report->problem, HasSubstr("lacks RBAC permission to read Secrets"));
}

TEST_F(CertificateStoreTest, TakesCertificatesFromNamedSecrets) {
  cluster_.spec.tls.mode = api::TlsMode::kSecrets;
  cluster_.spec.tls.secrets = {{"s"}, {"p"}, {"c"}};
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().problem,
            "Secret s does not exist; create it");
  for (const char* name : {"s", "p", "c"}) PutIssued(name, name);
  Renew();
  EXPECT_EQ(Value("a-tls", "server.key"), Value("s", "tls.key"));
  EXPECT_EQ(Value("a-tls", "peer.key"), Value("p", "tls.key"));
  EXPECT_EQ(Value("a-connection", "tls.key"), Value("c", "tls.key"));
  EXPECT_EQ(Secret("a-ca"), Json()) << "the operator has no CA";

  api_.Mutate(resources::kSecrets, {"db", "p"}, [](Json& s) { s["data"].erase("tls.key"); });
  cert_store_.Forget("u-1");
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().problem, "Secret p has no tls.key; add it");
}

// A renewal must be picked up quickly, because the old certificate may have expired.
TEST_F(CertificateStoreTest, AUserRenewedCertificateIsPickedUpWithinAMinute) {
  cluster_.spec.tls.mode = api::TlsMode::kSecrets;
  cluster_.spec.tls.secrets = {{"s"}, {"s"}, {"s"}};
  PutIssued("s", "corp");
  Renew();
  ASSERT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  PutIssued("s", "corp");
  clock_.Advance(std::chrono::minutes(1));
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().due,
              HasSubstr("was renewed in its Secret"));
  Renew();
  EXPECT_EQ(Value("a-connection", "tls.crt"), Value("s", "tls.crt"));
}

TEST_F(CertificateStoreTest, AChangeOfTheCaWaitsForTheLastMember) {
  Renew();
  LoadedCertificates told;
  CertificateStore cert_store(client_, clock_, [&](const std::vector<std::string>& urls) {
    return std::vector(urls.size(), MemberReport{told, std::nullopt});
  });
  const auto fingerprints = [&](const char* key) {
    std::vector<std::string> all;
    const auto facts = tls::ReadCertificateFacts({.name = "", .bytes = Value("a-tls", key)});
    for (const auto& one : facts.value()) all.push_back(one.fingerprint);
    std::ranges::sort(all);
    return all;
  };
  const auto read = [&] {
    told = {fingerprints("server.crt")[0], fingerprints("peer.crt")[0], fingerprints("ca.crt"),
            fingerprints("ca.crt")};
  };
  const std::vector<RunningMember> members = {{"a-x", "https://10.0.0.1:2379"}};
  read();
  cluster_.spec.tls.ca_generation = 2;
  ASSERT_TRUE(cert_store.Renew(cluster_).ok());
  clock_.Advance(std::chrono::hours(25));
  EXPECT_THAT(cert_store.Observe(cluster_, members).value().waiting, HasSubstr("a-x has reloaded"));
  ASSERT_TRUE(cert_store.Renew(cluster_).ok()) << "another reason does not start the next phase";
  EXPECT_EQ(fingerprints("ca.crt").size(), 2u);
  EXPECT_EQ(fingerprints("server.crt")[0], told.server);
  read();
  EXPECT_THAT(cert_store.Observe(cluster_, members).value().due,
              HasSubstr("the new CA has to sign"));
  ASSERT_TRUE(cert_store.Renew(cluster_).ok());
  read();
  clock_.Advance(std::chrono::hours(25));
  EXPECT_THAT(cert_store.Observe(cluster_, members).value().due, HasSubstr("signed by the new CA"));
  ASSERT_TRUE(cert_store.Renew(cluster_).ok());
  EXPECT_THAT(cert_store.Observe(cluster_, members).value().waiting, HasSubstr("no longer trusted"))
      << "the last phase is verified too";
  read();
  EXPECT_EQ(cert_store.Observe(cluster_, members).value().waiting, "");
}

// The phases of operator/model/encryption.h, as the planner records them.
TEST_F(CertificateStoreTest, ApplicationsGetTlsOnceAllMembersAcceptIt) {
  const auto enter = [&](api::Encryption phase) {
    cluster_.meta.annotations[std::string(api::kAnnotationEncryption)] =
        model::FormatEncryptionRecord(phase, std::nullopt);
  };
  cluster_.status.cluster_id = "cafe";
  enter(api::Encryption::kPlaintext);
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().due, HasSubstr("no CA yet"));
  Renew();
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  EXPECT_NE(Value("a-tls", "server.key"), "") << "the members need it before they restart";
  EXPECT_EQ(Secret("a-connection"), Json());
  EXPECT_FALSE(cert_store_.Access(cluster_).has_value());

  enter(api::Encryption::kPreferTls);
  EXPECT_NE(cert_store_.Observe(cluster_, {}).value().due, "");
  Renew();
  EXPECT_EQ(Value("a-connection", "endpoints"), "https://a-client.db.svc:2379");
  EXPECT_TRUE(cert_store_.Access(cluster_).has_value());

  cluster_.spec.tls.mode = api::TlsMode::kNone;
  enter(api::Encryption::kPreferPlaintext);
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().due, HasSubstr("current endpoints"));
  Renew();
  EXPECT_EQ(Value("a-connection", "endpoints"), "http://a-client.db.svc:2379");
  EXPECT_NE(Value("a-connection", "ca.crt"), "") << "pods that mount it still have to start";
}

// The spec no longer has the certificates' mode, or the names of their Secrets.
TEST_F(CertificateStoreTest, ExternalCertificatesAreUsedUntilTlsIsOff) {
  cluster_.status.cluster_id = "cafe";
  cluster_.spec.tls.mode = api::TlsMode::kSecrets;
  cluster_.spec.tls.secrets = {{"s"}, {"s"}, {"s"}};
  PutIssued("s", "corp");
  Renew();
  const std::string key = Value("a-tls", "server.key");
  cluster_.spec.tls = {};
  cluster_.spec.tls.mode = api::TlsMode::kNone;
  cluster_.meta.annotations[std::string(api::kAnnotationEncryption)] = "PreferTLS";
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  EXPECT_TRUE(cert_store_.Access(cluster_).has_value());
  EXPECT_EQ(Value("a-tls", "server.key"), key);
  EXPECT_EQ(Secret("a-ca"), Json());
}

class CertManagerTest : public CertificateStoreTest {
 protected:
  CertManagerTest() {
    cluster_.spec.tls.mode = api::TlsMode::kCertManager;
    cluster_.spec.tls.issuer_ref = api::IssuerRef{"corp"};
  }
  Json Certificate(const char* name) const {
    return api_.Peek(resources::kCertificates, {"db", name});
  }
};

TEST_F(CertManagerTest, AsksForFourCertificatesAndUsesThem) {
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().due,
              HasSubstr("cert-manager needs a new or updated Certificate"));
  Renew();
  const Json server = Certificate("a-issued-server");
  EXPECT_EQ(server["spec"]["issuerRef"],
            Json({{"name", "corp"}, {"kind", "Issuer"}, {"group", "cert-manager.io"}}));
  EXPECT_THAT(server["spec"]["dnsNames"].dump(), HasSubstr("\"a-client.db.svc\""));
  EXPECT_EQ(server["spec"]["ipAddresses"], Json({"127.0.0.1", "::1"}));
  EXPECT_EQ(Certificate("a-issued-operator")["spec"]["commonName"], "root");
  EXPECT_EQ(kube::ControllerUid(server), "u-1");
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().problem,
              HasSubstr("has not issued the certificate a-issued-server yet"));
  for (const char* leaf : {"server", "peer", "operator", "application"}) {
    PutIssued(std::string("a-issued-") + leaf, leaf);
  }
  Renew();
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().problem, "");
  EXPECT_EQ(Value("a-tls", "peer.key"), Value("a-issued-peer", "tls.key"));
  EXPECT_EQ(Value("a-connection", "tls.key"), Value("a-issued-application", "tls.key"));
  EXPECT_EQ(Secret("a-ca"), Json()) << "cert-manager has the CA";

  cluster_.spec.tls.extra_sans = {"etcd.example.com"};
  EXPECT_NE(cert_store_.Observe(cluster_, {}).value().due, "");
  Renew();
  EXPECT_THAT(Certificate("a-issued-server").dump(), HasSubstr("etcd.example.com"));
}

TEST_F(CertManagerTest, RestoredCertificatesAreAdopted) {
  Renew();
  api_.Mutate(resources::kCertificates, {"db", "a-issued-peer"},
              [](Json& object) { object["metadata"].erase("ownerReferences"); });
  Reconcile();
  EXPECT_EQ(kube::ControllerUid(Certificate("a-issued-peer")), "u-1");
}

TEST_F(CertManagerTest, MembersDoNotGetTheClustersNameWithAuthentication) {
  cluster_.spec.auth.enabled = true;
  Renew();
  EXPECT_EQ(Certificate("a-issued-server")["spec"]["commonName"], "member.quorate.dev");
  EXPECT_EQ(Certificate("a-issued-operator")["spec"]["commonName"], "root");
}

TEST_F(CertManagerTest, SaysWhatToInstall) {
  api_.Inject({.method = "GET",
               .target_part = "cert-manager.io",
               .status = 404,
               .times = 9,
               .reason = "NotFound"});
  EXPECT_THAT(cert_store_.Observe(cluster_, {}).value().problem, HasSubstr("install cert-manager"));
}

// etcd reads its CAs when it starts, and does not report them.
TEST_F(CertificateStoreTest, AnEtcdMemberLagsUntilItRestarts) {
  Renew();
  const std::string first = cert_store_.Observe(cluster_, {}).value().authorities;
  EXPECT_NE(first, "");
  CertificateStore cert_store(client_, clock_, [](const std::vector<std::string>&) {
    ADD_FAILURE() << "it was asked";
    return std::vector<MemberReport>();
  });
  cluster_.spec.tls.ca_generation = 2;
  ASSERT_TRUE(cert_store.Renew(cluster_).ok());
  clock_.Advance(std::chrono::hours(25));
  RunningMember member{"a-x", "https://10.0.0.1:2379", first};
  const Report late = cert_store.Observe(cluster_, {member}).value();
  EXPECT_THAT(late.waiting, HasSubstr("a-x has reloaded"));
  ASSERT_NE(late.authorities, first);
  member.authorities = late.authorities;
  EXPECT_THAT(cert_store.Observe(cluster_, {member}).value().due,
              HasSubstr("the new CA has to sign"));
}

TEST_F(CertificateStoreTest, AClusterWithoutTlsNeedsNothing) {
  cluster_.spec.tls.mode = api::TlsMode::kNone;
  const std::size_t reads = api_.reads();
  EXPECT_EQ(cert_store_.Observe(cluster_, {}).value().due, "");
  EXPECT_FALSE(cert_store_.Access(cluster_).has_value());
  EXPECT_EQ(api_.reads(), reads);
}

}  // namespace
}  // namespace quorate::op::pki
