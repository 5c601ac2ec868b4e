#include "server/mvcc/key_index.h"

#include "foundation/base/check.h"

namespace quorate::server::mvcc {

KeyIndex::KeyIndex() = default;

KeyIndex::~KeyIndex() {
  // Large entries and histories live on the heap; the arena frees the others with its chunks.
  tree_.ForEach([this](KeyEntry& entry) { arena_.FreeEntry(&entry); });
}

KeyIndex::Written KeyIndex::Put(std::string_view key, RevisionId id, LeaseId lease,
                                std::size_t value_bytes) {
  KeyEntry* entry = tree_.FindForInsert(key);
  Written written = AddRecord(&entry, key, Stamp(id, false, value_bytes), lease);
  if (entry->version == 0) entry->create_revision = id.main;
  written.version = ++entry->version;
  written.create_revision = entry->create_revision;
  return written;
}

KeyIndex::Written KeyIndex::Restore(std::string_view key, const LatestRecord& record, LeaseId lease,
                                    std::size_t value_bytes) {
  KeyEntry* entry = tree_.FindForInsert(key);
  Written written = AddRecord(&entry, key, Stamp(record.id, false, value_bytes), lease);
  const bool follows = record.version > 0 && record.version - 1 == entry->version &&
                       record.create_revision == entry->create_revision;
  if (!follows) entry->alike = 0;
  written.version = entry->version = record.version;
  written.create_revision = entry->create_revision = record.create_revision;
  return written;
}

KeyIndex::Written KeyIndex::AddRecord(KeyEntry** entry, std::string_view key, Stamp stamp,
                                      LeaseId lease) {
  Written written;
  if (*entry == nullptr) {
    *entry = arena_.NewEntry(key);
    (*entry)->latest = stamp;
    history_bytes_ += RowBytes(**entry, stamp);
    if (meter_) meter_->AddRow(key, RowBytes(**entry, stamp), /*live=*/true);
    tree_.Insert(*entry);
  } else {
    if (!(*entry)->latest.tombstone()) written.previous = (*entry)->latest.id();
    written.previous_lease = TakeLease(**entry);
    const bool alike = (*entry)->version > 0 && written.previous_lease == lease;
    (*entry)->alike = static_cast<std::uint16_t>(alike ? std::min((*entry)->alike + 1, 0xffff) : 0);
    Push(**entry, stamp);
  }
  SetLease(**entry, lease);
  return written;
}

KeyIndex::Written KeyIndex::Tombstone(std::string_view key, RevisionId id) {
  KeyEntry* entry = tree_.FindForInsert(key);
  CHECK(entry != nullptr && !entry->latest.tombstone());
  return Bury(*entry, id);
}

KeyIndex::Written KeyIndex::RestoreTombstone(std::string_view key, RevisionId id) {
  KeyEntry* entry = tree_.FindForInsert(key);
  if (entry != nullptr) return Bury(*entry, id);
  // The key's older rows are gone: a compaction at exactly this revision kept only the tombstone.
  entry = arena_.NewEntry(key);
  entry->latest = Stamp(id, true);
  arena_.ResizeHistory(*entry, 0);
  history_bytes_ += RowBytes(*entry, entry->latest);
  tree_.Insert(entry);
  return {};
}

KeyIndex::Written KeyIndex::Bury(KeyEntry& entry, RevisionId id) {
  Written written;
  if (!entry.latest.tombstone()) written.previous = entry.latest.id();
  written.previous_lease = TakeLease(entry);
  Push(entry, Stamp(id, true));
  entry.version = 0;
  entry.alike = 0;
  return written;
}

void KeyIndex::Append(const IndexRow& row, Revision compacted) {
  KeyEntry* entry = arena_.NewEntry(row.key);
  entry->latest = row.latest;
  entry->create_revision = row.create_revision;
  entry->version = row.version;
  if (row.latest.tombstone()) arena_.ResizeHistory(*entry, row.history.size());
  for (const Stamp stamp : row.history) entry->AddHistory(arena_, stamp);
  history_bytes_ += RowBytes(*entry);
  const auto ignore = [](RevisionId, bool) {};
  if (compacted > Revision{0} && DropOldest(*entry, CountDead(*entry, compacted), ignore)) {
    arena_.FreeEntry(entry);
    return;
  }
  tree_.Append(entry);
  SetLease(*entry, row.lease);
}

void KeyIndex::RestoreLease(std::string_view key, RevisionId id, LeaseId lease) {
  KeyEntry* entry = tree_.Find(key);
  if (entry != nullptr && entry->latest.id() == id && !entry->leased) SetLease(*entry, lease);
}

bool KeyIndex::Knows(std::string_view key, RevisionId id) const {
  const KeyEntry* entry = tree_.Find(key);
  return entry != nullptr && entry->latest.id() >= id;
}

void KeyIndex::Drop(std::string_view key, RevisionId tombstone) {
  KeyEntry* entry = tree_.Find(key);
  if (entry == nullptr || entry->latest.id() > tombstone) return;
  CHECK(RowBytes(*entry) <= history_bytes_);
  history_bytes_ -= RowBytes(*entry);
  Forget(entry);
}

std::uint64_t KeyIndex::RowBytes(const KeyEntry& entry) {
  std::uint64_t bytes = RowBytes(entry, entry.latest);
  for (std::size_t i = 0; i < entry.history_count(); ++i)
    bytes += RowBytes(entry, entry.history(i));
  return bytes;
}

bool KeyIndex::MeterStep(std::size_t rows_max) {
  if (!meter_) meter_.emplace();
  if (!meter_->next()) return true;
  auto cursor = tree_.LowerBound(*meter_->next());
  meter_->SetNext(std::nullopt);
  for (std::size_t rows = 0; cursor.Valid() && rows < rows_max; cursor.Next()) {
    const KeyEntry& entry = cursor.entry();
    const std::uint64_t latest = RowBytes(entry, entry.latest);
    meter_->AddRow(entry.key(), latest, !entry.latest.tombstone());
    meter_->AddRow(entry.key(), RowBytes(entry) - latest, /*live=*/false);
    rows += 1 + entry.history_count();
  }
  if (cursor.Valid()) meter_->SetNext(std::string(cursor.entry().key()));
  return !cursor.Valid();
}

void KeyIndex::Forget(KeyEntry* entry) {
  TakeLease(*entry);
  tree_.Erase(entry->key());
  arena_.FreeEntry(entry);
}

std::optional<RevisionId> KeyIndex::Find(std::string_view key, Revision at) const {
  const KeyEntry* entry = tree_.Find(key);
  Stamp found;
  if (entry == nullptr || !FindIn(*entry, at, &found)) return std::nullopt;
  return found.id();
}

std::optional<RevisionId> KeyIndex::FindKept(std::string_view key, Revision at) const {
  const KeyEntry* entry = tree_.Find(key);
  Stamp found;
  if (entry == nullptr || !FindIn(*entry, at, &found)) return std::nullopt;
  for (std::size_t i = entry->history_count(); i > 0 && found.main() == at; --i) {
    const Stamp stamp = entry->history(i - 1);
    if (stamp.main() < at) break;
    if (stamp.main() == at && stamp.tombstone()) return std::nullopt;
  }
  return found.id();
}

std::optional<LatestRecord> KeyIndex::Latest(std::string_view key) const {
  const KeyEntry* entry = tree_.Find(key);
  if (entry == nullptr || entry->latest.tombstone()) return std::nullopt;
  return LatestRecord{entry->latest.id(), entry->create_revision, entry->version};
}

std::optional<KeyState> KeyIndex::StateAt(const KeyEntry& entry, RevisionId at) const {
  KeyState state{&entry, {}};
  std::size_t age = 0;
  if (!FindIn(entry, at, &state.stamp, &age)) return std::nullopt;
  if (age > entry.alike) return state;
  state.complete = true;
  state.create_revision = entry.create_revision;
  state.version = entry.version - static_cast<std::int64_t>(age);
  if (entry.leased) state.lease = leases_.at(&entry);
  return state;
}

KeyTree::Counted KeyIndex::Count(const KeyRange& range, RevisionId at,
                                 std::size_t steps_max) const {
  const auto exists = [](const KeyEntry& entry, RevisionId when) {
    Stamp found;
    std::size_t age = 0;
    return FindIn(entry, when, &found, &age);
  };
  if (!range.single) return tree_.Count(range, at, exists, steps_max);
  const KeyEntry* entry = tree_.Find(range.begin);
  return {.count = entry != nullptr && exists(*entry, at) ? 1 : 0, .steps = 1, .next = {}};
}

bool KeyIndex::FindIn(const KeyEntry& entry, RevisionId at, Stamp* found, std::size_t* age) {
  *found = entry.latest;
  *age = 0;
  if (found->id() > at) {
    const std::size_t count = CountHistoryUpTo(entry, at);
    if (count == 0) return false;
    *found = entry.history(count - 1);
    *age = entry.history_count() - count + 1;
  }
  return !found->tombstone();
}

std::size_t KeyIndex::CountHistoryUpTo(const KeyEntry& entry, RevisionId at) {
  std::size_t low = 0;
  std::size_t high = entry.history_count();
  while (low < high) {
    const std::size_t middle = (low + high) / 2;
    if (entry.history(middle).id() <= at) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

std::size_t KeyIndex::CountDead(const KeyEntry& entry, Revision at) {
  const bool all = entry.latest.main() <= at;
  const std::size_t count =
      all ? entry.history_count() + 1 : CountHistoryUpTo(entry, RevisionId::EndOf(at));
  if (count == 0) return 0;
  const Stamp newest = all ? entry.latest : entry.history(count - 1);
  return newest.tombstone() && newest.main() < at ? count : count - 1;
}

void KeyIndex::Push(KeyEntry& entry, Stamp stamp) {
  CHECK(entry.latest.id() < stamp.id());
  const bool was_live = !entry.latest.tombstone();
  if (meter_) meter_->AddRow(entry.key(), RowBytes(entry, stamp), !stamp.tombstone());
  if (meter_ && was_live) {
    meter_->AddRow(entry.key(), RowBytes(entry, entry.latest), /*live=*/false);
    meter_->RemoveRow(entry.key(), RowBytes(entry, entry.latest), /*live=*/true);
  }
  entry.AddHistory(arena_, entry.latest);
  entry.latest = stamp;
  history_bytes_ += RowBytes(entry, stamp);
  tree_.Changed(entry, was_live);
}

LeaseId KeyIndex::TakeLease(KeyEntry& entry) {
  if (!entry.leased) return {};
  const auto found = leases_.find(&entry);
  CHECK(found != leases_.end());
  const LeaseId lease = found->second;
  leases_.erase(found);
  entry.leased = false;
  return lease;
}

void KeyIndex::SetLease(KeyEntry& entry, LeaseId lease) {
  CHECK(!entry.leased);
  if (lease == LeaseId{}) return;
  entry.leased = true;
  leases_.emplace(&entry, lease);
}

}  // namespace quorate::server::mvcc
