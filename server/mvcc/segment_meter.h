// SegmentMeter: running sums of the key index's rows, for each first path segment. PURE.
//
// The index first adds its existing keys in order, in steps. Meanwhile the meter ignores changes to
// the keys that this walk has yet to reach.
//
// Thread: that of the index.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace quorate::server::mvcc {

// Rows are counted as in KeyIndex::history_bytes.
struct SegmentUsage {
  std::uint64_t keys = 0;
  std::uint64_t live_bytes = 0;  // the latest revisions of those keys
  std::uint64_t old_bytes = 0;   // all other revisions, and tombstones

  bool operator==(const SegmentUsage&) const = default;
};

class SegmentMeter {
 public:
  using Segments = std::map<std::string, SegmentUsage, std::less<>>;

  void AddRow(std::string_view key, std::uint64_t bytes, bool live);
  void RemoveRow(std::string_view key, std::uint64_t bytes, bool live);

  // The first key that is not counted yet; nullopt: all are.
  const std::optional<std::string>& next() const { return next_; }
  void SetNext(std::optional<std::string> key) { next_ = std::move(key); }

  SegmentUsage Of(std::string_view segment) const;
  const Segments& segments() const { return segments_; }
  std::uint64_t old_bytes() const { return old_bytes_; }  // of all segments

 private:
  Segments segments_;
  std::uint64_t old_bytes_ = 0;
  std::optional<std::string> next_ = "";
};

}  // namespace quorate::server::mvcc
