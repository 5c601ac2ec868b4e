#include "server/mvcc/record_cache.h"

#include <lz4.h>

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kEntryOverheadBytes = 128;
// Compressing a larger record would delay its write noticeably.
constexpr std::size_t kCachedRecordBytesMax = std::size_t{256} << 10U;

std::size_t ChargeFor(std::size_t stored_bytes) {
  return std::max(stored_bytes + kEntryOverheadBytes, RecordCache::kChargeMin);
}

}  // namespace

// A transaction's many changes must not collide with the revisions that follow it.
std::size_t RecordCache::Hash::operator()(RevisionId id) const noexcept {
  constexpr std::size_t kGoldenRatio = 0x9e3779b97f4a7c15;
  return static_cast<std::size_t>(id.main.value) + static_cast<std::size_t>(id.sub) * kGoldenRatio;
}

RecordCache::RecordCache(std::size_t bytes_max) : bytes_max_(bytes_max) {
  entries_.reserve(bytes_max / kChargeMin + 1);  // rehashing a large table would stall the loop
}

void RecordCache::Add(RevisionId id, std::string_view record) {
  if (record.size() > std::min(bytes_max_ / 64, kCachedRecordBytesMax) || Contains(id)) return;
  const std::string_view stored = Compress(record);
  const std::size_t charge = ChargeFor(stored.size());
  // Records that were read get a second chance, but one call passes only a few of them.
  for (int passed = 0; bytes_ + charge > bytes_max_; ++passed) {
    if (passed == 64 || clock_.empty()) return;
    AdvanceHand();
  }
  entries_.emplace(id, Entry{std::string(stored), static_cast<std::uint32_t>(record.size())});
  bytes_ += charge;
  clock_.push_back(id);
  // Without pressure the hand does not move, and names of records that have left would pile up.
  for (int passed = 0; passed < 4 && clock_.size() > 2 * entries_.size(); ++passed) {
    if (Contains(clock_.front())) clock_.push_back(clock_.front());
    clock_.pop_front();
  }
}

// Returns the record itself if compression does not pay.
std::string_view RecordCache::Compress(std::string_view record) {
  if (ChargeFor(record.size()) == kChargeMin) return record;
  const std::size_t bytes_max = record.size() - record.size() / 8;
  if (buffer_.size() < record.size()) buffer_.resize(record.size());
  const int size = LZ4_compress_default(
      record.data(), buffer_.data(), static_cast<int>(record.size()), static_cast<int>(bytes_max));
  return size > 0 ? std::string_view(buffer_.data(), static_cast<std::size_t>(size)) : record;
}

void RecordCache::AdvanceHand() {
  const auto entry = entries_.find(clock_.front());
  clock_.pop_front();
  if (entry == entries_.end()) return;
  if (std::exchange(entry->second.read, false)) {
    clock_.push_back(entry->first);
  } else {
    Erase(entry);
  }
}

void RecordCache::Erase(Entries::iterator entry) {
  bytes_ -= ChargeFor(entry->second.stored.size());
  entries_.erase(entry);
}

void RecordCache::NoteReplaced(RevisionId id) {
  if (!Contains(id)) return;
  replaced_.push_back(id);
  if (replaced_.size() <= kReplacedKept) return;
  const auto entry = entries_.find(replaced_.front());
  if (entry != entries_.end()) Erase(entry);
  replaced_.pop_front();
}

std::optional<std::string_view> RecordCache::Find(RevisionId id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return std::nullopt;
  Entry& entry = found->second;
  entry.read = true;
  if (entry.stored.size() == entry.record_bytes) return entry.stored;
  const int size =
      LZ4_decompress_safe(entry.stored.data(), buffer_.data(),
                          static_cast<int>(entry.stored.size()), static_cast<int>(buffer_.size()));
  CHECK(std::cmp_equal(size, entry.record_bytes));
  return std::string_view(buffer_.data(), entry.record_bytes);
}

}  // namespace quorate::server::mvcc
