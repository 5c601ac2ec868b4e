// The archiver against a real server: a restore gives the state that was recorded at each revision.
#include <gmock/gmock.h>

#include <atomic>
#include <filesystem>
#include <random>
#include <thread>

#include "backup/archive/archiver.h"
#include "backup/archive/store_query.h"
#include "backup/objectstore/directory_store.h"
#include "backup/offline/hash_kv.h"
#include "backup/restore/archive_history.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/save.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::backup {
namespace {

using std::chrono::milliseconds;

// FlakyStore: a store that a test can break, also at one specific write.
class FlakyStore final : public objectstore::ObjectStore {
 public:
  explicit FlakyStore(objectstore::ObjectStore& store) : store_(store) {}

  std::string AddressOf(std::string_view key) const override { return store_.AddressOf(key); }
  Status Put(const std::string& key, std::string_view bytes) override {
    const int left = --writes_left;
    if (before_put) before_put();
    if (broken || left < 0) return Broken();
    if (left > 0 || last_write_is_applied) TRY(store_.Put(key, bytes));
    return left > 0 ? Status() : Broken();
  }
  Result<std::unique_ptr<objectstore::Upload>> BeginUpload(const std::string& key) override {
    return store_.BeginUpload(key);
  }
  Status Read(const std::string& key, std::uint64_t offset,
              const objectstore::Sink& sink) override {
    return store_.Read(key, offset, sink);
  }
  Result<objectstore::ObjectInfo> Head(const std::string& key) override { return store_.Head(key); }
  Result<std::vector<objectstore::ObjectInfo>> List(const std::string& prefix) override {
    return store_.List(prefix);
  }
  Status Delete(const std::string& key) override { return store_.Delete(key); }

  std::atomic<bool> broken = false;
  std::atomic<int> writes_left = 1 << 30;  // the last of them fails
  bool last_write_is_applied = false;      // the failing write is stored nevertheless
  std::function<void()> before_put;

 private:
  static Status Broken() { return Error{Code::kUnavailable, "connection reset"}; }

  objectstore::ObjectStore& store_;
};

// OffsetClock: the real clock, which a test can advance.
class OffsetClock final : public io::Clock {
 public:
  Instant Now() const override { return real_.Now() + offset; }
  std::chrono::system_clock::time_point WallNow() const override {
    return real_.WallNow() + offset;
  }

  std::chrono::minutes offset{0};

 private:
  io::RealClock real_;
};

// Recorded: the cluster at one revision.
struct Recorded {
  std::uint32_t hash = 0;
  std::int64_t compact_revision = -1;
};

class ArchiveTest : public testing::Test {
 protected:
  void SetUp() override {
    server_ = std::make_unique<test::EtcdServer>(test::Program("quorate-server"));
    ASSERT_TRUE(server_->AwaitHealthy()) << server_->Log();
    client_ = *etcdclient::MakeClient({.endpoints = {server_->endpoint()}});
  }

  std::int64_t Put(const std::string& key, const std::string& value, std::int64_t lease = 0) {
    etcdserverpb::PutRequest request;
    request.set_key(key);
    request.set_value(value);
    request.set_lease(lease);
    const auto answer = client_->Put(request);
    EXPECT_TRUE(answer.ok()) << answer.error().message;
    return answer.ok() ? answer->header().revision() : 0;
  }
  void SaveBackup(std::chrono::minutes later = {}) {
    const auto saved =
        snapshot::Save(*client_, store_, {.cluster_name = "db", .cluster_uid = "u"},
                       clock_.WallNow() + later, [](std::uint64_t, std::uint64_t) {});
    ASSERT_TRUE(saved.ok()) << saved.error().message;
  }
  Recorded Record(std::int64_t revision) {
    const auto hash = client_->HashKv(server_->endpoint(), Revision{revision});
    EXPECT_TRUE(hash.ok()) << hash.error().message;
    return hash.ok() ? Recorded{hash->hash(), hash->compact_revision()} : Recorded{};
  }

