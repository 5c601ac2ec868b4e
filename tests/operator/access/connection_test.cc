// What an application mounts, and when its certificate is reissued.
#include "operator/access/connection.h"

#include <gtest/gtest.h>

#include <set>

#include "tests/sim/prng.h"

namespace quorate::op::access {
namespace {

using std::chrono::floor;
using std::chrono::hours;
using std::chrono::seconds;

const api::Time kNow = floor<seconds>(std::chrono::system_clock::now());

tls::PemPair MakeCa() {
  return tls::MakeCertificate({.common_name = "CA", .hosts = {}, .is_ca = true, .now = kNow})
      .value();
}
tls::PemPair Sign(const tls::PemPair& ca, const std::string& name) {
  return tls::MakeCertificate(
             {.common_name = name, .hosts = {}, .validity = hours(299), .now = kNow}, &ca)
      .value();
}

TEST(CertificateTest, IsReissuedAfterTwoThirdsOfItsLifetime) {
  const tls::PemPair ca = MakeCa();
  const etcdclient::TlsOptions access{.ca = ca.certificate,
                                      .certificate = Sign(ca, "root").certificate};
  const tls::PemPair pair = Sign(ca, "app");
  EXPECT_EQ(ReissueReason(pair, "app", access, kNow + hours(198)), "");
  EXPECT_NE(ReissueReason(pair, "app", access, kNow + hours(200)), "");
  EXPECT_NE(ReissueReason(pair, "other", access, kNow), "");
  EXPECT_NE(ReissueReason({}, "app", access, kNow), "");
  EXPECT_NE(ReissueReason({"damaged", "damaged"}, "app", access, kNow), "");
  EXPECT_EQ(ReissueReason(Sign(ca, ""), "", access, kNow), "") << "one without a name";
}

// The phases of a CA rotation: both are trusted, the new one signs, the old one is removed.
TEST(CertificateTest, IsReissuedOnceTheNewCaSigns) {
  const tls::PemPair old_ca = MakeCa();
  const tls::PemPair current_ca = MakeCa();
  const std::string both = current_ca.certificate + old_ca.certificate;
  const tls::PemPair pair = Sign(old_ca, "app");
  const auto trouble = [&](const tls::PemPair& of, const std::string& ca, const tls::PemPair& by) {
    return ReissueReason(of, "app", {.ca = ca, .certificate = Sign(by, "root").certificate}, kNow);
  };
  EXPECT_EQ(trouble(pair, both, old_ca), "");
  EXPECT_EQ(trouble(Sign(current_ca, "app"), both, old_ca), "") << "made while both are trusted";
  EXPECT_NE(trouble(pair, both, current_ca), "");
  EXPECT_NE(trouble(pair, current_ca.certificate, current_ca), "");
}

TEST(PasswordTest, IsLongAndNeverTheSame) {
  sim::Prng random(1);
  std::set<std::string> all;
  for (int i = 0; i < 100; ++i) all.insert(NewPassword(random));
  EXPECT_EQ(all.size(), 100U);
  EXPECT_EQ(all.begin()->size(), 32U);
}

}  // namespace
}  // namespace quorate::op::access
