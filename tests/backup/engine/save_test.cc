// What Save stores, with a fake member as the source.
#include "backup/snapshot/save.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <memory>
#include <thread>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/objectstore/directory_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/fetch.h"
#include "foundation/base/bytes.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/fake_member.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

class StoredBackupTest : public testing::Test {
 protected:
  std::string SaveNow() {
    const auto saved =
        snapshot::Save(member_, store_, options_, now_, [](std::uint64_t, std::uint64_t) {});
    if (!saved.ok()) return failure::ReasonOf(saved.error()) + ": " + saved.error().message;
    return saved->location;
  }
  Status FetchFrom(const std::string& location) {
    snapshot::Entry entry = TRY(snapshot::Find(store_, location));
    TRY(snapshot::Unlock(
        store_, codec::Keys(disk_, scratch_.path() + "/keys", /*allow_unencrypted=*/true), entry));
    return snapshot::Fetch(store_, entry, disk_, scratch_.path() + "/fetched",
                           [](std::uint64_t, std::uint64_t) {});
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path() + "/store"};
  FakeMember member_;
  snapshot::SaveOptions options_{.cluster_name = "db", .cluster_uid = "u"};
  std::chrono::system_clock::time_point now_{std::chrono::seconds(1795219200)};
};

// Regression: two schedules due at midnight started in the same second and wrote into one folder.
// The later snapshot ended up next to the earlier manifest, and one schedule's retention deleted
// the other's backup, which still said Completed.
TEST_F(StoredBackupTest, TwoBackupsInTheSameSecondShareNoObjects) {
  const std::string first = SaveNow();
  member_.content = 'b';  // a write between the revision query and the second snapshot
  const std::string second = SaveNow();
  EXPECT_NE(first, second);
  EXPECT_THAT(first, testing::MatchesRegex("db/u/20261121T000000Z-7-[0-9a-f]+"));
  EXPECT_TRUE(FetchFrom(first).ok());
  EXPECT_TRUE(FetchFrom(second).ok());
  ASSERT_TRUE(snapshot::Delete(store_, first).ok());
  const Status left = FetchFrom(second);
  EXPECT_TRUE(left.ok()) << left.error().message;
}

TEST_F(StoredBackupTest, AnEncryptedBackupNeedsItsKey) {
  const codec::SealKey key{"2027-01", std::string(codec::kSealKeyBytes, 'k')};
  options_.key = key;
  const std::string location = SaveNow();
  EXPECT_EQ(FetchFrom(location).error().code, Code::kFailedPrecondition);
  const std::string keys = scratch_.path() + "/keys";
  ASSERT_TRUE(disk_.MakeDirectories(keys).ok());
  ASSERT_TRUE(io::WriteFile(disk_, keys + "/2027-01", AsBytes(std::string(32, 'x'))).ok());
  EXPECT_THAT(FetchFrom(location).error().message, testing::HasSubstr("is a different key"));
  ASSERT_TRUE(io::WriteFile(disk_, keys + "/2027-01", AsBytes(key.bytes)).ok());
  const Status fetched = FetchFrom(location);
  ASSERT_TRUE(fetched.ok()) << fetched.error().message;
  const std::string database(1024, 'a');
  EXPECT_EQ(io::ReadFile(disk_, scratch_.path() + "/fetched").value(),
            database + Sha256::Of(database));
  EXPECT_EQ(snapshot::Fetch(store_, *snapshot::Find(store_, location), disk_,
                            scratch_.path() + "/f", [](std::uint64_t, std::uint64_t) {})
                .error()
                .code,
            Code::kFailedPrecondition);
}

// Regression: a lagging member provided the newest backup, and retention deleted the good ones.
TEST_F(StoredBackupTest, ALowerRevisionThanThatOfTheNewestBackupIsRefused) {
  const std::string good = SaveNow();
  member_.revision = 6;
  const std::string refused = SaveNow();
  EXPECT_THAT(refused, testing::StartsWith("ClusterFailed: member "));
  EXPECT_THAT(refused,
              testing::HasSubstr(" is at revision 6, and the newest backup of its cluster, " +
                                 good + ", has revision 7: "));
  EXPECT_EQ(store_.List("").value().size(), 2U);
  options_.allow_lower_revision = true;
  EXPECT_THAT(SaveNow(), testing::StartsWith("db/u/"));
  options_.allow_lower_revision = false;
  member_.cluster = 0xbeef;  // restored: a new cluster in the same place
  member_.revision = 1;
  EXPECT_THAT(SaveNow(), testing::StartsWith("db/u/"));
}

