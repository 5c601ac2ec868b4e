// Ignore: the receiver of progress in tests that do not look at it.
#pragma once

#include <cstdint>

namespace quorate::backup {

inline void Ignore(std::uint64_t /*done*/, std::uint64_t /*total*/) {}

}  // namespace quorate::backup