  // Archives until `enough` returns true, or until the store has failed permanently.
  archive::ArchiveProgress ArchiveUntil(
      const std::function<bool(const archive::ArchiveProgress&)>& enough,
      std::size_t segment_bytes = 1500) {
    archive::ArchiveProgress last;
    bool done = false;
    const auto deadline = clock_.Now() + std::chrono::seconds(10);
    const archive::ArchiverHooks hooks{
        [&](milliseconds wait) {
          if (done || flaky_.writes_left <= 0) return true;
          std::this_thread::sleep_for(std::min(wait, milliseconds(20)));
          return clock_.Now() > deadline;
        },
        [&](const archive::ArchiveProgress& progress) {
          last = progress;
          done = done || enough(progress);
        },
        [&](const std::string& note) { log_ += note + "\n"; }};
    archive::ArchiveOptions options;
    options.cluster_name = "db";
    options.cluster_uid = "u";
    options.interval = milliseconds(50);
    options.segment_bytes = segment_bytes;
    options.keep_for = keep_for_;
    const Status run = archive::Archiver(*client_, flaky_, archive_clock_, options, hooks).Run();
    EXPECT_TRUE(run.ok() || flaky_.writes_left <= 0) << run.error().message;
    EXPECT_TRUE(done || flaky_.writes_left <= 0) << "not archived in time: " << log_;
    return last;
  }
  archive::ArchiveProgress ArchiveUpTo(std::int64_t revision) {
    return ArchiveUntil(
        [=](const archive::ArchiveProgress& now) { return now.revision >= revision; });
  }

  // Returns the restored data directory.
  Result<std::string> RestoreTo(const archive::RestoreTarget& target) {
    auto plan = TRY(archive::PlanRestore(store_, "db/u", target));
    const snapshot::Entry entry = plan.backup;
    const auto later = TRY(restore::ArchivedHistory::Open(store_, std::move(plan), target, {}));
    offline::RestoreOptions options = options_;
    options.data_directory = scratch_.path() + "/data-" + std::to_string(++restores_);
    options.later = later.get();
    const auto restored = TRY(restore::Restore(store_, entry, disk_, options, false,
                                               [](std::uint64_t, std::uint64_t) {}));
    revision_ = restored.restored.revision;
    return options.data_directory;
  }
  std::string RestoreError(const archive::RestoreTarget& target) {
    const auto restored = RestoreTo(target);
    return restored.ok() ? "" : restored.error().message;
  }
  void ExpectSame(std::int64_t revision, const Recorded& recorded) {
    const auto data = RestoreTo({.revision = revision});
    ASSERT_TRUE(data.ok()) << data.error().message;
    EXPECT_EQ(revision_, revision);
    const auto hash = offline::HashKvOfFile(disk_, *data + "/member/snap/db", Revision{revision},
                                            recorded.compact_revision);
    ASSERT_TRUE(hash.ok()) << hash.error().message;
    EXPECT_EQ(hash->hash, recorded.hash) << "at revision " << revision;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  io::RealClock clock_;
  OffsetClock archive_clock_;
  std::chrono::hours keep_for_{0};
  objectstore::DirectoryStore store_{disk_, scratch_.path() + "/store"};
  FlakyStore flaky_{store_};
  std::unique_ptr<test::EtcdServer> server_;
  std::unique_ptr<etcdclient::Client> client_;
  std::string log_;
  offline::RestoreOptions options_;
  int restores_ = 0;
  std::int64_t revision_ = 0;  // of the last restore
};

// Writer: makes random changes of all kinds.
class Writer {
 public:
  explicit Writer(etcdclient::Client& client) : client_(client) {}

  // Returns the revision after one change.
  std::int64_t Change() {
    switch (Draw(10)) {
      case 0: {
        etcdserverpb::DeleteRangeRequest request;
        request.set_key(Key());
        request.set_range_end("k9");
        return client_.DeleteRange(request)->header().revision();
      }
      case 1:
      case 2: {
        etcdserverpb::TxnRequest request;
        for (int i = 0; i < 3; ++i) {
          auto& put = *request.add_success()->mutable_request_put();
          put.set_key("t" + std::to_string(i) + Key());
          put.set_value(std::string(static_cast<std::size_t>(Draw(200)), 'v'));
        }
        request.add_success()->mutable_request_delete_range()->set_key(Key());
        return client_.Txn(request)->header().revision();
      }
      case 3:
        lease_ = client_.LeaseGrant(std::chrono::seconds(100 + Draw(50)))->id();
        return Put(lease_);
      case 4:
        if (lease_ == 0) return Put(0);
        return client_.LeaseRevoke(LeaseId{std::exchange(lease_, 0)})->header().revision();
      default:
        return Put(lease_);
    }
  }
  int Draw(int end) { return std::uniform_int_distribution<int>(0, end - 1)(random_); }

