// LiveKeys: which keys exist while a history is replayed, in at most 19 bytes for each key.
//
// A backup pod has far less memory than a member, so a key is known only by 62 bits of its salted
// SHA-256. Two of a million keys collide once in ten million salts.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/digest.h"

namespace quorate::backup::offline {

class LiveKeys {
 public:
  static constexpr std::size_t kKeysMax = 14'000'000;  // they take 128 MiB

  explicit LiveKeys(std::string salt, std::size_t keys_max = kKeysMax)
      : salt_(std::move(salt)), keys_max_(keys_max) {}

  // Returns whether the key existed before. Both functions return nullopt after more than
  // `keys_max` distinct keys, deleted ones included.
  std::optional<bool> Set(std::string_view key, bool exists);
  std::optional<std::int64_t> count() const;

 private:
  std::uint64_t& SlotOf(std::uint64_t fingerprint);
  void Grow();

  const std::string salt_;
  const std::size_t keys_max_;
  Sha256 digest_;
  // A hash table with linear probing. 0: free; else a fingerprint whose lowest bit means "exists".
  std::vector<std::uint64_t> slots_ = std::vector<std::uint64_t>(64);
  std::size_t used_ = 0;
  std::int64_t count_ = 0;
};

}  // namespace quorate::backup::offline
