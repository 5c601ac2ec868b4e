#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "foundation/base/crc32c.h"
#include "foundation/base/digest.h"
#include "foundation/base/fields.h"
#include "server/bolt/reader.h"
#include "server/membership/v2_store.h"
#include "server/mvcc/restore.h"
#include "server/snapshot/buckets.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/content_hash.h"
#include "server/snapshot/export.h"
#include "server/snapshot/import.h"
#include "server/snapshot/member_rows.h"
#include "server/snapshot/snap_file.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/disk.h"

namespace quorate::server::snapshot {
namespace {

using storage::Family;
using Rows = std::map<std::string, std::map<std::string, std::string>>;

std::string RevisionRow(std::uint64_t main, bool tombstone = false) {
  std::string row;
  AppendBigEndian64(row, main);
  row += '_';
  AppendBigEndian64(row, 0);
  if (tombstone) row += 't';
  return row;
}

std::string Number(std::uint64_t number) {
  std::string bytes;
  AppendBigEndian64(bytes, number);
  return bytes;
}

Rows EtcdRows() {
  return {
      {"alarm", {{"\x08\x05\x10\x01", ""}}},
      {"auth", {{"authEnabled", std::string(1, '\0')}, {"authRevision", Number(3)}}},
      {"authRoles", {{"root", "role"}}},
      {"authUsers", {{"root", "user"}}},
      {"cluster", {{"clusterVersion", "3.6.0"}}},
      {"key", {{RevisionRow(2), "two"}, {RevisionRow(3, true), "three"}}},
      {"lease", {{Number(77), "lease"}}},
      {"members",
       {{"5", R"({"id":5,"peerURLs":["http://a:1"],"name":"a"})"},
        {"6", R"({"id":6,"peerURLs":["http://b:1"],"isLearner":true})"}}},
      {"members_removed", {{"7", "removed"}}},
      {"meta",
       {{"confState", R"({"voters":[5],"learners":[6],"auto_leave":false})"},
        {"consistent_index", Number(40)},
        {"storageVersion", "3.6.0"},
        {"term", Number(4)}}},
  };
}

class SnapshotTest : public testing::Test {
 protected:
  SnapshotTest() { EXPECT_TRUE(disk_.MakeDirectories("member/snap").ok()); }

  void WriteDatabase(const Rows& rows, const std::string& path = kDatabase) {
    const auto layout = bolt::WriteFile(disk_, path, [&](bolt::Writer& writer) -> Status {
      for (const auto& [bucket, entries] : rows) {
        TRY(writer.BeginBucket(bucket));
        for (const auto& [key, value] : entries) TRY(writer.Put(key, value));
      }
      return {};
    });
    ASSERT_TRUE(layout.ok());
  }
  Rows ReadDatabase(const std::string& path) {
    Rows rows;
    auto reader = bolt::Reader::Open(disk_, path);
    EXPECT_TRUE(reader.ok()) << reader.error().message;
    if (!reader.ok()) return rows;
    for (const bolt::Bucket& bucket : (*reader)->buckets()) {
      auto& entries = rows[bucket.name];
      bolt::Cursor cursor(**reader, bucket);
      while (*cursor.Next()) entries.emplace(cursor.key(), cursor.value());
    }
    return rows;
  }
  Result<Imported> TakeOver(std::uint64_t newest_mark = 0) {
    const EtcdDatabase found = TRY(FindEtcdDatabase(disk_, "member/snap", LogIndex{newest_mark}));
    Imported imported = TRY(ImportDatabase(disk_, found.path, store_, std::nullopt));
    TRY(RetireEtcdDatabase(disk_, "member/snap", imported));
    return imported;
  }
  membership::Roster StoredRoster() {
    membership::Cluster cluster(ClusterId{}, 1);
    EXPECT_TRUE(cluster.Load(store_).ok());
    return *cluster.roster();
  }

  static constexpr const char* kDatabase = "member/snap/db";

  sim::Disk disk_{1};
  std::shared_ptr<storage::MemoryStorage> memory_ = std::make_shared<storage::MemoryStorage>();
  storage::MemoryBackend store_{memory_};
};

std::string KeyValue(const std::string& key, std::int64_t version) {
  std::string record;
  fields::AppendText(record, 1, key);
  fields::AppendUnlessZero(record, 2, version == 0 ? 0 : 2);
  fields::AppendUnlessZero(record, 4, version);
  return record;
}

// Each key with its revisions.
std::vector<std::string> Describe(const mvcc::KeyIndex& index) {
  std::vector<std::string> keys;
  index.VisitRows("", [&](const mvcc::IndexRow& row) {
    std::string& text = keys.emplace_back(row.key);
    for (const mvcc::Stamp stamp : row.history) text += " " + std::to_string(stamp.main().value);
    text += " " + std::to_string(row.latest.main().value) + " v" + std::to_string(row.version);
    return true;
  });
  return keys;
}

TEST_F(SnapshotTest, AnImportedStoreOpensWithoutReadingItsHistory) {
  Rows rows = EtcdRows();
  rows["key"].clear();
  for (std::uint64_t i = 0; i < 30'000; ++i) {  // enough for several chunks
    const bool deleted = i >= 20'000 && i % 3 == 0;
    const std::string key = ToHex(Sha256::Of(Number(i % 20'000)));
    rows["key"][RevisionRow(i + 2, deleted)] = KeyValue(key, deleted ? 0 : i < 20'000 ? 1 : 2);
  }
  WriteDatabase(rows);
  ASSERT_TRUE(TakeOver().ok());
  const mvcc::Restored loaded = mvcc::Restore(store_).value();
  ASSERT_TRUE(loaded.checkpoint.has_value()) << loaded.refused;
  EXPECT_GT(loaded.checkpoint->chunks, 4U);
  EXPECT_EQ(loaded.rows, 0U);

  storage::Batch batch;
  batch.Delete(Family::kIndex, "head");
  ASSERT_TRUE(store_.Commit(batch, store_.position()).ok());
  const mvcc::Restored read = mvcc::Restore(store_).value();
  EXPECT_EQ(read.rows, 30'000U);
  EXPECT_EQ(loaded.revision, read.revision);
  EXPECT_EQ(loaded.index->history_bytes(), read.index->history_bytes());
  EXPECT_TRUE(Describe(*loaded.index) == Describe(*read.index));
}

TEST_F(SnapshotTest, AnImportDoesNotHideADamagedRecordBehindACheckpoint) {
  Rows rows = EtcdRows();
  rows["key"] = {{RevisionRow(2), "\x0a\x7f"}, {RevisionRow(3), KeyValue("a", 1)}};
  WriteDatabase(rows);
  ASSERT_TRUE(TakeOver().ok());
  EXPECT_EQ(mvcc::Restore(store_).error().code, Code::kDataLoss);
}

TEST_F(SnapshotTest, EveryBucketComesInAndGoesOutUnchanged) {
  WriteDatabase(EtcdRows());
  const auto imported = ImportDatabase(disk_, kDatabase, store_, std::nullopt);
  ASSERT_TRUE(imported.ok()) << imported.error().message;
  EXPECT_EQ(imported->position, (storage::LogPosition{LogIndex{40}, Term{4}}));
  EXPECT_EQ(store_.position(), imported->position);
  EXPECT_EQ(store_.FlushedIndex(), LogIndex{40});
  EXPECT_EQ(imported->conf_state.voters, std::vector{MemberId{5}});
  EXPECT_EQ(imported->conf_state.learners, std::vector{MemberId{6}});
  EXPECT_TRUE(imported->ignored.empty());

  ASSERT_TRUE(WriteFile(*store_.NewView(), disk_, "out", false).ok());
  EXPECT_EQ(ReadDatabase("out"), EtcdRows());
}

TEST_F(SnapshotTest, TheStreamIsAsLongAsWasMeasured) {
  WriteDatabase(EtcdRows());
  ASSERT_TRUE(ImportDatabase(disk_, kDatabase, store_, std::nullopt).ok());
  const auto view = store_.NewView();
  const bolt::Layout layout = *Measure(*view);
  std::string stream;
  ASSERT_TRUE(Write(*view, layout, [&](quorate::Bytes bytes) -> Status {
                stream += AsText(bytes);
                return {};
              }).ok());
  EXPECT_EQ(stream.size(), layout.bytes());

  EXPECT_EQ(*WriteFile(*view, disk_, "saved", true), Sha256::Of(stream));
  EXPECT_EQ(*io::ReadFile(disk_, "saved"), stream + Sha256::Of(stream));
}

TEST_F(SnapshotTest, TheContentHashIsThatOfEtcdOverTheFile) {
  WriteDatabase(EtcdRows());
  ASSERT_TRUE(ImportDatabase(disk_, kDatabase, store_, std::nullopt).ok());
  std::uint32_t expected = 0;
  const auto add = [&](std::string_view text) { expected = Crc32c(expected, AsBytes(text)); };
  for (const auto& [bucket, entries] : EtcdRows()) {
    add(bucket);
    for (const auto& [key, value] : entries) {
      if (key == "consistent_index" || key == "term" || key == "storageVersion") continue;
      add(key);
      add(value);
    }
  }
  for (const std::size_t rows_max : {std::size_t{1}, std::size_t{2}, std::size_t{1000}}) {
    ContentHash hash(store_.NewView());
    std::size_t steps = 1;
    while (!*hash.Step(rows_max)) ++steps;
    EXPECT_EQ(hash.hash(), expected);
    EXPECT_EQ(steps > 1, rows_max < 1000);
  }
}

TEST_F(SnapshotTest, AnEmptyStoreIsAFileWithEveryBucket) {
  ASSERT_TRUE(WriteFile(*store_.NewView(), disk_, "out", false).ok());
  const Rows rows = ReadDatabase("out");
  EXPECT_EQ(rows.size(), kBuckets.size());
  EXPECT_EQ(rows.at("meta").at("storageVersion"), "3.6.0");
}

TEST_F(SnapshotTest, ImportReplacesWhatWasThere) {
  storage::Batch batch;
  batch.Put(Family::kRev, RevisionRow(9), "old");
  batch.Put(Family::kAuth, "u/old", "user");
  ASSERT_TRUE(store_.Commit(batch, {LogIndex{7}, Term{1}}).ok());
  WriteDatabase(EtcdRows());
  ASSERT_TRUE(ImportDatabase(disk_, kDatabase, store_, std::nullopt).ok());
  ASSERT_TRUE(WriteFile(*store_.NewView(), disk_, "out", false).ok());
  EXPECT_EQ(ReadDatabase("out"), EtcdRows());
}

TEST_F(SnapshotTest, MembersAreDerivedWhenTheFileDoesNotName) {
  Rows rows = EtcdRows();
  rows["meta"].erase("confState");
  WriteDatabase(rows);
  EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, std::nullopt)->conf_state,
            (raft::ConfState{{MemberId{5}}, {MemberId{6}}, {}, {}, false}));
  std::string text;
  EXPECT_TRUE(*store_.Get(Family::kMeta, storage::kConfState, &text));
  EXPECT_EQ(text, R"({"voters":[5],"learners":[6],"auto_leave":false})");
}

// etcdutl's restore replaces the members bucket and leaves the old cluster's confState.
TEST_F(SnapshotTest, AConfStateOfOtherMembersIsNotBelieved) {
  Rows rows = EtcdRows();
  rows["meta"]["confState"] = R"({"voters":[99],"auto_leave":false})";
  WriteDatabase(rows);
  EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, std::nullopt)->conf_state,
            (raft::ConfState{{MemberId{5}}, {MemberId{6}}, {}, {}, false}));
}

TEST_F(SnapshotTest, TheRowsAreCorrectedFromRaftsConfState) {
  WriteDatabase(EtcdRows());
  const raft::ConfState state{{MemberId{6}}, {MemberId{7}}, {}, {}, false};
  EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, state)->conf_state, state);
  EXPECT_EQ(membership::ToJson(StoredRoster().List()),
            R"([{"id":6,"peerURLs":["http://b:1"]},)"
            R"({"id":7,"peerURLs":["http://7.invalid:2380"],"isLearner":true}])");
  EXPECT_TRUE(StoredRoster().removed.empty());
}

TEST_F(SnapshotTest, ADatabaseAheadOfItsMessageKeepsItsNewerMembers) {
  WriteDatabase(EtcdRows());
  const raft::ConfState older{{MemberId{5}}, {}, {}, {}, false};
  EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, older, LogIndex{39})->conf_state.learners,
            std::vector{MemberId{6}});
  EXPECT_EQ(StoredRoster().members.size(), 2U);
}

TEST_F(SnapshotTest, TheStorageVersionFollowsAHigherClusterVersion) {
  Rows rows = EtcdRows();
  rows["cluster"]["clusterVersion"] = "3.7.0";
  WriteDatabase(rows);
  ASSERT_TRUE(ImportDatabase(disk_, kDatabase, store_, std::nullopt).ok());
  ASSERT_TRUE(WriteFile(*store_.NewView(), disk_, "out", false).ok());
  EXPECT_EQ(ReadDatabase("out")["meta"]["storageVersion"], "3.7.0");
}

TEST_F(SnapshotTest, UnknownBucketsAreNamed) {
  Rows rows = EtcdRows();
  rows["future"]["a"] = "b";
  WriteDatabase(rows);
  EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, std::nullopt)->ignored,
            std::vector<std::string>{"future"});
}

TEST_F(SnapshotTest, AFileThatIsNotEtcdsIsRefusedAndTheStoreUntouched) {
  storage::Batch batch;
  batch.Put(Family::kRev, RevisionRow(9), "old");
  ASSERT_TRUE(store_.Commit(batch, {LogIndex{7}, Term{1}}).ok());
  std::vector<Rows> bad(5, EtcdRows());
  bad[0].erase("key");
  bad[1]["key"]["short"] = "x";
  bad[2]["meta"]["consistent_index"] = "4";
  bad[3]["members"]["5"] = "no json";
  bad[4]["key"][RevisionRow(std::uint64_t{1} << 63U)] = "below zero";
  for (const Rows& rows : bad) {
    WriteDatabase(rows);
    EXPECT_EQ(ImportDatabase(disk_, kDatabase, store_, std::nullopt).error().code, Code::kDataLoss);
    EXPECT_EQ(store_.position().index, LogIndex{7});
  }
}

// A database that ends at 40 but was sent as of 41 would be a state without entry 41, for ever.
TEST_F(SnapshotTest, ADatabaseThatEndsBeforeItsSnapshotIsRefused) {
  WriteDatabase(EtcdRows());
  const auto imported = ImportDatabase(disk_, kDatabase, store_, std::nullopt, LogIndex{41});
  ASSERT_FALSE(imported.ok());
  EXPECT_EQ(imported.error().code, Code::kDataLoss);
  EXPECT_EQ(store_.position().index, LogIndex{0});
  EXPECT_TRUE(ImportDatabase(disk_, kDatabase, store_, std::nullopt, LogIndex{40}).ok());
}

TEST_F(SnapshotTest, ADirectoryIsTakenOverOnce) {
  EXPECT_EQ(TakeOver().error().code, Code::kNotFound);
  WriteDatabase(EtcdRows());
  EXPECT_EQ(TakeOver()->position.index, LogIndex{40});
  EXPECT_FALSE(*io::Exists(disk_, kDatabase));
  EXPECT_TRUE(*io::Exists(disk_, "member/snap/db.imported"));
  EXPECT_EQ(TakeOver().error().code, Code::kNotFound);
}

TEST_F(SnapshotTest, TheDatabaseOfARestoreIsNotKeptBesideTheStore) {
  Rows rows = EtcdRows();
  rows["meta"]["term"] = Number(1);
  std::erase_if(rows, [](const auto& bucket) {
    return std::ranges::count(kBuckets, bucket.first, &BucketRows::bucket) == 0;
  });
  WriteDatabase(rows);
  EXPECT_EQ(TakeOver()->position.index, LogIndex{40});
  EXPECT_FALSE(*io::Exists(disk_, kDatabase));
  EXPECT_FALSE(*io::Exists(disk_, "member/snap/db.imported"));
}

TEST_F(SnapshotTest, AnInterruptedTakeOverIsBegunAgain) {
  WriteDatabase(EtcdRows());
  disk_.Inject({sim::Operation::kRename, kDatabase});
  int interruptions = 0;
  // Each read fails once, one after the other; then the rename does.
  for (int skip = 0; store_.position().index == LogIndex{}; ++skip) {
    disk_.Inject({sim::Operation::kRead, kDatabase, Code::kDataLoss, skip});
    EXPECT_FALSE(TakeOver().ok());
    ++interruptions;
  }
  EXPECT_GT(interruptions, 5);
  disk_.ClearFaults();
  storage::MemoryBackend restarted(memory_);
  EXPECT_EQ(restarted.position().index, LogIndex{40});
  EXPECT_TRUE(TakeOver().ok());
  EXPECT_FALSE(*io::Exists(disk_, kDatabase));
}

// etcd was stopped after it had received a snapshot and marked it in its log, before it installed
// it.
TEST_F(SnapshotTest, AReceivedDatabaseOfTheNewestMarkIsTakenInstead) {
  WriteDatabase(EtcdRows());
  Rows newer = EtcdRows();
  newer["meta"]["consistent_index"] = Number(90);
  WriteDatabase(newer, "member/snap/" + ReceivedFileName(LogIndex{90}));
  EXPECT_EQ(TakeOver(90)->position.index, LogIndex{90});
}

TEST_F(SnapshotTest, TheMessageOfEtcd35HasTheNamesAndUrlsThatItsRowsLack) {
  WriteDatabase(EtcdRows());
  membership::Roster roster;
  roster.version = {3, 5, 0};
  roster.members[MemberId{6}] = {MemberId{6}, {"http://moved:1"}, false, "b", {"http://moved:2"}};
  const raft::ConfState state{{MemberId{6}}, {}, {}, {}, false};
  const raft::Snapshot sent{raft::Payload(membership::ToV2Store(roster)),
                            {state, LogIndex{40}, Term{4}}};
  ASSERT_TRUE(SaveReceivedMembers(disk_, "member/snap", sent).ok());
  const auto members = LoadReceivedMembers(disk_, "member/snap", LogIndex{40});
  ASSERT_TRUE(ImportDatabase(disk_, kDatabase, store_, state, LogIndex{40}, *members).ok());
  EXPECT_EQ(StoredRoster().List(), roster.List());
}

TEST_F(SnapshotTest, AMessageWithV2KeysOrUsersIsRefused) {
  const auto accepts = [this](const std::string& top) {
    const raft::Snapshot sent{raft::Payload(R"({"Root":{"Children":)" + top + "}}"), {}};
    return SaveReceivedMembers(disk_, "member/snap", sent).ok();
  };
  EXPECT_TRUE(accepts(R"({"1":{"Children":{}},"2":{"Children":{"users":{"Children":{}}}}})"));
  EXPECT_FALSE(accepts(R"({"1":{"Children":{"key":{"Value":"v"}}}})"));
  EXPECT_FALSE(accepts(R"({"2":{"Children":{"users":{"Children":{"ann":{}}}}}})"));
}

TEST(SnapFileTest, NamesAndBytesAreEtcds) {
  EXPECT_EQ(SnapFileName(Term{2}, LogIndex{1000}), "0000000000000002-00000000000003e8.snap");
  EXPECT_EQ(ReceivedFileName(LogIndex{1000}), "00000000000003e8.snap.db");
  EXPECT_EQ(ParseReceivedFileName("00000000000003e8.snap.db"), LogIndex{1000});
  EXPECT_EQ(ParseReceivedFileName("db"), std::nullopt);
  const raft::Snapshot snapshot{raft::Payload("{}"),
                                {{{MemberId{1}}, {}, {}, {}, false}, LogIndex{3}, Term{2}}};
  std::string bytes = EncodeSnapFile(snapshot);
  EXPECT_EQ(*DecodeSnapFile(bytes), snapshot);
  bytes.back() = static_cast<char>(bytes.back() ^ 1);
  EXPECT_EQ(DecodeSnapFile(bytes).error(), (Error{Code::kDataLoss, "snap: crc mismatch"}));
  EXPECT_FALSE(DecodeSnapFile("").ok());
}

TEST(ConfStateTest, IsEtcdsJson) {
  EXPECT_EQ(ToJson({{MemberId{10276657743932975437U}}, {}, {}, {}, false}),
            R"({"voters":[10276657743932975437],"auto_leave":false})");
  const raft::ConfState all{
      {MemberId{1}, MemberId{2}}, {MemberId{3}}, {MemberId{4}}, {MemberId{5}}, true};
  EXPECT_EQ(*ParseConfState(ToJson(all)), all);
  EXPECT_FALSE(ParseConfState("[]").ok());
  EXPECT_FALSE(ParseConfState(R"({"voters":["x"]})").ok());
}

TEST_F(SnapshotTest, VerificationRefusesWhatAnImportWouldRefuse) {
  const auto verify = [this](std::uint64_t index) {
    const Status verified = VerifyDatabase(disk_, kDatabase, LogIndex{index});
    return verified.ok() ? std::nullopt : std::optional(verified.error().code);
  };
  WriteDatabase(EtcdRows());
  EXPECT_EQ(verify(40), std::nullopt);
  EXPECT_EQ(verify(41), Code::kDataLoss) << "it ends before the index that it was sent for";
  const std::string whole = *io::ReadFile(disk_, kDatabase);
  for (const std::size_t size : {std::size_t{0}, whole.size() / 2}) {
    ASSERT_TRUE(io::WriteFile(disk_, kDatabase, AsBytes(whole.substr(0, size))).ok());
    EXPECT_EQ(verify(40), Code::kDataLoss) << size << " bytes";
  }
  Rows rows = EtcdRows();
  rows["key"]["no revision"] = "v";
  WriteDatabase(rows);
  EXPECT_EQ(verify(40), Code::kDataLoss);
}

}  // namespace
}  // namespace quorate::server::snapshot