 private:
  std::string Key() { return "k" + std::to_string(Draw(9)); }
  std::int64_t Put(std::int64_t lease) {
    etcdserverpb::PutRequest request;
    request.set_key(Key());
    request.set_value(std::to_string(Draw(1000)));
    request.set_lease(lease);
    return client_.Put(request)->header().revision();
  }

  etcdclient::Client& client_;
  std::mt19937 random_{7};  // NOLINT: a fixed seed replays
  std::int64_t lease_ = 0;
};

TEST_F(ArchiveTest, EveryRevisionRestoresToItsRecordedHash) {
  Writer writer(*client_);
  std::map<std::int64_t, Recorded> seen;
  const auto write = [&](int changes) {
    for (int i = 0; i < changes; ++i) {
      const std::int64_t revision = writer.Change();
      seen[revision] = Record(revision);
    }
  };
  write(20);
  SaveBackup();
  const std::int64_t first = seen.rbegin()->first;
  write(60);
  ASSERT_TRUE(client_->Compact(Revision{seen.rbegin()->first - 10}, true).ok());
  write(40);
  const std::int64_t last = seen.rbegin()->first;
  // The archiver starts late, at the compacted revision; the earlier history is lost.
  ArchiveUpTo(last);
  EXPECT_THAT(log_, testing::HasSubstr("were compacted before they were archived"));
  EXPECT_THAT(RestoreError({.revision = last}), testing::HasSubstr("the archive does not reach"));
  SaveBackup();
  write(60);
  ArchiveUpTo(seen.rbegin()->first);
  for (int i = 0; i < 8; ++i) {
    const auto chosen = std::next(seen.lower_bound(last), writer.Draw(40));
    ExpectSame(chosen->first, chosen->second);
  }
  ExpectSame(first, seen[first]);
}

TEST_F(ArchiveTest, ARestoredClusterHasTheKeysAndTheirLeases) {
  SaveBackup();
  const std::int64_t lease = client_->LeaseGrant(std::chrono::seconds(1234))->id();
  Put("leased", "1", lease);
  const std::int64_t revision = Put("other", "2");
  Put("other", "3");
  ArchiveUpTo(revision + 1);
  const auto data = RestoreTo({.revision = revision});
  ASSERT_TRUE(data.ok()) << data.error().message;
  const test::EtcdServer restored_server(test::Program("quorate-server"), {"--data-dir=" + *data});
  const auto client = *etcdclient::MakeClient({.endpoints = {restored_server.endpoint()}});
  ASSERT_TRUE(test::WaitFor([&] { return client->Get("other").ok(); })) << restored_server.Log();
  EXPECT_EQ(*client->Get("other"), "2");
  const auto found = client->LeaseTimeToLive(LeaseId{lease}, true);
  ASSERT_TRUE(found.ok()) << found.error().message;
  EXPECT_EQ(found->grantedttl(), 1234);
  ASSERT_EQ(found->keys_size(), 1);
  EXPECT_EQ(found->keys(0), "leased");
}

// ElectingClient: fails the first lease query because the cluster has no leader.
class ElectingClient final : public etcdclient::Client {
 public:
  explicit ElectingClient(std::unique_ptr<etcdclient::Client> client)
      : client_(std::move(client)) {}

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response,
               const etcdclient::CallOptions& options) override {
    const bool asks = std::string_view(method.path) == etcdclient::kLeaseTimeToLive.path;
    if (asks && asked++ == 0) return Error{Code::kUnavailable, "no leader"};
    return client_->Unary(method, request, response, options);
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    return client_->Open(method, options);
  }
  std::vector<std::string> endpoints() const override { return client_->endpoints(); }
  void SetEndpoints(std::vector<std::string> endpoints) override {
    client_->SetEndpoints(std::move(endpoints));
  }

  int asked = 0;

