#include "server/apply/write_size.h"

#include <algorithm>
#include <string>
#include <utility>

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

// Sorting by value reads all values of the range, whatever the limit.
bool ReadsAllValues(const etcdserverpb::RangeRequest& range) {
  return range.sort_target() == etcdserverpb::RangeRequest::VALUE &&
         range.sort_order() != etcdserverpb::RangeRequest::NONE;
}

std::size_t RowsAtMost(const etcdserverpb::RangeRequest& range) {
  if (range.count_only()) return 0;
  if (range.range_end().empty()) return 1;
  if (range.limit() <= 0 || ReadsAllValues(range)) return kManyRows;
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

// A query that the index can measure without sorting, and that is about as large as the range.
// Which rows a sorted range returns is not known then, so the first ones stand in for them.
mvcc::RangeQuery EstimateOf(const etcdserverpb::RangeRequest& range) {
  mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(range);
  query.order = mvcc::RangeQuery::Order::kNone;
  query.target = mvcc::RangeQuery::Target::kKey;
  if (ReadsAllValues(range)) {
    query.limit = 0;
    query.keys_only = false;
  }
  return query;
}

Error ResponseTooLarge(const WriteLimits& limits) {
  return Error{Code::kResourceExhausted,
               "the write was not applied: its ranges and previous values would exceed " +
                   std::to_string(limits.response_bytes_max) +
                   " bytes; read them in separate requests, or raise "
                   "--quorate-max-write-response-bytes"};
}

Error CopiesTooMuch(std::size_t bytes, const WriteLimits& limits) {
  return Error{Code::kResourceExhausted,
               "the write was not applied: its puts with ignore_value would copy " +
                   std::to_string(bytes) + " bytes, and the limit is " +
                   std::to_string(CopiedBytesMax(limits)) + "; split the transaction"};
}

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

WriteSizeCheck::WriteSizeCheck(etcdserverpb::TxnRequest request, mvcc::Store& store,
                               const WriteLimits& limits)
    : request_(std::move(request)),
      store_(store),
      limits_(limits),
      pin_(store.Pin(store.compact_revision())),
      path_(request_, store) {}

Result<bool> WriteSizeCheck::Step(mvcc::ReadBudget& budget) {
  if (!TRY(path_.Step(budget))) return false;
  if (!std::exchange(noted_, true)) {
    TRY(path_.ForEachOperation(
        [this](const etcdserverpb::RequestOp& operation) { return Note(operation); }));
  }
  for (; !unmeasured_.empty(); unmeasured_.pop_back()) {
    const Result<mvcc::RevisionId> at = path_.view().At(unmeasured_.back().revision);
    if (!at.ok()) continue;  // every member refuses the transaction for that
    if (!range_) range_.emplace(store_, unmeasured_.back(), path_.view(), *at);
    if (!TRY(range_->Measure(budget))) return false;
    response_bytes_ += range_->bytes();
    range_.reset();
    if (response_bytes_ > limits_.response_bytes_max) return ResponseTooLarge(limits_);
  }
  if (copied_bytes_ > CopiedBytesMax(limits_)) return CopiesTooMuch(copied_bytes_, limits_);
  return true;
}

Status WriteSizeCheck::Note(const etcdserverpb::RequestOp& operation) {
  const auto note_previous = [this](std::string_view key, std::string_view range_end) {
    mvcc::RangeQuery& query = unmeasured_.emplace_back();
    query.key = key;
    query.range_end = range_end;
    query.rows_only = true;
  };
  if (operation.has_request_range() && !operation.request_range().count_only()) {
    unmeasured_.push_back(EstimateOf(operation.request_range()));
  }
  const etcdserverpb::DeleteRangeRequest& deletion = operation.request_delete_range();
  if (deletion.prev_kv()) note_previous(deletion.key(), deletion.range_end());
  const etcdserverpb::PutRequest& put = operation.request_put();
  if (put.prev_kv()) note_previous(put.key(), {});
  if (!put.ignore_value()) return {};
  store_.ForEachKey(put.key(), "", path_.view().revision(),
                    [this](std::string_view, const mvcc::Stamp& stamp) {
                      copied_bytes_ += stamp.value_bytes();
                      return true;
                    });
  return {};
}

}  // namespace quorate::server::apply
