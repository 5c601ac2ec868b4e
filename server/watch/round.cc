#include "server/watch/round.h"

#include <algorithm>

namespace quorate::server::watch {
namespace {

constexpr std::size_t kPreviousLookupCost = 16;

// The compaction has not passed a watcher that holds a pin.
mvcc::HistoryCursor::Options HistoryFor(const mvcc::Store& store,
                                        std::span<Watcher* const> watchers, Revision from) {
  mvcc::HistoryCursor::Options history = store.HistoryOptions(from, store.revision() + 1);
  for (const Watcher* watcher : watchers) {
    if (watcher->pin == nullptr) continue;
    history.compact_revision = std::min(history.compact_revision, watcher->next - 1);
  }
  return history;
}

}  // namespace

Round::Round(mvcc::Store& store, std::span<Watcher* const> watchers, Revision from,
             std::size_t rows_max, const RoundLimits& limits, const mvcc::ReadBudget& budget)
    : store_(store),
      history_(HistoryFor(store, watchers, from)),
      pin_(store.Pin(std::max(from - 1, history_.compact_revision))),
      scan_(std::make_shared<EventScan>(watchers, history_, limits)),
      job_(mvcc::MakeJob([scan = scan_, source = store.SourceFor(budget), rows_max]() -> Status {
        TRY(scan->Read(*source, rows_max));
        if (!scan->wants_previous()) scan->Encode();
        return {};
      })),
      previous_(store, {}),
      limits_(limits) {
  budget.Start(job_, mvcc::ReadBudget::kSlice);
}

Result<bool> Round::Step(mvcc::ReadBudget& budget) {
  if (!TRY(budget.Await(*job_))) return false;
  if (encoding_ || !scan_->wants_previous()) return true;
  if (!TRY(FetchPrevious(budget))) return false;
  encoding_ = true;
  job_ = mvcc::MakeJob([scan = scan_] {
    scan->Encode();
    return Status();
  });
  budget.Start(job_, mvcc::ReadBudget::kSlice);
  return budget.Await(*job_);
}

Result<bool> Round::FetchPrevious(mvcc::ReadBudget& budget) {
  if (!SelectPrevious(budget)) return false;
  while (true) {
    for (; !selected_.empty() && !previous_.full() && !budget.spent(); selected_.pop_front()) {
      previous_.Add(selected_.front(), budget);
    }
    previous_.Flush(budget);
    if (previous_.empty()) return selected_.empty();
    if (!TRY(previous_.Await(budget))) return false;
    scan_->AddPrevious(previous_.Take());
  }
}

bool Round::SelectPrevious(mvcc::ReadBudget& budget) {
  std::deque<EventScan::Row>& rows = scan_->rows();
  for (; next_row_ < rows.size(); ++next_row_) {
    if (budget.spent()) return false;
    EventScan::Row& row = rows[next_row_];
    const Revision revision = row.name.id.main;
    if (next_row_ > 0 && rows[next_row_ - 1].name.id.main != revision) {
      selected_before_revision_ = selected_.size();
      if (previous_bytes_ > limits_.read_bytes / 2) {
        scan_->EndBefore(revision);
        break;
      }
    }
    if (!row.has_previous) continue;
    budget.Spend(kPreviousLookupCost);
    const std::optional<mvcc::KeyState> key = store_.StateOf(row.key, revision - 1);
    row.has_previous = key.has_value();
    if (!key) continue;
    row.previous_bytes = key->stamp.value_bytes();
    previous_bytes_ += row.previous_bytes;
    selected_.push_back(*key);
    if (previous_bytes_ > limits_.previous_bytes_max) {
      scan_->Refuse(revision);
      selected_.resize(selected_before_revision_);
      break;
    }
  }
  next_row_ = rows.size();
  return true;
}

}  // namespace quorate::server::watch
