#include "backup/objectstore/open_store.h"

#include <gmock/gmock.h>

#include <fstream>
#include <map>

#include "foundation/io/real_disk.h"
#include "tests/peers/process.h"

namespace quorate::backup::objectstore {
namespace {

using Variables = std::map<std::string, std::string>;

std::string Opened(const StoreFlags& flags, const Variables& variables = {}) {
  io::RealDisk disk;
  const auto store = OpenStore(flags, disk, [&](const std::string& name) {
    const auto found = variables.find(name);
    return found == variables.end() ? std::nullopt : std::optional<std::string>(found->second);
  });
  return store.ok() ? (*store)->AddressOf("k") : store.error().message;
}

const Variables kKeys = {{"AWS_ACCESS_KEY_ID", "id"}, {"AWS_SECRET_ACCESS_KEY", "secret"}};

TEST(OpenStoreTest, UnderstandsAllKindsOfPlaces) {
  EXPECT_EQ(Opened({.store = "dir:///backups"}), "dir:///backups/k");
  EXPECT_EQ(Opened({.store = "s3://bucket"}, kKeys), "s3://bucket/k");
  EXPECT_EQ(Opened({.store = "s3://bucket/a/b/"}, kKeys), "s3://bucket/a/b/k");
  EXPECT_EQ(Opened({.store = "gs://bucket/a/"}, {{"STORAGE_EMULATOR_HOST", "localhost:1"}}),
            "gs://bucket/a/k");
  EXPECT_EQ(Opened({.store = "azure://acc/etcd/a/b/"}, {{"AZURE_STORAGE_KEY", "a2V5"}}),
            "azure://acc/etcd/a/b/k");
}

TEST(OpenStoreTest, SaysWhatIsMissing) {
  const std::string addresses =
      "s3://bucket/prefix, gs://bucket/prefix, azure://account/container/prefix or dir:///path";
  EXPECT_EQ(Opened({.store = ""}), "--store is missing: specify " + addresses);
  EXPECT_EQ(Opened({.store = "ftp://x"}),
            "store \"ftp://x\" is not an address such as " + addresses);
  EXPECT_THAT(Opened({.store = "gs://bucket"}), testing::StartsWith("no Google credentials"));
  EXPECT_THAT(Opened({.store = "azure://a/c"}), testing::StartsWith("no Azure credentials"));
  EXPECT_EQ(Opened({.store = "dir://relative"}),
            "store \"dir://relative\" needs an absolute path: dir:///path");
  EXPECT_THAT(Opened({.store = "s3://bucket"}), testing::StartsWith("no S3 credentials"));
  EXPECT_EQ(Opened({.store = "s3://bucket", .s3_endpoint = "host:9000"}, kKeys),
            "S3 endpoint \"host:9000\" does not begin with https:// or http://");
}

TEST(OpenStoreTest, NamesTheFileAndTheProfileWithoutCredentials) {
  const test::ScratchDirectory scratch;
  const std::string path = scratch.path() + "/credentials";
  std::ofstream(path) << "[other]\naws_access_key_id = no\n";
  const std::string refused =
      Opened({.store = "s3://bucket"},
             {{"AWS_SHARED_CREDENTIALS_FILE", path}, {"AWS_PROFILE", "work"}, {"HOME", "/none"}});
  EXPECT_THAT(refused, testing::HasSubstr("profile work of " + path));
  EXPECT_EQ(Opened({.store = "s3://bucket"}, {{"QUORATE_S3_ANONYMOUS", "true"}}), "s3://bucket/k");
}

TEST(OpenStoreTest, TakesCredentialsFromAFile) {
  const test::ScratchDirectory scratch;
  const std::string path = scratch.path() + "/credentials";
  std::ofstream(path) << "[other]\naws_access_key_id = no\n[default]\naws_access_key_id = id\n"
                         "aws_secret_access_key = secret\n";
  EXPECT_EQ(Opened({.store = "s3://bucket"}, {{"AWS_SHARED_CREDENTIALS_FILE", path}}),
            "s3://bucket/k");
}

}  // namespace
}  // namespace quorate::backup::objectstore
