// Ranking: keeps the best rows of a sorted range, and sorts them in steps.
//
// The rows form a heap with the worst on top, so a row that is not among the best `limit` is
// dropped at once. Heapsort then orders them, because it can pause after any row. Rows that compare
// equal keep the order in which they were offered.
//
// Ownership: borrows the rows' entries; copies the values by which it sorts, until it has sorted.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "server/mvcc/entry_arena.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::mvcc {

class Ranking {
 public:
  struct Row {
    const KeyEntry* entry = nullptr;
    std::size_t bytes = 0;    // of the row in the answer
    std::int64_t number = 0;  // rows are ordered by this, and then by their values
  };

  Ranking(bool descending, std::size_t limit) : descending_(descending), limit_(limit) {}

  // `value` is empty unless the rows are sorted by value. REQUIRES: Sort has not been called.
  void Offer(const Row& row, std::string_view value, ReadBudget& budget);
  // Returns true when the rows are in order, the best first.
  bool Sort(ReadBudget& budget);

  std::size_t size() const { return kept_.size(); }
  const KeyEntry& entry(std::size_t i) const { return *kept_[i].row.entry; }
  std::size_t offered() const { return offered_; }
  std::size_t row_bytes() const { return row_bytes_; }      // of the rows that are kept
  std::size_t value_bytes() const { return value_bytes_; }  // of the copies that are held

 private:
  struct Kept {
    Row row;
    std::size_t order = 0;
    std::unique_ptr<const std::string> copy;  // null for an empty value

    std::string_view value() const { return copy ? std::string_view(*copy) : std::string_view(); }
  };

  // Negative if the first is the better one, 0 if they are equal.
  int Compare(std::int64_t number, std::string_view value, const Kept& other) const;
  auto Better() const {
    return [this](const Kept& a, const Kept& b) {
      const int order = Compare(a.row.number, a.value(), b);
      return order != 0 ? order < 0 : a.order < b.order;
    };
  }

  const bool descending_;
  const std::size_t limit_;
  std::deque<Kept> kept_;  // not a vector, whose growth would copy all rows in one turn
  std::size_t offered_ = 0;
  std::size_t sorted_ = 0;  // the last rows, which have left the heap
  std::size_t row_bytes_ = 0;
  std::size_t value_bytes_ = 0;
};

}  // namespace quorate::server::mvcc
