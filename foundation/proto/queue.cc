#include "foundation/proto/queue.h"

#include <array>
#include <charconv>
#include <utility>

namespace quorate::proto {
namespace {

using etcdserverpb::RangeRequest;
using etcdserverpb::TxnRequest;

// Finds one key: the one that was created first (ASCEND) or last (DESCEND).
RangeRequest FindOne(std::string_view name, RangeRequest::SortOrder order) {
  RangeRequest range;
  range.set_key(QueuePrefix(name));
  range.set_range_end(QueueEnd(name));
  range.set_sort_target(RangeRequest::CREATE);
  range.set_sort_order(order);
  range.set_limit(1);
  return range;
}

}  // namespace

std::string QueuePrefix(std::string_view name) {
  return std::string(name) + "/";
}

std::string QueueEnd(std::string_view name) {
  return std::string(name) + "0";  // '0' is the character after '/'
}

std::string WaiterKey(std::string_view name, std::int64_t lease) {
  std::array<char, 17> digits{};  // "-8000000000000000" is the longest
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), lease, 16).ptr;
  return QueuePrefix(name).append(digits.data(), end);
}

TxnRequest IfCreatedAt(std::string key, std::int64_t created) {
  TxnRequest txn;
  auto& compare = *txn.add_compare();
  compare.set_key(std::move(key));
  compare.set_target(etcdserverpb::Compare::CREATE);
  compare.set_result(etcdserverpb::Compare::EQUAL);
  compare.set_create_revision(created);
  return txn;
}

TxnRequest MakeEnqueueTxn(std::string_view name, std::int64_t lease, std::string value) {
  const std::string key = WaiterKey(name, lease);
  TxnRequest txn = IfCreatedAt(key, 0);
  auto& put = *txn.add_success()->mutable_request_put();
  put.set_key(key);
  put.set_value(std::move(value));
  put.set_lease(lease);
  txn.add_failure()->mutable_request_range()->set_key(key);
  return txn;
}

TxnRequest MakeDequeueTxn(std::string key, std::int64_t created) {
  TxnRequest txn = IfCreatedAt(key, created);
  txn.add_success()->mutable_request_delete_range()->set_key(std::move(key));
  return txn;
}

RangeRequest MakeFrontRange(std::string_view name) {
  return FindOne(name, RangeRequest::ASCEND);
}

RangeRequest MakePredecessorRange(std::string_view name, std::int64_t created) {
  RangeRequest range = FindOne(name, RangeRequest::DESCEND);
  range.set_max_create_revision(created - 1);
  range.set_keys_only(true);
  return range;
}

}  // namespace quorate::proto
