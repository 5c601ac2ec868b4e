// When certificates are issued, and how a CA is rotated without downtime.
#include "operator/pki/renewal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace quorate::op::pki {
namespace {

using std::chrono::hours;
using ::testing::HasSubstr;

constexpr api::Time kBegin{std::chrono::sys_days(std::chrono::year(2026) / 1 / 1)};

std::vector<tls::CertificateFacts> Facts(const std::string& pem) {
  return tls::ReadCertificateFacts({.name = "pem", .bytes = pem}).value();
}

class RenewalTest : public testing::Test {
 protected:
  RenewalTest() {
    wish_.cluster = "a";
    wish_.server_hosts = {"a-client.db.svc", "10.0.0.1"};
    wish_.peer_hosts = {"*.a-peer.db.svc"};
    wish_.endpoints = "https://a-client.db.svc:2379";
    now_ = kBegin;
    Do();
  }

  void Do() { wallet_ = Renew(wallet_, wish_, now_).value(); }
  RenewalPlan Next() const { return PlanRenewal(wallet_, wish_, now_); }
  bool Accepts(const std::string& trusted, Leaf leaf) const {
    return tls::IsSignedBy({.name = "", .bytes = wallet_[leaf].certificate},
                           {.name = "", .bytes = trusted})
        .value();
  }

  DesiredCerts wish_;
  CertBundle wallet_;
  api::Time now_;
};

TEST_F(RenewalTest, ANewClusterGetsAllCertificatesAtOnce) {
  EXPECT_EQ(Next().work, RenewalStep::kNothing);
  EXPECT_EQ(Facts(wallet_.trusted).size(), 1u);
  for (const Leaf leaf : kLeaves) EXPECT_TRUE(Accepts(wallet_.trusted, leaf));
  EXPECT_EQ(Facts(wallet_[Leaf::kServer].certificate)[0].hosts, wish_.server_hosts);
  EXPECT_EQ(Facts(wallet_[Leaf::kPeer].certificate)[0].hosts, wish_.peer_hosts);
  EXPECT_EQ(Facts(wallet_[Leaf::kOperator].certificate)[0].dates.common_name, "root");
  EXPECT_EQ(wallet_.endpoints, wish_.endpoints);
}

TEST_F(RenewalTest, ACertificateIsReissuedAfterTwoThirdsOfItsLifetime) {
  const CertBundle before = wallet_;
  now_ += hours(2160) * 3 / 5;
  EXPECT_EQ(Next().work, RenewalStep::kNothing);
  now_ += hours(2160) / 10;
  EXPECT_EQ(Next().work, RenewalStep::kIssue);
  EXPECT_THAT(Next().why, HasSubstr("two thirds of the life"));
  Do();
  EXPECT_NE(wallet_[Leaf::kServer].certificate, before[Leaf::kServer].certificate);
  EXPECT_EQ(wallet_.trusted, before.trusted);
  EXPECT_TRUE(Accepts(before.trusted, Leaf::kServer));
}

TEST_F(RenewalTest, ANewNameNeedsANewCertificate) {
  const CertBundle before = wallet_;
  wish_.server_hosts.emplace_back("etcd.example.com");
  EXPECT_THAT(Next().why, HasSubstr("lacks the name etcd.example.com"));
  Do();
  EXPECT_EQ(Facts(wallet_[Leaf::kServer].certificate)[0].hosts, wish_.server_hosts);
  EXPECT_EQ(wallet_[Leaf::kPeer].certificate, before[Leaf::kPeer].certificate);
}

TEST_F(RenewalTest, ARemovedNameLeavesTheCertificate) {
  wish_.server_hosts.pop_back();
  wish_.knows_all_hosts = false;
  EXPECT_EQ(Next().work, RenewalStep::kNothing) << "the Service with that address may come back";
  wish_.knows_all_hosts = true;
  Do();
  EXPECT_EQ(Facts(wallet_[Leaf::kServer].certificate)[0].hosts, wish_.server_hosts);
}

TEST_F(RenewalTest, OnlyTheOperatorsCertificateNamesAUser) {
  const CertBundle issued = wallet_;
  wallet_[Leaf::kPeer] =
      tls::MakeCertificate({.common_name = "a", .hosts = wish_.peer_hosts, .now = now_},
                           &wallet_.authority)
          .value();
  EXPECT_EQ(Next().work, RenewalStep::kNothing) << "that of an older release serves without users";
  wish_.authenticates = true;
  Do();
  EXPECT_EQ(wallet_.trusted, issued.trusted);
  for (const Leaf leaf : {Leaf::kServer, Leaf::kPeer, Leaf::kApplication}) {
    EXPECT_EQ(Facts(wallet_[leaf].certificate)[0].dates.common_name, "");
  }
}

TEST_F(RenewalTest, AShortLifetimeCountsFromTheTimeOfIssue) {
  wish_.spec.cert_duration = hours(1);
  wallet_ = {};
  Do();
  now_ += std::chrono::minutes(39);
  EXPECT_EQ(Next().work, RenewalStep::kNothing);
  now_ += std::chrono::minutes(1);
  EXPECT_EQ(Next().work, RenewalStep::kIssue);
}

TEST_F(RenewalTest, ARotationEndsAlthoughTheOverlapIsLongerThanACertificatesLife) {
  wish_.spec.cert_duration = hours(1);
  wish_.spec.ca_generation = 2;
  for (int i = 0; i < 8; ++i, now_ += std::chrono::minutes(10)) Do();
  EXPECT_EQ(wallet_.trusted, wallet_.authority.certificate);
}

TEST_F(RenewalTest, ChangesThatWaitForARotationAreNamed) {
  wish_.spec.ca_generation = 2;
  Do();
  wish_.spec.ca_generation = 1;
  wish_.server_hosts.emplace_back("etcd.example.com");
  EXPECT_THAT(Next().waiting, HasSubstr("lowering tls.caGeneration does not stop a rotation"));
  EXPECT_THAT(Next().waiting, HasSubstr("lacks the name etcd.example.com"));
  for (int pass = 0; pass < 2; ++pass) {
    now_ += hours(25);
    Do();
  }
  wish_.spec.ca_generation = 2;
  EXPECT_EQ(Next().work, RenewalStep::kMakeAuthority) << "raising it always rotates the CA";
}

// The operator was away. Its certificates outlive the CA that signed them.
TEST_F(RenewalTest, AnExpiredCaIsReplacedWithoutWaiting) {
  wish_.spec.ca_duration = 2 * wish_.spec.cert_duration;
  wallet_ = {};
  Do();
  now_ += hours(2879);
  Do();
  now_ += hours(1442);
  Do();
  for (const Leaf leaf : kLeaves) EXPECT_TRUE(Accepts(wallet_.authority.certificate, leaf));
}

// None of these may make the operator loop forever.
TEST_F(RenewalTest, EquivalentSpellingsOfAnAddressMatch) {
  wish_.server_hosts = {"2001:DB8:0::1", "fe80:0:0:0:0:0:0:1"};
  Do();
  EXPECT_EQ(Next().work, RenewalStep::kNothing);
}
TEST_F(RenewalTest, DamagedFilesAreReissued) {
  wallet_.trusted = "-----BEGIN CERTIFICATE-----\nMIIB";
  Do();
  EXPECT_EQ(wallet_.trusted, wallet_.authority.certificate);
  wallet_.authority.key = wallet_[Leaf::kPeer].key;
  EXPECT_THAT(Next().why, HasSubstr("do not match"));
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 2u);
}

