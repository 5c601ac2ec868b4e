#include "server/auth/password.h"

#include <gtest/gtest.h>

#include "foundation/base/base64.h"
#include "proto/rpc.pb.h"
#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

constexpr Salt kSalt{std::byte{1}, std::byte{2}, std::byte{250}};

std::string MustHash(std::string_view password, int cost = kBcryptCostMin) {
  auto hash = HashPassword(password, cost, kSalt);
  EXPECT_TRUE(hash.ok());
  return hash.ok() ? *hash : "";
}

TEST(PasswordTest, AHashMatchesItsPasswordOnly) {
  const std::string hash = MustHash("secret");
  EXPECT_TRUE(hash.starts_with("$2a$04$")) << hash;
  EXPECT_EQ(hash.size(), 60U);
  EXPECT_TRUE(PasswordMatches("secret", hash));
  EXPECT_FALSE(PasswordMatches("Secret", hash));
  EXPECT_FALSE(PasswordMatches("secret ", hash));
  EXPECT_FALSE(PasswordMatches("", hash));
}

// Made by golang.org/x/crypto/bcrypt, with which etcd hashes.
TEST(PasswordTest, MatchesTheHashesOfEtcd) {
  const std::string longest(72, 'x');
  const std::pair<std::string, std::string> made_by_go[] = {
      {"", "$2a$04$PCBI2BOEnBZLbloBqtcSi.bFUNlGEHw1Gqtq7mcE9lSyxwB5zieuS"},
      {"rootpw", "$2a$04$BMI4F5SdUSHtk6PkfkKE8O7pCB5bNa2642KgGEawrOyVZXaI9VI32"},
      {"rootpw", "$2a$10$DNIjqxvXuPHHXKzK48lODekV8v8aseWCo6qHryva7IOmlYsBgdRGu"},
      {"пароль-ключ", "$2a$04$ggN8wzut8b0vm3I//TiEMu/LztNMsnzahN1ZJlUHVHnGZNQkmoQy6"},
      {longest, "$2a$04$Cr1cN4bC4n4btHshDTgP7uCNihi6e5BOHtqx/9dynBdtxiR9/SfES"}};
  for (const auto& [password, hash] : made_by_go) {
    EXPECT_TRUE(PasswordMatches(password, hash)) << hash;
    EXPECT_FALSE(PasswordMatches("other", hash)) << hash;
  }
}

TEST(PasswordTest, TheHashRecordsTheCost) {
  EXPECT_TRUE(MustHash("secret", 5).starts_with("$2a$05$"));
}

TEST(PasswordTest, ACostThatIsNotLegalBecomesTheDefault) {
  EXPECT_EQ(BcryptCost(4), 4);
  EXPECT_EQ(BcryptCost(31), 31);
  for (const std::uint64_t flag : {std::uint64_t{0}, std::uint64_t{3}, std::uint64_t{32}, ~0UL}) {
    EXPECT_EQ(BcryptCost(flag), 10) << flag;
  }
}

TEST(PasswordTest, RefusesWhatBcryptWouldCutOff) {
  const auto longer = HashPassword(std::string(73, 'x'), 4, kSalt);
  ASSERT_FALSE(longer.ok());
  EXPECT_EQ(longer.error(), (Error{Code::kUnknown, "bcrypt: password length exceeds 72 bytes"}));
  const std::string zero("ab\0cd", 5);
  EXPECT_FALSE(HashPassword(zero, 4, kSalt).ok());
  EXPECT_FALSE(PasswordMatches(zero, MustHash("ab")));
}

TEST(PasswordTest, AnInvalidHashMatchesNoPassword) {
  const std::string hash = MustHash("secret");
  const std::string cost = "$2a$99$" + hash.substr(7);
  for (const std::string& text : {std::string(), std::string("*0"), std::string(60, '$'), cost,
                                  hash.substr(0, 59), "$6$" + hash.substr(3)}) {
    EXPECT_FALSE(PasswordMatches("secret", text)) << text;
    EXPECT_FALSE(PasswordMatches("", text)) << text;
  }
}

TEST(PasswordTest, ARequestCarriesTheHashAndNotThePassword) {
  sim::Prng random(1);
  etcdserverpb::AuthUserAddRequest request;
  request.set_password("secret");
  request.set_hashedpassword("from the client");
  ASSERT_TRUE(HashPasswordOf(request, 4, random).ok());
  EXPECT_TRUE(request.password().empty());
  const auto hash = DecodeBase64(request.hashedpassword(), Base64::kStandard);
  ASSERT_TRUE(hash.has_value());
  EXPECT_TRUE(PasswordMatches("secret", *hash));

  etcdserverpb::AuthUserChangePasswordRequest change;
  change.set_password("secret");
  ASSERT_TRUE(HashPasswordOf(change, 4, random).ok());
  EXPECT_TRUE(change.password().empty());
  EXPECT_NE(change.hashedpassword(), request.hashedpassword()) << "each hash has its own salt";
}

TEST(PasswordTest, AUserWithoutPasswordNeedsNoHash) {
  sim::Prng random(1);
  etcdserverpb::AuthUserAddRequest request;
  request.set_password("ignored");
  request.mutable_options()->set_no_password(true);
  ASSERT_TRUE(HashPasswordOf(request, 4, random).ok());
  EXPECT_TRUE(request.password().empty());
  EXPECT_TRUE(request.hashedpassword().empty());
}

TEST(Base64Test, HasBothForms) {
  const std::string bytes = "\xfb\xff\xbf~";
  EXPECT_EQ(EncodeBase64(bytes, Base64::kStandard), "+/+/fg==");
  EXPECT_EQ(EncodeBase64(bytes, Base64::kUrl), "-_-_fg");
  EXPECT_EQ(DecodeBase64("+/+/fg==", Base64::kStandard), bytes);
  EXPECT_EQ(DecodeBase64("-_-_fg", Base64::kUrl), bytes);
  EXPECT_EQ(DecodeBase64("", Base64::kStandard), "");
  for (const char* text : {"+/+/fg", "-_-_fg==", "a", "a===", "ab=c", "ab c"}) {
    EXPECT_EQ(DecodeBase64(text, Base64::kStandard), std::nullopt) << text;
  }
  for (const char* text : {"+/+/fg", "fg==", "a", "ab.c"}) {
    EXPECT_EQ(DecodeBase64(text, Base64::kUrl), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace quorate::server::auth
