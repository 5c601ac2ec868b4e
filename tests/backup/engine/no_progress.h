// Ignore: a progress callback that does nothing.
#pragma once

#include <cstdint>

namespace quorate::backup {

inline void Ignore(std::uint64_t /*done*/, std::uint64_t /*total*/) {}

}  // namespace quorate::backup
