// ReadWhole: the complete response to a Range or a read-only Txn, for tests without a read queue.
#pragma once

#include <string>

#include "server/apply/reads.h"

namespace quorate::server::apply {

inline Result<std::string> ReadWhole(ResponseTask& task) {
  mvcc::ReadBudget budget(mvcc::ReadBudget::kUnlimited);
  while (true) {
    const ResponseTask::Next next = TRY(task.Advance(budget));
    if (next == ResponseTask::Next::kSendLast) return task.Take();
  }
}

inline Result<std::string> ReadWhole(const Reads& reads, const etcdserverpb::RangeRequest& request,
                                     Term term) {
  if (auto cached = reads.TryGet(request, term)) return std::move(*cached);
  const auto task = TRY(reads.StartRange(request, term));
  return ReadWhole(*task);
}

inline Result<std::string> ReadWhole(const Reads& reads, const etcdserverpb::TxnRequest& request,
                                     Term term) {
  return ReadWhole(*reads.StartTxn(request, term));
}

}  // namespace quorate::server::apply