TEST_F(RenewalTest, CertificatesThatAreNotValidYetAreReplaced) {
  now_ -= hours(24 * 30);  // the clock was wrong when they were issued
  EXPECT_NE(Next().work, RenewalStep::kNothing);
  Do();
  EXPECT_LT(Facts(wallet_[Leaf::kServer].certificate)[0].dates.not_before, now_);
}

// At all times, a client that has reloaded the Secret and one that has not accept each other.
TEST_F(RenewalTest, ACaIsRotatedInThreePhases) {
  const CertBundle old = wallet_;
  wish_.spec.ca_generation = 2;
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 2u);
  EXPECT_EQ(wallet_.leaves[0].certificate, old.leaves[0].certificate);
  EXPECT_THAT(Next().waiting, HasSubstr("the new CA starts signing after 2026-01-02"));

  now_ += hours(25);
  wish_.late = "a-x";
  EXPECT_THAT(Next().waiting, HasSubstr("a-x has reloaded the Secret"));
  wish_.late = "";
  const std::string both = wallet_.trusted;
  Do();
  for (const Leaf leaf : kLeaves) {
    EXPECT_FALSE(Accepts(old.trusted, leaf)) << "signed by the new CA";
    EXPECT_TRUE(Accepts(both, leaf));
  }
  EXPECT_EQ(wallet_.trusted, both);
  EXPECT_THAT(Next().waiting, HasSubstr("the old CA is trusted until 2026-01-03"));

  now_ += hours(25);
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 1u);
  EXPECT_EQ(wallet_.trusted, wallet_.authority.certificate);
  EXPECT_EQ(Next().work, RenewalStep::kNothing);
  EXPECT_EQ(Next().waiting, "");
}

