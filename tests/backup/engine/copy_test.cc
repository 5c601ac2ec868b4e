#include "backup/snapshot/copy.h"

#include <gmock/gmock.h>

#include <map>

#include "backup/contract/failure.h"
#include "foundation/io/real_clock.h"
#include "tests/backup/engine/memory_store.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

class CopyTest : public StoredBackups {
 protected:
  Result<snapshot::Copied> Run(const std::string& location) {
    sent_ = 0;
    codec::RateLimiter limiter(0, clock_,
                               [this](std::chrono::milliseconds) { return interrupted_; });
    const snapshot::Entry entry = TRY(snapshot::Find(store_, location));
    return snapshot::Copy(store_, entry, other_, limiter,
                          [this](std::uint64_t done, std::uint64_t) { sent_ = done; });
  }
  std::size_t ObjectsInOther() { return other_.List("").value().size(); }

  io::RealClock clock_;
  bool interrupted_ = false;
  std::uint64_t sent_ = 0;
};

TEST_F(CopyTest, ACopyCanBeRestoredAndIsNotSentTwice) {
  for (const bool encrypted : {false, true}) {
    const std::string location = SaveOne(encrypted);
    EXPECT_EQ(Run(location).value(), snapshot::Copied::kSent);
    EXPECT_GT(sent_, 0U);
    EXPECT_TRUE(FetchFrom(other_, location).ok());
    EXPECT_EQ(Run(location).value(), snapshot::Copied::kWasComplete);
    EXPECT_EQ(sent_, 0U);
  }
}

TEST_F(CopyTest, AnInterruptedCopyResumes) {
  const std::string location = SaveOne(false);
  interrupted_ = true;
  EXPECT_EQ(Run(location).error().code, Code::kCancelled);
  EXPECT_EQ(ObjectsInOther(), 0U);
  interrupted_ = false;
  ASSERT_TRUE(Run(location).ok());
  ASSERT_TRUE(other_.Delete(location + "/manifest.json").ok());
  EXPECT_EQ(Run(location).value(), snapshot::Copied::kFinished);
  EXPECT_EQ(sent_, 0U);
  EXPECT_TRUE(FetchFrom(other_, location).ok());
}

TEST_F(CopyTest, ReplacesADamagedCopy) {
  const std::string location = SaveOne(false);
  const std::string key = location + "/snapshot.db.zst";
  const std::string wrong(Read(key).size(), 'x');
  ASSERT_TRUE(other_.Put(key, wrong).ok());
  EXPECT_EQ(Run(location).value(), snapshot::Copied::kSent);
  EXPECT_TRUE(FetchFrom(other_, location).ok());
  ASSERT_TRUE(other_.Put(location + "/manifest.json", "{}").ok());
  EXPECT_EQ(Run(location).value(), snapshot::Copied::kFinished);
  EXPECT_TRUE(FetchFrom(other_, location).ok());
}

// Regression: the source's manifest was overwritten, and the next run would have broken the good
// copy.
TEST_F(CopyTest, AGoodCopyIsKeptIfTheOriginalIsModified) {
  const std::string location = SaveOne(false);
  ASSERT_TRUE(Run(location).ok());
  std::string manifest = Read(location + "/manifest.json");
  manifest.replace(manifest.find("\"sha256\": \"") + 11, 2, "zz");
  Write(location + "/manifest.json", manifest);
  EXPECT_THAT(Run(location).error().message, testing::EndsWith("nothing was copied"));
  EXPECT_TRUE(FetchFrom(other_, location).ok());
}

TEST_F(CopyTest, ADamagedBackupIsNotCopied) {
  const std::string location = SaveOne(false);
  const std::string key = location + "/snapshot.db.zst";
  Write(key, Read(key) + "x");
  EXPECT_THAT(Run(location).error().message, testing::EndsWith("it was not copied"));
  EXPECT_EQ(failure::ReasonOf(Run(location).error()), "BackupDamaged");
  EXPECT_EQ(ObjectsInOther(), 0U);
}

TEST_F(CopyTest, ATruncatedResponseIsNeitherCopiedNorTakenForDamage) {
  const std::string location = SaveOne(false);
  const std::string key = location + "/manifest.json";
  const std::string manifest = Read(key);
  const snapshot::Entry entry = snapshot::Find(store_, location).value();
  codec::RateLimiter limiter(0, clock_, [](std::chrono::milliseconds) { return false; });
  const auto copy = [&](objectstore::ObjectStore& from, objectstore::ObjectStore& to) {
    return snapshot::Copy(from, entry, to, limiter, [](std::uint64_t, std::uint64_t) {});
  };
  Bucket bucket;
  MemoryStore truncating(bucket);
  ASSERT_TRUE(copy(store_, truncating).ok());
  bucket.fault = [&](Request request, const std::string& name) {
    if (name != key) return Status();
    EXPECT_NE(request, Request::kDelete);
    bucket.objects[key] = request == Request::kRead ? manifest.substr(0, 40) : manifest;
    return Status();
  };
  EXPECT_EQ(copy(truncating, other_).error().code, Code::kUnavailable);
  EXPECT_EQ(ObjectsInOther(), 0U);
  EXPECT_EQ(copy(store_, truncating).error().code, Code::kUnavailable);
}

TEST(CopyEnvironmentTest, CredentialsOfTheTwoStoresAreNotMixed) {
  std::map<std::string, std::string> variables = {{"AWS_ACCESS_KEY_ID", "first"},
                                                  {"AWS_SESSION_TOKEN", "first's"},
                                                  {"AWS_REGION", "r1"},
                                                  {"AZURE_STORAGE_KEY", "first"}};
  const auto environment =
      snapshot::EnvironmentOfCopies([&](const std::string& name) -> std::optional<std::string> {
        const auto found = variables.find(name);
        return found == variables.end() ? std::nullopt : std::optional(found->second);
      });
  EXPECT_EQ(environment("AWS_SESSION_TOKEN"), "first's");
  variables["QUORATE_TO_AWS_ACCESS_KEY_ID"] = "second";
  variables["QUORATE_TO_AZURE_STORAGE_SAS_TOKEN"] = "second";
  EXPECT_EQ(environment("AWS_ACCESS_KEY_ID"), "second");
  EXPECT_EQ(environment("AWS_SESSION_TOKEN"), std::nullopt);
  EXPECT_EQ(environment("AZURE_STORAGE_KEY"), std::nullopt);
  EXPECT_EQ(environment("AWS_REGION"), "r1");
  variables["QUORATE_TO_AWS_REGION"] = "r2";
  EXPECT_EQ(environment("AWS_REGION"), "r2");
}

}  // namespace
}  // namespace quorate::backup
