// SimpleTokens: etcd's simple tokens and the users that they stand for.
//
// A token is "<16 letters>.<N>", where N is the index of the log entry before its own: etcd's
// members count so, and in a cluster with them a token must be the same text on every member. Every
// member knows every token, because every member applies the entry. A token lives for a time after
// its last use on this member.
//
// Thread: any.
// Source: etcd server/auth/simple_token.go.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "foundation/io/random.h"

namespace quorate::server::auth {

// The letters of a new token. The member that proposes an Authenticate entry draws them.
std::string MakeTokenPrefix(io::Random& random);
// REQUIRES: `index`, which is that of the token's entry, is above 0.
std::string MakeSimpleToken(std::string_view letters, LogIndex index);
// The index of the entry that makes the token; nullopt when the text is no simple token.
std::optional<LogIndex> IndexOf(std::string_view token);

class SimpleTokens {
 public:
  SimpleTokens(std::chrono::nanoseconds ttl, const io::Clock& clock) : ttl_(ttl), clock_(clock) {}

  void Add(std::string token, std::string_view user);
  // The token's user; the token then lives for its whole time again.
  std::optional<std::string> Use(std::string_view token);
  bool Knows(std::string_view token);
  void RemoveOf(std::string_view user);
  void Clear();

 private:
  struct Token {
    std::string user;
    io::Clock::Instant expiry;
  };

  const std::chrono::nanoseconds ttl_;
  const io::Clock& clock_;
  Mutex mutex_;
  std::unordered_map<std::string, Token> tokens_ QUORATE_GUARDED_BY(mutex_);
  io::Clock::Instant next_sweep_ QUORATE_GUARDED_BY(mutex_) = {};  // when Add drops expired ones
};

}  // namespace quorate::server::auth
