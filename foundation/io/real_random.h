// RealRandom: numbers from getrandom(2), good enough for secrets; one system call for each number.
#pragma once

#include "foundation/io/random.h"

namespace quorate::io {

class RealRandom final : public Random {
 public:
  std::uint64_t Next() override;
};

}  // namespace quorate::io
