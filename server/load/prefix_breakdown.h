// PrefixBreakdown: sums the size of keys by prefix, and keeps the largest prefixes.
//
//   PrefixBreakdown breakdown(request);
//   for (each key, in order) breakdown.Add(key, usage);
//   const quoratepb::KeySpaceResponse response = std::move(breakdown).Finish();
//
// Keys arrive in order, so a first segment is complete when the next one begins. That makes the
// sums exact with bounded memory. A first segment with many prefixes, such as one for each user,
// counts as a single prefix.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "proto/diagnostics.pb.h"

namespace quorate::server::load {

// The limit of a request in diagnostics.proto, with its default and its maximum applied.
std::size_t EffectiveLimit(std::uint32_t requested);

struct KeyUsage {
  std::uint64_t bytes = 0;
  std::uint64_t keys = 0;
  std::uint64_t old_revisions = 0;
  std::uint64_t old_bytes = 0;

  // Adds the key's next revision. Those before it become old.
  void AddRevision(std::uint64_t row_bytes, bool is_deletion);
  KeyUsage& operator+=(const KeyUsage& other);
};

class PrefixBreakdown {
 public:
  explicit PrefixBreakdown(const quoratepb::KeySpaceRequest& request);

  const std::string& parent() const { return parent_; }
  // REQUIRES: keys ascend, and begin with parent().
  void Add(std::string_view key, const KeyUsage& usage);
  quoratepb::KeySpaceResponse Finish() &&;

 private:
  using Groups = std::map<std::string, KeyUsage, std::less<>>;

  static void AddTo(Groups& groups, std::string_view prefix, const KeyUsage& usage);
  void CloseSegment();
  void Rank(const std::string& prefix, const KeyUsage& usage);

  const std::string parent_;
  const std::size_t limit_;
  std::string segment_;  // that the latest key belongs to
  KeyUsage segment_usage_;
  Groups prefixes_;  // of that segment
  bool is_collapsed_ = false;
  Groups without_segment_;  // "" and "/", whose keys lie between those of the segments
  std::vector<std::pair<std::string, KeyUsage>> largest_;  // a heap with the smallest in front
  KeyUsage other_;
  KeyUsage total_;
};

}  // namespace quorate::server::load
