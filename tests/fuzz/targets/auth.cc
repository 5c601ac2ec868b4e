// Fuzzes authentication input: simple and signed tokens, base64, password hashes, the --auth-token
// flag, and user and role rows from a snapshot.
#include "foundation/base/base64.h"
#include "foundation/base/check.h"
#include "server/auth/auth_store.h"
#include "server/auth/jwt.h"
#include "server/auth/password.h"
#include "server/auth/tokens.h"
#include "server/storage/memory_backend.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"
#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

const SigningKey& Key() {
  static const SigningKey key = SigningKey::Load("HS256", {"", "a secret"}, {}).value();
  return key;
}

// Arbitrary claims with a valid signature. Claims that parse must also serialize.
void SignedClaims(std::string_view claims) {
  const std::string text =
      EncodeBase64(R"({"alg":"HS256"})", Base64::kUrl) + '.' + EncodeBase64(claims, Base64::kUrl);
  const std::string token = text + '.' + EncodeBase64(Key().Sign(text).value(), Base64::kUrl);
  const auto caller = ReadJwt(Key(), token, WallTime{});
  if (!caller) return;
  const auto again = MakeJwt(Key(), *caller, WallTime{} + std::chrono::hours(1));
  CHECK(again.ok() && ReadJwt(Key(), *again, WallTime{})->user == caller->user);
}

void Base64Text(std::string_view text) {
  for (const Base64 form : {Base64::kStandard, Base64::kUrl}) {
    CHECK(DecodeBase64(EncodeBase64(text, form), form) == text);
    if (const auto bytes = DecodeBase64(text, form)) {
      CHECK(EncodeBase64(*bytes, form).size() == text.size());
    }
  }
}

void Rows(fuzz::Feed feed) {
  sim::Disk disk(1);
  sim::Prng random(1);
  const sim::Clock clock;
  const auto tokens = Tokens::Make(TokenOptions{}, disk, clock, random).value();
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  storage::Batch batch;
  while (!feed.empty()) {
    const std::string key(feed.Text());
    batch.Put(storage::Family::kAuth, key, feed.Text());
  }
  CHECK(store.Commit(batch, {LogIndex{1}, Term{1}}).ok());
  AuthStore auth_store(*tokens);
  if (!auth_store.Load(store).ok()) return;
  const auto list = auth_store.UserList();
  for (const std::string& user : list.users()) {
    const KeyRange keys = KeyRange::FromEtcd("a", "b");
    (void)auth_store.CheckAccess({user, auth_store.revision()}, Access::kRead, keys);
    (void)auth_store.BeginLogin(user);
  }
}

FUZZ_TARGET(auth) {
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(6);
  if (choice == 5) return Rows(feed);
  const std::string_view text = feed.Rest();
  switch (choice) {
    case 0:
      (void)ReadJwt(Key(), text, WallTime{});
      (void)IndexOf(text);
      return;
    case 1:
      return SignedClaims(text);
    case 2:
      return Base64Text(text);
    case 3:
      (void)ParseTokenOptions(text, std::chrono::seconds(300));
      return;
    default:
      // Skip realistic bcrypt costs, which are slow.
      if (text.size() < 60) CHECK(!PasswordMatches("secret", text));
      return;
  }
}

}  // namespace
}  // namespace quorate::server::auth
