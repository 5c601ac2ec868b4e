#include "server/mvcc/compaction.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/crc32c.h"

namespace quorate::server::mvcc {
namespace {

// One key's revisions are removed in portions, so that the budget can check the time.
constexpr std::size_t kRemovedAtOnceMax = 64;

}  // namespace

Compaction::Compaction(Revision at, Revision previous, Revision current)
    : at_(at),
      phase_(Phase::kReadStored),
      hash_(HashTask::Hash{Crc32c(0, AsBytes(kHashedBucket)), at, previous, current}),
      older_{.next = {}, .last = previous, .last_tombstones = false},
      newer_{.next = {previous + 1, 0}, .last = at},
      kept_(older_) {
  CHECK(previous < at && at <= current);
}

Result<bool> Compaction::Step(const Parts& parts, StepBudget& budget) {
  while (phase_ != Phase::kDone && !budget.spent() && !parts.reads.waits()) {
    TRY(Advance(parts, budget));
  }
  return phase_ == Phase::kDone;
}

Status Compaction::Advance(const Parts& parts, StepBudget& budget) {
  switch (phase_) {
    case Phase::kReadStored:
      if (TRY(parts.digests.ReadStored(parts.source, budget, parts.reads)))
        phase_ = Phase::kSumOlder;
      break;
    case Phase::kSumOlder:
      if (parts.digests.Continue(older_, budget)) phase_ = Phase::kSumNewer;
      break;
    case Phase::kSumNewer:
      if (parts.digests.Continue(newer_, budget)) phase_ = Phase::kRemove;
      break;
    case Phase::kRemove:
      if (Remove(parts, budget)) phase_ = Phase::kSumKept;
      break;
    case Phase::kSumKept:
      if (hash_) {
        if (!parts.digests.Continue(kept_, budget)) break;
        // If a compaction keeps no row at all, etcd hashes every row.
        TextDigest rows = parts.digests.HasRowUpTo(at_) ? kept_.digest : older_.digest;
        rows.Append(newer_.digest);
        hash_->hash = Crc32cConcat(hash_->hash, rows.crc, rows.bytes);
      }
      phase_ = Phase::kDone;
      break;
    case Phase::kDone:
      break;
  }
  return {};
}

// A key that becomes compactable later had one live revision until then, which this compaction
// keeps. So it is enough to visit those that are compactable now.
bool Compaction::Remove(const Parts& parts, StepBudget& budget) {
  std::size_t left = keys_left_.value_or(parts.index.compactable_count());
  CHECK(left <= parts.index.compactable_count());
  while (left > 0 && !budget.spent()) {
    std::size_t removed = 0;
    std::size_t bytes = 0;
    const auto dead = [&](std::string_view key, RevisionId id, bool tombstone) {
      CHECK(id.main <= at_);
      parts.digests.Remove(id);
      parts.delete_row(key, id, tombstone);
      ++removed;
      if (tombstone) bytes += key.size();  // the checkpoint may need a note with the key
    };
    const std::size_t rows_max = std::min(budget.rows(), kRemovedAtOnceMax);
    if (parts.index.CompactSome(left - 1, at_, rows_max, dead)) --left;
    CHECK(removed <= rows_max);
    budget.Charge(std::max<std::size_t>(removed, 1), bytes);
  }
  keys_left_ = left;
  return left == 0;
}

}  // namespace quorate::server::mvcc
