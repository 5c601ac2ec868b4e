#include "server/snapshot/import.h"

#include "foundation/base/site.h"
#include "server/bolt/reader.h"
#include "server/snapshot/database_checksums.h"
#include "server/snapshot/importer.h"
#include "server/snapshot/snap_file.h"

namespace quorate::server::snapshot {
namespace {

// A database has this term after a restore, until a member has run on it. So it is only a copy.
constexpr Term kRestoredTerm{1};

Status CopyBucket(bolt::Reader& source, const bolt::Bucket& bucket, Importer& importer) {
  if (!importer.BeginBucket(bucket.name)) return {};
  bolt::Cursor cursor(source, bucket);
  while (TRY(cursor.Next())) TRY(importer.Put(cursor.key(), cursor.value()));
  return {};
}

Result<EtcdDatabase> DescribeDatabase(io::Disk& disk, const std::string& path) {
  const auto reader = TRY(bolt::Reader::Open(disk, path));
  Importer importer(nullptr);
  for (const char* name : {"members", "members_removed", "meta"}) {
    if (const bolt::Bucket* bucket = reader->Find(name))
      TRY(CopyBucket(*reader, *bucket, importer));
  }
  return importer.Describe(path);
}

Result<Imported> CopyDatabase(io::Disk& disk, std::string_view path, storage::Backend* incoming,
                              const std::optional<raft::ConfState>& known, LogIndex at_least,
                              const std::vector<membership::Member>& described) {
  const auto reader = TRY(bolt::Reader::Open(disk, path));
  if (reader->Find("key") == nullptr || reader->Find("meta") == nullptr) {
    return Error{Code::kDataLoss, std::string(path) + ": not a database of etcd"};
  }
  Importer importer(incoming);
  auto imported = [&]() -> Result<Imported> {
    for (const bolt::Bucket& bucket : reader->buckets()) TRY(CopyBucket(*reader, bucket, importer));
    return importer.Finish(known, at_least, described);
  }();
  if (!imported.ok()) return Annotate(std::move(imported).error(), "import " + std::string(path));
  if (imported->position.index < at_least) {
    return Error{Code::kDataLoss, "import " + std::string(path) + ": it ends at index " +
                                      std::to_string(imported->position.index.value) +
                                      ", but was sent as of index " +
                                      std::to_string(at_least.value)};
  }
  return imported;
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
