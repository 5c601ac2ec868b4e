#include "backup/offline/restored_database.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "backup/offline/continuity_check.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "backup/offline/newest_changes.h"
#include "foundation/base/digest.h"
#include "foundation/base/fields.h"
#include "proto/auth.pb.h"
#include "server/bolt/reader.h"
#include "server/bolt/writer.h"
#include "server/mvcc/revision_id.h"
#include "server/snapshot/buckets.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/export.h"

namespace quorate::backup::offline {
namespace {

constexpr std::uint64_t kDigestBytes = 32;
constexpr std::uint64_t kAlarmNoSpace = 1;
// Fields of a leasepb.Lease.
constexpr std::uint32_t kLeaseId = 1;
constexpr std::uint32_t kLeaseTtl = 2;
constexpr std::uint32_t kLeaseOfKey = 6;  // field of an mvccpb.KeyValue
// A lease whose TTL is not known had ended soon. With these seconds, its keys go soon after a
// restore too.
constexpr std::int64_t kTtlOfEndedLease = 60;

// The text that Go prints for a slice of bytes.
std::string GoBytes(std::string_view bytes) {
  std::string out = "[";
  for (const char c : bytes) {
    if (out.size() > 1) out += ' ';
    out += std::to_string(static_cast<unsigned char>(c));
  }
  return out + "]";
}

bool IsNoSpace(std::string_view alarm) {
  fields::Reader reader(alarm);
  while (reader.Next()) {
    if (reader.field() == 2 && reader.is_number()) return reader.number() == kAlarmNoSpace;
  }
  return false;
}

std::string BigEndian(std::uint64_t number) {
  std::string bytes;
  AppendBigEndian64(bytes, number);
  return bytes;
}

Result<server::mvcc::DecodedRow> DecodeHistoryRow(std::string_view key) {
  const auto row = server::mvcc::DecodeRowName(key);
  if (!row) return Error{Code::kDataLoss, "malformed revision " + ToHex(key) + " in snapshot"};
  return *row;
}

// RewriteOutput: the new database, in either format.
class RewriteOutput {
 public:
  virtual ~RewriteOutput() = default;
  virtual Status BeginBucket(std::string_view name) = 0;
  virtual Status Put(std::string_view key, std::string_view value) = 0;
  // Prepares to append to the history that the output already has. Returns its last revision.
  virtual Result<std::int64_t> ContinueHistory() = 0;
};

class BoltOutput final : public RewriteOutput {
 public:
  BoltOutput(server::bolt::Reader& source, server::bolt::Writer& writer)
      : source_(source), writer_(writer) {}

  Status BeginBucket(std::string_view name) override { return writer_.BeginBucket(name); }
  Status Put(std::string_view key, std::string_view value) override {
    return writer_.Put(key, value);
  }
  // REQUIRES: the writer extends the source's own file.
  Result<std::int64_t> ContinueHistory() override {
    const server::bolt::LastPath path = TRY(source_.ReadLastPath(*source_.Find("key")));
    writer_.Continue(path);
    if (path.leaf.empty()) return std::int64_t{0};
    return TRY(DecodeHistoryRow(path.leaf.back().key)).id.main.value;
  }

 private:
  server::bolt::Reader& source_;
  server::bolt::Writer& writer_;
};

class StoreOutput final : public RewriteOutput {
 public:
  explicit StoreOutput(StoreWriter& store) : store_(store) {}

  Status BeginBucket(std::string_view name) override {
    store_.BeginBucket(name);
    return {};
  }
  Status Put(std::string_view key, std::string_view value) override {
    return store_.Put(key, value);
  }
  Result<std::int64_t> ContinueHistory() override { return store_.last_revision(); }

 private:
  StoreWriter& store_;
};

Result<std::unique_ptr<server::bolt::Reader>> OpenSourceDatabase(io::Disk& disk,
                                                                 std::string_view path) {
  auto reader = TRY(server::bolt::Reader::Open(disk, path));
  if (reader->Find("key") == nullptr) {
    return Error{Code::kDataLoss, std::string(path) + ": not a database of etcd"};
  }
  return reader;
}

// Rewrite: reads the old database once and writes the new one.
class Rewrite {
 public:
  enum class History { kCopy, kKeep };  // kKeep: `out` already has the source's history