// After a recovery that lost changes, no backup would be made until the revision has caught up.
TEST_F(StoredBackupTest, AMemberThatHasCaughtUpMayHaveALowerRevision) {
  SaveNow();
  member_.serves = true;
  member_.revision = 6;
  EXPECT_THAT(SaveNow(), testing::HasSubstr("Z-6-"));
}

// Quorum was lost, and the cluster was recovered from a member without the last change.
TEST_F(StoredBackupTest, OnlyBackupsSinceTheRecoveryAreCompared) {
  EXPECT_THAT(SaveNow(), testing::StartsWith("db/u/"));
  member_.revision = 6;
  options_.recovered_at = now_;
  EXPECT_THAT(SaveNow(), testing::HasSubstr(" is at revision 6, and the newest backup"));
  options_.recovered_at = now_ + std::chrono::minutes(1);
  now_ += std::chrono::minutes(2);
  EXPECT_THAT(SaveNow(), testing::StartsWith("db/u/"));
  member_.revision = 5;
  EXPECT_THAT(SaveNow(), testing::HasSubstr(" is at revision 5, and the newest backup"));
}

// RestrictedStore: counts listed objects, and can deny all reads.
class RestrictedStore final : public objectstore::ObjectStore {
 public:
  explicit RestrictedStore(objectstore::ObjectStore& store) : store_(store) {}

  std::string AddressOf(std::string_view key) const override { return store_.AddressOf(key); }
  Status Put(const std::string& key, std::string_view bytes) override {
    return store_.Put(key, bytes);
  }
  Result<std::unique_ptr<objectstore::Upload>> BeginUpload(const std::string& key) override {
    return store_.BeginUpload(key);
  }
  Status Read(const std::string& key, std::uint64_t offset,
              const objectstore::Sink& sink) override {
    if (write_only) return Denied();
    return store_.Read(key, offset, sink);
  }
  Result<objectstore::ObjectInfo> Head(const std::string& key) override {
    if (write_only) return Denied();
    return store_.Head(key);
  }
  Result<std::vector<objectstore::ObjectInfo>> List(const std::string& prefix) override {
    std::this_thread::sleep_for(delay);
    if (write_only) return Denied();
    auto found = TRY(store_.List(prefix));
    listed += found.size();
    return found;
  }
  Status Delete(const std::string& key) override { return store_.Delete(key); }

  std::chrono::milliseconds delay{0};  // before it lists
  bool write_only = false;
  std::size_t listed = 0;

 private:
  static Error Denied() { return {Code::kPermissionDenied, "access denied"}; }

  objectstore::ObjectStore& store_;
};

// The archive beside the backups grows by thousands of objects a day.
TEST_F(StoredBackupTest, TheNewestBackupIsFoundWithoutListingTheArchive) {
  SaveNow();
  RestrictedStore restricted(store_);
  ASSERT_TRUE(store_.Put("db/u/archive/cafe-1/1-2-3-4", "x").ok());
  const auto newest = snapshot::Newest(restricted, "db/u", ToHex(member_.cluster));
  ASSERT_TRUE(newest.ok()) << newest.error().message;
  EXPECT_TRUE(newest->has_value());
  EXPECT_EQ(restricted.listed, 2U) << "manifest and snapshot";
}

// Two schedules started together, and the second one used a follower that was one write behind.
TEST_F(StoredBackupTest, AMemberThatOnlyHasToCatchUpIsNotRefused) {
  SaveNow();
  member_.revision = 5;
  member_.serves = true;
  member_.behind = 3;
  EXPECT_THAT(SaveNow(), testing::ContainsRegex("^db/u/[0-9TZ]+-8-"));
}

