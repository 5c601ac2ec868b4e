// AdviseHugePages: prepares a very large buffer that the caller is filling.
//
// The allocator often takes such a buffer from the kernel. The page faults of its first use then
// cost more than the copying, so its unused capacity asks for huge pages. The kernel may decline.
//
// Thread: any.
#pragma once

#include <string>

namespace quorate {

void AdviseHugePages(std::string& buffer);

}  // namespace quorate
