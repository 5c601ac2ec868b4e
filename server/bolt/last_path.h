// LastPath: the pages from a bucket's root to its last leaf.
//
// These are the only pages that change when rows are added at the end of the bucket. Reader reads
// them, and Writer continues from them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::server::bolt {

struct LastPath {
  struct Child {
    std::string first_key;
    std::uint64_t page = 0;
  };
  struct Row {
    std::string key;
    std::string value;
  };

  // The root comes first. Each branch has its children except the last, which is the next page of
  // the path.
  std::vector<std::vector<Child>> branches;
  std::vector<Row> leaf;  // empty only if the bucket is
};

}  // namespace quorate::server::bolt
