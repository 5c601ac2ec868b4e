#include "backup/offline/etcd_directory.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "foundation/base/fields.h"
#include "server/bolt/reader.h"
#include "server/bolt/writer.h"
#include "server/storage/schema.h"
#include "server/wal/reader.h"

namespace quorate::backup::offline {
namespace {

using server::membership::Version;
using Rows = std::map<std::string, std::string, std::less<>>;

constexpr const char* kMeta = "meta";
constexpr Version kUnnamed{3, 5, 0};  // the last version that is not recorded in the database
constexpr Version kNewest{3, 7, 0};
constexpr std::uint32_t kVersionTest = 9900;  // InternalRaftRequest.downgrade_version_test

// Database: the database of a stopped etcd member, locked.
class Database {
 public:
  static Result<Database> Open(io::Disk& disk, const std::string& data_directory,
                               const std::string& advice, const KeepWaiting& keep_waiting) {
    Database database(disk, data_directory + "/member/snap/db");
    const auto there = disk.Stat(database.path_);
    if (!there.ok()) {
      if (!TRY(io::Exists(disk, data_directory + "/member/store"))) return there.error();
      return Error{Code::kUnimplemented,
                   data_directory + " has the database of a Quorate member, " + advice};
    }
    TRY(database.Lock(data_directory + "/member/LOCK", keep_waiting));
    TRY(database.Lock(database.path_, keep_waiting));
    database.reader_ = TRY(server::bolt::Reader::Open(disk, database.path_));
    return database;
  }

  std::uint64_t bytes() const { return reader_->file_bytes(); }

  Result<Rows> ReadMeta() {
    Rows rows;
    const server::bolt::Bucket* const meta = reader_->Find(kMeta);
    if (meta == nullptr) return rows;
    server::bolt::Cursor cursor(*reader_, *meta);
    while (TRY(cursor.Next())) rows.emplace(cursor.key(), cursor.value());
    return rows;
  }

  // Writes all buckets into a new file, "meta" with these rows, and replaces the old file by it.
  // Returns the new size.
  Result<std::uint64_t> Rewrite(const Rows& meta) {
    // etcd removes files of this name when it starts.
    const std::string temporary = path_ + ".tmp.rewritten";
    const auto fill = [&](server::bolt::Writer& out) -> Status {
      for (const server::bolt::Bucket& bucket : reader_->buckets()) {
        TRY(out.BeginBucket(bucket.name));
        TRY(bucket.name == kMeta ? WriteRows(meta, out) : Copy(bucket, out));
      }
      return {};
    };
    const auto layout = server::bolt::WriteFile(disk_, temporary, fill);
    if (!layout.ok()) {
      const Status removed = disk_.Remove(temporary);
      return removed.ok() ? layout.error() : Annotate(layout.error(), "left behind " + temporary);
    }
    TRY(disk_.Rename(temporary, path_));
    TRY(disk_.SyncDirectory(io::ParentOf(path_)));
    return layout->bytes();
  }

 private:
  Database(io::Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}

  Status Lock(const std::string& path, const KeepWaiting& keep_waiting) {
    if (!TRY(io::Exists(disk_, path))) return {};
    locks_.push_back(TRY(disk_.Open(path, io::OpenMode::kReadWrite)));
    while (!TRY(locks_.back()->TryLock())) {
      if (keep_waiting()) continue;
      return Error{Code::kFailedPrecondition,
                   path + " is in use by a running member: stop it first"};
    }
    return {};
  }

  Status Copy(const server::bolt::Bucket& bucket, server::bolt::Writer& out) {
    server::bolt::Cursor cursor(*reader_, bucket);
    while (TRY(cursor.Next())) TRY(out.Put(cursor.key(), cursor.value()));
    return {};
  }

  static Status WriteRows(const Rows& rows, server::bolt::Writer& out) {
    for (const auto& [key, value] : rows) TRY(out.Put(key, value));
    return {};
  }

