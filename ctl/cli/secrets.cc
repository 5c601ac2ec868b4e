#include "ctl/cli/secrets.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace quorate::ctl::cli {
namespace {

// Flags whose whole value is secret.
constexpr std::array<std::string_view, 4> kSecret = {"--password", "--new-user-password",
                                                     "--dest-password", "--auth-jwt-token"};
// Flags with "name:password".
constexpr std::array<std::string_view, 4> kNamed = {"--user", "--dest-user", "--username", "-u"};

template <std::size_t kCount>
bool Contains(const std::array<std::string_view, kCount>& flags, std::string_view name) {
  return std::find(flags.begin(), flags.end(), name) != flags.end();
}

}  // namespace

std::vector<Secret> FindSecrets(const std::vector<std::string>& words) {
  std::vector<Secret> secrets;
  const auto add_password = [&](std::size_t word, std::size_t name) {
    const std::size_t colon = words[word].find(':', name);
    if (colon != std::string::npos) secrets.push_back({word, colon + 1});
  };
  // How much of "user add" was found, perhaps shortened; the next plain word is "name:password".
  constexpr std::array<std::string_view, 2> kCommand = {"user", "add"};
  std::size_t found = 0;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i];
    const std::size_t equals = word.find('=');
    const std::string_view name = word.substr(0, equals);
    const bool secret = Contains(kSecret, name);
    if (secret || Contains(kNamed, name)) {
      const std::size_t begin = equals == std::string_view::npos ? 0 : equals + 1;
      if (begin == 0 && ++i == words.size()) break;
      if (secret) {
        secrets.push_back({i, begin});
      } else {
        add_password(i, begin);
      }
    } else if (found == kCommand.size()) {
      if (!word.starts_with('-')) add_password(i, 0);
    } else if (!word.empty() && kCommand.at(found).starts_with(word)) {
      ++found;
    }
  }
  return secrets;
}

}  // namespace quorate::ctl::cli