  Rewrite(server::bolt::Reader& source, const DatabaseChanges& changes, History history,
          RewriteOutput& out)
      : source_(source), changes_(changes), history_(history), out_(out) {}

  Result<Revisions> Run() {
    std::set<std::string> names;
    for (const server::snapshot::BucketRows& rows : server::snapshot::kBuckets)
      names.emplace(rows.bucket);
    for (const server::bolt::Bucket& bucket : source_.buckets()) names.insert(bucket.name);
    for (const std::string& name : names) {
      TRY(out_.BeginBucket(name));
      TRY(WriteBucket(name));
    }
    return revisions_;
  }

 private:
  using Visit = std::function<Status(std::string_view key, std::string_view value)>;

  Status WriteBucket(std::string_view name) {
    if (name == "members_removed") return {};
    if (name == "members") return WriteMembers();
    if (name == "meta") return WriteMeta();
    if (name == "key") return history_ == History::kKeep ? KeepHistory() : WriteHistory();
    if (name == "authUsers") return WriteUsers();
    if (name == "lease" && changes_.later != nullptr) return WriteLeases();
    return ForEach(name, [&](std::string_view key, std::string_view value) -> Status {
      if (name == "alarm" && (IsNoSpace(key) || server::snapshot::IsClosedAlarm(key))) return {};
      if (name == "authRoles" && changes_.dropped_accounts.roles.contains(key)) return {};
      if (name == "auth" && key == "authRevision" && value.size() == 8 &&
          changes_.later != nullptr) {
        changes_.later->NoteAuthRevision(static_cast<std::int64_t>(ReadBigEndian64(value)));
      }
      return out_.Put(key, value);
    });
  }

  Status ForEach(std::string_view name, const Visit& visit) {
    const server::bolt::Bucket* const bucket = source_.Find(name);
    if (bucket == nullptr) return {};
    server::bolt::Cursor cursor(source_, *bucket);
    while (TRY(cursor.Next())) TRY(visit(cursor.key(), cursor.value()));
    return {};
  }

  // A user who kept the name of a dropped role would get the next role with that name.
  Status WriteUsers() {
    const AccountNames& dropped = changes_.dropped_accounts;
    return ForEach("authUsers", [&](std::string_view name, std::string_view record) -> Status {
      if (dropped.users.contains(name)) return {};
      const bool sets_password = changes_.root_hash && name == "root";
      if (dropped.roles.empty() && !sets_password) return out_.Put(name, record);
      authpb::User user;
      if (!user.ParseFromString(std::string(record)))
        return Error{Code::kDataLoss, "malformed user " + ToHex(name) + " in snapshot"};
      if (sets_password) {
        user.set_password(*changes_.root_hash);
        if (user.options().no_password()) user.clear_options();
      }
      const auto granted = user.roles();
      user.clear_roles();
      for (const std::string& role : granted) {
        if (!dropped.roles.contains(role)) user.add_roles(role);
      }
      return out_.Put(name, user.SerializeAsString());
    });
  }

  Status WriteMembers() {
    std::map<std::string, std::string> rows;
    for (const server::membership::Member& member : changes_.members) {
      rows.emplace(ToHex(member.id.value), server::membership::ToJson(member));
    }
    for (const auto& [key, value] : rows) TRY(out_.Put(key, value));
    return {};
  }

  // The bucket "key" comes before "meta", so the bumped revision is known by now.
  Status WriteMeta() {
    std::map<std::string, std::string, std::less<>> rows;
    TRY(ForEach("meta", [&](std::string_view key, std::string_view value) -> Status {
      rows.insert_or_assign(std::string(key), std::string(value));
      return {};
    }));
    rows.insert_or_assign("consistent_index", BigEndian(changes_.index.value));
    rows.insert_or_assign("term", BigEndian(changes_.term.value));
    rows.insert_or_assign("confState", server::snapshot::ToJson(changes_.conf_state));
    if (compact_revision_ != 0) {
      const server::mvcc::RowName row({Revision{compact_revision_}, 0}, false);
      rows.insert_or_assign("scheduledCompactRev", std::string(row.text()));
    }
    for (const auto& [key, value] : rows) TRY(out_.Put(key, value));
    return {};
  }

