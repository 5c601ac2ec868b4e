// EntryArena: memory for key entries and their histories, in size classes with free lists.
//
// Entries are small, many and long-lived. Cutting them from large chunks saves the allocator's
// header for each, and does not fragment memory. Sizes are rounded up to 16 bytes; large blocks
// come from the heap. The arena also lists the entries that have a history, for compaction.
//
// Thread: one.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "server/mvcc/revision_id.h"
#include "server/storage/schema.h"

namespace quorate::server::mvcc {

// Stamp: a revision, whether it is a tombstone, and the length of its value, in 16 bytes.
class Stamp {
 public:
  // Lengths of 32 MiB and more are stored as this one.
  static constexpr std::uint64_t kValueBytesMax = (std::uint64_t{1} << 25U) - 1;

  Stamp() = default;
  Stamp(RevisionId id, bool tombstone, std::uint64_t value_bytes = 0)
      : main_(id.main.value),
        rest_(static_cast<std::uint64_t>(id.sub) << kSubShift |
              std::min(value_bytes, kValueBytesMax) << 1U | (tombstone ? 1U : 0U)) {}
  Revision main() const { return Revision{main_}; }
  RevisionId id() const { return {main(), static_cast<std::int64_t>(rest_ >> kSubShift)}; }
  std::uint64_t value_bytes() const { return rest_ >> 1U & kValueBytesMax; }
  bool tombstone() const { return (rest_ & 1U) != 0; }

 private:
  static constexpr unsigned kSubShift = 64 - storage::kSubRevisionBits;

  std::int64_t main_ = 0;
  std::uint64_t rest_ = 0;  // sub, value_bytes (25 bits), tombstone (1 bit)
};

class EntryArena;

// History: the revisions of a key before its latest, oldest first.
struct History {
  std::uint32_t count;
  std::uint32_t capacity;
  std::uint32_t dropped;  // unused places before the oldest, so that dropping moves no stamp
  std::uint32_t slot;     // of the entry in EntryArena::with_history()
  Stamp* stamps() { return reinterpret_cast<Stamp*>(this + 1) + dropped; }
};

// KeyEntry: one key of the index; its bytes follow the struct.
struct KeyEntry {
  Stamp latest;
  // The revision that created the key, or created it again after its last deletion.
  Revision create_revision;
  std::int64_t version = 0;  // of the latest record; 0 when it is a tombstone
  History* older = nullptr;  // null: the latest is the only revision, and is not a tombstone
  std::uint32_t key_bytes = 0;
  bool leased = false;  // KeyIndex knows the lease
  // So many of the revisions before the latest, at least, have its create revision and its lease,
  // and the versions before its version.
  std::uint16_t alike = 0;

  std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_bytes}; }
  std::size_t history_count() const { return older == nullptr ? 0 : older->count; }
  Stamp history(std::size_t i) const { return older->stamps()[i]; }
  void AddHistory(EntryArena& arena, Stamp stamp);
  void DropHistory(EntryArena& arena, std::size_t count);  // the oldest `count`
};

class EntryArena {
 public:
  EntryArena() = default;
  ~EntryArena();
  EntryArena(const EntryArena&) = delete;
  EntryArena& operator=(const EntryArena&) = delete;

  KeyEntry* NewEntry(std::string_view key);
  void FreeEntry(KeyEntry* entry);  // with its history

  void* Allocate(std::size_t bytes);
  void Free(void* block, std::size_t bytes);
  // Moves the entry's history into a block for `capacity` stamps; an entry without one gets one.
  void ResizeHistory(KeyEntry& entry, std::size_t capacity);
  void FreeHistory(KeyEntry& entry);
  // A new one is added at the end, and the last one takes the slot of one that leaves.
  const std::deque<KeyEntry*>& with_history() const { return with_history_; }
  std::size_t memory_bytes() const { return memory_bytes_; }

 private:
  static constexpr std::size_t kStep = 16;
  static constexpr std::size_t kClasses = 64;  // up to 1024 bytes
  static constexpr std::size_t kChunkBytes = std::size_t{64} << 10;
  struct FreeBlock {
    FreeBlock* next;
  };

  std::array<FreeBlock*, kClasses + 1> free_{};
  std::vector<std::unique_ptr<std::byte[]>> chunks_;
  std::deque<KeyEntry*> with_history_;
  std::byte* at_ = nullptr;
  std::size_t left_ = 0;
  std::size_t memory_bytes_ = 0;
};

}  // namespace quorate::server::mvcc
