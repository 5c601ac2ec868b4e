// AttachedKeys: the sorted keys of one lease; KeyList: an immutable copy of them.
//
// The keys are packed into chunks of about 2 KiB, each key preceded by its length as a varint. A
// KeyList shares these chunks, and a chunk is copied only if it changes while it is shared. So a
// list of 100,000 keys is taken without touching a key, and can then be read over several turns.
//
// Invariants: no chunk is empty.
// Thread: the raft+apply loop, for a KeyList too.
#pragma once

#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::server::lease {

class KeyList {
  using Chunks = std::vector<std::shared_ptr<const std::string>>;

 public:
  // Iterator: stays valid while its list, or the one that it was moved into, exists.
  class Iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = std::string_view;
    using difference_type = std::ptrdiff_t;
    using pointer = const std::string_view*;
    using reference = const std::string_view&;

    reference operator*() const { return key_; }
    Iterator& operator++();
    bool operator==(const Iterator& other) const { return key_.data() == other.key_.data(); }

   private:
    friend class KeyList;
    Iterator(Chunks::const_iterator next, Chunks::const_iterator end);

    Chunks::const_iterator next_;
    Chunks::const_iterator end_;
    std::string_view key_;   // without data at the end
    std::string_view rest_;  // of the current chunk
  };
  using const_iterator = Iterator;
  using value_type = std::string_view;

  Iterator begin() const { return {chunks_.begin(), chunks_.end()}; }
  Iterator end() const { return {chunks_.end(), chunks_.end()}; }
  std::size_t size() const { return size_; }
  // As a repeated field of a protobuf message, with a field number below 16.
  std::size_t encoded_bytes() const { return packed_bytes_ + size_; }

 private:
  friend class AttachedKeys;

  Chunks chunks_;
  std::size_t size_ = 0;
  std::size_t packed_bytes_ = 0;
};

class AttachedKeys {
 public:
  void Add(std::string_view key);     // ignores a key that is there
  void Remove(std::string_view key);  // ignores a key that is not
  // The first key at or after `from`; valid until the next change.
  std::optional<std::string_view> FirstFrom(std::string_view from) const;
  KeyList List() const;

 private:
  using Chunk = std::shared_ptr<std::string>;

  static std::string& Unshare(Chunk& chunk);
  void Split(std::string& chunk);

  // A chunk has the keys from its own map key up to that of the next chunk.
  std::map<std::string, Chunk, std::less<>> chunks_;
  std::size_t size_ = 0;
};

}  // namespace quorate::server::lease
