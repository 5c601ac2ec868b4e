// If any stored block is modified, truncated, swapped or dropped, a restore fails, names the
// object, and leaves no partial data directory.
#include <gmock/gmock.h>

#include "backup/archive/archiver.h"
#include "backup/contract/failure.h"
#include "backup/objectstore/directory_store.h"
#include "backup/restore/archive_history.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/save.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kBlock = 16UL * 1024;

// A damaged copy of the bytes, and how it was made.
struct Tampered {
  std::string how;
  std::string bytes;
};

std::vector<Tampered> Tamper(const std::string& good, std::size_t block, sim::Prng& random) {
  std::vector<Tampered> all;
  for (std::size_t at = 0; at < good.size(); at += block) {
    const std::string where = " at " + std::to_string(at);
    std::string flipped = good;
    const std::size_t place = at + random.Below(std::min(block, good.size() - at));
    flipped[place] = static_cast<char>(flipped[place] ^ (1 << random.Below(8)));
    all.push_back({"flipped" + where, std::move(flipped)});
    all.push_back({"cut" + where, good.substr(0, at)});
    all.push_back(
        {"dropped" + where, good.substr(0, at) + good.substr(std::min(at + block, good.size()))});
    if (at + 2 * block > good.size()) continue;
    all.push_back({"swapped" + where, good.substr(0, at) + good.substr(at + block, block) +
                                          good.substr(at, block) + good.substr(at + 2 * block)});
    all.push_back({"repeated" + where, good.substr(0, at + block) + good.substr(at)});
  }
  return all;
}

