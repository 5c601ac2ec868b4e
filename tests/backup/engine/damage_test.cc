// Any modification of a stored backup is detected before anything is restored.
#include <gmock/gmock.h>

#include "backup/contract/failure.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

class DamageTest : public StoredBackups, public testing::WithParamInterface<bool> {
 protected:
  void ExpectRefused(const std::string& location, const std::string& why) {
    const Status fetched = FetchFrom(store_, location);
    ASSERT_FALSE(fetched.ok()) << why;
    EXPECT_EQ(failure::ReasonOf(fetched.error()), "BackupDamaged") << fetched.error().message;
    EXPECT_THAT(fetched.error().message, testing::HasSubstr(location));
    EXPECT_THAT(fetched.error().message, testing::ContainsRegex(why));
    EXPECT_FALSE(io::Exists(disk_, Fetched()).value());
  }
};

INSTANTIATE_TEST_SUITE_P(Stored, DamageTest, testing::Bool(), [](const auto& stored) {
  return stored.param ? std::string("Encrypted") : std::string("Unencrypted");
});

TEST_P(DamageTest, RefusesAModifiedTruncatedOrReorderedSnapshot) {
  const std::string location = SaveOne(GetParam());
  const std::string key = location + "/snapshot.db.zst";
  const std::string good = Read(key);
  ASSERT_TRUE(FetchFrom(store_, location).ok());
  ASSERT_TRUE(disk_.Remove(Fetched()).ok());
  for (std::size_t i = 0; i < good.size(); ++i) {
    std::string bytes = good;
    bytes[i] = static_cast<char>(bytes[i] ^ 0x10);
    Write(key, bytes);
    ExpectRefused(location, "is damaged: ");
  }
  for (const std::size_t size :
       {std::size_t{0}, std::size_t{3}, good.size() / 2, good.size() - 1}) {
    Write(key, good.substr(0, size));
    ExpectRefused(location, "is damaged: ");
  }
  Write(key, good.substr(good.size() / 2) + good.substr(0, good.size() / 2));
  ExpectRefused(location, "is damaged: ");
  Write(key, good + good);
  ExpectRefused(location, "is damaged: ");
}

TEST_P(DamageTest, RefusesABackupWithMissingObjects) {
  const std::string location = SaveOne(GetParam());
  ASSERT_TRUE(store_.Delete(location + "/snapshot.db.zst").ok());
  ExpectRefused(location, "is damaged: snapshot.db.zst is missing");
  const std::string other = SaveOne(GetParam());
  ASSERT_TRUE(store_.Delete(other + "/manifest.json").ok());
  EXPECT_EQ(FetchFrom(store_, other).error().code, Code::kNotFound);
}

TEST_P(DamageTest, RefusesTheSnapshotOfAnotherBackup) {
  const std::string first = SaveOne(GetParam(), 7, 0);
  member_.content = 'b';
  const std::string second = SaveOne(GetParam(), 8, 1);
  Write(second + "/snapshot.db.zst", Read(first + "/snapshot.db.zst"));
  ExpectRefused(second, "its SHA-256 is [0-9a-f]+ where its manifest says");
}

TEST_P(DamageTest, RefusesAnOlderBackupUnderANewerName) {
  const std::string first = SaveOne(GetParam(), 7, 0);
  const std::string second = SaveOne(GetParam(), 8, 1);
  for (const std::string name : {"/snapshot.db.zst", "/manifest.json"}) {
    Write(second + name, Read(first + name));
  }
  ExpectRefused(second,
                "is damaged: its manifest belongs to another backup, taken 2026-11-21T00:00:00Z at "
                "revision 7; use another backup");
}

TEST_P(DamageTest, RefusesAModifiedManifest) {
  const std::string location = SaveOne(GetParam());
  std::string manifest = Read(location + "/manifest.json");
  manifest.replace(manifest.find("\"sizeBytes\": 1056"), 17, "\"sizeBytes\": 1057");
  Write(location + "/manifest.json", manifest);
  ExpectRefused(location, GetParam() ? "manifest.json was changed after it was written"
                                     : "the SHA-256 of its database is");
}

}  // namespace
}  // namespace quorate::backup
