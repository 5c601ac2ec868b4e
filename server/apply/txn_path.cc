#include "server/apply/txn_path.h"

namespace quorate::server::apply {

Result<bool> TxnPath::Step(mvcc::ReadBudget& budget) {
  while (current_ != nullptr) {
    if (held_ == current_->compare_size()) {
      Take(true);
      continue;
    }
    if (!compare_) compare_.emplace(store_, current_->compare(held_), view_);
    if (!TRY(compare_->Step(budget))) return false;
    const bool holds = compare_->holds();
    compare_.reset();
    ++held_;
    if (!holds) Take(false);
  }
  return true;
}

// Records the branch of the current transaction, and moves on to the next transaction.
void TxnPath::Take(bool succeeded) {
  succeeded_.push_back(succeeded);
  const auto& operations = Branch(*current_, succeeded);
  for (int i = operations.size() - 1; i >= 0; --i) {
    if (operations[i].has_request_txn()) waiting_.push_back(&operations[i].request_txn());
  }
  held_ = 0;
  current_ = waiting_.empty() ? nullptr : waiting_.back();
  if (!waiting_.empty()) waiting_.pop_back();
}

}  // namespace quorate::server::apply
