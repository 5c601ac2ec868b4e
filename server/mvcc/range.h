// RangeQuery, RangeAnswer: a read of one key or an ordered range, and what it found.
//
// The semantics are those of etcd's RangeRequest, quirks included; range_task.cc names them.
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
  // Limit for the answer's body, and for the values that are held to sort it; a longer one fails
  // with AnswerTooLarge.
  std::size_t bytes_max = SIZE_MAX;
  // Not 0: the answer is one page of a longer one. It ends before the row that would make its rows
  // longer than this, values included, but has at least one row. Its body has only rows, and keys
  // behind them are not counted. REQUIRES: key order and no filters.
  std::size_t page_bytes = 0;
  // The defaults are for a RangeResponse. The previous values in the response to a write are rows
  // too, but in another field, and without `more` and `count`.
  std::uint32_t rows_field = 2;
  bool rows_only = false;

  bool filters_create() const { return create_min != Revision{} || create_max != Revision{}; }
  bool has_filters() const {
    return filters_create() || mod_min != Revision{} || mod_max != Revision{};
  }
  bool AdmitsMod(Revision mod) const { return Within(mod, mod_min, mod_max); }
  bool AdmitsCreate(Revision create) const { return Within(create, create_min, create_max); }
  static bool Within(Revision value, Revision min, Revision max) {
    return (min == Revision{} || value >= min) && (max == Revision{} || value <= max);
  }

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

// Appends the fields of a RangeResponse that follow its rows.
void AppendMoreAndCount(const RangeAnswer& answer, std::string* out);

}  // namespace quorate::server::mvcc
