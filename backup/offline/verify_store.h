// VerifyStore: checks the rows of one store against each other.
//
// Every key is kept in memory once.
//
// Thread: any.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "server/membership/member.h"
#include "server/raft/types.h"
#include "server/storage/backend.h"

namespace quorate::backup::offline {

// Problem: what is wrong, where, and what a person can do about it.
struct Problem {
  std::string place;  // "log", "snapshot", "index", "history", "key index", "leases", "members"
  std::string text;
  std::string advice;
};

// Is called with the number of bytes read so far.
using VerifyProgress = std::function<void(std::uint64_t bytes)>;

struct StoreFacts {
  bool present = false;
  server::storage::LogPosition position;
  std::int64_t revision = 1;
  std::int64_t compact_revision = -1;  // -1: never compacted
  std::uint64_t rows = 0;
  std::uint64_t keys = 0;  // keys that exist
  std::uint64_t leases = 0;
  std::vector<server::membership::Member> members;  // by id
  std::vector<MemberId> removed;
  bool has_conf_state = false;
  server::raft::ConfState conf_state;
};

// The largest number of problems reported for one place. A last one says that there are more.
inline constexpr std::size_t kProblemsOfAPlaceMax = 10;

// Appends to `problems`. Errors: the store itself could not be read.
Result<StoreFacts> VerifyStore(const server::storage::Reader& store, const VerifyProgress& progress,
                               std::vector<Problem>& problems);

}  // namespace quorate::backup::offline
