#include "operator/api/truncated_name.h"

#include <gtest/gtest.h>

#include "operator/api/restore_validate.h"

namespace quorate::op::api {
namespace {

bool IsGoodRestoreName(const std::string& name) {
  EtcdRestore restore;
  restore.meta.name = name;
  for (const Violation& violation : Validate(restore)) {
    if (violation.path == "metadata.name") return false;
  }
  return true;
}

TEST(TruncatedNameTest, ANameThatFitsIsUnchanged) {
  EXPECT_EQ(TruncatedName("orders-update-0123456789", kBackupNameBytesMax),
            "orders-update-0123456789");
  EXPECT_EQ(TruncatedRestoreName("orders-from-monday"), "orders-from-monday");
  EXPECT_EQ(TruncatedRestoreName(std::string(40, 'a')), std::string(40, 'a'));
}

TEST(TruncatedNameTest, TheNameOfARestoreKeepsItsPrefixAndStaysUnique) {
  const std::string first = TruncatedRestoreName("demo-from-nightly-20261224021500-k3j4h5n6");
  EXPECT_EQ(first.substr(0, 32), "demo-from-nightly-2026122402150-");
  EXPECT_EQ(first, TruncatedRestoreName("demo-from-nightly-20261224021500-k3j4h5n6"));
  EXPECT_NE(first, TruncatedRestoreName("demo-from-nightly-20261224021500-k3j4h5n7"));
  EXPECT_TRUE(IsGoodRestoreName(first));
}

TEST(TruncatedNameTest, DotsAreReplacedInTheNameOfARestore) {
  const std::string dotted = TruncatedRestoreName("demo-from-a.b");
  EXPECT_TRUE(IsGoodRestoreName(dotted)) << dotted;
  EXPECT_NE(dotted, TruncatedRestoreName("demo-from-a-b"));
  EXPECT_TRUE(
      IsGoodRestoreName(TruncatedRestoreName(std::string(30, 'a') + "...." + "bcdefghijkl")));
}

}  // namespace
}  // namespace quorate::op::api
