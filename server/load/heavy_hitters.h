// HeavyHitters: counts the activity of the busiest among any number of names, in fixed memory.
//
// A name hashes to a bucket of eight slots. A new name replaces the lightest one in its bucket and
// inherits its weight, but not its counts. So a name with over an eighth of its bucket's weight is
// always present, and counts are never too high. They are exact while no bucket overflows.
//
// Thread: one.
// Source: Metwally et al., "Efficient Computation of Frequent and Top-k Elements in Data Streams".
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::server::load {

struct Activity {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
  std::uint64_t read_bytes = 0;
  std::uint64_t written_bytes = 0;

  Activity& operator+=(const Activity& other) {
    reads += other.reads;
    writes += other.writes;
    read_bytes += other.read_bytes;
    written_bytes += other.written_bytes;
    return *this;
  }
};

class HeavyHitters {
 public:
  // Allocates at the first Add. REQUIRES: `buckets` is a power of two.
  explicit HeavyHitters(std::size_t buckets) : bucket_count_(buckets) {}

  void Add(std::string_view name, const Activity& activity);
  void AddTo(std::map<std::string, Activity>& sums) const;
  void Clear();

 private:
  static constexpr std::size_t kSlots = 8;

  struct Bucket {
    std::array<std::uint64_t, kSlots> hashes{};
    std::array<std::uint64_t, kSlots> weights{};  // 0: the slot is free
    std::array<std::pair<Activity, std::string>, kSlots> entries{};
  };

  std::size_t bucket_count_;
  std::vector<Bucket> buckets_;
};

}  // namespace quorate::server::load
