// RecordCache: records in memory, so that most reads need not ask the backend.
//
// The cache aims to hold the current record of each key. A record enters when it is written or
// read, and leaves soon after a newer one has replaced it. Large records are compressed, because
// decompressing one costs a quarter of what reading it from the backend costs. When the cache is
// full, the oldest record that was not read recently goes first (CLOCK).
//
// A revision's record never changes, so the cache is never stale.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "server/mvcc/cached_record.h"
#include "server/mvcc/revision_id.h"

namespace quorate::server::mvcc {

class RecordCache {
 public:
  static constexpr std::size_t kBytesDefault = std::size_t{96} << 20U;
  // A replaced record stays for this many further replacements, because watchers and paginated
  // lists still read it.
  static constexpr std::size_t kReplacedKept = 512;
  // Each record counts as at least this size. The backend's block cache holds smaller ones more
  // densely.
  static constexpr std::size_t kChargeMin = 2048;

  explicit RecordCache(std::size_t bytes_max = kBytesDefault);

  // Ignores a record that is larger than a 64th of the cache.
  void Add(RevisionId id, std::string_view record);
  // Add in two parts, of which the first may run on any thread.
  static CachedRecord Pack(std::string_view record, std::string& scratch);
  void Add(RevisionId id, CachedRecord record);
  // A newer record of the same key, or its deletion, has replaced this one.
  void NoteReplaced(RevisionId id);

  bool Fits(std::size_t record_bytes) const;
  bool Contains(RevisionId id) const { return entries_.contains(id); }
  // The results are valid until the next call of Add, NoteReplaced or Find.
  std::optional<std::string_view> Find(RevisionId id);
  const CachedRecord* FindStored(RevisionId id);

  std::size_t bytes() const { return bytes_; }

 private:
  struct Entry {
    CachedRecord record;
    bool read = false;  // since the clock's hand last passed it
  };
  struct Hash {
    std::size_t operator()(RevisionId id) const noexcept;
  };
  using Entries = std::unordered_map<RevisionId, Entry, Hash>;

  bool Admits(RevisionId id, std::size_t record_bytes) const;
  void Erase(Entries::iterator entry);
  void AdvanceHand();

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  Entries entries_;
  std::deque<RevisionId> clock_;     // the hand is at the front; may name records that have left
  std::deque<RevisionId> replaced_;  // oldest first
  std::string buffer_;               // for compressing and decompressing; it only grows
};

}  // namespace quorate::server::mvcc
