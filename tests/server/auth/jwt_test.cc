#include "server/auth/jwt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <utility>

#include "foundation/base/base64.h"
#include "tests/server/auth/keys.h"

namespace quorate::server::auth {
namespace {

using std::chrono::seconds;

constexpr WallTime kNow{seconds(1'800'000'000)};

struct Method {
  std::string name;
  std::string kind;  // of its keys; "": a secret
};

const Method kMethods[] = {{"HS256", ""},       {"HS384", ""},      {"HS512", ""},
                           {"RS256", "RSA"},    {"RS384", "RSA"},   {"RS512", "RSA"},
                           {"PS256", "RSA"},    {"PS384", "RSA"},   {"PS512", "RSA"},
                           {"ES256", "P-256"},  {"ES384", "P-384"}, {"ES512", "P-521"},
                           {"EdDSA", "ED25519"}};

// The same keys for all tests, because making one for RSA takes a while.
const TestKeys& KeysFor(std::string_view name) {
  const std::string kind(name);
  static std::map<std::string, TestKeys> keys;
  const auto found = keys.find(kind);
  if (found != keys.end()) return found->second;
  return keys.emplace(kind, kind.empty() ? TestKeys{"a secret", ""} : MakeKeys(kind)).first->second;
}

SigningKey Load(const std::string& method, const std::string& private_key,
                const std::string& public_key = "") {
  auto key = SigningKey::Load(method, {"", private_key}, {"", public_key});
  EXPECT_TRUE(key.ok()) << method << ": " << (key.ok() ? "" : key.error().message);
  return std::move(key).value();
}

std::string MustMake(const SigningKey& key, WallTime expiry = kNow + seconds(300)) {
  auto token = MakeJwt(key, Caller{"alice", 7}, expiry);
  EXPECT_TRUE(token.ok());
  return token.ok() ? *token : "";
}

// A token with any header and claims, signed by the key.
std::string Signed(const SigningKey& key, std::string_view header, std::string_view claims) {
  const std::string text =
      EncodeBase64(header, Base64::kUrl) + '.' + EncodeBase64(claims, Base64::kUrl);
  return text + '.' + EncodeBase64(key.Sign(text).value(), Base64::kUrl);
}

class JwtMethodTest : public testing::TestWithParam<Method> {};

TEST_P(JwtMethodTest, ATokenNamesItsUserAndRevision) {
  const Method& method = GetParam();
  const TestKeys& keys = KeysFor(method.kind);
  const SigningKey key = Load(method.name, keys.private_key, keys.public_key);
  const std::string token = MustMake(key);
  EXPECT_EQ(ReadJwt(key, token, kNow), (Caller{"alice", 7}));
  EXPECT_EQ(ReadJwt(key, token, kNow + seconds(300)), std::nullopt) << "expired";
}

TEST_P(JwtMethodTest, AChangedTokenIsRefused) {
  const Method& method = GetParam();
  const SigningKey key = Load(method.name, KeysFor(method.kind).private_key);
  const std::string token = MustMake(key);
  // Skip the last character, which has unused bits.
  for (std::size_t i = 0; i + 1 < token.size(); i += 7) {
    std::string changed = token;
    changed[i] = changed[i] == 'A' ? 'B' : 'A';
    EXPECT_EQ(ReadJwt(key, changed, kNow), std::nullopt) << i;
  }
  EXPECT_EQ(ReadJwt(key, token.substr(0, token.rfind('.') + 1), kNow), std::nullopt);
  EXPECT_EQ(ReadJwt(key, token + "AAAA", kNow), std::nullopt);
}

TEST_P(JwtMethodTest, APublicKeyChecksButDoesNotSign) {
  const Method& method = GetParam();
  if (method.kind.empty()) return;
  const TestKeys& keys = KeysFor(method.kind);
  const SigningKey verifier = Load(method.name, "", keys.public_key);
  EXPECT_TRUE(ReadJwt(verifier, MustMake(Load(method.name, keys.private_key)), kNow).has_value());
  const auto token = MakeJwt(verifier, Caller{"alice", 7}, kNow);
  ASSERT_FALSE(token.ok());
  EXPECT_EQ(token.error().message, "auth: token signing attempted with verify-only key");
}

INSTANTIATE_TEST_SUITE_P(Methods, JwtMethodTest, testing::ValuesIn(kMethods),
                         [](const auto& method) { return method.param.name; });

// Tokens of golang-jwt, with which etcd signs.
TEST(JwtTest, ReadsTheTokensOfEtcd) {
  const std::string claims =
      ".eyJleHAiOjQxMDI0NDQ4MDAsInJldmlzaW9uIjo3LCJ1c2VybmFtZSI6ImFsaWNlIn0.";
  const SigningKey hs512 = Load("HS512", "a secret");
  EXPECT_EQ(
      ReadJwt(hs512,
              "eyJhbGciOiJIUzUxMiIsInR5cCI6IkpXVCJ9" + claims +
                  "4LB83QlDszx4VO5P-p1aP5K00pJho6nY-XNAVltYh8sz6FoM7PTbMpYikZb3Yrytsry5QpAOxgcG"
                  "7d80647H1w",
              kNow),
      (Caller{"alice", 7}));
  const SigningKey eddsa = Load("EdDSA", "",
                                "-----BEGIN PUBLIC KEY-----\n"
                                "MCowBQYDK2VwAyEAFOO64V0BaOrG+euDPjUJ45OskX2DcBjOEA42dCsGgYI=\n"
                                "-----END PUBLIC KEY-----\n");
  EXPECT_EQ(
      ReadJwt(eddsa,
              "eyJhbGciOiJFZERTQSIsInR5cCI6IkpXVCJ9" + claims +
                  "MhtmWlKY1CHQDJzl2YLd5f1klwRT2zgdzvzV-02TyiO9LkyMVS9U4LAxxu_Dflo42tovYqLYXtqW"
                  "KPOZk94VCA",
              kNow),
      (Caller{"alice", 7}));
  const SigningKey es512 = Load("ES512", "",
                                "-----BEGIN PUBLIC KEY-----\n"
                                "MIGbMBAGByqGSM49AgEGBSuBBAAjA4GGAAQAR3N7a0fwSXWJ0rQ2kqX+eOZwoxST\n"
                                "wbus01fqUcIQCXvRp9yfcmiNPIKfZz2NqF1I3T34zslmEikCFIGAbo71JVABLyxa\n"
                                "1X3tv5WraEf27mzHz9KxPLkzrhYgZtrmIN8YoZYdVzNN0sFXicukUnaJyI/HcHHr\n"
                                "qi0iDpDj+cw4xgIjHHE=\n"
                                "-----END PUBLIC KEY-----\n");
  EXPECT_EQ(
      ReadJwt(es512,
              "eyJhbGciOiJFUzUxMiIsInR5cCI6IkpXVCJ9" + claims +
                  "Acr9IXvMELEnA3xlngq2cJRUxyFp858GqruoCzwcygyJ2AgjEqXLZ3iTT8G6DZ44AQ44z7OiFy5g"
                  "kCCqL221_VK6AelyxlFkeP3iHXnGvKNaxbAIUs3QNXUJLfhuaMLefz-yRFA9AUZrmqkc0i2y6rQe"
                  "AVmxbhmwYLMEDIQniG6CXHh_",
              kNow),
      (Caller{"alice", 7}));
  const SigningKey ps384 = Load("PS384", "",
                                "-----BEGIN PUBLIC KEY-----\n"
                                "MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQC2Kr2tUeDL9xxXKmrGEHLA73qT\n"
                                "kpxmNf1zdumXUUgmS9MotabepQyplQaJnqbtK2CUJGh66kXVoHzjgGHi2066zhIv\n"
                                "qnBb1uzmwkSdiCHgXhqvYjPXLp4qoIekEAdhcpCkdMIoYiqZgq4CrQCdWa7mJGmg\n"
                                "A6DVXev1b4+vEHe0WQIDAQAB\n"
                                "-----END PUBLIC KEY-----\n");
  EXPECT_EQ(
      ReadJwt(ps384,
              "eyJhbGciOiJQUzM4NCIsInR5cCI6IkpXVCJ9" + claims +
                  "lizBYxDmzuFfxsCo5veSiIfLJ1EMFuWoPhcVAYyzJhOgmW2ej2ojfcSA-AUT2IFvcm6RW7eOJoFb"
                  "lJJuFTm0UDoed6DJGHyTYJV75UEEe6SQfz20iAEtJgVXMbngitwsAuwecewq9TrTirQ9Oz300RPG"
                  "-V25Dp9E9zlNfhigF7E",
              kNow),
      (Caller{"alice", 7}));
}

constexpr std::string_view kHeader = R"({"alg":"HS256","typ":"JWT"})";

TEST(JwtTest, ATokenCannotChooseItsAlgorithm) {
  const SigningKey key = Load("HS256", "a secret");
  const std::string claims = R"({"username":"root","revision":7})";
  EXPECT_TRUE(ReadJwt(key, Signed(key, kHeader, claims), kNow).has_value());
  for (const char* header : {R"({"alg":"none"})", R"({"alg":"None"})", R"({"alg":"HS512"})",
                             R"({"alg":["HS256"]})", R"({"typ":"JWT"})", "[]", "null", ""}) {
    const std::string token = Signed(key, header, claims);
    EXPECT_EQ(ReadJwt(key, token, kNow), std::nullopt) << header;
    const std::string unsigned_token = token.substr(0, token.rfind('.') + 1);
    EXPECT_EQ(ReadJwt(key, unsigned_token, kNow), std::nullopt) << header;
  }
}

// If the token could choose the algorithm, an attacker could sign one with HS256, using the public
// key as the secret.
TEST(JwtTest, APublicKeyIsNotAcceptedAsAnHmacSecret) {
  const TestKeys& keys = KeysFor("RSA");
  const SigningKey forger = Load("HS256", keys.public_key);
  const std::string claims = R"({"username":"root","revision":7})";
  const SigningKey key = Load("RS256", "", keys.public_key);
  EXPECT_EQ(ReadJwt(key, Signed(forger, kHeader, claims), kNow), std::nullopt);
  EXPECT_EQ(ReadJwt(key, Signed(forger, R"({"alg":"RS256"})", claims), kNow), std::nullopt);
}

TEST(JwtTest, TheDatesOfATokenCountToTheSecond) {
  const SigningKey key = Load("HS256", "a secret");
  const auto reads = [&key](const std::string& dates) {
    const std::string claims = R"({"username":"alice","revision":7)" + dates + "}";
    return ReadJwt(key, Signed(key, kHeader, claims), kNow).has_value();
  };
  EXPECT_TRUE(reads("")) << "a token may live for ever";
  EXPECT_TRUE(reads(R"(,"exp":0)")) << "0 is no date";
  EXPECT_TRUE(reads(R"(,"exp":1800000001)"));
  EXPECT_FALSE(reads(R"(,"exp":1800000000)"));
  EXPECT_FALSE(reads(R"(,"exp":1800000000.9)"));
  EXPECT_FALSE(reads(R"(,"exp":"1800000001")")) << "a text is no date";
  EXPECT_TRUE(reads(R"(,"nbf":1800000000)"));
  EXPECT_FALSE(reads(R"(,"nbf":1800000001)"));
}

TEST(JwtTest, ATokenMustNameUserAndRevision) {
  const SigningKey key = Load("HS256", "a secret");
  for (const char* claims :
       {R"({"username":"alice"})", R"({"revision":7})", R"({"username":1,"revision":7})",
        R"({"username":"alice","revision":"7"})", R"({"username":"alice","revision":-1})",
        R"({"username":"alice","revision":1e300})", R"(["username"])", "null", "{", ""}) {
    EXPECT_EQ(ReadJwt(key, Signed(key, kHeader, claims), kNow), std::nullopt) << claims;
  }
}

TEST(JwtTest, AUserWhoseNameIsNotUtf8GetsNoToken) {
  EXPECT_FALSE(MakeJwt(Load("HS256", "a secret"), Caller{"al\xffice", 7}, kNow).ok());
}

// CVE-2025-30204: a parser worked hard on a token with very many dots.
TEST(JwtTest, ATokenHasTwoDots) {
  const SigningKey key = Load("HS256", "a secret");
  const std::string token = MustMake(key);
  for (const std::string& text :
       {std::string(), std::string("."), std::string(".."), std::string(100'000, '.'), token + ".",
        "." + token, token.substr(0, token.rfind('.'))}) {
    EXPECT_EQ(ReadJwt(key, text, kNow), std::nullopt) << text.substr(0, 20);
  }
}

// Regression: an unauthenticated request could crash the process. Its token held deeply nested
// arrays, and copying them overflowed the stack.
TEST(JwtTest, ADeeplyNestedTokenDoesNotCrash) {
  const SigningKey key = Load("HS256", "a secret");
  const auto read_signed = [&key](std::size_t depth) {
    const std::string deep = std::string(depth, '[') + std::string(depth, ']');
    const std::string header = R"({"alg":"HS256","x":)" + deep + "}";
    const std::string claims = R"({"username":"alice","revision":7,"x":)" + deep + "}";
    EXPECT_EQ(ReadJwt(key, EncodeBase64(header, Base64::kUrl) + ".e30.e30", kNow), std::nullopt);
    return ReadJwt(key, Signed(key, header, claims), kNow);
  };
  // Go's JSON parser, and so etcd, accepts 10,000 levels.
  EXPECT_EQ(read_signed(9'999), (Caller{"alice", 7}));
  EXPECT_EQ(read_signed(300'000), std::nullopt);
}

TEST(SigningKeyTest, RefusesKeysThatDoNotFit) {
  const TestKeys& rsa = KeysFor("RSA");
  const TestKeys& p256 = KeysFor("P-256");
  const auto text = [](const std::string& method, const std::string& private_key,
                       const std::string& public_key) {
    const auto key = SigningKey::Load(method, {"", private_key}, {"", public_key});
    return key.ok() ? "" : key.error().message;
  };
  const std::string no_method =
      "auth: invalid auth signature method; set one, such as sign-method=RS256";
  EXPECT_EQ(text("none", "secret", ""), no_method);
  EXPECT_EQ(text("", "secret", ""), no_method);
  EXPECT_EQ(text("HS256", "", ""), "auth: missing key data");
  EXPECT_EQ(text("RS256", "", ""), "auth: missing key data");
  EXPECT_EQ(text("RS256", rsa.private_key, MakeKeys("RSA").public_key),
            "auth: public and private keys don't match");
  EXPECT_NE(text("RS256", p256.private_key, ""), "");
  EXPECT_NE(text("ES384", p256.private_key, ""), "") << "the method belongs to one curve";
  EXPECT_NE(text("ES256", "", rsa.public_key), "");
  EXPECT_NE(text("EdDSA", p256.private_key, ""), "");
  const std::string no_key = text("RS256", "my secret", "");
  EXPECT_NE(no_key, "");
  EXPECT_EQ(no_key.find("my secret"), std::string::npos);
}

std::string Utf16(const std::string& text) {
  std::string wide = "\xff\xfe";
  for (const char c : text) wide += {c, '\0'};
  return wide;
}

// The member did not start with a key that an editor had saved in UTF-16 or with old line ends,
// although the same file works for TLS.
TEST(SigningKeyTest, AcceptsCommonKeyFileEncodings) {
  const TestKeys& keys = KeysFor("P-256");
  const auto changed = [](std::string text) {
    std::replace(text.begin(), text.end(), '\n', '\r');
    return text;
  };
  const SigningKey plain = Load("ES256", keys.private_key);
  const std::string signature = plain.Sign("a text").value();
  for (const auto& [private_key, public_key] :
       {std::pair(Utf16(keys.private_key), Utf16(keys.public_key)),
        std::pair(changed(keys.private_key), changed(keys.public_key)),
        std::pair(keys.public_key + keys.private_key, keys.private_key + keys.public_key)}) {
    EXPECT_TRUE(Load("ES256", private_key, public_key).Verify("a text", signature)) << private_key;
    EXPECT_TRUE(Load("ES256", "", public_key).Verify("a text", signature)) << public_key;
  }
}

TEST(SigningKeyTest, ACertificateGivesItsPublicKey) {
  const auto pair =
      tls::MakeCertificate({.common_name = "tokens", .organization = "", .hosts = {}});
  ASSERT_TRUE(pair.ok());
  const std::string signature = Load("ES256", pair->key).Sign("a text").value();
  EXPECT_TRUE(Load("ES256", "", pair->certificate).Verify("a text", signature));
}

TEST(SigningKeyTest, ErrorsNameTheFile) {
  const TestKeys& keys = KeysFor("P-256");
  const auto text = [](const tls::PemFile& private_key, const tls::PemFile& public_key) {
    const auto key = SigningKey::Load("RS256", private_key, public_key);
    return key.ok() ? "" : key.error().message;
  };
  const std::string encrypted =
      "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n";
  EXPECT_THAT(text({"/keys/a", encrypted}, {}),
              testing::StartsWith("load /keys/a: the private key is encrypted"));
  EXPECT_THAT(text({"/keys/a", keys.private_key}, {}),
              testing::StartsWith("load /keys/a: its key does not match sign-method=RS256"));
  EXPECT_THAT(text({}, {"/keys/b", keys.private_key}),
              testing::StartsWith("load /keys/b: expected a PUBLIC KEY"));
  EXPECT_THAT(text({"/keys/a", ""}, {}), testing::StartsWith("load /keys/a: expected a PRIVATE"));
}

}  // namespace
}  // namespace quorate::server::auth
