#include "server/apply/write_size.h"

#include <algorithm>
#include <string>

#include "server/apply/txn.h"

namespace quorate::server::apply {
namespace {

// An approximate upper bound for the tags, lengths, revisions, version and lease of a key-value
// pair.
constexpr std::size_t kPairOverhead = 40;
// Every member holds the copied values several times: in the batch, and in the engine's buffers.
constexpr std::size_t kCopiedBytesMax = std::size_t{32} << 20U;
// More rows than any limit has room for, and few enough that sums of it do not overflow.
constexpr std::size_t kManyRows = std::size_t{1} << 32U;

std::size_t CopiedBytesMax(const WriteLimits& limits) {
  return std::max(kCopiedBytesMax, limits.request_bytes_max);
}

// How many rows of the largest possible size fit into so many bytes.
std::size_t RowsThatFit(std::size_t bytes, const WriteLimits& limits) {
  return bytes / (limits.request_bytes_max + kPairOverhead);
}

// Sorting by value holds all values of the range in memory, whatever the limit.
bool HoldsAllValues(const etcdserverpb::RangeRequest& range) {
  return range.sort_target() == etcdserverpb::RangeRequest::VALUE &&
         range.sort_order() != etcdserverpb::RangeRequest::NONE;
}

std::size_t RowsAtMost(const etcdserverpb::RangeRequest& range) {
  if (range.count_only()) return 0;
  if (range.range_end().empty()) return 1;
  if (range.limit() <= 0 || HoldsAllValues(range)) return kManyRows;
  return std::min(static_cast<std::size_t>(range.limit()), kManyRows);
}

std::size_t RowsAtMost(const etcdserverpb::DeleteRangeRequest& request) {
  if (!request.prev_kv()) return 0;
  return request.range_end().empty() ? 1 : kManyRows;
}

// Adds the rows that the operations of both branches can read at most.
void CountRows(const etcdserverpb::TxnRequest& request, std::size_t& returned,
               std::size_t& copied) {
  for (const auto* branch : {&request.success(), &request.failure()}) {
    for (const etcdserverpb::RequestOp& operation : *branch) {
      if (operation.has_request_range()) returned += RowsAtMost(operation.request_range());
      if (operation.has_request_txn()) CountRows(operation.request_txn(), returned, copied);
      returned += RowsAtMost(operation.request_delete_range());
      if (operation.request_put().prev_kv()) ++returned;
      if (operation.request_put().ignore_value()) ++copied;
    }
  }
}

// SizeEstimate: adds up what operations would read. It stops scanning at the limit.
class SizeEstimate {
 public:
  SizeEstimate(const mvcc::Store& store, const WriteLimits& limits)
      : store_(store), limits_(limits) {}

  void Add(const etcdserverpb::RangeRequest& range) {
    const bool filtered = range.min_mod_revision() != 0 || range.max_mod_revision() != 0 ||
                          range.min_create_revision() != 0 || range.max_create_revision() != 0;
    if (filtered) return;
    const Revision at = range.revision() > 0 ? Revision{range.revision()} : store_.revision();
    AddRows(range.key(), range.range_end(), at, RowsAtMost(range),
            !range.keys_only() || HoldsAllValues(range));
  }
  void Add(const etcdserverpb::DeleteRangeRequest& request) {
    AddRows(request.key(), request.range_end(), store_.revision(), RowsAtMost(request), true);
  }
  void Add(const etcdserverpb::PutRequest& put) {
    if (put.prev_kv()) AddRows(put.key(), "", store_.revision(), 1, true);
    if (!put.ignore_value()) return;
    store_.ForEachKey(put.key(), "", store_.revision(),
                      [this](std::string_view, const mvcc::Stamp& stamp) {
                        copied_bytes_ += stamp.value_bytes();
                        return true;
                      });
  }

  Status Check() const {
    if (response_bytes_ > limits_.response_bytes_max) {
      return Error{Code::kResourceExhausted,
                   "the write was not applied: its ranges and previous values would exceed " +
                       std::to_string(limits_.response_bytes_max) +
                       " bytes; read them in separate requests, or raise "
                       "--quorate-max-write-response-bytes"};
    }
    if (copied_bytes_ > CopiedBytesMax(limits_)) {
      return Error{Code::kResourceExhausted,
                   "the write was not applied: its puts with ignore_value would copy " +
                       std::to_string(copied_bytes_) + " bytes, and the limit is " +
                       std::to_string(CopiedBytesMax(limits_)) + "; split the transaction"};
    }
    return {};
  }

 private:
  void AddRows(std::string_view key, std::string_view range_end, Revision at, std::size_t rows_max,
               bool with_values) {
    if (rows_max == 0) return;
    store_.ForEachKey(key, range_end, at, [&](std::string_view found, const mvcc::Stamp& stamp) {
      response_bytes_ += kPairOverhead + found.size() + (with_values ? stamp.value_bytes() : 0);
      return --rows_max > 0 && response_bytes_ <= limits_.response_bytes_max;
    });
  }

  const mvcc::Store& store_;
  const WriteLimits limits_;
  std::size_t response_bytes_ = 0;
  std::size_t copied_bytes_ = 0;
};

}  // namespace

bool MayBeTooLarge(const etcdserverpb::TxnRequest& request, const WriteLimits& limits) {
  std::size_t returned = 0;
  std::size_t copied = 0;
  CountRows(request, returned, copied);
  return returned > RowsThatFit(limits.response_bytes_max, limits) ||
         copied > RowsThatFit(CopiedBytesMax(limits), limits);
}

bool MayBeTooLarge(const etcdserverpb::DeleteRangeRequest& request, const WriteLimits& limits) {
  return RowsAtMost(request) > RowsThatFit(limits.response_bytes_max, limits);
}

Status CheckWriteSize(const etcdserverpb::TxnRequest& request, mvcc::Store& store,
                      const WriteLimits& limits) {
  SizeEstimate estimate(store, limits);
  for (const etcdserverpb::RequestOp* operation : TRY(ChosenOperations(request, store))) {
    if (operation->has_request_range()) estimate.Add(operation->request_range());
    if (operation->has_request_put()) estimate.Add(operation->request_put());
    if (operation->has_request_delete_range()) estimate.Add(operation->request_delete_range());
  }
  return estimate.Check();
}

Status CheckWriteSize(const etcdserverpb::DeleteRangeRequest& request, const mvcc::Store& store,
                      const WriteLimits& limits) {
  SizeEstimate estimate(store, limits);
  estimate.Add(request);
  return estimate.Check();
}

}  // namespace quorate::server::apply
