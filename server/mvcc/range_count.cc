#include "server/mvcc/range_count.h"

#include <utility>

namespace quorate::server::mvcc {

const CountCache::Entry* CountCache::Find(const KeyRange& range, Revision at) const {
  const Entry* best = nullptr;
  for (const Entry& entry : entries_) {
    if (entry.at != at || entry.end != range.end || entry.begin > range.begin) continue;
    if (best == nullptr || entry.begin > best->begin) best = &entry;
  }
  return best;
}

void CountCache::Add(const KeyRange& range, Revision at, std::int64_t count) {
  if (count < kCountMin || range.begin.size() + range.end.size() > kKeyBytesMax) return;
  Entry entry{at, std::string(range.begin), std::string(range.end), count};
  if (const Entry* earlier = Find(range, at)) {
    entries_[static_cast<std::size_t>(earlier - entries_.data())] = std::move(entry);
  } else if (entries_.size() < kEntriesMax) {
    entries_.push_back(std::move(entry));
  } else {
    entries_[victim_] = std::move(entry);
    victim_ = (victim_ + 1) % kEntriesMax;
  }
}

RangeCount::RangeCount(const KeyIndex& index, CountCache& cache, const KeyRange& range,
                       RevisionId at)
    : index_(index),
      cache_(cache),
      range_(range),
      at_(at),
      cacheable_(at.ends_revision() && !range.single &&
                 (range.unbounded || range.begin < range.end)),
      next_(range.begin) {
  const CountCache::Entry* known = cacheable_ ? cache_.Find(range_, at_.main) : nullptr;
  if (known == nullptr) return;
  subtracts_ = true;
  next_ = known->begin;
  count_ = known->count;
}

bool RangeCount::Step(ReadBudget& budget) {
  if (budget.spent()) return false;
  KeyRange left = subtracts_ ? KeyRange{.begin = {}, .end = range_.begin} : range_;
  left.begin = next_;
  KeyTree::Counted counted = index_.Count(left, at_, budget.left());
  budget.Spend(counted.steps);
  count_ += subtracts_ ? -counted.count : counted.count;
  if (!counted.complete) {
    next_ = std::move(counted.next);
    budget.Spend(budget.left());  // what is left is too little for the next leaf
    return false;
  }
  if (cacheable_) cache_.Add(range_, at_.main, count_);
  return true;
}

}  // namespace quorate::server::mvcc
