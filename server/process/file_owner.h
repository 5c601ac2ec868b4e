// FileOwner: explains a permission error in a directory that another user has written to.
//
// Thread: any; it blocks.
#pragma once

#include <optional>
#include <string>

namespace quorate::server::process {

// If another user owns a file below `directory`: that file, its owner, and the remedy.
std::optional<std::string> DescribeForeignOwner(const std::string& directory);

}  // namespace quorate::server::process
