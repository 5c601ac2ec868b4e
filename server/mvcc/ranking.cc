#include "server/mvcc/ranking.h"

#include <algorithm>

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kHeapChangeCost = 8;

}  // namespace

int Ranking::Compare(std::int64_t number, std::string_view value, const Kept& other) const {
  auto order = number <=> other.row.number;
  if (std::is_eq(order)) order = value <=> other.value();
  if (std::is_eq(order)) return 0;
  return std::is_lt(order) == descending_ ? 1 : -1;
}

void Ranking::Offer(const Row& row, std::string_view value, ReadBudget& budget) {
  const std::size_t order = offered_++;
  if (kept_.size() == limit_) {
    if (Compare(row.number, value, kept_.front()) >= 0) return;
    std::pop_heap(kept_.begin(), kept_.end(), Better());
    row_bytes_ -= kept_.back().row.bytes;
    value_bytes_ -= kept_.back().value().size();
    kept_.pop_back();
  }
  budget.Spend(kHeapChangeCost);
  row_bytes_ += row.bytes;
  value_bytes_ += value.size();
  kept_.push_back({row, order, value.empty() ? nullptr : std::make_unique<std::string>(value)});
  std::push_heap(kept_.begin(), kept_.end(), Better());
}

bool Ranking::Sort(ReadBudget& budget) {
  for (; sorted_ < kept_.size(); ++sorted_) {
    if (budget.spent()) return false;
    const auto end = kept_.end() - static_cast<std::ptrdiff_t>(sorted_);
    std::pop_heap(kept_.begin(), end, Better());
    Kept& placed = *(end - 1);
    budget.Spend(kHeapChangeCost);
    budget.SpendOnBytes(placed.value().size());
    value_bytes_ -= placed.value().size();
    placed.copy.reset();
  }
  return true;
}

}  // namespace quorate::server::mvcc
