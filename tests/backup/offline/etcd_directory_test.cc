#include "backup/offline/etcd_directory.h"

#include <gmock/gmock.h>

#include <map>

#include "foundation/base/fields.h"
#include "server/bolt/reader.h"
#include "server/bolt/writer.h"
#include "server/wal/writer.h"
#include "tests/sim/disk.h"

namespace quorate::backup::offline {
namespace {

using RowsByKey = std::map<std::string, std::string>;

constexpr const char* kDatabase = "data/member/snap/db";
const RowsByKey kHistory = {{"r1", "a"}, {"r2", "b"}};

std::string Number(char number) {
  return std::string(7, '\0') + number;
}

class EtcdDirectoryTest : public testing::Test {
 protected:
  // A directory of etcd whose log has an entry with this request.
  void Make(const RowsByKey& meta, const std::string& request = "") {
    ASSERT_TRUE(disk_.MakeDirectories("data/member/snap").ok());
    const auto written =
        server::bolt::WriteFile(disk_, kDatabase, [&](server::bolt::Writer& out) -> Status {
          TRY(out.BeginBucket("key"));
          for (const auto& [key, value] : kHistory) TRY(out.Put(key, value));
          TRY(out.BeginBucket("meta"));
          for (const auto& [key, value] : meta) TRY(out.Put(key, value));
          return {};
        });
    ASSERT_TRUE(written.ok());
    const auto log =
        server::wal::Writer::Create(disk_, "data/member/wal", {MemberId{1}, ClusterId{2}}).value();
    const std::vector<server::raft::Entry> entries = {
        {server::raft::EntryType::kNormal, Term{1}, LogIndex{1}, server::raft::Payload(request)}};
    const server::raft::HardState state{Term{1}, MemberId{1}, LogIndex{1}};
    log->Append(entries, &state);
    ASSERT_TRUE(log->Sync().ok());
  }

  RowsByKey Read(const char* bucket) {
    const auto reader = server::bolt::Reader::Open(disk_, kDatabase).value();
    RowsByKey rows;
    server::bolt::Cursor cursor(*reader, *reader->Find(bucket));
    while (cursor.Next().value()) rows.emplace(cursor.key(), cursor.value());
    return rows;
  }

  // "before -> storageVersion", or the error.
  std::string Migrate(server::membership::Version target, bool force = false) {
    const auto done = MigrateDirectory(disk_, {"data", target, force}, kNoWait);
    if (!done.ok()) return done.error().message;
    EXPECT_EQ(Read("key"), kHistory);
    return done->before.ToString() + " -> " + Read("meta")["storageVersion"];
  }

  const KeepWaiting kNoWait = [] { return false; };
  sim::Disk disk_{1};
};

TEST_F(EtcdDirectoryTest, DefragmentingKeepsEveryRow) {
  const RowsByKey meta = {{"storageVersion", "3.6.0"}, {"term", Number(1)}};
  Make(meta);
  const auto done = DefragmentDirectory(disk_, "data", kNoWait);
  ASSERT_TRUE(done.ok()) << done.error().message;
  EXPECT_EQ(done->bytes, done->bytes_before) << "there was nothing to gain";
  EXPECT_EQ(Read("key"), kHistory);
  EXPECT_EQ(Read("meta"), meta);
  EXPECT_EQ(disk_.List("data/member/snap").value(), std::vector<std::string>{"db"});
}

TEST_F(EtcdDirectoryTest, MigratingSetsOrRemovesTheVersion) {
  Make({{"storageVersion", "3.6.0"}, {"term", Number(1)}});
  EXPECT_EQ(Migrate({3, 6, 0}), "3.6.0 -> 3.6.0");
  EXPECT_EQ(Migrate({3, 5, 0}), "3.6.0 -> ");
  EXPECT_EQ(Migrate({3, 5, 0}), "3.5.0 -> ");
  EXPECT_EQ(Migrate({3, 7, 0}), "3.5.0 -> 3.7.0");
  EXPECT_EQ(Migrate({3, 8, 0}), "cannot create migration plan: version \"3.8.0\" is not supported");
  EXPECT_EQ(Migrate({4, 0, 0}),
            "cannot create migration plan: changing major storage version is not supported");
}

TEST_F(EtcdDirectoryTest, ADatabaseWithoutATermHasNoVersion) {
  Make({{"consistent_index", Number(1)}});
  EXPECT_EQ(Migrate({3, 6, 0}), "missing term information");
}

TEST_F(EtcdDirectoryTest, ALogThatOnlyANewerEtcdReadsPreventsADowngradeUnlessForced) {
  std::string test;
  fields::AppendText(test, 1, "3.6.0");
  std::string request;
  fields::AppendText(request, 9900, test);
  Make({{"storageVersion", "3.6.0"}, {"term", Number(1)}}, request);
  EXPECT_EQ(Migrate({3, 5, 0}),
            "cannot downgrade storage, WAL contains newer entries, as the target version (3.5.0) "
            "is lower than the version (3.6.0) detected from WAL logs");
  EXPECT_EQ(Migrate({3, 5, 0}, true), "3.6.0 -> ");
}

TEST_F(EtcdDirectoryTest, ADirectoryInUseIsNotModified) {
  Make({{"term", Number(1)}});
  const auto member = disk_.Open(kDatabase, io::OpenMode::kReadWrite).value();
  ASSERT_TRUE(member->TryLock().value());
  int tries = 3;
  const auto done = DefragmentDirectory(disk_, "data", [&] { return --tries > 0; });
  ASSERT_FALSE(done.ok());
  EXPECT_EQ(done.error().message,
            std::string(kDatabase) + " is in use by a running member: stop it first");
  EXPECT_EQ(tries, 0);
}

TEST_F(EtcdDirectoryTest, AQuorateDataDirectoryIsRefusedWithAdvice) {
  ASSERT_TRUE(disk_.MakeDirectories("data/member/store").ok());
  EXPECT_EQ(DefragmentDirectory(disk_, "data", kNoWait).error().message,
            "data has the database of a Quorate member, which reclaims disk space only while it "
            "runs: start it and call `etcdctl defrag`");
  EXPECT_THAT(Migrate({3, 5, 0}), testing::HasSubstr("`etcdutl snapshot restore`"));
  EXPECT_THAT(DefragmentDirectory(disk_, "nothing", kNoWait).error().message,
              testing::HasSubstr("nothing/member/snap/db"));
}

}  // namespace
}  // namespace quorate::backup::offline