  Status KeepHistory() {
    revisions_.latest = TRY(out_.ContinueHistory());
    return Bump();
  }

  Status WriteHistory() {
    const std::int64_t last = changes_.later == nullptr ? std::numeric_limits<std::int64_t>::max()
                                                        : changes_.later->last_of_snapshot();
    const std::int64_t compacted = TRY(CompactRevisionOf(source_));
    if (compacted > last) {
      return Error{Code::kOutOfRange,
                   "revision " + std::to_string(last) +
                       " was compacted before the backup was complete: restore to revision " +
                       std::to_string(compacted) + " or later"};
    }
    // With a compaction up to the new revision, outdated changes are not worth their room.
    if (changes_.later != nullptr && changes_.bump_revision != 0) {
      const std::int64_t after = TRY(LastRowUpTo(source_, last));
      newest_changes_ = TRY(NewestChanges::Read(*changes_.later, after));
    }
    ContinuityCheck continuity;
    const auto copy = [&](std::string_view key, std::string_view value) -> Status {
      const auto row = TRY(DecodeHistoryRow(key));
      if (row.id.main.value > last) return {};
      if (changes_.later != nullptr) {
        continuity.AddFromSnapshot({row.id.main.value, row.id.sub, row.tombstone, value});
        NoteLease(value);
      }
      revisions_.latest = row.id.main.value;
      if (newest_changes_.Outdates({row.id.main.value, row.id.sub, row.tombstone, value}))
        return {};
      return out_.Put(key, value);
    };
    TRY(ForEach("key", copy));
    if (changes_.later != nullptr) TRY(WriteLaterHistory(continuity, compacted));
    return Bump();
  }

  // A deletion's record names no lease, like that of a key without one.
  void NoteLease(std::string_view record) {
    std::int64_t lease = 0;
    fields::Reader reader(record);
    while (reader.Next()) {
      if (reader.field() == kLeaseOfKey && reader.is_number()) lease = reader.signed_number();
    }
    const std::string_view key = KeyOfRecord(record);
    if (lease != 0) {
      leased_keys_.insert_or_assign(std::string(key), lease);
    } else if (const auto found = leased_keys_.find(key); found != leased_keys_.end()) {
      leased_keys_.erase(found);
    }
  }

  // Writes what came after the snapshot. Up to `compacted` the snapshot is complete, although the
  // last revisions may have left no row.
  Status WriteLaterHistory(ContinuityCheck& continuity, std::int64_t compacted) {
    LaterHistory& later = *changes_.later;
    const std::int64_t latest = revisions_.latest;
    TRY(later.Replay(latest, [&](const LaterRow& row) -> Status {
      if (row.revision == latest) {
        continuity.AddFromArchive(row);
        return {};
      }
      revisions_.latest = row.revision;
      if (row.is_bump()) compact_revision_ = row.revision;
      NoteLease(row.record);
      if (newest_changes_.Outdates(row)) return {};
      return out_.Put(server::mvcc::RowName({Revision{row.revision}, row.sub}, row.deleted).text(),
                      row.record);
    }));
    TRY(continuity.Check(compacted, later));
    // An empty store is at revision 1, which has no row.
    if (later.last() <= std::max({revisions_.latest, compacted, std::int64_t{1}})) return {};
    return Error{Code::kDataLoss,
                 "the archive ends at revision " + std::to_string(revisions_.latest)};
  }

  Status Bump() {
    if (changes_.bump_revision == 0) return {};
    const std::uint64_t room =
        static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max() - revisions_.latest);
    if (changes_.bump_revision >= room) {
      return Error{Code::kInvalidArgument,
                   "--bump-revision is too large; the limit for this snapshot is " +
                       std::to_string(std::max<std::uint64_t>(room, 1) - 1)};
    }
    revisions_.bumped =
        std::max(revisions_.latest + static_cast<std::int64_t>(changes_.bump_revision),
                 changes_.bumped_revision_min);
    compact_revision_ = revisions_.bumped;
    return out_.Put(server::mvcc::RowName({Revision{revisions_.bumped}, 0}, false).text(), "");
  }

