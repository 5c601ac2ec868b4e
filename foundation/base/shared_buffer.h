// MakeSharedBuffer: uninitialized bytes with shared ownership, in one allocation.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

namespace quorate {

inline std::shared_ptr<char> MakeSharedBuffer(std::size_t size) {
  // NOLINTNEXTLINE(*-avoid-c-arrays): the size is not a constant
  auto array = std::make_shared_for_overwrite<char[]>(size);
  char* const bytes = array.get();
  return {std::move(array), bytes};
}

}  // namespace quorate
