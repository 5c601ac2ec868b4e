// KeyIndex: for every key, the revisions at which it changed. PURE.
//
// Most keys have one live revision, which is kept inside the key's entry. Older revisions that are
// not compacted yet are kept in a separate list. Entries live in an arena and are ordered by a
// B+tree (key_tree.h). Revisions must arrive in order.
//
// Invariants: an entry has at least one revision; a key whose newest revision is a tombstone keeps
//   its entry until a compaction at a later revision.
// Thread: one.
// Source: etcd server/storage/mvcc/index.go, key_index.go (behaviour).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_map>

#include "server/mvcc/entry_arena.h"
#include "server/mvcc/key_tree.h"
#include "server/mvcc/revision_id.h"
#include "server/mvcc/segment_meter.h"

namespace quorate::server::mvcc {

struct LatestRecord {
  RevisionId id;
  Revision create_revision;
  std::int64_t version = 0;
};

// IndexRow: everything the index stores about one key.
struct IndexRow {
  std::string_view key;
  Stamp latest;
  Revision create_revision;  // that created the key, or created it again after its last deletion
  std::int64_t version = 0;  // 0: the latest is a tombstone
  LeaseId lease;
  std::span<const Stamp> history;  // before the latest, oldest first
};

// KeyState: what the index knows about a key that exists at some point of the history.
struct KeyState {
  const KeyEntry* entry;  // stays in place until a compaction passes that point
  Stamp stamp;
  // The index has the following only for the latest revision, and for those directly before it with
  // the same create revision and lease. If the state is not complete they are 0, and only the
  // record has them.
  bool complete = false;
  Revision create_revision = {};
  std::int64_t version = 0;
  LeaseId lease = {};

  std::string_view key() const { return entry->key(); }
};

class KeyIndex {
 public:
  // Written: what a put or a deletion replaced, and the key's counters after it.
  struct Written {
    Revision create_revision;
    std::int64_t version = 0;
    RevisionId previous;     // the live record that was replaced; main 0: none
    LeaseId previous_lease;  // the lease of the replaced record; 0: none
  };

  // What a row takes beyond key and value: its name, the page's element that points to it, and the
  // other fields of mvccpb.KeyValue.
  static constexpr std::uint64_t kRowOverhead = 48;

  KeyIndex();
  ~KeyIndex();
  KeyIndex(const KeyIndex&) = delete;
  KeyIndex& operator=(const KeyIndex&) = delete;

  // REQUIRES: id is newer than every revision of the key.
  Written Put(std::string_view key, RevisionId id, LeaseId lease, std::size_t value_bytes = 0);
  // Marks the key deleted. REQUIRES: the key exists, and id is newer than its revisions.
  Written Tombstone(std::string_view key, RevisionId id);
  // These two take one row of the stored history, at restart. REQUIRES: rows come in revision
  // order.
  Written Restore(std::string_view key, const LatestRecord& record, LeaseId lease,
                  std::size_t value_bytes = 0);
  Written RestoreTombstone(std::string_view key, RevisionId id);

  // Adds a row of a checkpoint, without the revisions that a compaction at `compacted` removes (0
  // or less: with all of them). REQUIRES: the index was empty, and keys come in ascending order.
  // Call FinishAppends() after the last.
  void Append(const IndexRow& row, Revision compacted);
  void FinishAppends() { tree_.FinishAppends(); }
  // Calls visit(IndexRow) for each key in order, beginning at `from`, until it returns false.
  template <typename Visit>
  void VisitRows(std::string_view from, Visit visit) const;
  // Whether the index already has this change of the key, or a later one.
  bool Knows(std::string_view key, RevisionId id) const;
  // Removes a key that `tombstone` deleted, unless the key has changed since.
  void Drop(std::string_view key, RevisionId tombstone);
  // Gives the key this lease, if `id` is its latest revision and it has none.
  void RestoreLease(std::string_view key, RevisionId id, LeaseId lease);
  // Calls visit(lease, key) for each key whose latest record names a lease, which may not exist.
  template <typename Visit>
  void VisitLeases(Visit visit) const {
    for (const auto& [entry, lease] : leases_) visit(lease, entry->key());
  }