  // The bucket "key" comes before "lease", so the later leases are known by now. Of those, only the
  // ones that still have a key are added: the others have most likely ended.
  Status WriteLeases() {
    std::map<std::string, std::string> rows;
    TRY(ForEach("lease", [&](std::string_view key, std::string_view value) -> Status {
      rows.emplace(key, value);
      return {};
    }));
    const auto& ttls = changes_.later->leases();
    for (const auto& [leased, id] : leased_keys_) {
      const std::int64_t ttl = ttls.contains(id) ? ttls.at(id) : 0;
      const std::string key = BigEndian(static_cast<std::uint64_t>(id));
      if (ttl == 0 && rows.contains(key)) continue;
      std::string record;
      fields::AppendUnlessZero(record, kLeaseId, id);
      fields::AppendUnlessZero(record, kLeaseTtl, ttl == 0 ? kTtlOfEndedLease : ttl);
      rows.insert_or_assign(key, record);
    }
    for (const auto& [key, value] : rows) TRY(out_.Put(key, value));
    return {};
  }

  server::bolt::Reader& source_;
  const DatabaseChanges& changes_;
  const History history_;
  RewriteOutput& out_;
  Revisions revisions_;
  std::int64_t compact_revision_ = 0;                             // 0: the snapshot's
  NewestChanges newest_changes_;                                  // empty: every change is kept
  std::map<std::string, std::int64_t, std::less<>> leased_keys_;  // only with a later history
};

}  // namespace

bool HasDigest(std::uint64_t file_bytes) {
  return file_bytes % 512 == kDigestBytes;
}

Status CheckDigest(io::Disk& disk, std::string_view path) {
  const auto file = TRY(disk.Open(path, io::OpenMode::kRead));
  const std::uint64_t size = TRY(file->Size());
  if (!HasDigest(size)) {
    return Error{Code::kDataLoss, "snapshot missing hash but --skip-hash-check=false"};
  }
  Sha256 digest;
  std::string chunk(1U << 20U, '\0');
  const auto read = [&](std::uint64_t offset, std::size_t bytes) -> Result<std::string_view> {
    const auto out = std::as_writable_bytes(std::span(chunk.data(), bytes));
    return std::string_view(chunk.data(), TRY(file->ReadAt(offset, out)));
  };
  const std::uint64_t end = size - kDigestBytes;
  for (std::uint64_t offset = 0; offset < end;) {
    const std::string_view part =
        TRY(read(offset, std::min<std::uint64_t>(chunk.size(), end - offset)));
    if (part.empty()) return Error{Code::kDataLoss, std::string(path) + " became shorter"};
    digest.Update(part);
    offset += part.size();
  }
  const std::string computed = digest.Finish();
  const std::string_view stored = TRY(read(end, kDigestBytes));
  if (computed == stored) return {};
  return Error{Code::kDataLoss,
               "expected sha256 " + GoBytes(stored) + ", got " + GoBytes(computed)};
}

Result<Revisions> WriteRestoredDatabase(io::Disk& disk, std::string_view from, std::string_view to,
                                        const DatabaseChanges& changes, bool may_move_file) {
  const auto reader = TRY(OpenSourceDatabase(disk, from));
  // A later history is checked against every row. A copy of etcd's file loses its free pages, which
  // would count against the quota of a restored etcd.
  const bool moves = may_move_file && changes.later == nullptr && reader->is_from_writer();
  const auto history = moves ? Rewrite::History::kKeep : Rewrite::History::kCopy;
  Revisions revisions;
  const auto fill = [&](server::bolt::Writer& writer) -> Status {
    BoltOutput out(*reader, writer);
    revisions = TRY(Rewrite(*reader, changes, history, out).Run());
    return {};
  };
  if (moves) {
    TRY(disk.Rename(from, to));
    TRY(server::bolt::ExtendFile(disk, to, reader->database_bytes(), fill));
  } else {
    TRY(server::bolt::WriteFile(disk, to, fill));
  }
  return revisions;
}

Result<Revisions> WriteRestoredRows(io::Disk& disk, std::string_view from, StoreWriter& store,
                                    const DatabaseChanges& changes, bool has_history) {
  const auto reader = TRY(OpenSourceDatabase(disk, from));
  StoreOutput out(store);
  const auto history = has_history ? Rewrite::History::kKeep : Rewrite::History::kCopy;
  return Rewrite(*reader, changes, history, out).Run();
}

}  // namespace quorate::backup::offline
