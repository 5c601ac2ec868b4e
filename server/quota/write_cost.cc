#include "server/quota/write_cost.h"

#include <algorithm>

#include "foundation/base/prefix_quotas.h"
#include "proto/rpc.pb.h"

namespace quorate::server::quota {
namespace {

void AddPuts(const etcdserverpb::TxnRequest& txn, Puts& puts) {
  for (const auto* branch : {&txn.success(), &txn.failure()}) {
    for (const etcdserverpb::RequestOp& operation : *branch) {
      if (operation.has_request_txn()) AddPuts(operation.request_txn(), puts);
      if (!operation.has_request_put()) continue;
      const etcdserverpb::PutRequest& put = operation.request_put();
      PutSize& size = puts[put.key()];
      size = {std::max(size.value_bytes, put.value().size()),
              size.copies_value || put.ignore_value()};
    }
  }
}

}  // namespace

Puts PutsOf(apply::RequestField field, std::string_view message) {
  Puts puts;
  if (field == apply::RequestField::kPut) {
    const auto put = apply::DecodePut(message);
    if (put) puts.emplace(put->key, PutSize{put->value.size(), put->ignore_value});
  } else if (field == apply::RequestField::kTxn) {
    etcdserverpb::TxnRequest txn;
    if (txn.ParseFromArray(message.data(), static_cast<int>(message.size()))) AddPuts(txn, puts);
  }
  return puts;
}

WriteCosts CostsOf(const Puts& puts, const mvcc::Store& store) {
  WriteCosts costs;
  for (const auto& [key, put] : puts) {
    const std::uint64_t overhead = mvcc::KeyIndex::kRowOverhead + key.size();
    std::uint64_t before = 0;
    store.ForEachKey(key, "", store.revision(),
                     [&](std::string_view /*key*/, const mvcc::Stamp& stamp) {
                       before = overhead + stamp.value_bytes();
                       return true;
                     });
    const std::uint64_t after = std::max(overhead + put.value_bytes, put.copies_value ? before : 0);
    WriteCost& cost = costs[FirstSegmentOf(key)];
    cost.bytes += after;
    cost.growth += after - std::min(before, after);
    cost.creates = cost.creates || before == 0;
  }
  return costs;
}

}  // namespace quorate::server::quota
