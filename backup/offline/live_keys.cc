#include "backup/offline/live_keys.h"

#include "foundation/base/bytes.h"

namespace quorate::backup::offline {
namespace {

constexpr std::uint64_t kExistsBit = 1;
constexpr std::uint64_t kUsedBit = 2;

}  // namespace

std::optional<bool> LiveKeys::Set(std::string_view key, bool exists) {
  if (used_ > keys_max_) return std::nullopt;
  if (used_ >= slots_.size() / 8 * 7) Grow();
  digest_.Update(salt_);
  digest_.Update(key);
  const std::uint64_t fingerprint = (ReadBigEndian64(digest_.Finish()) | kUsedBit) & ~kExistsBit;
  std::uint64_t& slot = SlotOf(fingerprint);
  if (slot == 0) ++used_;
  const bool existed = (slot & kExistsBit) != 0;
  if (exists != existed) count_ += exists ? 1 : -1;
  slot = exists ? fingerprint | kExistsBit : fingerprint;
  return existed;
}

std::optional<std::int64_t> LiveKeys::count() const {
  if (used_ > keys_max_) return std::nullopt;
  return count_;
}

std::uint64_t& LiveKeys::SlotOf(std::uint64_t fingerprint) {
  for (std::size_t at = fingerprint >> 2U;; ++at) {
    std::uint64_t& slot = slots_[at & (slots_.size() - 1)];
    if (slot == 0 || (slot & ~kExistsBit) == fingerprint) return slot;
  }
}

void LiveKeys::Grow() {
  const auto old = std::exchange(slots_, std::vector<std::uint64_t>(slots_.size() * 2));
  for (const std::uint64_t slot : old) {
    if (slot != 0) SlotOf(slot & ~kExistsBit) = slot;
  }
}

}  // namespace quorate::backup::offline
