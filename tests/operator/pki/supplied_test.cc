// Certificates from the user or from cert-manager are verified before the members get them.
#include "tests/operator/pki/certificate_store_fixture.h"

namespace quorate::op::pki {
namespace {

using std::chrono::hours;
using ::testing::HasSubstr;

class SuppliedTest : public CertificateStoreTest {
 protected:
  SuppliedTest() {
    cluster_.spec.tls.mode = api::TlsMode::kSecrets;
    cluster_.spec.tls.secrets = {{"s"}, {"p"}, {"c"}};
    for (const char* name : {"s", "p", "c"}) PutIssued(name, name);
  }
  void Form() {
    ASSERT_EQ(Reconcile().problem, "");
    cluster_.status.cluster_id = "cafe";
  }
  // Returns the defect that is reported; the members' Secret must not change.
  std::string Rejected(const char* secret, const tls::CertificateRequest& request,
                       const tls::PemPair& ca) {
    const Json before = Secret("a-tls");
    Supply(secret, request, ca);
    const Report report = Reconcile();
    EXPECT_EQ(Secret("a-tls"), before);
    EXPECT_EQ(report.problem, "");
    EXPECT_THAT(report.defect, HasSubstr("the old certificate stays in use"));
    return report.defect;
  }
};

TEST_F(SuppliedTest, ARenewalWithoutANameThatTheOperatorNeedsIsRejected) {
  Form();
  tls::CertificateRequest request = Request("s");
  request.hosts = {"*.a-peer.db.svc.cluster.local", "a-client.db.svc.cluster.local"};
  EXPECT_THAT(Rejected("s", request, corporate_),
              HasSubstr("the certificate in Secret s lacks the name a-client.db.svc;"));
  PutIssued("s", "s");
  EXPECT_EQ(Reconcile().defect, "");
  EXPECT_EQ(Value("a-tls", "server.crt"), Value("s", "tls.crt"));
}

TEST_F(SuppliedTest, APeerCertificateMustAllowBothUsages) {
  Form();
  tls::CertificateRequest request = Request("p");
  request.usages = {tls::KeyUsage::kServer};
  EXPECT_THAT(Rejected("p", request, corporate_),
              HasSubstr("Secret p does not allow the key usage clientAuth"));
}

TEST_F(SuppliedTest, ARenewalMustBeValidAndSignedByASuppliedCa) {
  Form();
  tls::CertificateRequest request = Request("c");
  request.validity = hours(1);
  clock_.Advance(hours(2));
  EXPECT_THAT(Rejected("c", request, corporate_), HasSubstr("Secret c expired at"));
  tls::PemPair forged = MakeCa("other");
  forged.certificate = corporate_.certificate;
  EXPECT_THAT(Rejected("c", Request("c"), forged), HasSubstr("Secret c has no valid chain"));
}

TEST_F(SuppliedTest, ANewClusterGetsNoDefectiveCertificate) {
  tls::CertificateRequest request = Request("s");
  request.hosts = {"etcd.example.com"};
  Supply("s", request, corporate_);
  EXPECT_THAT(Reconcile().problem, HasSubstr("Secret s lacks the name a-client.db.svc"));
  EXPECT_EQ(Secret("a-tls"), Json());
}

TEST_F(SuppliedTest, TheOtherCertificatesAreRenewedWhileOneIsRejected) {
  Form();
  const std::string server = Value("a-tls", "server.crt");
  tls::CertificateRequest request = Request("s");
  request.hosts = {};
  Rejected("s", request, corporate_);
  PutIssued("p", "p");
  api_.Remove(resources::kSecrets, {"db", "a-connection"});
  EXPECT_NE(Reconcile().defect, "");
  EXPECT_EQ(Value("a-tls", "peer.crt"), Value("p", "tls.crt"));
  EXPECT_EQ(Value("a-connection", "tls.crt"), Value("c", "tls.crt"));
  EXPECT_EQ(Value("a-tls", "server.crt"), server);
}

// A single member never dials a peer. Its certificate was taken before anybody verified it.
TEST_F(SuppliedTest, AClusterThatWorksDespiteADefectStillGetsItsRenewals) {
  cluster_.status.cluster_id = "cafe";
  tls::CertificateRequest request = Request("p");
  request.usages = {tls::KeyUsage::kServer};
  for (int renewal = 0; renewal < 2; ++renewal) {
    Supply("p", request, corporate_);
    EXPECT_THAT(Reconcile().defect, HasSubstr("clientAuth; it is in use"));
    EXPECT_EQ(Value("a-tls", "peer.crt"), Value("p", "tls.crt"));
  }
}

TEST_F(SuppliedTest, ANewCaThatClientsWouldMistakeForTheOldOneIsRejected) {
  tls::CertificateRequest request = Request("s");
  request.authority_key_id = false;
  Supply("s", request, corporate_);
  Form();
  EXPECT_THAT(Rejected("s", request, MakeCa("corp")), HasSubstr("same subject"));
  Supply("s", request, MakeCa("corp 2"));
  const Report report = Reconcile();
  EXPECT_EQ(report.defect, "");
  EXPECT_EQ(report.ca_phases_done, 0);
  EXPECT_NE(Value("a-tls", "server.crt"), Value("s", "tls.crt")) << "clients learn the CA first";
  clock_.Advance(hours(25));
  Reconcile();
  EXPECT_EQ(Value("a-tls", "server.crt"), Value("s", "tls.crt"));
}

TEST_F(SuppliedTest, TheOperatorsCertificateMustStayRootWithAuthentication) {
  cluster_.spec.auth.enabled = true;
  EXPECT_THAT(Reconcile().problem, HasSubstr("Secret c must have the common name root"));
  PutIssued("c", "root");
  Form();
  EXPECT_THAT(Rejected("c", Request("admin"), corporate_), HasSubstr("common name root"));
}

TEST_F(SuppliedTest, CertManagersCertificatesAreVerifiedToo) {
  cluster_.spec.tls = {};
  cluster_.spec.tls.mode = api::TlsMode::kCertManager;
  cluster_.spec.tls.issuer_ref = api::IssuerRef{"corp"};
  Renew();
  for (const std::string leaf : {"server", "peer", "operator", "application"}) {
    PutIssued("a-issued-" + leaf, leaf);
  }
  Form();
  tls::CertificateRequest request = Request("peer");
  request.hosts = {"a"};
  EXPECT_THAT(Rejected("a-issued-peer", request, corporate_),
              HasSubstr("Secret a-issued-peer lacks the name *.a-peer.db.svc"));
}

TEST_F(SuppliedTest, ASecretWithOneOfTheOperatorsNamesIsNeverToBeDeleted) {
  PutIssued("a-ca", "the user's CA");
  const Json own_ca = Secret("a-ca");
  PutIssued("a-tls", "s");
  cluster_.spec.tls.secrets->server.name = "a-tls";
  EXPECT_EQ(Reconcile().problem,
            "spec.tls.secrets names Secret a-tls, but the operator needs that name for its own "
            "Secret; rename yours");
  api_.Remove(resources::kSecrets, {"db", "a-tls"});
  cluster_.spec.tls.secrets->server.name = "s";
  EXPECT_EQ(Reconcile().problem, "") << "the operator needs no a-ca in this mode";
  EXPECT_EQ(Secret("a-ca"), own_ca);
}

}  // namespace
}  // namespace quorate::op::pki