class TamperedTest : public testing::Test {
 protected:
  TamperedTest() {
    for (int i = 0; i < 200; ++i) {
      std::string value;
      while (value.size() < 1000) AppendBigEndian64(value, random_.Next());
      Put("k" + std::to_string(i), value);
    }
  }
  void Put(const std::string& key, const std::string& value) {
    etcdserverpb::PutRequest request;
    request.set_key(key);
    request.set_value(value);
    EXPECT_EQ(member_.Apply(server::apply::RequestField::kPut, request), "ok");
  }
  std::string SaveOne(const std::optional<codec::SealKey>& key) {
    const std::chrono::system_clock::time_point now(std::chrono::hours(490'000));
    const auto saved =
        snapshot::Save(*client_, store_, {.cluster_name = "db", .key = key}, now, Ignore);
    EXPECT_TRUE(saved.ok()) << saved.error().message;
    return saved->location;
  }
  std::string Read(const std::string& key) {
    return objectstore::Get(store_, key, 1U << 30U).value();
  }

  // "" when it was restored; otherwise the reason and the error's text.
  std::string RestoreFrom(const std::string& location, offline::LaterHistory* later = nullptr) {
    const auto restored = [&]() -> Status {
      snapshot::Entry entry = TRY(snapshot::Find(store_, location));
      TRY(snapshot::Unlock(store_, codec::Keys(disk_, "keys", true), entry));
      offline::RestoreOptions options;
      options.data_directory = "data";
      options.later = later;
      TRY(restore::Restore(store_, entry, disk_, options, false, Ignore));
      return {};
    }();
    if (restored.ok()) {
      EXPECT_TRUE(io::RemoveTree(disk_, "data").ok());
      return "";
    }
    const auto left = disk_.List("data");
    EXPECT_THAT(left.ok() ? *left : std::vector<std::string>(), testing::IsEmpty());
    return failure::ReasonOf(restored.error()) + ": " + restored.error().message;
  }
  void CheckObject(const std::string& key, const std::string& location) {
    const std::string good = Read(key);
    ASSERT_GT(good.size(), 10 * kBlock);
    ASSERT_EQ(RestoreFrom(location), "");
    for (const Tampered& tampered : Tamper(good, kBlock, random_)) {
      ASSERT_TRUE(store_.Put(key, tampered.bytes).ok());
      const std::string why = RestoreFrom(location);
      // An empty object may be a folder, so it is not taken for a snapshot file.
      const bool absent = key == location && tampered.bytes.empty();
      EXPECT_THAT(why, testing::StartsWith(absent ? "BackupNotFound: " : "BackupDamaged: "))
          << tampered.how;
      EXPECT_THAT(why, testing::HasSubstr(location)) << tampered.how;
    }
  }

  const codec::SealKey key_{"k", std::string(codec::kSealKeyBytes, 'k')};
  sim::Prng random_{3};
  sim::Disk disk_{3};
  objectstore::DirectoryStore store_{disk_, "store"};
  InProcessMember member_;
  std::unique_ptr<etcdclient::Client> client_ = member_.client();
};

TEST_F(TamperedTest, RefusesAModifiedCompressedBackup) {
  const std::string location = SaveOne(std::nullopt);
  CheckObject(location + "/snapshot.db.zst", location);
}

TEST_F(TamperedTest, RefusesAModifiedEncryptedBackupOrAWrongKey) {
  ASSERT_TRUE(disk_.MakeDirectories("keys").ok());
  ASSERT_TRUE(io::WriteFile(disk_, "keys/k", AsBytes(key_.bytes)).ok());
  const std::string location = SaveOne(key_);
  CheckObject(location + "/snapshot.db.zst", location);
  ASSERT_TRUE(io::WriteFile(disk_, "keys/k", AsBytes(std::string(codec::kSealKeyBytes, 'x'))).ok());
  EXPECT_THAT(RestoreFrom(location), testing::StartsWith("KeyMissing: encrypted backup "));
}

TEST_F(TamperedTest, RefusesAModifiedEtcdctlSnapshot) {
  ASSERT_TRUE(store_.Put("old.db", member_.Snapshot()).ok());
  CheckObject("old.db", "old.db");
}

// In an unencrypted manifest, a change to a field that does not describe the data is harmless.
// Every other change is refused.
TEST_F(TamperedTest, RefusesEveryModifiedByteOfAnEncryptedManifest) {
  ASSERT_TRUE(disk_.MakeDirectories("keys").ok());
  ASSERT_TRUE(io::WriteFile(disk_, "keys/k", AsBytes(key_.bytes)).ok());
  for (const bool sealed : {false, true}) {
    const std::string location = SaveOne(sealed ? std::optional(key_) : std::nullopt);
    const std::string key = location + "/manifest.json";
    const std::string good = Read(key);
    for (std::size_t at = 0; at < good.size(); at += sealed ? 1 : 7) {
      std::string changed = good;
      // Skips the bit for upper case, which does not change a hexadecimal number.
      changed[at] = static_cast<char>(changed[at] ^ (1 << random_.Below(5)));
      ASSERT_TRUE(store_.Put(key, changed).ok());
      const std::string why = RestoreFrom(location);
      EXPECT_TRUE(!why.empty() || !sealed) << "at " << at;
    }
  }
}

TEST_F(TamperedTest, RefusesAModifiedSegment) {
  for (const std::optional<codec::SealKey>& key :
       {std::optional<codec::SealKey>(), std::optional(key_)}) {
    const std::string location = SaveOne(std::nullopt);
    const std::int64_t first = member_.revision() + 1;
    archive::SegmentWriter writer;
    for (int i = 0; i < 4; ++i) {
      mvccpb::KeyValue kv;
      kv.set_key("later");
      kv.set_value(std::to_string(random_.Next()));
      kv.set_mod_revision(first + i);
      writer.Begin(first + i, snapshot::ArchiveTime(std::chrono::hours(490'001)));
      writer.Add({false, kv.SerializeAsString()});
    }
    archive::SegmentHead head{
        .cluster = 0xc, .from = snapshot::ArchiveTime(std::chrono::hours(490'000)), .until = {}};
    const std::string object = writer.Finish(head);
    const std::string name = archive::KeyOf("db/c", head);
    const std::string good = archive::SealSegment(object, name, key);
    const auto restore = [&] {
      const archive::RestoreTarget target{.revision = first + 3};
      archive::RestorePlan plan =
          archive::ChooseRestorePlan({{snapshot::Find(store_, location).value()},
                                      archive::ListArchive(store_, "db").value()},
                                     target)
              .value();
      const archive::FindKey find = [&](const std::string& wanted,
                                        std::string_view id) -> Result<codec::SealKey> {
        if (wanted == key_.name && id == key_.Id()) return key_;
        return Error{Code::kFailedPrecondition, "no such key"};
      };
      const auto later = restore::ArchivedHistory::Open(store_, std::move(plan), target, find);
      return later.ok() ? RestoreFrom(location, later->get()) : later.error().message;
    };
    ASSERT_TRUE(store_.Put(name, good).ok());
    ASSERT_EQ(restore(), "");
    for (const Tampered& tampered : Tamper(good, 13, random_)) {
      ASSERT_TRUE(store_.Put(name, tampered.bytes).ok());
      EXPECT_THAT(restore(), testing::HasSubstr(name)) << tampered.how;
    }
    ASSERT_TRUE(store_.Delete(name).ok());
  }
}

}  // namespace
}  // namespace quorate::backup