  // The revision of the key's record at main revision `at`; nullopt when the key does not exist
  // there.
  std::optional<RevisionId> Find(std::string_view key, Revision at) const;
  std::optional<LatestRecord> Latest(std::string_view key) const;
  // Like Find, but with the rule of etcd's HashKV: a key that was deleted at exactly revision `at`
  // does not count, even if the same transaction put it again.
  std::optional<RevisionId> FindKept(std::string_view key, Revision at) const;

  // Calls visit(key, id) for each key of etcd's range that exists at `at`, in order, until it
  // returns false.
  template <typename Visit>
  void Scan(std::string_view key, std::string_view range_end, Revision at, Visit visit) const;
  // The same with visit(key, stamp), which tells the length of the value too.
  template <typename Visit>
  void ScanStamps(std::string_view key, std::string_view range_end, Revision at, Visit visit) const;

  // The entries from `key` on, with those of deleted keys.
  KeyTree::Cursor Seek(std::string_view key) const { return tree_.LowerBound(key); }
  // The key after the change `at`; nullopt when it does not exist there.
  std::optional<KeyState> StateAt(const KeyEntry& entry, RevisionId at) const;

  // How many keys of the range exist at `at`. Stops after about steps_max steps.
  KeyTree::Counted Count(const KeyRange& range, RevisionId at, std::size_t steps_max) const;
  KeyTree::Counted Count(const KeyRange& range, Revision at, std::size_t steps_max) const {
    return Count(range, RevisionId::EndOf(at), steps_max);
  }

  // Removes what a compaction at `at` removes: all revisions at or below `at` except the newest of
  // these, and the newest too if it is a tombstone below `at`. Calls dead(id, tombstone) for each.
  template <typename Dead>
  void Compact(std::string_view key, Revision at, Dead dead);
  // The keys that have an older revision or a tombstone are numbered from 0. One that is added gets
  // the next number, and the last takes the number of one that leaves. So a walk from the highest
  // number down visits every key that was there when it began.
  std::size_t compactable_count() const { return arena_.with_history().size(); }
  // Like Compact for the key with this number, but removes only the oldest rows_max revisions, and
  // calls dead(key, id, tombstone). Returns true when none is left to remove.
  template <typename Dead>
  bool CompactSome(std::size_t number, Revision at, std::size_t rows_max, Dead dead);

  std::size_t key_count() const { return tree_.size(); }  // tombstones included
  std::size_t memory_bytes() const { return arena_.memory_bytes(); }

  // The size of the rows of all these revisions in a snapshot file. It follows from the history
  // alone, so it is the same on every member, however well the store compresses, and whether or not
  // it has freed the space of deleted rows.
  std::uint64_t history_bytes() const { return history_bytes_; }

  // Starts or continues to sum those bytes by first path segment. Returns true when meter() is
  // complete; it then follows every change. REQUIRES: the index is completely restored.
  bool MeterStep(std::size_t rows_max);
  void StopMeter() { meter_.reset(); }
  const SegmentMeter* meter() const { return meter_ && !meter_->next() ? &*meter_ : nullptr; }

 private:
  // Returns whether the key exists at `at`. *age: how many revisions of the key are newer.
  static bool FindIn(const KeyEntry& entry, RevisionId at, Stamp* found, std::size_t* age);
  static bool FindIn(const KeyEntry& entry, Revision at, Stamp* found) {
    std::size_t age = 0;
    return FindIn(entry, RevisionId::EndOf(at), found, &age);
  }
  // Gives the key a live latest record. `*entry` is the result of FindForInsert; null: makes the
  // entry.
  Written AddRecord(KeyEntry** entry, std::string_view key, Stamp stamp, LeaseId lease);
  Written Bury(KeyEntry& entry, RevisionId id);
  // REQUIRES: the entry was just found by FindForInsert.
  void Push(KeyEntry& entry, Stamp stamp);  // the former latest revision moves to the history
  LeaseId TakeLease(KeyEntry& entry);
  void SetLease(KeyEntry& entry, LeaseId lease);
  void Forget(KeyEntry* entry);
  static std::size_t CountHistoryUpTo(const KeyEntry& entry, RevisionId at);
  // How many of the entry's revisions, from the oldest, a compaction at `at` removes.
  static std::size_t CountDead(const KeyEntry& entry, Revision at);
  // Removes the entry's oldest `count` revisions; true: none is left.
  template <typename Dead>
  bool DropOldest(KeyEntry& entry, std::size_t count, Dead dead);
  static std::uint64_t RowBytes(const KeyEntry& entry, Stamp stamp) {
    return kRowOverhead + entry.key_bytes + stamp.value_bytes();
  }
  static std::uint64_t RowBytes(const KeyEntry& entry);  // of all its revisions

