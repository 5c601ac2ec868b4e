// Say: prints the progress of a round immediately.
#pragma once

#include <cstdio>
#include <string>

namespace quorate::chaos {

inline void Say(const std::string& text) {
  std::printf("  %s\n", text.c_str());
  std::fflush(stdout);
}

}  // namespace quorate::chaos
