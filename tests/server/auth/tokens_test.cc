#include "server/auth/tokens.h"

#include <gmock/gmock.h>

#include "foundation/base/etcd_errors.h"
#include "foundation/io/disk.h"
#include "tests/server/auth/keys.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"
#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

using std::chrono::seconds;
using Kind = TokenOptions::Kind;

class TokensTest : public testing::Test {
 protected:
  TokensTest() { EXPECT_TRUE(disk_.MakeDirectories("/keys").ok()); }

  void Start(std::string_view flag) {
    auto options = ParseTokenOptions(flag, seconds(300));
    ASSERT_TRUE(options.ok()) << options.error().message;
    auto tokens = Tokens::Make(*options, disk_, clock_, random_);
    ASSERT_TRUE(tokens.ok()) << tokens.error().message;
    tokens_ = std::move(tokens).value();
    tokens_->SetState(true, 7);
  }
  void Write(const std::string& file, const std::string& text) {
    ASSERT_TRUE(io::WriteFile(disk_, file, AsBytes(text)).ok());
  }
  std::string MustAssign(std::string_view user, std::uint64_t index) {
    auto token =
        tokens_->Assign(user, tokens_->GenerateTokenPrefix(), LogIndex{index}, /*awaited=*/true);
    EXPECT_TRUE(token.ok());
    return token.ok() ? *token : "";
  }
  Result<Caller> Identify(std::string_view token) { return tokens_->Identify({.token = token}); }
  // Returns the token's user, or "" if it is refused.
  std::string UserOf(std::string_view token) {
    const auto caller = Identify(token);
    if (caller.ok()) return caller->user;
    EXPECT_EQ(caller.error(), errors::InvalidAuthToken());
    return "";
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::Disk disk_{1};
  std::unique_ptr<Tokens> tokens_;
};

// This matches etcd. With the entry's own index, Quorate members did not recognize tokens issued by
// etcd members of the same cluster.
TEST_F(TokensTest, ASimpleTokenHasSixteenLettersAndTheIndexBeforeItsEntry) {
  Start("simple");
  const std::string token = MustAssign("alice", 124);
  EXPECT_THAT(token, testing::MatchesRegex("[a-zA-Z]+\\.123"));
  EXPECT_EQ(token.size(), 20U);
  EXPECT_NE(MustAssign("alice", 123), token);
  ASSERT_TRUE(Identify(token).ok());
  EXPECT_EQ(*Identify(token), (Caller{"alice", 7}));
}

TEST_F(TokensTest, ASimpleTokenAlwaysHasTheCurrentRevision) {
  Start("simple");
  const std::string token = MustAssign("alice", 1);
  tokens_->SetState(true, 9);
  EXPECT_EQ(Identify(token)->revision, 9U);
}

TEST_F(TokensTest, AnUnusedSimpleTokenExpires) {
  Start("simple");
  const std::string token = MustAssign("alice", 1);
  for (int i = 0; i < 3; ++i) {
    clock_.Advance(seconds(299));
    EXPECT_EQ(UserOf(token), "alice") << "using it prolongs it";
  }
  clock_.Advance(seconds(300));
  EXPECT_EQ(UserOf(token), "");
}

TEST_F(TokensTest, ChangingAUserInvalidatesItsTokens) {
  Start("simple");
  const std::string first = MustAssign("alice", 1);
  const std::string second = MustAssign("alice", 2);
  const std::string other = MustAssign("bob", 3);
  tokens_->ResetUser("alice");
  EXPECT_EQ(UserOf(first), "");
  EXPECT_EQ(UserOf(second), "");
  EXPECT_EQ(UserOf(other), "bob");
}

TEST_F(TokensTest, DisablingAuthIdentifiesNoUserAndDropsSimpleTokens) {
  Start("simple");
  const std::string token = MustAssign("alice", 1);
  tokens_->SetState(false, 8);
  EXPECT_EQ(*Identify(token), Caller{});
  EXPECT_EQ(*Identify("nonsense"), Caller{});
  EXPECT_EQ(*tokens_->Identify({.common_name = "alice"}), Caller{});
  EXPECT_EQ(tokens_->Root(), Caller{});
  tokens_->SetState(true, 8);
  EXPECT_EQ(UserOf(token), "");
  EXPECT_EQ(tokens_->Root(), (Caller{"root", 8}));
}

TEST_F(TokensTest, OnlyATokenThatMayComeLaterIsAwaited) {
  Start("simple");
  EXPECT_EQ(tokens_->EntryToAwait("abc.123"), LogIndex{124});
  EXPECT_EQ(tokens_->EntryToAwait("Bearer abc.123"), LogIndex{124});
  EXPECT_EQ(tokens_->EntryToAwait(MustAssign("alice", 124)), LogIndex{}) << "it is known";
  for (const char* token :
       {"", "abc", "abc.", "abc.1x", "abc.-1", "abc.1.2", "abc.99999999999999999999"}) {
    EXPECT_EQ(tokens_->EntryToAwait(token), LogIndex{}) << token;
    EXPECT_EQ(UserOf(token), "") << token;
  }
}

TEST_F(TokensTest, ACertificateNamesTheUserWhenThereIsNoToken) {
  Start("simple");
  const std::string token = MustAssign("alice", 1);
  EXPECT_EQ(*tokens_->Identify({.common_name = "bob"}), (Caller{"bob", 7}));
  EXPECT_EQ(tokens_->Identify({.token = token, .common_name = "bob"})->user, "alice");
  EXPECT_FALSE(tokens_->Identify({.token = "nonsense", .common_name = "bob"}).ok())
      << "a bad token is not replaced by the certificate";
  EXPECT_EQ(*tokens_->Identify({.common_name = "bob", .from_gateway = true}), Caller{});
  EXPECT_EQ(*tokens_->Identify({}), Caller{}) << "no user is no error yet";
  EXPECT_EQ(*tokens_->Identify({.common_name = ""}), (Caller{"", 7})) << "a certificate of nobody";
}

// A read waits for the newest state. If a user or a role was changed meanwhile, the caller is
// looked up again, and the read goes on as in etcd.
TEST_F(TokensTest, AValidTokenGetsTheNewestRevisionAfterAWait) {
  Start("simple");
  const std::string token = MustAssign("alice", 1);
  const Result<Caller> before = Identify(token);
  tokens_->SetState(true, 9);
  EXPECT_EQ(*tokens_->Reidentify({.token = token}, before), (Caller{"alice", 9}));
  tokens_->ResetUser("alice");
  EXPECT_FALSE(tokens_->Reidentify({.token = token}, before).ok());
}

TEST_F(TokensTest, ATokenMayHaveABearerPrefix) {
  Start("simple");
  EXPECT_EQ(UserOf("Bearer " + MustAssign("alice", 1)), "alice");
}

TEST_F(TokensTest, SignedTokensAreStateless) {
  const TestKeys keys = MakeKeys("P-256");
  Write("/keys/private.pem", keys.private_key);
  Write("/keys/public.pem", keys.public_key);
  Start("jwt,sign-method=ES256,priv-key=/keys/private.pem,pub-key=/keys/public.pem,ttl=10m");
  EXPECT_EQ(tokens_->GenerateTokenPrefix(), "");
  const std::string token = MustAssign("alice", 1);
  EXPECT_EQ(tokens_->EntryToAwait(token), LogIndex{});
  EXPECT_EQ(*tokens_->Assign("alice", "", LogIndex{1}, /*awaited=*/false), "");

  Start("jwt,sign-method=ES256,pub-key=/keys/public.pem");  // another member, which only checks
  tokens_->SetState(true, 9);
  EXPECT_EQ(*Identify(token), (Caller{"alice", 7})) << "the revision is that of the login";
  EXPECT_FALSE(tokens_->Assign("alice", "", LogIndex{1}, /*awaited=*/true).ok());
  clock_.Advance(std::chrono::minutes(10));
  EXPECT_EQ(UserOf(token), "");
}

// Regression: after an administrator's password changed, the old token could still take snapshots
// and set root's password.
TEST_F(TokensTest, ASignedTokenIsInvalidatedWithItsPasswordButSurvivesOtherChanges) {
  Write("/keys/private.pem", MakeKeys("P-256").private_key);
  Start("jwt,sign-method=ES256,priv-key=/keys/private.pem");
  tokens_->ResetAll({"alice", "bob", "carol"}, 7);
  const std::string alice = MustAssign("alice", 1);
  const std::string bob = MustAssign("bob", 2);
  const std::string carol = MustAssign("carol", 3);
  const Result<Caller> waiting = Identify(alice);
  const auto ended = [this](const std::string& token) {
    const Result<Caller> caller = Identify(token);
    return !caller.ok() && caller.error() == errors::AuthOldRevision();
  };

  tokens_->ResetUser("alice");
  tokens_->SetState(true, 8);
  EXPECT_TRUE(ended(alice));
  EXPECT_FALSE(tokens_->Reidentify({.token = alice}, waiting).ok());
  EXPECT_EQ(UserOf(MustAssign("alice", 4)), "alice");

  tokens_->RemoveUser("bob");
  tokens_->SetState(true, 9);
  EXPECT_TRUE(ended(bob));
  tokens_->AddUser("bob");
  tokens_->SetState(true, 10);
  EXPECT_TRUE(ended(bob)) << "another user with the same name";

  EXPECT_EQ(UserOf(carol), "carol");
  tokens_->ResetAll({"carol"}, 10);
  EXPECT_TRUE(ended(carol)) << "after a start nobody knows which users have changed";
}

TEST_F(TokensTest, WithoutATokenTypeNobodyCanLogIn) {
  Start("");
  EXPECT_EQ(tokens_->Assign("alice", "", LogIndex{1}, true).error(), errors::AuthFailed());
  EXPECT_EQ(UserOf("abc.1"), "");
}

TEST_F(TokensTest, AMissingKeyFileIsNamed) {
  const auto options = ParseTokenOptions("jwt,sign-method=RS256,priv-key=/keys/no.pem", seconds(0));
  ASSERT_TRUE(options.ok());
  const auto tokens = Tokens::Make(*options, disk_, clock_, random_);
  ASSERT_FALSE(tokens.ok());
  EXPECT_THAT(tokens.error().message, testing::HasSubstr("/keys/no.pem"));
}

TEST(TokenOptionsTest, ReadsTheFlag) {
  const auto simple = ParseTokenOptions("simple", seconds(60));
  ASSERT_TRUE(simple.ok());
  EXPECT_EQ(simple->kind, Kind::kSimple);
  EXPECT_EQ(simple->ttl, seconds(60));
  EXPECT_EQ(ParseTokenOptions("simple", seconds(0))->ttl, seconds(300));

  const auto jwt =
      ParseTokenOptions("jwt,pub-key=a,priv-key=b,sign-method=PS512,ttl=1h,x=y", seconds(60));
  ASSERT_TRUE(jwt.ok());
  EXPECT_EQ(jwt->kind, Kind::kJwt);
  EXPECT_EQ(jwt->public_key_file, "a");
  EXPECT_EQ(jwt->private_key_file, "b");
  EXPECT_EQ(jwt->method, "PS512");
  EXPECT_EQ(jwt->ttl, std::chrono::hours(1));
  EXPECT_THAT(jwt->unknown, testing::ElementsAre("x"));
  EXPECT_EQ(ParseTokenOptions("jwt,sign-method=PS512", seconds(60))->ttl, seconds(300));
  EXPECT_EQ(ParseTokenOptions("", seconds(60))->kind, Kind::kNone);
}

TEST(TokenOptionsTest, RefusesWhatEtcdRefuses) {
  for (const char* flag : {"other", "Simple", "jwt,", "jwt,ttl", "jwt,ttl=1m=2m", "jwt,ttl=x",
                           "jwt,ttl=1m,ttl=1m", "simple,"}) {
    const auto options = ParseTokenOptions(flag, seconds(60));
    ASSERT_FALSE(options.ok()) << flag;
    EXPECT_EQ(options.error().code, Code::kInvalidArgument) << flag;
  }
}

TEST(FingerprintTest, TellsTokensApartWithoutShowingThem) {
  EXPECT_EQ(Fingerprint("abc"), "ba7816bf8f01");
  EXPECT_NE(Fingerprint("abd"), Fingerprint("abc"));
}

}  // namespace
}  // namespace quorate::server::auth
