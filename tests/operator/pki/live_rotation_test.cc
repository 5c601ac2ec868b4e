// A real member and gRPC's OpenSSL client keep working during a CA rotation. Release 0.2.0 gave
// the new CA the subject of the old one, and the operator was locked out for a day.
#include "operator/pki/cert_bundle.h"
#include "operator/pki/chains.h"
#include "tests/foundation/net/fixture.h"
#include "tests/operator/pki/certificate_store_fixture.h"
#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::op::pki {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

class LiveRotationTest : public CertificateStoreTest {
 protected:
  // The handshakes use the real time, so the simulated one stays shortly before it.
  LiveRotationTest() {
    clock_.JumpWall(std::chrono::system_clock::now() - minutes(20) - clock_.WallNow());
    cluster_.spec.tls.ca_overlap = api::Duration(0);
  }

  tls::PemPair MakeOldCa(hours age) const {
    return tls::MakeCertificate({.common_name = "a CA 1",
                                 .organization = "quorate",
                                 .hosts = {},
                                 .validity = hours(87600),
                                 .is_ca = true,
                                 .now = clock_.WallNow() - age})
        .value();
  }
  // As release 0.2.0 issued them: without key identifiers.
  CertBundle MakeOldCertBundle(hours ca_age) {
    Renew();
    CertBundle certs = ReadCertBundle({Secret("a-ca"), Secret("a-tls"), Secret("a-connection")});
    certs.authority = MakeOldCa(ca_age);
    certs.trusted = certs.authority.certificate;
    for (const Leaf leaf : kLeaves) {
      certs[leaf] = tls::MakeCertificate({.common_name = leaf == Leaf::kOperator ? "root" : "a",
                                          .organization = "quorate",
                                          .hosts = FactsOf(certs[leaf].certificate)[0].hosts,
                                          .now = clock_.WallNow(),
                                          .authority_key_id = false},
                                         &certs.authority)
                        .value();
    }
    return certs;
  }
  void Start(const CertBundle& certs) {
    const Secrets secrets = WriteCertBundle(cluster_, certs);
    for (const auto& secret : {secrets.authority, secrets.members, secrets.connection}) {
      api_.Remove(resources::kSecrets, kube::RefOf(*secret));
      api_.Put(resources::kSecrets, *secret);
    }
    cert_store_.Forget(cluster_.meta.uid);
    Mount();
    std::vector<std::string> flags;
    for (const std::string prefix : {"--", "--peer-"}) {
      flags.push_back(prefix + "cert-file=" + files_.File("server.pem"));
      flags.push_back(prefix + "key-file=" + files_.File("server.pem"));
      flags.push_back(prefix + "trusted-ca-file=" + files_.File("ca.crt"));
      flags.push_back(prefix + "client-cert-auth");
    }
    tls::TlsClientOptions probe;
    probe.cert_file = probe.key_file = files_.File("server.pem");
    probe.trusted_ca_file = files_.File("ca.crt");
    members_.Secure(flags, probe);
    members_.Start("a", {"a"});
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  }

  // As the kubelet does.
  void Mount() const {
    files_.Write("server.pem", Value("a-tls", "server.crt") + Value("a-tls", "server.key"));
    files_.Write("ca.crt", Value("a-tls", "ca.crt"));
  }
  bool HasReadTheSecret() const {
    const Json status = Json::parse(members_.Http("a", "/quorate/status"), nullptr, false);
    const Json* authorities = kube::Find(status, "/tls/0/authorities");
    const auto trusted = FactsOf(Value("a-tls", "ca.crt"));
    return authorities != nullptr && authorities->size() == trusted.size() &&
           authorities->front() == trusted.front().fingerprint &&
           kube::Text(status, "/tls/0/certificate") ==
               FactsOf(Value("a-tls", "server.crt")).front().fingerprint;
  }
  etcdclient::TlsOptions Application() const {
    return {.ca = Value("a-connection", "ca.crt"),
            .certificate = Value("a-connection", "tls.crt"),
            .key = Value("a-connection", "tls.key")};
  }
  // Uses a new connection. Returns "" if the member responded.
  std::string Ask(const std::optional<etcdclient::TlsOptions>& tls) const {
    const std::vector<std::string> endpoints = {members_.Endpoint("a")};
    const auto status = etcdclient::MakeClient({.endpoints = endpoints, .tls = tls})
                            .value()
                            ->StatusOfAll(endpoints, {})
                            .front();
    return status.ok() ? "" : status.error().message;
  }

  // In each phase the operator and applications connect before and after the member has read the
  // Secret, and so do applications that still have the files of the phase before.
  void ExpectRotationWithoutLockout() {
    const std::string old_ca = AuthoritiesInUse(ReadCertBundle({{}, Secret("a-tls"), {}})).front();
    for (int phase = 0; phase < 3; ++phase) {
      SCOPED_TRACE(testing::Message() << "phase " << phase);
      const etcdclient::TlsOptions before = Application();
      EXPECT_EQ(Reconcile().ca_phases_done, phase < 2 ? std::optional(phase) : std::nullopt);
      EXPECT_EQ(Ask(cert_store_.Access(cluster_)), "");
      EXPECT_EQ(Ask(Application()), "");
      Mount();
      ASSERT_TRUE(test::WaitFor([this] { return HasReadTheSecret(); })) << members_.Log("a");
      EXPECT_EQ(Ask(cert_store_.Access(cluster_)), "");
      EXPECT_EQ(Ask(Application()), "");
      EXPECT_EQ(Ask(before), "");
      clock_.Advance(minutes(3));
    }
    EXPECT_FALSE(IsInBundle(old_ca, Value("a-tls", "ca.crt")));
  }

  net::TempFolder files_;
  test::Members members_{{"a"}};
};

TEST_F(LiveRotationTest, ADeletedCaIsReplaced) {
  Renew();
  Start(ReadCertBundle({Secret("a-ca"), Secret("a-tls"), Secret("a-connection")}));
  api_.Remove(resources::kSecrets, {"db", "a-ca"});
  ExpectRotationWithoutLockout();
}

TEST_F(LiveRotationTest, ADeletedCaOfAnOlderReleaseIsReplaced) {
  Start(MakeOldCertBundle(hours(1)));
  api_.Remove(resources::kSecrets, {"db", "a-ca"});
  ExpectRotationWithoutLockout();
}

TEST_F(LiveRotationTest, ACaOfAnOlderReleaseIsRenewedAfterTwoThirdsOfItsLife) {
  Start(MakeOldCertBundle(hours(60000)));
  ExpectRotationWithoutLockout();
}

TEST_F(LiveRotationTest, OneOfTwoCasWithTheSameSubjectIsReplaced) {
  CertBundle certs = MakeOldCertBundle(hours(1));
  certs.authority = MakeOldCa(hours(0));
  certs.trusted = certs.authority.certificate + certs.trusted;
  Start(certs);
  ExpectRotationWithoutLockout();
}

// The new CA is already signing, and is first in the bundle. Applications may still need the old
// one.
TEST_F(LiveRotationTest, TheSecondPhaseOfAnOlderReleaseContinues) {
  CertBundle certs = MakeOldCertBundle(hours(0));
  certs.trusted += MakeOldCa(hours(1)).certificate;
  Start(certs);
  EXPECT_EQ(Reconcile().ca_phases_done, 1);
  EXPECT_EQ(Value("a-tls", "ca.crt"), certs.trusted);
  EXPECT_EQ(Ask(cert_store_.Access(cluster_)), "");
}

}  // namespace
}  // namespace quorate::op::pki
