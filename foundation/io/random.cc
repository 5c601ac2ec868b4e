#include "foundation/io/random.h"

#include <sys/random.h>

#include <algorithm>
#include <cstring>

#include "foundation/base/check.h"
#include "foundation/io/real_random.h"

namespace quorate::io {

std::uint64_t Random::Below(std::uint64_t bound) {
  CHECK(bound > 0);
  // Without repeating the draw for these smallest numbers, some results would be more likely than
  // others.
  const std::uint64_t least = (0 - bound) % bound;
  std::uint64_t number = Next();
  while (number < least) number = Next();
  return number % bound;
}

void Random::Fill(std::span<std::byte> out) {
  while (!out.empty()) {
    const std::uint64_t number = Next();
    const std::size_t size = std::min(out.size(), sizeof number);
    std::memcpy(out.data(), &number, size);
    out = out.subspan(size);
  }
}

std::uint64_t RealRandom::Next() {
  std::uint64_t number = 0;
  // The kernel returns all eight bytes without interruption once its random pool is ready.
  while (getrandom(&number, sizeof number, 0) != static_cast<ssize_t>(sizeof number)) {
  }
  return number;
}

}  // namespace quorate::io
