#include "server/mvcc/row_digests.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kDigestBlockRows = 128;
// Combining so many digests takes about as long as removing one row.
constexpr std::size_t kDigestsPerRow = 16;
// A place has the distance of the main revision in its upper half, and the sub in its lower half.
constexpr std::int64_t kPlaceHalf = std::int64_t{1} << 16;

// nullopt: the row is too far from the block's key. REQUIRES: base <= id.
std::optional<std::uint32_t> PlaceInBlock(RevisionId base, RevisionId id) {
  const std::int64_t main = id.main.value - base.main.value;
  const std::int64_t sub = main == 0 ? id.sub - base.sub : id.sub;
  if (main >= kPlaceHalf || sub >= kPlaceHalf) return std::nullopt;
  return static_cast<std::uint32_t>(main * kPlaceHalf + sub);
}

RevisionId IdInBlock(RevisionId base, std::uint32_t place) {
  const std::int64_t main = place / kPlaceHalf;
  const std::int64_t sub = place % kPlaceHalf;
  return {base.main + main, main == 0 ? base.sub + sub : sub};
}

}  // namespace

RowDigests::Blocks::iterator RowDigests::BlockOf(RevisionId id) {
  if (blocks_.empty()) return blocks_.end();
  if (const auto last = std::prev(blocks_.end()); last->first <= id) return last;
  const auto next = blocks_.upper_bound(id);
  return next == blocks_.begin() ? blocks_.end() : std::prev(next);
}

bool RowDigests::SameSideOfStart(RevisionId a, RevisionId b) const {
  return (a.main <= stored_) == (b.main <= stored_);
}

void RowDigests::Add(RevisionId id, bool tombstone, std::string_view value) {
  AddDigest(id, tombstone, TextDigest::OfRow(RowName(id, tombstone).text(), value));
}

// The row is the newest on its side of the start.
void RowDigests::AddDigest(RevisionId id, bool tombstone, const TextDigest& digest) {
  auto block = BlockOf(id);
  std::optional<std::uint32_t> place;
  if (block != blocks_.end() && block->second.rows.size() < kDigestBlockRows &&
      SameSideOfStart(block->first, id)) {
    place = PlaceInBlock(block->first, id);
  }
  if (!place) {
    block = blocks_.try_emplace(id).first;
    block->second.rows.reserve(kDigestBlockRows);
  }
  const std::size_t size = digest.bytes * 2 + (tombstone ? 1 : 0);
  block->second.rows.push_back(
      {.place = place.value_or(0), .crc = digest.crc, .size = static_cast<std::uint32_t>(size)});
  block->second.digest.reset();
}

void RowDigests::Remove(RevisionId id) {
  const auto block = BlockOf(id);
  if (block == blocks_.end()) return;
  const std::optional<std::uint32_t> place = PlaceInBlock(block->first, id);
  if (!place) return;
  std::vector<Row>& rows = block->second.rows;
  const auto row = std::ranges::lower_bound(rows, *place, {}, &Row::place);
  if (row == rows.end() || row->place != *place) return;
  rows.erase(row);
  block->second.digest.reset();
  if (rows.empty()) {
    blocks_.erase(block);
    return;
  }
  if (block != blocks_.begin() && MergeWithNext(std::prev(block))) return;
  if (!MergeWithNext(block) && rows.size() * 4 < rows.capacity() * 3) rows.shrink_to_fit();
}

bool RowDigests::MergeWithNext(Blocks::iterator left) {
  const auto right = std::next(left);
  if (right == blocks_.end() || !SameSideOfStart(left->first, right->first)) return false;
  std::vector<Row>& rows = left->second.rows;
  const std::vector<Row>& moving = right->second.rows;
  if (rows.size() + moving.size() > kDigestBlockRows / 2) return false;
  const auto new_place = [&](const Row& row) {
    return PlaceInBlock(left->first, IdInBlock(right->first, row.place));
  };
  const auto fits = [&](const Row& row) { return new_place(row).has_value(); };
  if (!std::all_of(moving.rbegin(), moving.rend(), fits)) return false;
  rows.reserve(rows.size() + moving.size());
  for (const Row& row : moving) rows.push_back({new_place(row).value_or(0), row.crc, row.size});
  left->second.digest.reset();
  blocks_.erase(right);
  return true;
}

Result<bool> RowDigests::ReadStored(const Source& source, StepBudget& budget, ReadBudget& reads) {
  if (!unread_) return true;
  const StepBudget portion = budget.WithoutTimeLimit();
  if (reading_ == nullptr) StartReading(source, *unread_, portion, reads);
  if (!TRY(reads.Await(*reading_))) return false;
  const std::shared_ptr<DigestJob> read = std::move(reading_);
  for (const DigestJob::Row& row : read->rows()) {
    AddStored(row);
    budget.Charge(1, row.digest.bytes);
  }
  if (read->is_last()) unread_.reset();
  if (unread_ && reads.has_pool()) StartReading(source, *unread_, portion, reads);
  return !unread_;
}

// Each job has a view of its own, so a paused compaction does not delay a received snapshot.
void RowDigests::StartReading(const Source& source, RevisionId from, const StepBudget& budget,
                              const ReadBudget& reads) {
  const auto open = [from, end = stored_ + 1](const storage::Reader& reader) {
    return reader.Scan(storage::Family::kRev, RowName(from, false).text(),
                       RowName({end, 0}, false).text());
  };
  reading_ = std::make_shared<DigestJob>(std::make_shared<HistoryScan>(HistoryScan{source(), open}),
                                         budget);
  reads.Start(reading_, ReadBudget::kSlice);
}

void RowDigests::AddStored(const DigestJob::Row& row) {
  const RevisionId id = row.name.id;
  if (!unread_ || id < *unread_ || id.main > stored_) return;
  AddDigest(id, row.name.tombstone, row.digest);
  unread_ = {id.main, id.sub + 1};
}

bool RowDigests::Continue(Sum& sum, StepBudget& budget) {
  auto block = BlockOf(sum.next);
  if (block == blocks_.end()) block = blocks_.begin();
  for (; block != blocks_.end() && block->first.main <= sum.last; ++block) {
    sum.next = std::max(sum.next, block->first);
    if (budget.spent()) return false;
    AddBlock(block->first, block->second, sum, budget);
  }
  return true;
}

void RowDigests::AddBlock(RevisionId base, Block& block, Sum& sum, StepBudget& budget) {
  const bool whole = sum.next == base && IdInBlock(base, block.rows.back().place).main < sum.last;
  budget.Charge(1);
  if (whole && block.digest) return sum.digest.Append(*block.digest);
  TextDigest digest;
  for (const Row& row : block.rows) {
    const RevisionId id = IdInBlock(base, row.place);
    if (id < sum.next || id.main > sum.last) continue;
    if (id.main == sum.last && row.size % 2 != 0 && !sum.last_tombstones) continue;
    digest.Append({row.crc, row.size / 2});
  }
  budget.Charge(block.rows.size() / kDigestsPerRow);
  if (whole) block.digest = digest;
  sum.digest.Append(digest);
}

bool RowDigests::HasRowUpTo(Revision last) const {
  if (blocks_.empty()) return false;
  const auto& [base, block] = *blocks_.begin();
  return IdInBlock(base, block.rows.front().place).main <= last;
}

}  // namespace quorate::server::mvcc
