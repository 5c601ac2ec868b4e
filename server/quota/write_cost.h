// WriteCost: how much a write may add below each first path segment.
//
// A transaction's compares are decided only when it is applied, so the puts of all its branches
// count, each key once. Its deletions do not count.
//
// Thread: PutsOf from any; CostsOf on the raft+apply loop.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "server/apply/request.h"
#include "server/mvcc/store.h"

namespace quorate::server::quota {

struct PutSize {
  std::size_t value_bytes = 0;
  bool copies_value = false;  // ignore_value
};
using Puts = std::map<std::string, PutSize>;  // by key

struct WriteCost {
  std::uint64_t bytes = 0;   // of the new revisions
  std::uint64_t growth = 0;  // the part of them that replaces nothing
  bool creates = false;
};
using WriteCosts = std::map<std::string_view, WriteCost>;  // the segments point into the Puts

// Empty for all requests but Put and Txn.
Puts PutsOf(apply::RequestField field, std::string_view message);
WriteCosts CostsOf(const Puts& puts, const mvcc::Store& store);

}  // namespace quorate::server::quota
