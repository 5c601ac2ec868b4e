#include "foundation/base/signature.h"

#include <gtest/gtest.h>

#include "foundation/base/base64.h"
#include "foundation/base/bytes.h"

namespace quorate {
namespace {

TEST(SignatureTest, HmacMatchesThePublishedVector) {
  // RFC 4231, test case 2.
  EXPECT_EQ(ToHex(std::string_view(HmacSha256("Jefe", "what do ya want for nothing?"))),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
}

TEST(SignatureTest, Base64HasTwoAlphabets) {
  const std::string bytes("\xfb\xff\x00\x01", 4);
  EXPECT_EQ(EncodeBase64(bytes), "+/8AAQ==");
  EXPECT_EQ(EncodeBase64(bytes, Base64::kUrl), "-_8AAQ");
  EXPECT_EQ(EncodeBase64(""), "");
  EXPECT_EQ(DecodeBase64("+/8AAQ=="), bytes);
  EXPECT_EQ(DecodeBase64("+/8AAQ"), std::nullopt);
  EXPECT_EQ(DecodeBase64("+/8A!Q=="), std::nullopt);
}

TEST(SignatureTest, AnInvalidKeyIsRejectedWithoutBeingPrinted) {
  const auto refused = SignRs256("my secret", "text");
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().message, "the private key is not an RSA key in PEM form");
}

}  // namespace
}  // namespace quorate
