// FileOwner: explains a permission error in a directory that another user has written to.
//
// Thread: any; it blocks.
#pragma once

#include <optional>
#include <string>

namespace quorate::server::process {

// If another user owns a file below `directory`: that file, its owner, and the remedy.
std::optional<std::string> DescribeForeignOwner(const std::string& directory);

// This process's user, and how to let it write to its data directory.
std::string DescribeNeededAccess(const std::string& data_dir);

}  // namespace quorate::server::process
