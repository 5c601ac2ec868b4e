#include "server/snapshot/import.h"

#include <algorithm>
#include <set>

#include "foundation/base/bytes.h"
#include "foundation/base/site.h"
#include "server/bolt/reader.h"
#include "server/mvcc/restore.h"
#include "server/snapshot/buckets.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/database_checksums.h"
#include "server/snapshot/member_rows.h"
#include "server/snapshot/snap_file.h"

namespace quorate::server::snapshot {
namespace {

constexpr std::size_t kBatchBytes = 1U << 20U;
// A database has this term after a restore, until a member has run on it. So it is only a copy.
constexpr Term kRestoredTerm{1};

// Copies a database into an empty store, and collects its position and members on the way. Without
// a target it only checks the rows.
class Copier {
 public:
  Copier(bolt::Reader& source, storage::Backend* target) : source_(source), target_(target) {
    if (target_ != nullptr) history_.index = std::make_unique<mvcc::KeyIndex>();
  }

  Status Run(const std::optional<raft::ConfState>& known, LogIndex sent_at,
             const std::vector<membership::Member>& described) {
    for (const bolt::Bucket& bucket : source_.buckets()) TRY(CopyBucket(bucket));
    imported_.conf_state = known ? *known : ConfStateOfFile();
    // A database that is ahead of its message may have later membership changes.
    if (sent_at != LogIndex{} && imported_.position.index > sent_at &&
        conf_state_ == ConfStateOfFile()) {
      imported_.conf_state = ConfStateOfFile();
    }
    if (target_ == nullptr) return {};
    TRY(WriteIndexCheckpoint());
    batch_.Put(storage::Family::kMeta, storage::kConfState, ToJson(imported_.conf_state));
    TRY(target_->Commit(batch_, imported_.position));
    TRY(CorrectMemberRows(*target_, described));
    return target_->Flush(storage::Backend::Wait::kYes);
  }

  // REQUIRES: there is no target.
  Result<EtcdDatabase> Describe(const std::string& path) {
    for (const char* name : {"members", "members_removed", "meta"}) {
      if (const bolt::Bucket* bucket = source_.Find(name)) TRY(CopyBucket(*bucket));
    }
    if (conf_state_) {
      ids_.insert(conf_state_->voters.begin(), conf_state_->voters.end());
      ids_.insert(conf_state_->learners.begin(), conf_state_->learners.end());
    }
    return EtcdDatabase{path, imported_.position.index, members_, ids_, ConfStateOfFile()};
  }

  Imported& imported() { return imported_; }

 private:
  Status CopyBucket(const bolt::Bucket& bucket) {
    const auto rows = std::find_if(kBuckets.begin(), kBuckets.end(), [&](const BucketRows& each) {
      return each.bucket == bucket.name;
    });
    if (rows == kBuckets.end()) {
      imported_.ignored.push_back(bucket.name);
      return {};
    }
    bolt::Cursor cursor(source_, bucket);
    while (TRY(cursor.Next())) {
      TRY(Check(*rows, cursor.key(), cursor.value()));
      ++imported_.rows;
      if (target_ == nullptr) continue;
      if (IsPosition(*rows, cursor.key())) continue;  // the backend writes these itself
      key_.assign(rows->prefix);
      key_ += cursor.key();
      batch_.Put(rows->family, key_, cursor.value());
      if (rows->family == storage::Family::kRev) AddToIndex(cursor.key(), cursor.value());
      TRY(CommitIfFull());
    }
    return {};
  }

  Status CommitIfFull() {
    if (batch_.bytes() < kBatchBytes) return {};
    TRY(target_->Commit(batch_, storage::LogPosition{}));
    batch_.Clear();
    return {};
  }

  // This thread builds the key index while the store's threads compress the rows, and a checkpoint
  // of it saves the member from reading them all again. If a row cannot be indexed, there is no
  // checkpoint, and the member reports that row when it reads the history.
  void AddToIndex(std::string_view name, std::string_view record) {
    if (history_.index && !mvcc::RestoreRow(name, record, &history_).ok()) history_.index.reset();
  }

  Status WriteIndexCheckpoint() {
    if (!history_.index) return {};
    mvcc::CheckpointWalk walk(std::nullopt, history_.revision);
    while (!walk.Step(*history_.index, SIZE_MAX, &batch_)) TRY(CommitIfFull());
    return {};
  }

  // The members in the meta bucket, unless the members bucket has different ones.
  raft::ConfState ConfStateOfFile() const {
    if (!conf_state_) return derived_;
    const auto members = [](const raft::ConfState& state) {
      std::set<MemberId> ids(state.voters.begin(), state.voters.end());
      ids.insert(state.learners.begin(), state.learners.end());
      return ids;
    };
    return members(*conf_state_) == members(derived_) ? *conf_state_ : derived_;
  }

  static bool IsPosition(const BucketRows& rows, std::string_view key) {
    return rows.bucket == "meta" && (key == storage::kConsistentIndex || key == storage::kTerm);
  }

  // Checks the row's form, on which the rest of the server relies.
  Status Check(const BucketRows& rows, std::string_view key, std::string_view value) {
    if (rows.bucket == "key") return CheckRevision(key);
    if (rows.bucket == "meta") return CheckMeta(key, value);
    if (rows.bucket == "members") return CheckMember(key, value);
    if (rows.bucket == "members_removed") {
      const auto id = ParseHex(key);
      if (!id) return Damaged(rows.bucket, key);
      ids_.insert(MemberId{*id});
    }
    if (rows.bucket == "lease" && key.size() != 8) return Damaged(rows.bucket, key);
    return {};
  }

