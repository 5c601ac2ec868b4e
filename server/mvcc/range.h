// RangeQuery, RangeAnswer: a read of one key or an ordered range, and what it found.
//
// The semantics are those of etcd's RangeRequest, quirks included; range.cc names the quirks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/rpc.pb.h"

namespace quorate::server::mvcc {

struct RangeQuery {
  enum class Order { kNone, kAscend, kDescend };
  enum class Target { kKey, kVersion, kCreate, kMod, kValue };

  std::string_view key;
  std::string_view range_end;  // empty: only `key`; "\0": all keys from `key` on
  std::int64_t limit = 0;      // 0: no limit
  Revision revision;           // 0 or less: the present revision
  Order order = Order::kNone;
  Target target = Target::kKey;
  bool keys_only = false;
  bool count_only = false;
  Revision mod_min, mod_max, create_min, create_max;  // inclusive; 0: no bound
  // Limit for the answer's body, and for the values by which it is sorted; a longer one fails with
  // AnswerTooLarge. Inside a write transaction that failure must not stop the writes: every member
  // must make the same changes.
  std::size_t bytes_max = SIZE_MAX;
  // Not 0: the answer is one page of a longer one. It ends before the row that would make its rows
  // longer than this, values included, but has at least one row. Its body has only rows, and keys
  // behind them are not counted. REQUIRES: key order and no filters.
  std::size_t page_bytes = 0;

  // Borrows the request's texts. REQUIRES: sort order and target are known values.
  static RangeQuery FromProto(const etcdserverpb::RangeRequest& request);
};

// The largest message that gRPC and etcd can send.
constexpr std::size_t kAnswerBytesMax = 0x7fffffff;
Error AnswerTooLarge(std::size_t bytes, std::size_t bytes_max);

struct RangeAnswer {
  Revision revision;  // the store's revision at the time of the read, for the response's header
  std::int64_t count = 0;  // keys in the range, regardless of limit and filters
  bool more = false;
  std::int64_t rows = 0;  // key-value pairs in `body`
  std::string next;       // of a page with `more`: the first key that it leaves out
  // The bytes of the RangeResponse without its header; the caller puts the header's field before
  // them.
  std::string body;
};

// Appends one row, given as KeyValue bytes, to the answer's body: without its value for keys_only,
// and not at all when a filter excludes it.
Status AppendTo(const RangeQuery& query, std::string_view record, RangeAnswer* answer);

}  // namespace quorate::server::mvcc
