#include "server/apply/large_deletion.h"

#include <string_view>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/site.h"
#include "server/apply/txn.h"

namespace quorate::server::apply {
namespace {

// About a millisecond. The bytes include the values, which watchers may want.
constexpr std::size_t kDeletedKeysPerTurn = 256;
constexpr std::size_t kDeletedBytesPerTurn = std::size_t{4} << 20U;

void ChargeDeletion(const mvcc::Store& store, std::string_view key, std::string_view range_end,
                    mvcc::StepBudget& budget) {
  const KeyRange range = KeyRange::FromEtcd(key, range_end);
  store.VisitIndex(key, [&](const mvcc::IndexRow& row) {
    if (!range.Contains(row.key)) return false;
    budget.Charge(1, row.key.size() + row.latest.value_bytes());
    return !budget.spent();
  });
}

void ChargeRequest(const Request& request, const State& state, mvcc::StepBudget& budget) {
  const auto charge = [&](const etcdserverpb::DeleteRangeRequest& deletion) {
    ChargeDeletion(state.store, deletion.key(), deletion.range_end(), budget);
  };
  if (request.path != nullptr) {
    static_cast<void>(request.path->ForEachOperation([&](const etcdserverpb::RequestOp& operation) {
      if (operation.has_request_delete_range()) charge(operation.request_delete_range());
      return Status();
    }));
  } else if (request.message && request.field == RequestField::kDeleteRange) {
    charge(request.message->delete_range());
  } else if (request.message && request.field == RequestField::kLeaseRevoke) {
    const auto lease = state.lessor.Find(LeaseId{request.message->lease_revoke().id()}, true);
    if (!lease) return;
    for (const std::string_view key : lease->keys) {
      if (budget.spent()) break;
      ChargeDeletion(state.store, key, "", budget);
    }
  }
}

mvcc::StepBudget DeletionTurn() {
  return {QUORATE_SITE("apply.delete_one_key") ? 1 : kDeletedKeysPerTurn, kDeletedBytesPerTurn};
}

}  // namespace

bool IsLargeDeletion(const Request& request, const State& state) {
  mvcc::StepBudget budget = DeletionTurn();
  ChargeRequest(request, state, budget);
  return budget.spent() && CheckAllowed(request, state).ok() &&
         (request.path == nullptr || CheckPath(*request.path, state.store, state.lessor).ok());
}

LargeDeletion::LargeDeletion(const Request& request, State& state, std::function<Status()> commit)
    : state_(state),
      fits_quota_(!request.txn || state.quota.Admits(TxnCost(*request.txn))),
      execution_(state.store, request.awaited ? state.write_response_bytes_max : 0,
                 mvcc::WriteTxn::Size::kLarge),
      commit_(mvcc::MakeJob(std::move(commit))) {
  if (!request.message) {
    execution_.Begin(*request.path, state.lessor);
  } else if (request.field == RequestField::kDeleteRange) {
    execution_.Begin(request.message->delete_range());
  } else {
    const LeaseId lease{request.message->lease_revoke().id()};
    revoked_ = state.lessor.Revoke(lease, state.batch).value();
    execution_.Begin(revoked_);
  }
}

bool LargeDeletion::Step(mvcc::ReadBudget& budget) {
  if (!committing_) {
    QUORATE_CRASH_SITE("apply.before_deletion_step");
    if (!execution_.Step(DeletionTurn())) return false;
    if (execution_.failed()) return true;
    committing_ = true;
    budget.Start(commit_, mvcc::ReadBudget::kSlice);
  }
  const Result<bool> committed = budget.Await(*commit_);
  return !committed.ok() || *committed;
}

Result<Reply> LargeDeletion::End() {
  mvcc::ReadBudget at_once(mvcc::ReadBudget::kUnlimited);
  while (!Step(at_once)) {
  }
  Result<Reply> reply = execution_.End();
  if (!reply.ok()) return state_.Fail(reply.error());
  if (!commit_->status().ok()) return state_.Fail(commit_->status().error());
  // Every member has made the change; the quota is this member's own setting.
  if (!fits_quota_) return errors::NoSpace();
  return reply;
}

}  // namespace quorate::server::apply
