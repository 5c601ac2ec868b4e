// Certificates are verified without a handshake, and the ones that we issue name their CA.
#include "foundation/tls/verify.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::net {
namespace {

using std::chrono::hours;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class VerifyTest : public testing::Test {
 protected:
  tls::PemPair Ca(const char* name, hours validity = hours(100),
                  const tls::PemPair* issuer = nullptr) const {
    return tls::MakeCertificate(
               {.common_name = name, .hosts = {}, .validity = validity, .is_ca = true, .now = now_},
               issuer)
        .value();
  }
  std::string Issue(const tls::PemPair& ca) const {
    return tls::MakeCertificate(request_, &ca).value().certificate;
  }
  std::vector<std::string> Defects(const std::string& chain) const {
    std::vector<std::string> texts;
    const auto defects = tls::VerifyCertificate({"chain", chain}, options_).value();
    texts.reserve(defects.size());
    for (const tls::CertificateDefect& defect : defects) texts.push_back(defect.text);
    return texts;
  }

  const std::chrono::sys_days now_{std::chrono::year(2026) / 1 / 1};
  const tls::PemPair ca_ = Ca("root");
  tls::CertificateRequest request_{.common_name = "cn.example",
                                   .hosts = {"*.a.example", "::1"},
                                   .validity = hours(10),
                                   .now = now_};
  tls::VerifyOptions options_{.authorities = ca_.certificate,
                              .usages = {tls::KeyUsage::kServer, tls::KeyUsage::kClient},
                              .hosts = {"x.a.example", "*.a.example", "0::1"},
                              .now = now_};
};

TEST_F(VerifyTest, AcceptsAChainToTheRootOrToAnIntermediateCa) {
  const tls::PemPair intermediate = Ca("intermediate", hours(100), &ca_);
  const std::string leaf = Issue(intermediate);
  EXPECT_THAT(Defects(leaf + intermediate.certificate), IsEmpty());
  EXPECT_THAT(Defects(leaf), ElementsAre(HasSubstr("has no valid chain to a trusted CA")));
  options_.authorities = intermediate.certificate;
  EXPECT_THAT(Defects(leaf), IsEmpty());
}

TEST_F(VerifyTest, ReportsEveryDefectOnce) {
  request_.usages = {tls::KeyUsage::kServer};
  options_.hosts = {"cn.example", "x.y.a.example"};
  options_.now += hours(11);
  EXPECT_THAT(
      Defects(Issue(ca_)),
      ElementsAre("expired at 2026-01-01T10:00:00Z", "does not allow the key usage clientAuth",
                  "lacks the name cn.example", "lacks the name x.y.a.example"));
}

TEST_F(VerifyTest, ChecksTheValidityOfTheWholeChain) {
  const tls::PemPair brief = Ca("brief", hours(1));
  options_.authorities = brief.certificate;
  options_.now += hours(2);
  EXPECT_THAT(Defects(Issue(brief)),
              ElementsAre("depends on the CA \"brief\", which expired at 2026-01-01T01:00:00Z"));
  options_.now -= hours(4);
  EXPECT_THAT(Defects(Issue(brief)), ElementsAre(HasSubstr("is not valid before")));
}

TEST_F(VerifyTest, TheSignatureDecidesBetweenCasWithOneSubject) {
  request_.authority_key_id = false;
  const tls::PemPair twin = Ca("root");
  EXPECT_THAT(Defects(Issue(twin)), ElementsAre(HasSubstr("has no valid chain")));
  options_.authorities += twin.certificate;
  EXPECT_THAT(Defects(Issue(twin)), IsEmpty());
}

TEST_F(VerifyTest, IssuedCertificatesIdentifyTheirCa) {
  request_.unique_subject = request_.is_ca = true;
  const tls::PemPair ca = tls::MakeCertificate(request_).value();
  const std::string pem = ca.certificate + tls::MakeCertificate(request_)->certificate + Issue(ca);
  const auto facts = tls::ReadCertificateFacts({"", pem}).value();
  EXPECT_NE(facts[0].subject, facts[1].subject);
  EXPECT_EQ(facts[2].issuer, facts[0].subject);
  EXPECT_NE(facts[2].authority_key_id, "");
  EXPECT_EQ(facts[2].authority_key_id, facts[0].subject_key_id);
  EXPECT_THAT(tls::SplitCertificates(pem), ElementsAre(ca.certificate, testing::_, testing::_));
}

}  // namespace
}  // namespace quorate::net
