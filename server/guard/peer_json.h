// PeerJson: parses the JSON messages between members without trusting them.
//
// Any program that reaches the peer port can send anything, and an answer may come from another
// program at a member's address. So text that is nested too deeply is refused first
// (base/json_nesting.h). A field of the wrong type is an error, not an exception; a missing field
// is 0.
//
// Errors: kInvalidArgument.
// Thread: any; pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/guard/incarnation_log.h"

namespace quorate::server::guard {

// GET /members/hashkv: the requested revision.
Result<Revision> ParseHashKvRequest(std::string_view json);
// Whether it asks for the hash of the stored rows, even if a compaction has left one.
bool AsksForStoredRows(std::string_view json);

struct HashKvAnswer {
  std::uint64_t hash = 0;
  std::int64_t compact_revision = 0;
  std::int64_t hash_revision = 0;  // 0: not given
  bool is_unconfirmed_copy = false;
  // The hash is an mvcc::HashTask's, not a compaction's. etcd and releases before 0.5 never say so.
  bool is_scanned = false;
};
Result<HashKvAnswer> ParseHashKvAnswer(std::string_view json);

// POST /quorate/state: what each member has acknowledged, as the leader knows it.
Result<std::map<MemberId, MemberRecord>> ParseStateRequest(std::string_view json);

struct StateAnswer {
  LogIndex applied;
  std::map<LogIndex, std::uint64_t> windows;  // hash by the window's last index
  bool is_unconfirmed_copy = false;
};
Result<StateAnswer> ParseStateAnswer(std::string_view json);

// POST /quorate/verdict: a member's hash differs from the majority's.
struct DivergenceVerdict {
  bool hash_kv = false;  // HashKV; otherwise the state hash
  std::int64_t at = 0;   // a revision for HashKV; otherwise an index
  std::uint64_t hash = 0;
  std::uint64_t majority = 0;
};
Result<DivergenceVerdict> ParseDivergenceVerdict(std::string_view json);

// The label, `pending` and the end of the log. All four fields are required.
Result<RollbackState> ParseRollbackState(std::string_view json);

}  // namespace quorate::server::guard
