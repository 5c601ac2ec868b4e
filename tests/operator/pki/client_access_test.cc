// What applications get: spec.connectionSecret and spec.tls.clientCA. And how the operator logs in.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "foundation/tls/verify.h"
#include "operator/pki/chains.h"
#include "tests/operator/pki/certificate_store_fixture.h"

namespace quorate::op::pki {
namespace {

using ::testing::HasSubstr;

class ClientAccessTest : public CertificateStoreTest {
 protected:
  std::string SignWithClientCa() const {
    const tls::PemPair ca{Value("a-client-ca", "tls.crt"), Value("a-client-ca", "tls.key")};
    return tls::MakeCertificate(Request("tenant"), &ca).value().certificate;
  }
  bool Verifies(const std::string& certificate, const std::string& cas, tls::KeyUsage usage) const {
    const tls::VerifyOptions options{
        .authorities = cas, .usages = {usage}, .now = clock_.WallNow()};
    return tls::VerifyCertificate({.name = "", .bytes = certificate}, options).value().empty();
  }
  bool MembersAccept(const std::string& certificate) const {
    return Verifies(certificate, Value("a-tls", "client-ca.crt"), tls::KeyUsage::kClient);
  }
};

TEST_F(ClientAccessTest, RequestedKeysFollowTheCertificateAndTheSpec) {
  Reconcile();
  api_.Mutate(resources::kSecrets, {"db", "a-connection"},
              [](Json& secret) { secret["metadata"]["labels"]["theirs"] = "1"; });
  cluster_.spec.connection_secret = {.keys = {{"client.crt", "tls.crt"}, {"address", "hostPort"}},
                                     .labels = {{"team", "shop"}},
                                     .annotations = {{"example.com/copy-to", "shop"}}};
  Reconcile();
  const std::string first = Value("a-connection", "client.crt");
  EXPECT_EQ(first, Value("a-connection", "tls.crt"));
  EXPECT_EQ(Value("a-connection", "address"), "a-client.db.svc:2379");
  EXPECT_EQ(kube::Label(Secret("a-connection"), "team"), "shop");
  EXPECT_EQ(kube::Annotation(Secret("a-connection"), "example.com/copy-to"), "shop");

  clock_.Advance(std::chrono::days(61));
  Reconcile();
  EXPECT_NE(Value("a-connection", "client.crt"), first);
  EXPECT_EQ(Value("a-connection", "client.crt"), Value("a-connection", "tls.crt"));

  cluster_.spec.connection_secret.reset();
  Reconcile();
  const Json secret = Secret("a-connection");
  EXPECT_EQ(secret["data"].size(), 4U);
  EXPECT_EQ(kube::Label(secret, "team") + kube::Annotation(secret, "example.com/copy-to"), "");
  EXPECT_EQ(kube::Label(secret, "theirs"), "1");
}

TEST_F(ClientAccessTest, TheClientCaSignsClientsButNoPeerOrServer) {
  cluster_.spec.tls.client_ca = true;
  Reconcile();
  const std::string tenant = SignWithClientCa();
  const std::string bundle = Value("a-client-ca", "ca.crt");
  EXPECT_TRUE(MembersAccept(tenant));
  EXPECT_FALSE(HasSigned(Value("a-tls", "peer-ca.crt"), tenant));
  EXPECT_FALSE(Verifies(tenant, bundle, tls::KeyUsage::kServer));
  EXPECT_TRUE(bundle.starts_with(Value("a-client-ca", "tls.crt")));
  EXPECT_TRUE(Verifies(Value("a-tls", "server.crt"), bundle, tls::KeyUsage::kServer));
}

TEST_F(ClientAccessTest, TheClientCaSurvivesARotationOfTheClustersCa) {
  cluster_.spec.tls.client_ca = true;
  Reconcile();
  const std::string tenant = SignWithClientCa();
  cluster_.spec.tls.ca_generation = 2;
  for (int day = 0; day < 4; ++day) {
    Reconcile();
    EXPECT_TRUE(MembersAccept(tenant));
    EXPECT_TRUE(HasSigned(Value("a-client-ca", "ca.crt"), Value("a-tls", "server.crt")));
    clock_.Advance(std::chrono::hours(25));
  }
}

TEST_F(ClientAccessTest, ASuccessorOfTheClientCaIsTrustedBeforeItIsHandedOut) {
  cluster_.spec.tls.client_ca = true;
  cluster_.spec.tls.ca_duration = std::chrono::days(360);
  Reconcile();
  const std::string first = Value("a-client-ca", "tls.crt");
  const std::string tenant = SignWithClientCa();
  clock_.Advance(std::chrono::days(241));
  Reconcile();
  EXPECT_EQ(Value("a-client-ca", "tls.crt"), first);
  const std::string trusted_before = Value("a-tls", "client-ca.crt");
  clock_.Advance(std::chrono::days(60));
  Reconcile();
  EXPECT_NE(Value("a-client-ca", "tls.crt"), first);
  EXPECT_TRUE(HasSigned(trusted_before, SignWithClientCa()));
  EXPECT_TRUE(MembersAccept(tenant));
}

TEST_F(ClientAccessTest, DeletingOrDisablingTheClientCaRevokesItsCertificates) {
  cluster_.spec.tls.client_ca = true;
  Reconcile();
  const std::string first = SignWithClientCa();
  api_.Remove(resources::kSecrets, {"db", "a-client-ca"});
  Reconcile();
  EXPECT_FALSE(MembersAccept(first));
  const std::string second = SignWithClientCa();
  EXPECT_TRUE(MembersAccept(second));
  cluster_.spec.tls.client_ca = false;
  Reconcile();
  EXPECT_FALSE(MembersAccept(second));
  EXPECT_TRUE(MembersAccept(Value("a-connection", "tls.crt"))) << "running pods still read it";
  cluster_.spec.tls.client_ca = true;
  Reconcile();
  EXPECT_TRUE(MembersAccept(second));
}

TEST_F(ClientAccessTest, TheRootPasswordIsSentOnlyWhereTheSpecAllowsIt) {
  cluster_.spec.tls.mode = api::TlsMode::kNone;
  cluster_.spec.bootstrap.emplace().migrate_from = api::MigrateSpec{{"http://old:2379"}, {}};
  const auto own = [&] { return cert_store_.MemberOptions(cluster_, {"a"}); };
  const auto source = [&] { return cert_store_.ForeignMemberOptions(cluster_, {"old"}); };
  cluster_.spec.auth.use_root_password = true;
  EXPECT_THAT(source().error().message, HasSubstr("Secret a-root does not exist"));

  Json root = kube::MakeObject(resources::kSecrets, {"db", "a-root"});
  root["stringData"]["password"] = "secret";
  api_.Put(resources::kSecrets, root);
  EXPECT_EQ(source().value().password, "secret");
  EXPECT_EQ(own().value().password, "secret");
  cluster_.spec.tls.mode = api::TlsMode::kSelfSigned;
  EXPECT_EQ(own().value().password, "") << "the operator has a certificate";
  cluster_.spec.auth.use_root_password.reset();
  EXPECT_EQ(source().value().password, "");
}

}  // namespace
}  // namespace quorate::op::pki
