#include "backup/offline/key_space.h"

#include <gtest/gtest.h>

#include "foundation/base/bytes.h"
#include "proto/mvcc.pb.h"
#include "server/bolt/writer.h"
#include "tests/sim/disk.h"

namespace quorate::backup::offline {
namespace {

// Writes 300 keys below three prefixes, each twice, in an order unrelated to that of the keys.
Status WriteShuffledHistory(server::bolt::Writer& writer) {
  TRY(writer.BeginBucket("key"));
  for (std::uint64_t revision = 2; revision < 602; ++revision) {
    const std::uint64_t number = revision * 7 % 300;
    mvccpb::KeyValue row;
    row.set_key("/app/" + std::to_string(number % 3) + "/" + std::to_string(number));
    row.set_value(std::string(100 * (number % 3), 'v'));
    std::string name;
    AppendBigEndian64(name, revision);
    TRY(writer.Put(name + "_" + std::string(8, '\0'), row.SerializeAsString()));
  }
  TRY(writer.BeginBucket("meta"));
  return {};
}

TEST(KeySpaceTest, TheMemoryLimitChangesNoResult) {
  sim::Disk disk{1};
  ASSERT_TRUE(server::bolt::WriteFile(disk, "saved", WriteShuffledHistory).ok());
  const auto whole = ReadKeySpace(disk, "saved", {});
  ASSERT_TRUE(whole.ok()) << whole.error().message;
  EXPECT_EQ(whole->total().keys(), 300U);
  EXPECT_EQ(whole->total().old_revisions(), 300U);
  ASSERT_EQ(whole->prefixes_size(), 3);
  EXPECT_EQ(whole->prefixes(0).prefix(), "/app/2/");
  for (const std::size_t memory_bytes : {1U, 1000U, 20'000U}) {
    const auto in_passes = ReadKeySpace(disk, "saved", {}, memory_bytes);
    ASSERT_TRUE(in_passes.ok()) << in_passes.error().message;
    EXPECT_EQ(in_passes->SerializeAsString(), whole->SerializeAsString()) << memory_bytes;
  }
}

}  // namespace
}  // namespace quorate::backup::offline