 private:
  std::unique_ptr<etcdclient::Client> client_;
};

// Regression: the key of such a lease expired a minute after the restore.
TEST_F(ArchiveTest, RetriesAnUnansweredLeaseQuery) {
  SaveBackup();
  const std::int64_t lease = client_->LeaseGrant(std::chrono::seconds(1234))->id();
  const std::int64_t last = Put("leased", "1", lease);
  client_ = std::make_unique<ElectingClient>(std::move(client_));
  ArchiveUpTo(last);
  const auto lines = archive::ListArchive(store_, "db/u");
  const auto segment = archive::ReadSegment(store_, lines->at(0).segments.back().key(), {});
  ASSERT_TRUE(segment.ok()) << segment.error().message;
  EXPECT_EQ(segment->leases().at(lease), 1234);
}

// Clusters are restored with a compaction up to their new revision. The changes of a whole day
// would make the database larger than its quota, although nobody can read them.
TEST_F(ArchiveTest, OutdatedChangesAreLeftOutWhenTheHistoryCountsAsCompacted) {
  Put("gone", "1");
  SaveBackup();
  for (int i = 0; i < 60; ++i) Put("k", std::to_string(i) + std::string(10000, 'x'));
  etcdserverpb::DeleteRangeRequest deletion;
  deletion.set_key("gone");
  const std::int64_t last = client_->DeleteRange(deletion)->header().revision();
  ArchiveUpTo(last);
  options_.bump_revision = 1000;
  options_.mark_compacted = true;
  const auto data = RestoreTo({.revision = last});
  ASSERT_TRUE(data.ok()) << data.error().message;
  EXPECT_LT(std::filesystem::file_size(*data + "/member/snap/db"), 100000U);
  const test::EtcdServer restored_server(test::Program("quorate-server"), {"--data-dir=" + *data});
  const auto client = *etcdclient::MakeClient({.endpoints = {restored_server.endpoint()}});
  ASSERT_TRUE(test::WaitFor([&] { return client->Get("k").ok(); })) << restored_server.Log();
  EXPECT_TRUE((*client->Get("k"))->starts_with("59x"));
  EXPECT_EQ(*client->Get("gone"), std::nullopt);
}

// Compaction removes a deletion completely, including the row with its revision.
TEST_F(ArchiveTest, ABackupWhoseLastChangeWasCompactedCanBeRestored) {
  Put("kept", "1");
  Put("gone", "1");
  etcdserverpb::DeleteRangeRequest deletion;
  deletion.set_key("gone");
  const std::int64_t last = client_->DeleteRange(deletion)->header().revision();
  ASSERT_TRUE(client_->Compact(Revision{last}, true).ok());
  SaveBackup();
  EXPECT_EQ(RestoreError({.revision = last}), "");
}

// A backup that the archive no longer continues must not count as the first recoverable point.
TEST_F(ArchiveTest, TheProgressReflectsDeletedSegments) {
  const std::int64_t begin = Put("k", "begin");
  SaveBackup();
  std::int64_t last = 0;
  for (int i = 0; i < 10; ++i) last = Put("k", std::string(600, 'a'));
  ArchiveUpTo(last);
  SaveBackup(std::chrono::minutes(1));
  const std::int64_t after = Put("k", "end");
  archive_clock_.offset = std::chrono::hours(48);
  keep_for_ = std::chrono::hours(1);
  const archive::ArchiveProgress end = ArchiveUntil([&](const archive::ArchiveProgress& now) {
    return now.revision >= after && now.first_revision > begin + 1;
  });
  EXPECT_LE(end.first_revision, last + 1) << "the archive continues the second backup";
  EXPECT_EQ(RestoreError({.revision = begin}), "");
  EXPECT_THAT(RestoreError({.revision = begin + 5}),
              testing::HasSubstr("the archive does not reach"));
  EXPECT_EQ(RestoreError({.revision = after}), "");
}

// Members fragment a response that exceeds the request size limit, even within one revision.
TEST_F(ArchiveTest, ArchivesFragmentedWatchResponses) {
  Put("k", "begin");
  SaveBackup();
  std::int64_t last = 0;
  for (int i = 0; i < 12; ++i) {
    etcdserverpb::TxnRequest request;
    for (int key = 0; key < 5; ++key) {
      auto& put = *request.add_success()->mutable_request_put();
      put.set_key("k" + std::to_string(key));
      put.set_value(std::string(250000, static_cast<char>('a' + i)));
    }
    last = client_->Txn(request)->header().revision();
  }
  const archive::ArchiveProgress end = ArchiveUpTo(last);
  EXPECT_GE(end.segments, 12U) << "a segment barely exceeds the size limit";
  ExpectSame(last, Record(last));
  ExpectSame(last - 7, Record(last - 7));
}

// Whichever write is an archiver's last, the next archiver continues without a gap.
TEST_F(ArchiveTest, ACrashAtAnyWriteLeavesNoGap) {
  Put("k", "begin");
  SaveBackup();
  std::map<std::int64_t, Recorded> seen;
  for (int crash = 0; crash < 8; ++crash) {
    for (int i = 0; i < 4; ++i) {
      const std::int64_t revision = Put("k" + std::to_string(i), std::string(600, 'a'));
      seen[revision] = Record(revision);
    }
    flaky_.writes_left = 1 + crash / 2;
    flaky_.last_write_is_applied = crash % 2 == 1;
    ArchiveUpTo(seen.rbegin()->first);
    flaky_.writes_left = 1 << 30;
  }
  ArchiveUpTo(seen.rbegin()->first);
  const auto ranges = archive::FindRecoveryRanges(*archive::ReadContents(store_, "db"));
  ASSERT_EQ(ranges.size(), 1U);
  EXPECT_EQ(ranges[0].last, seen.rbegin()->first);
  for (const std::int64_t back : {0, 7, 20}) {
    const auto chosen = std::next(seen.rbegin(), back);
    ExpectSame(chosen->first, chosen->second);
  }
}

TEST_F(ArchiveTest, AStoreOutageOnlyDelaysTheArchive) {
  Put("k", "begin");
  SaveBackup();
  Put("k", "1");
  flaky_.broken = true;
  std::int64_t last = 0;
  const archive::ArchiveProgress end = ArchiveUntil([&](const archive::ArchiveProgress& now) {
    if (flaky_.broken && now.problem == "connection reset") {
      for (int i = 0; i < 30; ++i) last = Put("k", std::string(500, 'b'));
      flaky_.broken = false;
    }
    return last != 0 && now.revision >= last;
  });
  EXPECT_EQ(end.problem, "");
  EXPECT_GT(end.failures, 0U);
  ExpectSame(last, Record(last));
  ExpectSame(last - 9, Record(last - 9));
}

// A change that was queued while the store was saving a segment has no reliable arrival time.
TEST_F(ArchiveTest, ASlowStoreDoesNotCauseWrongTimestamps) {
  Put("k", "begin");
  SaveBackup();
  const std::int64_t first = Put("k", "1");
  std::int64_t last = 0;
  flaky_.before_put = [&] {
    if (last != 0) return;
    last = Put("k", "2");
    archive_clock_.offset = std::chrono::minutes(30);
  };
  ArchiveUntil(
      [&](const archive::ArchiveProgress& now) { return last != 0 && now.revision >= last; });
  const snapshot::ArchiveTime now = std::chrono::floor<milliseconds>(clock_.WallNow());
  EXPECT_THAT(RestoreError({.time = now + std::chrono::minutes(15)}),
              testing::HasSubstr("the archiver was not running from"));
  ExpectSame(first, Record(first));
  ExpectSame(last, Record(last));
}

TEST_F(ArchiveTest, ATimeBetweenTwoRevisionsGivesTheEarlierOne) {
  Put("k", "begin");
  SaveBackup();
  std::int64_t first = 0;
  snapshot::ArchiveTime between;
  snapshot::ArchiveTime end;
  ArchiveUntil([&](const archive::ArchiveProgress& now) {
    if (first == 0) {
      first = Put("k", "1");
    } else if (between == snapshot::ArchiveTime{} && now.revision >= first) {
      std::this_thread::sleep_for(milliseconds(30));
      between = std::chrono::floor<milliseconds>(clock_.WallNow());
      std::this_thread::sleep_for(milliseconds(30));
      Put("k", "2");
    } else if (now.revision > first && now.complete_until) {
      end = *now.complete_until;
      return true;
    }
    return false;
  });
  ASSERT_EQ(RestoreError({.time = between}), "");
  EXPECT_EQ(revision_, first);
  ASSERT_EQ(RestoreError({.time = end}), "");
  EXPECT_EQ(revision_, first + 1);
  EXPECT_THAT(RestoreError({.time = end + std::chrono::hours(1)}),
              testing::HasSubstr("the archive does not reach"));
}

// An idle cluster produces no segments. The reported progress must still be recorded in the store,
// because the archiver may be lost together with the cluster.
TEST_F(ArchiveTest, EveryReportedPointCanBeRestored) {
  Put("k", "begin");
  SaveBackup();
  const std::int64_t last = Put("k", "1");
  int reports = 0;
  ArchiveUntil([&](const archive::ArchiveProgress& now) {
    if (now.revision < last || !now.complete_until) return false;
    const auto plan = archive::ChooseRestorePlan(*archive::ReadContents(store_, "db/u"),
                                                 {.time = now.complete_until});
    EXPECT_TRUE(plan.ok()) << "report " << reports << ": " << plan.error().message;
    return ++reports == 20;
  });
}

TEST_F(ArchiveTest, StoresALastHeartbeatWhenTheClusterIsLost) {
  Put("k", "begin");
  SaveBackup();
  const std::int64_t last = Put("k", "1");
  int reports = 0;
  snapshot::ArchiveTime alive;
  const archive::ArchiveProgress end = ArchiveUntil([&](const archive::ArchiveProgress& now) {
    if (now.revision >= last && ++reports == 20) {
      alive = std::chrono::floor<milliseconds>(clock_.WallNow());
      server_->Kill();
    }
    return alive != snapshot::ArchiveTime{} && now.failures > 0;
  });
  ASSERT_TRUE(end.complete_until);
  EXPECT_GT(*end.complete_until, alive - std::chrono::seconds(1));
  EXPECT_EQ(RestoreError({.time = end.complete_until}), "");
}

// A cluster that is recovered from an old copy has a different history under the same IDs.
TEST_F(ArchiveTest, AnotherHistoryBeginsANewLine) {
  Put("k", "begin");
  SaveBackup();
  server_->Kill();
  const std::string copy = scratch_.path() + "/copy";
  std::filesystem::copy(server_->data_directory(), copy, std::filesystem::copy_options::recursive);
  server_->Restart();
  ASSERT_TRUE(server_->AwaitHealthy()) << server_->Log();
  Put("k", "lost");
  const std::int64_t lost = Put("k", "lost too");
  ArchiveUpTo(lost);
  server_->Kill();
  std::filesystem::remove_all(server_->data_directory());
  std::filesystem::rename(copy, server_->data_directory());
  server_->Restart();
  ASSERT_TRUE(server_->AwaitHealthy()) << server_->Log();
  for (int i = 0; i < 3; ++i) Put("k", "new");
  ArchiveUntil([&](const archive::ArchiveProgress&) {
    return archive::ListArchive(store_, "db/u")->size() == 2;
  });
  EXPECT_THAT(log_, testing::HasSubstr("the cluster's history differs from the archive"));
  SaveBackup();
  const std::int64_t last = Put("k", "newest");
  ArchiveUpTo(last);
  ExpectSame(last, Record(last));
}

TEST_F(ArchiveTest, AnExpiredLeaseIsNotRestored) {
  SaveBackup();
  const std::int64_t ended = client_->LeaseGrant(std::chrono::seconds(1234))->id();
  const std::int64_t alive = client_->LeaseGrant(std::chrono::seconds(1234))->id();
  Put("a", "1", ended);
  ArchiveUpTo(Put("b", "1", alive));
  const std::int64_t last = client_->LeaseRevoke(LeaseId{ended})->header().revision();
  ArchiveUpTo(last);
  const auto data = RestoreTo({.revision = last});
  ASSERT_TRUE(data.ok()) << data.error().message;
  const test::EtcdServer restored_server(test::Program("quorate-server"), {"--data-dir=" + *data});
  const auto client = *etcdclient::MakeClient({.endpoints = {restored_server.endpoint()}});
  ASSERT_TRUE(test::WaitFor([&] { return client->Get("b").ok(); })) << restored_server.Log();
  const auto leases = client->LeaseLeases();
  ASSERT_EQ(leases->leases_size(), 1);
  EXPECT_EQ(leases->leases(0).id(), alive);
}

}  // namespace
}  // namespace quorate::backup
