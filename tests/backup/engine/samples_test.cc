// Snapshots saved by real etcd 3.4 to 3.7 (tests/samples/etcd) are restored completely.
// tests/peers/etcd-versions covers the other direction and more versions.
#include <gmock/gmock.h>

#include <fstream>

#include "backup/objectstore/directory_store.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/catalog.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/sim/disk.h"
#include "tests/support/root.h"

namespace quorate::backup {
namespace {

class EtcdSampleTest : public testing::TestWithParam<const char*> {};

INSTANTIATE_TEST_SUITE_P(Versions, EtcdSampleTest,
                         testing::Values("3.4.16", "3.5.36", "3.6.14", "3.7.4"),
                         [](const auto& version) {
                           std::string name = std::string("Etcd") + version.param;
                           std::erase(name, '.');
                           return name;
                         });

TEST_P(EtcdSampleTest, IsRestoredWithKeysLeasesAndUsers) {
  const std::string folder = test::SourceRoot() + "/tests/samples/etcd";
  io::RealDisk real;
  objectstore::DirectoryStore store(real, folder);
  const std::string name = std::string(GetParam()) + ".db.gz";
  const auto entry = snapshot::Find(store, name);
  ASSERT_TRUE(entry.ok()) << entry.error().message;
  sim::Disk disk(1);
  offline::RestoreOptions options;
  options.data_directory = "data";
  const auto restored =
      restore::Restore(store, *entry, disk, options, false, [](std::uint64_t, std::uint64_t) {});
  ASSERT_TRUE(restored.ok()) << restored.error().message;
  const auto member = StartRestored(disk, "data");
  ASSERT_TRUE(member.ok()) << member.error().message;

  // The values that etcd reported: revision, HashKV and compact revision.
  std::ifstream hash_file(folder + "/" + GetParam() + ".hash");
  std::int64_t revision = 0;
  InProcessMember::Hash hash;
  ASSERT_TRUE(hash_file >> revision >> hash.hash >> hash.compact_revision);
  EXPECT_EQ((*member)->revision(), revision);
  EXPECT_EQ((*member)->HashAt(revision), hash);
  const std::string keys = (*member)->Content();
  EXPECT_EQ(std::count(keys.begin(), keys.end(), '\n'), 25);
  EXPECT_THAT(keys, testing::HasSubstr("value: \"after the compaction\""));
  EXPECT_EQ((*member)->lessor().List().size(), 2U);
  const std::string users = (*member)->Rows(server::storage::Family::kAuth);
  for (const char* row : {"u/alice", "u/root", "r/reader", "authEnabled"}) {
    EXPECT_THAT(users, testing::HasSubstr(ToHex(std::string_view(row)) + " "));
  }
}

}  // namespace
}  // namespace quorate::backup
