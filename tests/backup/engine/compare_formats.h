// CompareFormats: expects that a restore in Quorate's format has exactly the rows that a member
// imports from a restore in etcd's format, including the checkpoint of the key index.
#pragma once

#include <gmock/gmock.h>

#include <map>

#include "backup/offline/verify.h"
#include "backup/restore/restore.h"
#include "foundation/io/real_disk.h"
#include "server/snapshot/import.h"
#include "server/storage/memory_backend.h"
#include "server/storage/rocks_backend.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/peers/process.h"
#include "tests/sim/disk.h"

namespace quorate::backup {

inline std::map<std::string, std::string> RowsOfFamily(const server::storage::Reader& store,
                                                       server::storage::Family family) {
  std::map<std::string, std::string> rows;
  for (auto row = store.Scan(family, "", ""); row->Valid(); row->Next())
    rows.emplace(row->key(), row->value());
  return rows;
}

inline Status CompareFormats(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                             offline::RestoreOptions options) {
  sim::Disk simulated(1);
  options.data_directory = "data";
  options.format = offline::DatabaseFormat::kEtcd;
  const auto expected = TRY(restore::Restore(store, entry, simulated, options, false, Ignore));
  server::storage::MemoryBackend imported(std::make_shared<server::storage::MemoryStorage>());
  TRY(server::snapshot::ReadDatabase(simulated, "data/member/snap/db", imported, std::nullopt));

  const test::ScratchDirectory data;
  io::RealDisk disk;
  options.data_directory = data.path();
  options.format = offline::DatabaseFormat::kQuorate;
  const auto actual = TRY(restore::Restore(store, entry, disk, options, false, Ignore));
  EXPECT_EQ(actual.restored.revision, expected.restored.revision);
  EXPECT_EQ(actual.restored.revision_bumped, expected.restored.revision_bumped);
  EXPECT_THAT(disk.List(data.path()).value(), testing::ElementsAre("member"));
  EXPECT_THAT(disk.List(data.path() + "/member").value(),
              testing::ElementsAre("snap", "store", "wal"));
  EXPECT_THAT(disk.List(data.path() + "/member/snap").value(), testing::ElementsAre(".touch"));
  const auto written = TRY(server::storage::OpenRocksReader(data.path() + "/member/store"));
  for (const auto family : server::storage::kFamilies) {
    EXPECT_TRUE(RowsOfFamily(*written, family) == RowsOfFamily(imported, family))
        << "family " << server::storage::Slot(family);
  }
  const auto verified =
      TRY(offline::VerifyDataDirectory(disk, {data.path(), ""}, [](std::uint64_t) {}));
  EXPECT_TRUE(verified.sound()) << verified.problems.front().text;
  return {};
}

}  // namespace quorate::backup