// A restore to the first of these seconds must not use this backup, which may have later changes.
TEST_F(StoredBackupTest, ABackupIsNotOlderThanItsRevision) {
  RestrictedStore restricted(store_);
  restricted.delay = std::chrono::milliseconds(1100);
  const auto saved =
      snapshot::Save(member_, restricted, options_, now_, [](std::uint64_t, std::uint64_t) {});
  ASSERT_TRUE(saved.ok()) << saved.error().message;
  EXPECT_GE(saved->manifest.created, "2026-11-21T00:00:01Z");
  EXPECT_FALSE(snapshot::IsMisplaced(saved->location, saved->manifest));
}

// Such credentials protect the backups from an attacker who takes over the cluster.
TEST_F(StoredBackupTest, WriteOnlyCredentialsAreEnough) {
  RestrictedStore restricted(store_);
  restricted.write_only = true;
  const auto saved =
      snapshot::Save(member_, restricted, options_, now_, [](std::uint64_t, std::uint64_t) {});
  ASSERT_TRUE(saved.ok()) << saved.error().message;
  EXPECT_TRUE(FetchFrom(saved->location).ok());
}

// FaultyUploadStore: loses bytes of an upload, or completes it and loses the response. Nothing else
// would delete such a snapshot.
class FaultyUploadStore final : public objectstore::ObjectStore {
 public:
  explicit FaultyUploadStore(objectstore::ObjectStore& store, bool loses_bytes = false)
      : store_(store), loses_bytes_(loses_bytes) {}

  std::string AddressOf(std::string_view key) const override { return store_.AddressOf(key); }
  Status Put(const std::string& key, std::string_view bytes) override {
    return store_.Put(key, bytes);
  }
  Result<std::unique_ptr<objectstore::Upload>> BeginUpload(const std::string& key) override {
    return std::unique_ptr<objectstore::Upload>(
        std::make_unique<FaultyUpload>(TRY(store_.BeginUpload(key)), loses_bytes_));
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

 private:
  class FaultyUpload final : public objectstore::Upload {
   public:
    FaultyUpload(std::unique_ptr<objectstore::Upload> upload, bool loses_bytes)
        : upload_(std::move(upload)), loses_bytes_(loses_bytes) {}
    Status Write(std::string_view bytes) override {
      return upload_->Write(bytes.substr(loses_bytes_ ? 1 : 0));
    }
    Status Finish() override {
      TRY(upload_->Finish());
      if (loses_bytes_) return {};
      return Error{Code::kUnavailable, "connection reset"};
    }

   private:
    std::unique_ptr<objectstore::Upload> upload_;
    bool loses_bytes_;
  };

  objectstore::ObjectStore& store_;
  bool loses_bytes_;
};

TEST_F(StoredBackupTest, AFailedBackupLeavesNothingInTheStore) {
  FaultyUploadStore faulty(store_);
  const auto saved = snapshot::Save(member_, faulty, {}, now_, [](std::uint64_t, std::uint64_t) {});
  ASSERT_FALSE(saved.ok());
  EXPECT_EQ(failure::ReasonOf(saved.error()), "StoreUnreachable");
  EXPECT_TRUE(store_.List("").value().empty());
}

TEST_F(StoredBackupTest, DetectsAnIncompletelyStoredObject) {
  FaultyUploadStore faulty(store_, true);
  const auto saved = snapshot::Save(member_, faulty, {}, now_, [](std::uint64_t, std::uint64_t) {});
  ASSERT_FALSE(saved.ok());
  EXPECT_THAT(saved.error().message, testing::ContainsRegex(" has [0-9]+ bytes after [0-9]+ were"));
  EXPECT_TRUE(store_.List("").value().empty());
}

// At its deadline a backup's pod gets SIGTERM, and is killed 30 seconds later.
TEST_F(StoredBackupTest, AnInterruptedBackupDiscardsItsUpload) {
  const auto saved = snapshot::Save(member_, store_, {.interrupted = [] { return true; }}, now_,
                                    [](std::uint64_t, std::uint64_t) {});
  ASSERT_FALSE(saved.ok());
  EXPECT_EQ(saved.error().code, Code::kCancelled);
  std::size_t files = 0;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(scratch_.path() + "/store")) {
    if (entry.is_regular_file()) ++files;
  }
  EXPECT_EQ(files, 0U);
}

}  // namespace
}  // namespace quorate::backup
