#include "server/mvcc/record_cache.h"

#include <algorithm>
#include <utility>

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

bool RecordCache::Fits(std::size_t record_bytes) const {
  return record_bytes <= std::min(bytes_max_ / 64, kCachedRecordBytesMax);
}

bool RecordCache::Admits(RevisionId id, std::size_t record_bytes) const {
  return Fits(record_bytes) && !Contains(id);
}

CachedRecord RecordCache::Pack(std::string_view record, std::string& scratch) {
  return ChargeFor(record.size()) == kChargeMin ? CachedRecord::Copy(record)
                                                : CachedRecord::Compress(record, scratch);
}

void RecordCache::Add(RevisionId id, std::string_view record) {
  if (Admits(id, record.size())) Add(id, Pack(record, buffer_));
}

void RecordCache::Add(RevisionId id, CachedRecord record) {
  if (!Admits(id, record.size())) return;
  const std::size_t charge = ChargeFor(record.stored_bytes());
  // Records that were read get a second chance, but one call passes only a few of them.
  for (int passed = 0; bytes_ + charge > bytes_max_; ++passed) {
    if (passed == 64 || clock_.empty()) return;
    AdvanceHand();
  }
  entries_.emplace(id, Entry{std::move(record)});
  bytes_ += charge;
  clock_.push_back(id);
  // Without pressure the hand does not move, and names of records that have left would pile up.
  for (int passed = 0; passed < 4 && clock_.size() > 2 * entries_.size(); ++passed) {
    if (Contains(clock_.front())) clock_.push_back(clock_.front());
    clock_.pop_front();
  }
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
  bytes_ -= ChargeFor(entry->second.record.stored_bytes());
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
  const CachedRecord* record = FindStored(id);
  if (record == nullptr) return std::nullopt;
  return record->View(buffer_);
}

const CachedRecord* RecordCache::FindStored(RevisionId id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return nullptr;
  found->second.read = true;
  return &found->second.record;
}

}  // namespace quorate::server::mvcc
