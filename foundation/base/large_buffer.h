// ReserveToFill: reserves a buffer that the caller is about to fill completely.
//
// The allocator often takes a very large buffer from the kernel. The page faults of its first
// use then cost more than the copying, so the buffer asks for huge pages. The kernel may decline.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <string>

namespace quorate {

void ReserveToFill(std::string& buffer, std::size_t bytes);

}  // namespace quorate