// With no overlap asked for, a phase still lasts until Kubernetes has delivered the Secret.
TEST_F(RenewalTest, NoPhaseIsSkipped) {
  wish_.spec.ca_generation = 2;
  wish_.spec.ca_overlap = api::Duration(0);
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 2u);
  EXPECT_NE(Next().waiting, "");
  now_ += std::chrono::minutes(3);
  EXPECT_EQ(Next().work, RenewalStep::kIssue);
}

TEST_F(RenewalTest, ALostCaIsReplacedAsWell) {
  const std::string old = wallet_.trusted;
  wallet_.authority = {};
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 2u);
  EXPECT_TRUE(Accepts(old, Leaf::kServer)) << "clients that trust the old CA keep working";
}

// A lost key must be replaced without waiting.
TEST_F(RenewalTest, AMissingCertificateIsIssuedAtOnce) {
  wish_.spec.ca_generation = 2;
  Do();
  wallet_[Leaf::kPeer] = {};
  EXPECT_EQ(Next().work, RenewalStep::kIssue);
  const std::string server = wallet_[Leaf::kServer].certificate;
  Do();
  EXPECT_TRUE(Accepts(wallet_.trusted, Leaf::kPeer));
  EXPECT_EQ(wallet_[Leaf::kServer].certificate, server) << "the others still wait";
}

// The status must not report the expiry of an operator-issued CA that is no longer in use.
TEST_F(RenewalTest, TheDatesAreThoseOfTheCaInUse) {
  const auto end_of = [](const CertBundle& certs) {
    return std::chrono::floor<std::chrono::seconds>(Facts(certs.trusted)[0].dates.not_after);
  };
  const auto own = end_of(wallet_);
  EXPECT_EQ(DatesOf(wallet_).ca_expires, own);
  DesiredCerts other = wish_;
  other.spec.ca_duration = hours(24 * 200);
  const CertBundle supplied_certs = Renew(CertBundle(), other, now_).value();
  wish_.supplied_certs = supplied_certs;
  Do();
  EXPECT_EQ(DatesOf(wallet_).ca_expires, own) << "the new one signs nothing yet";
  EXPECT_EQ(DatesOf(wallet_).ca_generation, 1);
  for (int pass = 0; pass < 2; ++pass) {
    now_ += hours(25);
    Do();
    EXPECT_EQ(DatesOf(wallet_).ca_expires, end_of(supplied_certs));
  }
  EXPECT_EQ(DatesOf(wallet_).ca_generation, 0);
}

// A company's ca.crt often holds several CAs, and its certificates come with an intermediate CA.
TEST_F(RenewalTest, TheFirstCaOfTheChainCountsAndOthersDoNot) {
  const auto make = [&](const char* name, int days, const tls::PemPair* issuer) {
    return tls::MakeCertificate({.common_name = name,
                                 .hosts = {},
                                 .validity = hours(24 * days),
                                 .is_ca = true,
                                 .now = now_},
                                issuer)
        .value();
  };
  const tls::PemPair root = make("root", 300, nullptr);
  const tls::PemPair between = make("between", 100, &root);
  CertBundle certs;
  certs.trusted = make("unrelated", 10, nullptr).certificate + root.certificate;
  certs[Leaf::kServer] = make("a", 20, &between);
  certs[Leaf::kServer].certificate += between.certificate;
  EXPECT_EQ(DatesOf(certs).ca_expires, now_ + hours(24 * 100));
  certs[Leaf::kServer] = make("a", 20, &root);
  EXPECT_EQ(DatesOf(certs).ca_expires, now_ + hours(24 * 300));
}

TEST_F(RenewalTest, ExternalCertificatesAreAdoptedInTheSamePhases) {
  DesiredCerts other = wish_;
  other.spec.ca_generation = 9;
  CertBundle supplied_certs = Renew(CertBundle(), other, now_).value();
  wish_.supplied_certs = supplied_certs;
  Do();
  EXPECT_EQ(Facts(wallet_.trusted).size(), 2u);
  now_ += hours(25);
  Do();
  EXPECT_EQ(wallet_[Leaf::kServer].certificate, supplied_certs[Leaf::kServer].certificate);
  now_ += hours(25);
  Do();
  EXPECT_EQ(wallet_.trusted, supplied_certs.trusted);

  // An external renewal by the same CA is adopted at once.
  supplied_certs[Leaf::kServer] =
      tls::MakeCertificate({.common_name = "a", .hosts = {}, .now = now_},
                           &supplied_certs.authority)
          .value();
  wish_.supplied_certs = supplied_certs;
  Do();
  EXPECT_EQ(wallet_[Leaf::kServer].certificate, supplied_certs[Leaf::kServer].certificate);
}

}  // namespace
}  // namespace quorate::op::pki
