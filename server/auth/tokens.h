// Tokens: identifies the user of a call, and issues tokens at login.
//
//   const Result<Caller> caller = tokens.Identify(credentials);  // at the start of every call
//
// Each member uses one type of token, set by --auth-token: simple tokens, which the members
// remember, or JSON Web Tokens, which are signed. A client certificate identifies a user without a
// token.
//
// A simple token is not known before its log entry is applied. If EntryToAwait() is beyond the
// index that this member has applied, the call must wait for a linearizable read first.
//
// No token appears in an error. For logs there is Fingerprint().
//
// Ownership: borrows clock and random numbers.
// Thread: any, except where a comment says loop (raft+apply).
// Source: etcd server/auth/store.go, simple_token.go, jwt.go (behaviour).
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "foundation/io/random.h"
#include "server/auth/caller.h"
#include "server/auth/signing_key.h"
#include "server/auth/simple_tokens.h"
#include "server/auth/user_revisions.h"

namespace quorate::server::auth {

struct TokenOptions {
  enum class Kind : std::uint8_t { kNone, kSimple, kJwt };

  Kind kind = Kind::kSimple;
  std::chrono::nanoseconds ttl = std::chrono::seconds(300);

  // For kJwt.
  std::string method;  // such as "RS256"
  std::string private_key_file;
  std::string public_key_file;

  std::vector<std::string> unknown;  // names of options that have no effect; worth a warning
};

// Reads the value of --auth-token: "simple", "" (no tokens at all) or
// "jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m". `simple_ttl` is --auth-token-ttl;
// zero or less means the default.
Result<TokenOptions> ParseTokenOptions(std::string_view flag, std::chrono::seconds simple_ttl);

// Credentials: the token and certificate that a call presents.
struct Credentials {
  // The metadata `token`, or else `authorization`; nullopt: the call has neither.
  std::optional<std::string_view> token;
  // Of the verified client certificate; nullopt: there is none, or --client-cert-auth is off. A
  // certificate without a name stands for the user "", who has no permissions.
  std::optional<std::string_view> common_name;
  // The call came through the JSON gateway, where certificates identify no user.
  bool from_gateway = false;
};

class Tokens {
 public:
  // Simple tokens unless the options say otherwise. key: for kJwt.
  Tokens(const io::Clock& clock, io::Random& random, TokenOptions options = {},
         std::optional<SigningKey> key = std::nullopt);
  // Reads the files of the keys.
  static Result<std::unique_ptr<Tokens>> Make(const TokenOptions& options, io::Disk& disk,
                                              const io::Clock& clock, io::Random& random);

  // A caller without a user is not an error here, because some requests need none. Errors: the
  // token is not valid; the token is signed, and its user has been deleted or has a new password.
  Result<Caller> Identify(const Credentials& credentials);
  // Repeats Identify for a call that has been waiting. Signatures are not checked again, so this is
  // quick enough for the loop.
  Result<Caller> Reidentify(const Credentials& credentials, Result<Caller> before);
  // Whether the caller is a user that exists. A certificate can have any name.
  Status CheckUser(const Caller& caller) const;
  // For a simple token that is not known yet, the index of the entry that creates it; otherwise 0.
  LogIndex EntryToAwait(std::string_view token);

  // The caller for requests that the member itself proposes, such as a lease revocation.
  Caller Root() const;

  // What to put into an Authenticate entry as `simple_token`; "" when tokens are not simple.
  std::string GenerateTokenPrefix();

  bool enabled() const { return enabled_.load(); }
  std::uint64_t revision() const { return revision_.load(); }

  // The rest is for AuthStore, on the loop.

  // Without authentication no simple token stays valid.
  void SetState(bool enabled, std::uint64_t revision);
  // A user is added, gets a new password or is deleted, which invalidates the tokens of that name.
  // Call these before the revision is raised, so that no old token gets the new revision.
  void AddUser(std::string_view user) { users_.Set(user, revision() + 1); }
  void ResetUser(std::string_view user);
  void RemoveUser(std::string_view user);
  // Invalidates all tokens: these users were loaded, as of this revision.
  void ResetAll(const std::vector<std::string>& users, std::uint64_t revision);
  // Issues the token for a user who has logged in with the entry at `index`. When nobody here waits
  // for it, a JSON Web Token is not issued, because signing is slow, and "" is returned. Errors:
  // the key cannot sign; tokens are switched off.
  Result<std::string> Assign(std::string_view user, std::string_view letters, LogIndex index,
                             bool awaited);

 private:
  std::optional<Caller> Read(std::string_view token);

  const TokenOptions options_;
  const std::optional<SigningKey> key_;  // for kJwt
  const io::Clock& clock_;
  io::Random& random_;
  SimpleTokens simple_;
  UserRevisions users_;
  std::atomic<bool> enabled_ = false;
  std::atomic<std::uint64_t> revision_ = 0;
};

// Twelve hex digits that tell tokens apart in a log.
std::string Fingerprint(std::string_view token);

}  // namespace quorate::server::auth
