// FlipBit: damages a file in place, as a faulty disk would.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "foundation/base/check.h"

namespace quorate::test {

// A second call repairs the file.
inline void FlipBit(const std::string& path, std::streamoff offset) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const int byte = file.seekg(offset).get();
  file.seekp(offset).put(static_cast<char>(byte ^ 1)).flush();
  CHECK(file.good());
}

// RocksDB's table files of at least this size, oldest first.
inline std::vector<std::string> ListTableFiles(const std::string& directory,
                                               std::uintmax_t bytes_min) {
  std::vector<std::string> paths;
  for (const auto& file : std::filesystem::directory_iterator(directory)) {
    std::error_code deleted;
    if (file.path().extension() == ".sst" && file.file_size(deleted) >= bytes_min && !deleted) {
      paths.push_back(file.path());
    }
  }
  std::ranges::sort(paths);
  return paths;
}

}  // namespace quorate::test
