// A cert-manager issuer that other tenants can use must not be trusted for clients and peers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "operator/api/names.h"
#include "operator/pki/chains.h"
#include "tests/operator/pki/certificate_store_fixture.h"

namespace quorate::op::pki {
namespace {

using ::testing::HasSubstr;

class IssuerScopeTest : public CertificateStoreTest {
 protected:
  IssuerScopeTest() { UseIssuer(); }

  void UseIssuer() {
    cluster_.spec.tls.mode = api::TlsMode::kCertManager;
    cluster_.spec.tls.issuer_ref = api::IssuerRef{"corp", "ClusterIssuer"};
  }
  void BeCreatedByAnOlderOperator() {
    cluster_.meta.annotations[std::string(api::kAnnotationDefaults)] = "2";
  }
  bool IsRequested(const std::string& leaf) const {
    return !api_.Peek(resources::kCertificates, {"db", "a-issued-" + leaf}).is_null();
  }
  // Plays cert-manager's part between two reconciliations.
  Report Issue() {
    Renew();
    for (const std::string leaf : {"server", "peer", "operator", "application"}) {
      if (IsRequested(leaf)) PutIssued("a-issued-" + leaf, leaf);
    }
    return Reconcile();
  }
  bool Accepts(const char* bundle, const std::string& certificate) const {
    return HasSigned(Value("a-tls", bundle), certificate);
  }
  bool AcceptsAnotherTenant() const {
    const std::string root = tls::MakeCertificate(Request("root"), &corporate_).value().certificate;
    return Accepts("client-ca.crt", root) || Accepts("peer-ca.crt", root);
  }

  // Reconciles until no rotation is left. A party that has not reloaded the Secret since the step
  // before must still get along with one that has.
  void FinishRotation() {
    for (int day = 0; day < 4; ++day) {
      const Json before = Secret("a-tls");
      const std::string application = Value("a-connection", "tls.crt");
      clock_.Advance(std::chrono::hours(25));
      Reconcile();
      for (const auto& [pair, bundle] : {std::pair{"peer.crt", "peer-ca.crt"},
                                         {"operator.crt", "client-ca.crt"},
                                         {"server.crt", "ca.crt"}}) {
        EXPECT_TRUE(Accepts(bundle, kube::SecretValue(before, pair))) << day << pair;
        EXPECT_TRUE(HasSigned(kube::SecretValue(before, bundle), Value("a-tls", pair)))
            << day << pair;
      }
      EXPECT_TRUE(Accepts("client-ca.crt", application)) << day;
    }
    EXPECT_EQ(Reconcile().waiting, "");
  }
};

TEST_F(IssuerScopeTest, AClusterIssuerSignsOnlyTheServerCertificateOfANewCluster) {
  const Report report = Issue();
  EXPECT_EQ(report.problem + report.defect + report.waiting, "");
  EXPECT_TRUE(IsRequested("server"));
  EXPECT_FALSE(IsRequested("operator") || IsRequested("peer") || IsRequested("application"));
  EXPECT_EQ(Value("a-tls", "server.crt"), Value("a-issued-server", "tls.crt"));
  EXPECT_TRUE(HasSigned(Value("a-connection", "ca.crt"), Value("a-tls", "server.crt")));
  EXPECT_TRUE(Accepts("client-ca.crt", Value("a-connection", "tls.crt")));
  EXPECT_TRUE(Accepts("client-ca.crt", Value("a-tls", "operator.crt")));
  EXPECT_TRUE(Accepts("peer-ca.crt", Value("a-tls", "peer.crt")));
  EXPECT_FALSE(AcceptsAnotherTenant());
}

TEST_F(IssuerScopeTest, AnExistingClusterKeepsItsTrustAndWarns) {
  BeCreatedByAnOlderOperator();
  EXPECT_THAT(Issue().defect, HasSubstr("whoever can use ClusterIssuer corp can become root"));
  EXPECT_EQ(Value("a-tls", "operator.crt"), Value("a-issued-operator", "tls.crt"));
  cluster_.spec.tls.issuer_scope = api::IssuerScope::kAll;
  EXPECT_EQ(Reconcile().defect, "");
}

TEST_F(IssuerScopeTest, ARunningClusterChangesItsScopeInPhasesBothWays) {
  BeCreatedByAnOlderOperator();
  Issue();
  cluster_.spec.tls.issuer_scope = api::IssuerScope::kServer;
  Renew();
  EXPECT_FALSE(IsRequested("operator"));
  EXPECT_NE(Reconcile().waiting, "");
  EXPECT_TRUE(AcceptsAnotherTenant()) << "applications still have the issuer's certificates";
  FinishRotation();
  EXPECT_FALSE(AcceptsAnotherTenant());

  cluster_.spec.tls.issuer_scope = api::IssuerScope::kAll;
  Issue();
  FinishRotation();
  EXPECT_EQ(Value("a-tls", "peer.crt"), Value("a-issued-peer", "tls.crt"));
  EXPECT_EQ(Value("a-tls", "ca.crt"), corporate_.certificate);
}

TEST_F(IssuerScopeTest, NoRotationOrLossLetsAnotherTenantIn) {
  Issue();
  const auto rotate = [&] {
    Reconcile();
    EXPECT_FALSE(AcceptsAnotherTenant());
    FinishRotation();
    EXPECT_FALSE(AcceptsAnotherTenant());
    EXPECT_EQ(Value("a-tls", "peer-ca.crt"), Value("a-ca", "tls.crt"));
  };
  cluster_.spec.tls.ca_generation = 2;
  rotate();
  api_.Remove(resources::kSecrets, {"db", "a-tls"});
  rotate();
  api_.Remove(resources::kSecrets, {"db", "a-ca"});
  rotate();
  Supply("a-issued-server", Request("server"), MakeCa("corp 2"));
  rotate();
  EXPECT_EQ(Value("a-tls", "server.crt"), Value("a-issued-server", "tls.crt"));
}

TEST_F(IssuerScopeTest, ASelfSignedClusterNeverTrustsItsNewIssuer) {
  cluster_.spec.tls = {};
  Reconcile();
  UseIssuer();
  Issue();
  EXPECT_FALSE(AcceptsAnotherTenant());
  FinishRotation();
  EXPECT_FALSE(AcceptsAnotherTenant());
  EXPECT_EQ(Value("a-tls", "server.crt"), Value("a-issued-server", "tls.crt"));
}

TEST_F(IssuerScopeTest, ADefectiveServerCertificateLeavesNothingDue) {
  cluster_.spec.tls = {};
  cluster_.status.cluster_id = "cafe";
  cluster_.status.defaults = "3";
  Reconcile();
  UseIssuer();
  Renew();
  Supply("a-issued-server", {.common_name = "a", .hosts = {"other"}, .now = clock_.WallNow()},
         corporate_);
  EXPECT_THAT(Reconcile().defect, HasSubstr("the old certificate stays in use"));
}

TEST_F(IssuerScopeTest, TheKeyAlgorithmIsSelectable) {
  const auto requested = [&] {
    Renew();
    return api_.Peek(resources::kCertificates, {"db", "a-issued-server"})["spec"]["privateKey"];
  };
  EXPECT_EQ(requested(),
            Json({{"algorithm", "ECDSA"}, {"size", 256}, {"rotationPolicy", "Always"}}));
  cluster_.spec.tls.private_key = api::PrivateKeySpec{api::KeyAlgorithm::kRsa};
  EXPECT_EQ(requested(),
            Json({{"algorithm", "RSA"}, {"size", 2048}, {"rotationPolicy", "Always"}}));
}

}  // namespace
}  // namespace quorate::op::pki
