// RangeTask: one range, read in steps at one point of the history.
//
// A task first measures its answer, and then writes it. Measuring needs only the index, except for
// a range with a limit that is sorted by value. So an answer that is too large is refused before it
// takes any memory. To write, the loop selects the rows, and the reader pool does the rest.
//
//   const auto task = TRY(store.StartRange(query));
//   if (TRY(task->Step(budget))) Send(task->Take().body);  // else step again in a later turn
//
// A response with several ranges calls Measure on all of them, and then Write, instead of Step.
//
// Ownership: borrows the store, which must outlive it, and pins what it reads. Copies the query.
// Errors: kDataLoss for a damaged record, and AnswerTooLarge. The task cannot go on after either.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "server/mvcc/range.h"
#include "server/mvcc/range_count.h"
#include "server/mvcc/range_scan.h"
#include "server/mvcc/ranking.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/record_reader.h"
#include "server/mvcc/rope.h"
#include "server/mvcc/row_list.h"
#include "server/mvcc/store.h"
#include "server/mvcc/write_allowance.h"

namespace quorate::server::mvcc {

class RangeTask {
 public:
  // `at` is the result of view.At(query.revision).
  RangeTask(Store& store, const RangeQuery& query, const ReadView& view, RevisionId at);
  RangeTask(const RangeTask&) = delete;
  RangeTask& operator=(const RangeTask&) = delete;

  // Measures and writes into the task's own answer. Returns true when that is complete.
  Result<bool> Step(ReadBudget& budget);
  Result<bool> Step(std::size_t units) {
    ReadBudget budget(units);
    return Step(budget);
  }
  // REQUIRES: the last Step returned true. After Write, the answer has no body.
  RangeAnswer Take();

  // An optional first step, from the index alone. Returns true when sort_bytes() is known: about
  // the most memory that sorting takes. It is 0 for a range that sorts little or nothing.
  Result<bool> MeasureSort(ReadBudget& budget);
  std::size_t sort_bytes() const { return sort_bytes_; }
  // Returns true when the size of the answer is known, and in every later call.
  Result<bool> Measure(ReadBudget& budget);
  // The size of the answer's body. A row may need a few bytes more if the index lacks its counters
  // (KeyState).
  std::size_t bytes() const { return bytes_; }
  std::size_t bytes_to_reserve() const;
  std::size_t row_bytes_max() const { return row_bytes_max_; }
  // Makes Measure read the records of such rows. REQUIRES: called before it.
  void MeasureExactly() { measures_exactly_ = true; }
  // The rows, the count and the next key. REQUIRES: Measure has returned true.
  const RangeAnswer& answer() const { return answer_; }
  // Appends the next part of the body, and has about `ahead_bytes` more of it read. Returns true
  // when it is complete. REQUIRES: Measure has returned true, and Write has not.
  Result<bool> Write(ReadBudget& budget, Rope& out,
                     std::size_t ahead_bytes = RecordReader::kAheadBytesDefault) {
    WriteAllowance unlimited;
    return Write(budget, out, ahead_bytes, unlimited);
  }
  // The same, but it selects no rows while the allowance is exhausted.
  Result<bool> Write(ReadBudget& budget, Rope& out, std::size_t ahead_bytes,
                     WriteAllowance& allowance);
  // What Write has spent on rows that it has not appended yet.
  std::size_t reading_bytes() const { return reader_ == nullptr ? 0 : reader_->untaken_bytes(); }
  // Whether Write needs an allowance for more rows.
  bool has_rows_left() const { return unselected_rows() > 0 || has_listed_rows(); }

  bool holds_up_compaction() const { return pin_ && PinnedRevision() < store_.compact_revision(); }
  // Lists the rows that Write has not selected yet, and then exchanges the pin for a consistent
  // view of the backend. Returns true when that is done. REQUIRES: as for Write; their steps may
  // alternate.
  Result<bool> Detach(ReadBudget& budget);
  std::size_t detach_bytes() const { return unselected_rows() * RowList::kRowBytes; }

 private:
  enum class Phase { kSelect, kCount, kMeasured, kWritten };

  // Scans the range. `visit` gets the keys that pass the filters.
  template <typename Visit>
  Result<bool> ScanFiltered(ReadBudget& budget, Visit visit);
  bool Passes(const KeyState& key) const;
  Result<bool> Tally(ReadBudget& budget);
  bool Fits(const KeyState& key);
  Result<bool> Rank(ReadBudget& budget);
  Result<bool> ScanIntoRanking(ReadBudget& budget);
  std::int64_t SortNumber(const KeyState& key) const;
  void BeginCount();
  std::size_t MeasureRow(const KeyState& key);
  Revision PinnedRevision() const;
  bool NeedsExactRows() const { return measures_exactly_ && phase_ == Phase::kSelect; }
  std::size_t unselected_rows() const { return static_cast<std::size_t>(answer_.rows - selected_); }
  bool has_listed_rows() const { return deferred_ || (listed_ != nullptr && !listed_->empty()); }
  // Sorts the rows if they need it, and makes reader_. Returns true when they can be selected.
  Result<bool> PrepareRows(ReadBudget& budget);
  // Gives `take` the next rows of the answer, until it returns false or the budget is spent.
  template <typename Visit>
  Status SelectFromIndex(ReadBudget& budget, Visit take);
  Status SelectRows(ReadBudget& budget, Rope& out, WriteAllowance& allowance);
  // Returns false, and defers the row, if the allowance does not cover it.
  bool Afford(const ListedRow& row, WriteAllowance& allowance);
  void SelectRow(const KeyState& key, ReadBudget& budget, Rope& out);
  Status TakeBatches(ReadBudget& budget, Rope& out);
  void AppendSummary(std::string* out) const;
  Status CheckSize(std::size_t bytes) const;

  Store& store_;
  const std::string key_;
  const std::string range_end_;
  RangeQuery query_;  // its texts point at key_ and range_end_
  const RevisionId at_;
  std::optional<ReadPin> pin_;  // until it is detached
  RangeScan scan_;
  std::optional<Ranking> ranking_;  // of a sorted range
  std::optional<RangeCount> rest_;  // of the keys at which the scan stopped
  Phase phase_ = Phase::kSelect;
  bool ranked_ = false;
  bool measures_exactly_ = false;
  std::int64_t scanned_ = 0;    // keys that the scan has passed, whether or not they are returned
  std::int64_t selected_ = 0;   // rows that are written, or given to reader_ or listed_
  std::size_t bytes_ = 0;       // of the body
  std::size_t page_taken_ = 0;  // by a page's rows so far, each with the most that it may need
  std::size_t row_bytes_max_ = 0;
  std::size_t sort_bytes_ = 0;
  std::size_t sort_row_bytes_max_ = 0;
  std::optional<ListedRow> deferred_;     // the next row, before those of listed_
  std::unique_ptr<RowList> listed_;       // by Detach
  std::unique_ptr<RecordReader> reader_;  // while the rows are written
  Rope body_;                             // of Step
  RangeAnswer answer_;
};

}  // namespace quorate::server::mvcc
