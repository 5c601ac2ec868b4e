// A restore in Quorate's format writes the database once, and shows it only after every check.
#include <gmock/gmock.h>

#include <algorithm>

#include "backup/contract/failure.h"
#include "backup/offline/receive_snapshot.h"
#include "server/bolt/format.h"
#include "server/mvcc/revision_id.h"
#include "tests/backup/engine/compare_formats.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/memory_store.h"

namespace quorate::backup {
namespace {

class DirectRestoreTest : public testing::Test {
 protected:
  DirectRestoreTest() {
    options_.data_directory = data_.path();
    options_.format = offline::DatabaseFormat::kQuorate;
  }

  // Enough for several blocks of the pipeline, and two levels of branch pages.
  void Fill() {
    RandomChanges(member_, random_).Make(50);
    for (int i = 0; i < 400; ++i) {
      etcdserverpb::PutRequest put;
      put.set_key("large" + std::to_string(i % 300));
      while (put.value().size() < (i == 107 ? 600'000U : 3800U))
        AppendBigEndian64(*put.mutable_value(), random_.Next());
      ASSERT_EQ(member_.Apply(server::apply::RequestField::kPut, put), "ok");
    }
  }
  snapshot::Entry Save() {
    const std::chrono::system_clock::time_point now(std::chrono::hours(490'000));
    const auto saved = snapshot::Save(*member_.client(), store_, {.cpus = 2}, now, Ignore).value();
    object_ = saved.location + "/" + std::string(snapshot::kSnapshotName);
    return snapshot::Find(store_, saved.location).value();
  }
  // A database without any checksum, as copied from a data directory.
  snapshot::Entry StorePlain(const std::string& snapshot) {
    object_ = "plain.db";
    bucket_.objects[object_] = snapshot.substr(0, snapshot.size() / 512 * 512);
    return snapshot::Find(store_, object_).value();
  }
  void ExpectSameAsImport(const snapshot::Entry& entry, int downloads = 1) {
    bucket_.reads.clear();
    const Status same = CompareFormats(store_, entry, options_);
    EXPECT_TRUE(same.ok()) << same.error().message;
    EXPECT_EQ(bucket_.reads[object_], 1 + downloads);  // one is for etcd's format
  }
  void ExpectRefused(const snapshot::Entry& entry, const std::string& why) {
    const auto restored = restore::Restore(store_, entry, disk_, options_, false, Ignore);
    ASSERT_FALSE(restored.ok());
    EXPECT_TRUE(failure::IsDamage(restored.error())) << restored.error().message;
    EXPECT_THAT(restored.error().message, testing::HasSubstr(why));
    EXPECT_THAT(disk_.List(data_.path()).value(), testing::IsEmpty());
  }

  sim::Prng random_{3};
  InProcessMember member_;
  Bucket bucket_;
  MemoryStore store_{bucket_};
  std::string object_;
  test::ScratchDirectory data_;
  io::RealDisk disk_;
  offline::RestoreOptions options_;
};

TEST_F(DirectRestoreTest, RestoresAnEmptyDatabase) {
  ExpectSameAsImport(Save());
}

TEST_F(DirectRestoreTest, WritesWhatAnImportWould) {
  Fill();
  options_.bump_revision = 1000;
  options_.mark_compacted = true;
  options_.dropped_accounts.roles = {"r1"};
  options_.initial_cluster += ",b=http://localhost:2381,c=http://localhost:2382";
  ExpectSameAsImport(Save());
}

TEST_F(DirectRestoreTest, TheHistoryAfterItsFirstLeafNeverReachesTheDownloadedFile) {
  Fill();
  const std::string snapshot = member_.Snapshot();
  const std::string path = io::JoinPath(data_.path(), offline::kFetchedSnapshotName);
  const auto download = [&](const offline::SnapshotSink& sink) -> Status {
    // These pieces end anywhere in a page, also in its header.
    for (std::size_t at = 0; at < snapshot.size(); at += 4099) TRY(sink(snapshot.substr(at, 4099)));
    return {};
  };
  const auto received = offline::ReceiveSnapshot(disk_, path, options_, download).value();
  ASSERT_NE(received.store, nullptr);
  EXPECT_EQ(received.store->last_revision(), member_.revision());
  EXPECT_EQ(received.completeness->last_revision, member_.revision());
  std::string file = io::ReadFile(disk_, path).value();
  // That leaf follows the meta pages, and is written before it is known to be history.
  const std::size_t leaf = 2 * server::bolt::kPageBytes;
  const std::size_t overflow = server::bolt::ReadLittleEndian<std::uint32_t>(file, leaf + 12);
  file.erase(leaf, (overflow + 1) * server::bolt::kPageBytes);
  std::erase(file, '\0');
  EXPECT_LT(file.size(), snapshot.size() / 50);
  EXPECT_FALSE(io::Exists(disk_, data_.path() + "/member").value());
}

TEST_F(DirectRestoreTest, RolesThatAreNamedLikeRevisionsStayRoles) {
  for (int i = 0; i < 50; ++i) {
    etcdserverpb::AuthRoleAddRequest role;
    role.set_name(std::string(server::mvcc::RowName({Revision{1}, i}, false).text()));
    ASSERT_EQ(member_.Apply(server::apply::RequestField::kAuthRoleAdd, role), "ok");
  }
  ExpectSameAsImport(StorePlain(member_.Snapshot()), /*downloads=*/2);
}

TEST_F(DirectRestoreTest, AFileThatEtcdHasChangedIsReadThroughItsTree) {
  Fill();
  std::string snapshot = member_.Snapshot();
  std::string meta = snapshot.substr(server::bolt::kPageHeaderBytes, 48);
  server::bolt::AppendLittleEndian<std::uint64_t>(meta, 2);  // the transaction
  server::bolt::AppendLittleEndian(meta, server::bolt::MetaChecksum(meta));
  snapshot.replace(server::bolt::kPageHeaderBytes, meta.size(), meta);
  ExpectSameAsImport(StorePlain(snapshot));
}

TEST_F(DirectRestoreTest, EveryChecksumAndCountStillRefusesTheBackup) {
  Fill();
  const snapshot::Entry good = Save();
  snapshot::Entry entry = good;
  entry.manifest.sha256 = good.manifest.database_sha256;
  ExpectRefused(entry, "its SHA-256 is");
  entry = good;
  entry.manifest.database_sha256 = good.manifest.sha256;
  ExpectRefused(entry, "the SHA-256 of its database is");
  entry = good;
  ++*entry.manifest.key_count;
  ExpectRefused(entry, "where the member's key index had");
  std::string& stored = bucket_.objects[object_];
  ++stored[stored.size() / 2];
  ExpectRefused(good, "zstd stream");
}

TEST_F(DirectRestoreTest, ALostLeafIsFoundWithoutAnyChecksum) {
  Fill();
  std::string snapshot = member_.Snapshot();
  const std::size_t page = snapshot.find("large200") / server::bolt::kPageBytes;
  snapshot.replace(page * server::bolt::kPageBytes, server::bolt::kPageBytes,
                   server::bolt::kPageBytes, '\0');
  ExpectRefused(StorePlain(snapshot), "page " + std::to_string(page));
}

TEST_F(DirectRestoreTest, ARecordThatNoMemberCouldReadIsRefused) {
  Fill();
  std::string snapshot = member_.Snapshot();
  snapshot.replace(snapshot.find("large200") - 2, 12, 12, '\xff');
  ExpectRefused(StorePlain(snapshot), "revision store: row");
}

}  // namespace
}  // namespace quorate::backup
