#include "foundation/base/large_buffer.h"

#include <sys/mman.h>

#include <memory>

namespace quorate {

void ReserveToFill(std::string& buffer, std::size_t bytes) {
  // From this size on, jemalloc keeps a block apart from small ones, which the advice must not
  // affect.
  constexpr std::size_t kOwnMappingBytes = std::size_t{8} << 20U;
  constexpr std::size_t kHugePageBytes = std::size_t{2} << 20U;
  buffer.reserve(bytes);
  if (bytes < kOwnMappingBytes) return;
  void* begin = buffer.data();
  if (std::align(kHugePageBytes, kHugePageBytes, begin, bytes) == nullptr) return;
  static_cast<void>(::madvise(begin, bytes - bytes % kHugePageBytes, MADV_HUGEPAGE));
}

}  // namespace quorate