  EntryArena arena_;
  KeyTree tree_;
  std::unordered_map<const KeyEntry*, LeaseId> leases_;  // of the entries that have one
  std::uint64_t history_bytes_ = 0;
  std::optional<SegmentMeter> meter_;
};

template <typename Visit>
void KeyIndex::Scan(std::string_view key, std::string_view range_end, Revision at,
                    Visit visit) const {
  ScanStamps(key, range_end, at, [&visit](std::string_view found, const Stamp& stamp) {
    return visit(found, stamp.id());
  });
}

template <typename Visit>
void KeyIndex::ScanStamps(std::string_view key, std::string_view range_end, Revision at,
                          Visit visit) const {
  Stamp stamp;
  if (range_end.empty()) {
    const KeyEntry* entry = tree_.Find(key);
    if (entry != nullptr && FindIn(*entry, at, &stamp)) visit(key, stamp);
    return;
  }
  const bool unbounded = range_end.size() == 1 && range_end[0] == '\0';
  for (auto cursor = tree_.LowerBound(key); cursor.Valid(); cursor.Next()) {
    const KeyEntry& entry = cursor.entry();
    if (!unbounded && entry.key() >= range_end) return;
    if (FindIn(entry, at, &stamp) && !visit(entry.key(), stamp)) return;
  }
}

template <typename Visit>
void KeyIndex::VisitRows(std::string_view from, Visit visit) const {
  for (auto cursor = tree_.LowerBound(from); cursor.Valid(); cursor.Next()) {
    const KeyEntry& entry = cursor.entry();
    IndexRow row{entry.key(), entry.latest, entry.create_revision, entry.version, {}, {}};
    if (entry.leased) row.lease = leases_.at(&entry);
    if (entry.older != nullptr) row.history = {entry.older->stamps(), entry.older->count};
    if (!visit(row)) return;
  }
}

template <typename Dead>
void KeyIndex::Compact(std::string_view key, Revision at, Dead dead) {
  KeyEntry* entry = tree_.Find(key);
  if (entry != nullptr && DropOldest(*entry, CountDead(*entry, at), dead)) Forget(entry);
}

template <typename Dead>
bool KeyIndex::CompactSome(std::size_t number, Revision at, std::size_t rows_max, Dead dead) {
  KeyEntry* entry = arena_.with_history()[number];
  const std::size_t count = CountDead(*entry, at);
  const auto dead_of_key = [&](RevisionId id, bool tombstone) {
    dead(entry->key(), id, tombstone);
  };
  if (DropOldest(*entry, std::min(count, rows_max), dead_of_key)) Forget(entry);
  return count <= rows_max;
}

template <typename Dead>
bool KeyIndex::DropOldest(KeyEntry& entry, std::size_t count, Dead dead) {
  const std::size_t older = entry.history_count();
  for (std::size_t i = 0; i < count; ++i) {
    const Stamp stamp = i < older ? entry.history(i) : entry.latest;
    history_bytes_ -= RowBytes(entry, stamp);
    if (meter_) meter_->RemoveRow(entry.key(), RowBytes(entry, stamp), /*live=*/false);
    dead(stamp.id(), stamp.tombstone());
  }
  entry.DropHistory(arena_, std::min(count, older));
  return count > older;
}

}  // namespace quorate::server::mvcc
