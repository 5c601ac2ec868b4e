// Secrets that other tools annotate, restore or delete.
#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/pki/chains.h"
#include "tests/operator/pki/certificate_store_fixture.h"

namespace quorate::op::pki {
namespace {

using std::chrono::hours;
using ::testing::HasSubstr;
using SecretStoreTest = CertificateStoreTest;

constexpr std::array kSecretNames = {"a-ca", "a-tls", "a-connection"};

TEST_F(SecretStoreTest, RenewalKeepsOtherPeoplesFields) {
  Renew();
  for (const char* name : kSecretNames) {
    api_.Mutate(resources::kSecrets, {"db", name}, [](Json& secret) {
      secret["metadata"]["annotations"]["reflector/allowed"] = "true";
      secret["metadata"]["labels"]["team"] = "shop";
      secret["data"]["keystore"] = "b2xk";
    });
  }
  const std::string certificate = Value("a-connection", "tls.crt");
  cluster_.spec.tls.ca_generation = 2;
  Reconcile();
  clock_.Advance(hours(25));
  Reconcile();
  EXPECT_NE(Value("a-connection", "tls.crt"), certificate);
  for (const char* name : kSecretNames) {
    EXPECT_EQ(kube::Annotation(Secret(name), "reflector/allowed"), "true") << name;
    EXPECT_EQ(kube::Label(Secret(name), "team"), "shop") << name;
    EXPECT_EQ(Value(name, "keystore"), "old") << name;
  }
}

TEST_F(SecretStoreTest, RestoredSecretsAreAdoptedWithTheirCertificates) {
  Renew();
  const auto access = cert_store_.Access(cluster_);
  for (const char* name : kSecretNames) {
    api_.Mutate(resources::kSecrets, {"db", name},
                [](Json& secret) { secret["metadata"].erase("ownerReferences"); });
  }
  cluster_.meta.uid = "u-2";
  EXPECT_EQ(cert_store_.Access(cluster_), access) << "even before they are adopted";
  EXPECT_EQ(Reconcile().problem, "");
  EXPECT_EQ(cert_store_.Access(cluster_), access);
  EXPECT_EQ(kube::ControllerUid(Secret("a-tls")), "u-2");
  EXPECT_EQ(kube::ControllerUid(Secret("a-connection")), "u-2");
  EXPECT_EQ(kube::Label(Secret("a-ca"), api::kLabelClusterUid), "u-2");
}

TEST_F(SecretStoreTest, ARecreatedClusterWaitsForItsCa) {
  cluster_.meta.annotations[std::string(api::kAnnotationIdentity)] =
      api::MakeIdentityRecord(cluster_, "u-1");
  cluster_.meta.uid = "u-2";
  Reconcile();
  EXPECT_EQ(Secret("a-ca"), Json());
}

TEST_F(SecretStoreTest, TheCaOfAnOlderReleaseLosesItsOwner) {
  Renew();
  const Json owners = Secret("a-tls")["metadata"]["ownerReferences"];
  api_.Mutate(resources::kSecrets, {"db", "a-ca"},
              [&](Json& secret) { secret["metadata"]["ownerReferences"] = owners; });
  const Json members = Secret("a-tls");
  Reconcile();
  EXPECT_EQ(kube::ControllerUid(Secret("a-ca")), "");
  EXPECT_EQ(Secret("a-tls"), members);
}

// Every subset, in every phase of a rotation.
TEST_F(SecretStoreTest, AnySecretsMayBeDeletedAtAnyTime) {
  for (int phase = 0; phase < 3; ++phase) {
    for (unsigned subset = 1; subset < 8; ++subset) {
      SCOPED_TRACE(testing::Message() << "phase " << phase << ", subset " << subset);
      Reconcile();
      if (phase > 0) ++cluster_.spec.tls.ca_generation;
      for (int i = 0; i < phase; ++i) {
        clock_.Advance(hours(25));
        Reconcile();
      }
      const std::string application = Value("a-connection", "tls.crt");
      for (std::size_t i = 0; i < kSecretNames.size(); ++i) {
        if ((subset >> i & 1U) != 0) api_.Remove(resources::kSecrets, {"db", kSecretNames[i]});
      }
      Report report = Reconcile();
      const bool old_cas_known = (subset & 6U) != 6U;
      EXPECT_TRUE(!old_cas_known || HasSigned(Value("a-tls", "ca.crt"), application));
      for (int i = 0; i < 2; ++i) {
        clock_.Advance(hours(25));
        report = Reconcile();
      }
      EXPECT_EQ(report.waiting, "");
      EXPECT_EQ(Value("a-connection", "ca.crt"), Value("a-ca", "tls.crt"));
      EXPECT_TRUE(HasSigned(Value("a-ca", "tls.crt"), Value("a-tls", "operator.crt")));
    }
  }
}

TEST_F(SecretStoreTest, AnExtraNameWithAPortIsLeftOutAndReported) {
  cluster_.spec.tls.extra_sans = {"etcd.example.com:2379", "2001:db8::1"};
  EXPECT_THAT(Reconcile().defect, HasSubstr("extraSANs has etcd.example.com:2379"));
  const auto hosts = FactsOf(Value("a-tls", "server.crt")).front().hosts;
  EXPECT_THAT(hosts, testing::Contains("2001:db8::1"));
  EXPECT_THAT(hosts, testing::Not(testing::Contains(HasSubstr("example"))));
}

}  // namespace
}  // namespace quorate::op::pki
