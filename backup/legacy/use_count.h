// NoteUse: counts how often this process has inferred a fact that a newer release would have
// stored.
//
// Thread: any.
#pragma once

#include <atomic>
#include <cstdint>

namespace quorate::backup::legacy {

inline std::atomic<std::uint64_t>& UseCount() {
  static std::atomic<std::uint64_t> count{0};
  return count;
}

inline void NoteUse() {
  ++UseCount();
}

}  // namespace quorate::backup::legacy
