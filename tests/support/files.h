// ContentOf: the bytes of a real file; empty if it cannot be read.
#pragma once

#include <fstream>
#include <iterator>
#include <string>

namespace quorate::test {

inline std::string ContentOf(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

}  // namespace quorate::test
