// FindSecrets: locates the passwords and tokens in a command line.
//
// Any local user can read a process's arguments. So the program copies them, and then overwrites
// the secret parts.
//
// It errs on the safe side: it may also find a word that only looks like a secret.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace quorate::ctl::cli {

// Secret: the part of a word from `begin` to its end.
struct Secret {
  std::size_t word = 0;
  std::size_t begin = 0;

  bool operator==(const Secret&) const = default;
};

// words: without the program's own name.
std::vector<Secret> FindSecrets(const std::vector<std::string>& words);

}  // namespace quorate::ctl::cli
