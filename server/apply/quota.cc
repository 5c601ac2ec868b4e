#include "server/apply/quota.h"

#include <algorithm>

namespace quorate::server::apply {
namespace {

constexpr std::uint64_t kPutOverhead = 256;
constexpr std::uint64_t kEmptyBytes = 20480;  // the size of etcd's file without a key
constexpr std::uint64_t kLeaseRowBytes = 48;  // with the page's element that points to the row
constexpr std::uint64_t kEmptyShare = 16;     // about one sixteenth of a file's pages stays empty

std::uint64_t BranchCost(
    const google::protobuf::RepeatedPtrField<etcdserverpb::RequestOp>& operations) {
  std::uint64_t cost = 0;
  for (const etcdserverpb::RequestOp& operation : operations) {
    if (operation.has_request_put()) {
      cost += PutCost(operation.request_put().key().size(), operation.request_put().value().size());
    } else if (operation.has_request_txn()) {
      cost += TxnCost(operation.request_txn());
    }
  }
  return cost;
}

}  // namespace

std::uint64_t PutCost(std::size_t key_bytes, std::size_t value_bytes) {
  return kPutOverhead + key_bytes + value_bytes;
}

std::uint64_t TxnCost(const etcdserverpb::TxnRequest& txn) {
  return std::max(BranchCost(txn.success()), BranchCost(txn.failure()));
}

std::uint64_t StoreBytes(std::uint64_t history_bytes, std::size_t leases) {
  const std::uint64_t rows = history_bytes + leases * kLeaseRowBytes;
  return kEmptyBytes + rows + rows / kEmptyShare;
}

Quota::Quota(std::int64_t limit) : shown_limit_(limit == 0 ? kQuotaDefault : limit) {}

bool Quota::Admits(std::uint64_t cost) const {
  if (cost == 0) return true;
  if (shown_limit_ < 0) return true;
  return used() + cost < static_cast<std::uint64_t>(shown_limit_);
}

}  // namespace quorate::server::apply
