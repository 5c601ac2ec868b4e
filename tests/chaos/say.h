// Say: tells at once what happens in a round.
#pragma once

#include <cstdio>
#include <string>

namespace quorate::chaos {

inline void Say(const std::string& text) {
  std::printf("  %s\n", text.c_str());
  std::fflush(stdout);
}

}  // namespace quorate::chaos
