// RangeCount: counts the keys of a range in steps, with the help of earlier counts.
//
// Every page of a list reports how many keys remain. Counting them for each page would make a list
// quadratic. But all pages name the same revision and the same end, and the count at a revision
// never changes. So a page takes the count of an earlier page from the CountCache, and subtracts
// the keys between the two. That also works when other members have answered the pages in between.
//
// Ownership: borrows the index, the cache and the texts of the range.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/bytes.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::mvcc {

// CountCache: the most recent counts of large ranges.
class CountCache {
 public:
  struct Entry {
    Revision at;
    std::string begin;
    std::string end;
    std::int64_t count = 0;
  };

  // The smallest known range with the same end that contains `range`; null: there is none.
  const Entry* Find(const KeyRange& range, Revision at) const;
  // Replaces the entry that Find returns, so that a list takes one entry however long it is.
  void Add(const KeyRange& range, Revision at, std::int64_t count);

 private:
  static constexpr std::size_t kEntriesMax = 64;
  static constexpr std::size_t kKeyBytesMax = 1024;
  static constexpr std::int64_t kCountMin = 1024;  // fewer keys are quickly counted again

  std::vector<Entry> entries_;
  std::size_t victim_ = 0;  // the next to be replaced when the cache is full
};

class RangeCount {
 public:
  RangeCount(const KeyIndex& index, CountCache& cache, const KeyRange& range, RevisionId at);

  // Returns true when the count is complete. REQUIRES: no earlier call has returned true.
  bool Step(ReadBudget& budget);
  std::int64_t count() const { return count_; }

 private:
  const KeyIndex& index_;
  CountCache& cache_;
  const KeyRange range_;
  const RevisionId at_;
  const bool cacheable_;
  bool subtracts_ = false;  // count_ began with a cached count, and next_ is before the range
  std::string next_;
  std::int64_t count_ = 0;
};

}  // namespace quorate::server::mvcc