  io::Disk& disk_;
  std::string path_;
  std::vector<std::unique_ptr<io::File>> locks_;
  std::unique_ptr<server::bolt::Reader> reader_;
};

Result<Version> VersionOf(const Rows& meta) {
  const auto named = meta.find(server::storage::kStorageVersion);
  if (named != meta.end()) {
    const auto version = server::membership::ParseVersion(named->second);
    if (version.has_value()) return version->Minor();
    return Error{Code::kDataLoss, "storage version \"" + named->second + "\" cannot be read"};
  }
  const auto term = meta.find("term");
  const bool known =
      term != meta.end() && term->second.find_first_not_of('\0') != std::string::npos;
  if (known) return kUnnamed;
  return Error{Code::kDataLoss, "missing term information"};
}

// The oldest etcd that understands the entries which a start would read. Only the test entries of a
// downgrade need one that is newer than 3.5.
Result<Version> OldestReader(io::Disk& disk, const std::string& wal) {
  const auto marks = server::wal::ValidSnapshots(disk, wal);
  if (!marks.ok()) return Annotate(marks.error(), "failed to get the lastest snapshot");
  const auto log =
      server::wal::Replay(disk, wal, marks->empty() ? server::wal::SnapshotMark{} : marks->back());
  if (!log.ok()) return Annotate(log.error(), "failed to open wal");
  Version oldest = kUnnamed;
  for (const server::raft::Entry& entry : log->entries) {
    if (entry.type != server::raft::EntryType::kNormal) continue;
    fields::Reader request(entry.data.view());
    while (request.Next()) {
      if (request.field() != kVersionTest || !request.is_text()) continue;
      oldest = std::max(oldest, Version{3, 6, 0});
      fields::Reader test(request.text());
      while (test.Next()) {
        if (test.field() != 1 || !test.is_text()) continue;
        oldest = std::max(oldest, server::membership::ParseVersion(test.text()).value_or(oldest));
      }
    }
  }
  return oldest;
}

Status CheckPlan(Version current, Version target, Version oldest_reader) {
  const auto refuse = [](std::string why) { return Error{Code::kInvalidArgument, std::move(why)}; };
  if (current.major != target.major) {
    return refuse("cannot create migration plan: changing major storage version is not supported");
  }
  if (std::max(current, target) > kNewest) {
    const Version unknown =
        current > kNewest ? current : Version{kNewest.major, kNewest.minor + 1, 0};
    return refuse("cannot create migration plan: version \"" + unknown.ToString() +
                  "\" is not supported");
  }
  if (target > current || target >= oldest_reader) return {};
  return refuse("cannot downgrade storage, WAL contains newer entries, as the target version (" +
                target.ToString() + ") is lower than the version (" + oldest_reader.ToString() +
                ") detected from WAL logs");
}

}  // namespace

Result<Defragmented> DefragmentDirectory(io::Disk& disk, const std::string& data_directory,
                                         const KeepWaiting& keep_waiting) {
  auto database = TRY(Database::Open(
      disk, data_directory,
      "which reclaims disk space only while it runs: start it and call `etcdctl defrag`",
      keep_waiting));
  const Rows meta = TRY(database.ReadMeta());
  Defragmented done{.bytes_before = database.bytes()};
  done.bytes = TRY(database.Rewrite(meta));
  return done;
}

Result<Migrated> MigrateDirectory(io::Disk& disk, const Migration& migration,
                                  const KeepWaiting& keep_waiting) {
  auto database =
      TRY(Database::Open(disk, migration.data_directory,
                         "which etcd cannot open: to move the data to etcd, call `etcdctl snapshot "
                         "save` while the member runs, and then `etcdutl snapshot restore`",
                         keep_waiting));
  Rows meta = TRY(database.ReadMeta());
  Migrated migrated{.before = TRY(VersionOf(meta))};
  if (migrated.before == migration.target) return migrated;
  const Version oldest = TRY(OldestReader(disk, migration.data_directory + "/member/wal"));
  const Status plan = CheckPlan(migrated.before, migration.target, oldest);
  if (!plan.ok()) {
    if (!migration.force) return plan.error();
    migrated.forced = plan.error().message;
  }
  if (migration.target > kUnnamed) {
    meta.insert_or_assign(std::string(server::storage::kStorageVersion),
                          migration.target.ToString());
  } else {
    meta.erase(std::string(server::storage::kStorageVersion));
  }
  TRY(database.Rewrite(meta));
  return migrated;
}

}  // namespace quorate::backup::offline
