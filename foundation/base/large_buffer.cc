#include "foundation/base/large_buffer.h"

#include <sys/mman.h>

#include <memory>

namespace quorate {

void AdviseHugePages(std::string& buffer) {
  // Smaller blocks are usually reused, and have their pages already.
  constexpr std::size_t kLargeBytes = std::size_t{8} << 20U;
  constexpr std::size_t kHugePageBytes = std::size_t{2} << 20U;
  std::size_t bytes = buffer.capacity() - buffer.size();
  if (bytes < kLargeBytes) return;
  void* begin = buffer.data() + buffer.size();
  if (std::align(kHugePageBytes, kHugePageBytes, begin, bytes) == nullptr) return;
  static_cast<void>(::madvise(begin, bytes - bytes % kHugePageBytes, MADV_HUGEPAGE));
}

}  // namespace quorate
