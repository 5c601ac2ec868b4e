#include "server/auth/simple_tokens.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <system_error>
#include <utility>

namespace quorate::server::auth {
namespace {

constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::size_t kLetterCount = 16;
constexpr std::chrono::seconds kSweepInterval{1};

}  // namespace

std::string MakeTokenPrefix(io::Random& random) {
  std::string letters;
  while (letters.size() < kLetterCount) letters += kLetters[random.Below(kLetters.size())];
  return letters;
}

std::string MakeSimpleToken(std::string_view letters, LogIndex index) {
  return std::string(letters) + '.' + std::to_string(index.value - 1);
}

std::optional<LogIndex> IndexOf(std::string_view token) {
  const std::size_t dot = token.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const char* const end = token.data() + token.size();
  std::uint64_t index = 0;
  const auto read = std::from_chars(token.data() + dot + 1, end, index);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return LogIndex{index + 1};
}

void SimpleTokens::Add(std::string token, std::string_view user) {
  const auto now = clock_.Now();
  const MutexLock lock(mutex_);
  if (now >= next_sweep_) {
    std::erase_if(tokens_, [now](const auto& each) { return each.second.expiry <= now; });
    next_sweep_ = now + kSweepInterval;
  }
  tokens_.insert_or_assign(std::move(token), Token{std::string(user), now + ttl_});
}

std::optional<std::string> SimpleTokens::Use(std::string_view token) {
  const auto now = clock_.Now();
  const MutexLock lock(mutex_);
  const auto found = tokens_.find(std::string(token));
  if (found == tokens_.end()) return std::nullopt;
  if (found->second.expiry <= now) {
    tokens_.erase(found);
    return std::nullopt;
  }
  found->second.expiry = now + ttl_;
  return found->second.user;
}

bool SimpleTokens::Knows(std::string_view token) {
  const MutexLock lock(mutex_);
  return tokens_.contains(std::string(token));
}

void SimpleTokens::RemoveOf(std::string_view user) {
  const MutexLock lock(mutex_);
  std::erase_if(tokens_, [user](const auto& each) { return each.second.user == user; });
}

void SimpleTokens::Clear() {
  const MutexLock lock(mutex_);
  tokens_.clear();
}

}  // namespace quorate::server::auth