  static Status CheckRevision(std::string_view key) {
    const bool sound = (key.size() == 17 || (key.size() == 18 && key[17] == 't')) && key[8] == '_';
    // These are the limits of the key index.
    if (!sound || (ReadBigEndian64(key) >> 63U) != 0 ||
        (ReadBigEndian64(key.substr(9)) >> storage::kSubRevisionBits) != 0)
      return Damaged("key", key);
    return {};
  }

  Status CheckMeta(std::string_view key, std::string_view value) {
    if (key == storage::kConsistentIndex || key == storage::kTerm) {
      if (value.size() != 8) return Damaged("meta", key);
      const std::uint64_t number = ReadBigEndian64(value);
      if (key == storage::kTerm) {
        imported_.position.term = Term{number};
      } else {
        imported_.position.index = LogIndex{number};
      }
    }
    if (key == storage::kConfState) conf_state_ = TRY(ParseConfState(value));
    return {};
  }

  Status CheckMember(std::string_view key, std::string_view value) {
    const auto id = ParseHex(key);
    auto member = membership::ParseMember(value);
    if (!id || !member.ok()) return Damaged("members", key);
    (member->is_learner ? derived_.learners : derived_.voters).push_back(MemberId{*id});
    ids_.insert(MemberId{*id});
    members_.push_back(std::move(*member));
    return {};
  }

  static Error Damaged(std::string_view bucket, std::string_view key) {
    return Error{Code::kDataLoss,
                 "malformed row " + ToHex(key) + " in bucket " + std::string(bucket)};
  }

  bolt::Reader& source_;
  storage::Backend* const target_;
  storage::Batch batch_;
  std::string key_;
  Imported imported_;
  mvcc::Restored history_;                     // without an index, no checkpoint is written
  std::optional<raft::ConfState> conf_state_;  // of the meta bucket
  raft::ConfState derived_;                    // of the members bucket
  std::vector<membership::Member> members_;
  std::set<MemberId> ids_;  // of members and removed members
};

Result<EtcdDatabase> DescribeDatabase(io::Disk& disk, const std::string& path) {
  const auto reader = TRY(bolt::Reader::Open(disk, path));
  return Copier(*reader, nullptr).Describe(path);
}

Result<Imported> CopyDatabase(io::Disk& disk, std::string_view path, storage::Backend* incoming,
                              const std::optional<raft::ConfState>& known, LogIndex at_least,
                              const std::vector<membership::Member>& described) {
  const auto reader = TRY(bolt::Reader::Open(disk, path));
  if (reader->Find("key") == nullptr || reader->Find("meta") == nullptr) {
    return Error{Code::kDataLoss, std::string(path) + ": not a database of etcd"};
  }
  Copier copier(*reader, incoming);
  if (Status status = copier.Run(known, at_least, described); !status.ok()) {
    return Annotate(std::move(status).error(), "import " + std::string(path));
  }
  if (copier.imported().position.index < at_least) {
    return Error{Code::kDataLoss, "import " + std::string(path) + ": it ends at index " +
                                      std::to_string(copier.imported().position.index.value) +
                                      ", but was sent as of index " +
                                      std::to_string(at_least.value)};
  }
  return std::move(copier.imported());
}

}  // namespace

Result<Imported> ReadDatabase(io::Disk& disk, std::string_view path, storage::Backend& incoming,
                              const std::optional<raft::ConfState>& known, LogIndex at_least,
                              const std::vector<membership::Member>& described) {
  return CopyDatabase(disk, path, &incoming, known, at_least, described);
}

Status VerifyDatabase(io::Disk& disk, std::string_view path, LogIndex at_least) {
  TRY(CopyDatabase(disk, path, nullptr, std::nullopt, at_least, {}));
  return {};
}

Result<Imported> ImportDatabase(io::Disk& disk, std::string_view path, storage::Backend& store,
                                const std::optional<raft::ConfState>& known, LogIndex at_least,
                                const std::vector<membership::Member>& described) {
  auto incoming = TRY(store.NewIncoming());
  Imported imported = TRY(ReadDatabase(disk, path, *incoming, known, at_least, described));
  QUORATE_CRASH_SITE("snapshot.before_adopt");
  TRY(store.Adopt(std::move(incoming)));
  QUORATE_CRASH_SITE("snapshot.after_adopt");
  return imported;
}

Result<EtcdDatabase> FindEtcdDatabase(io::Disk& disk, std::string_view directory,
                                      LogIndex newest_mark) {
  EtcdDatabase database = TRY(DescribeDatabase(disk, io::JoinPath(directory, "db")));
  const std::string received = io::JoinPath(directory, ReceivedFileName(newest_mark));
  if (newest_mark > database.index && TRY(io::Exists(disk, received))) {
    return DescribeDatabase(disk, received);
  }
  return database;
}

Status RetireEtcdDatabase(io::Disk& disk, std::string_view directory, const Imported& imported) {
  const std::string database = io::JoinPath(directory, "db");
  const bool redundant = imported.position.term == kRestoredTerm && imported.ignored.empty();
  TRY(redundant ? disk.Remove(database) : disk.Rename(database, database + ".imported"));
  TRY(io::RemoveTree(disk, ChecksumsPathOf(database)));
  return disk.SyncDirectory(directory);
}

}  // namespace quorate::server::snapshot
