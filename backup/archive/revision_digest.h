// RevisionDigest: identifies the changes of one revision without containing them.
//
// Each segment stores the digest of the revision before its first one. A restore can therefore
// check that a segment continues a backup even if the previous segment cannot be decrypted.
//
// Thread: one at a time.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace quorate::backup::archive {

class RevisionDigest {
 public:
  RevisionDigest() = default;
  // Takes what bytes() returned.
  explicit RevisionDigest(std::string bytes) : bytes_(std::move(bytes)) {}

  // record: a serialized KeyValue; for a deletion it has only the key.
  void Add(bool deleted, std::string_view record);

  // Records that a compaction may have removed some of the revision's changes.
  void MarkIncomplete() { complete_ = false; }

  // Whether both can describe the same revision. Only an incomplete digest may lack changes of the
  // other. An empty digest is incomplete, and matches every other.
  bool Matches(const RevisionDigest& other) const;

  bool complete() const { return complete_ && !empty(); }
  bool empty() const { return bytes_.empty(); }
  const std::string& bytes() const { return bytes_; }

  bool operator==(const RevisionDigest&) const = default;

 private:
  std::string bytes_;  // 8 for each change, in the order of the changes
  bool complete_ = true;
};

}  // namespace quorate::backup::archive
