#include "server/auth/permission.h"

#include <gtest/gtest.h>

#include <bitset>

#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

using authpb::Permission;
using std::string_literals::operator""s;

const std::string kToTheEnd = "\0"s;

Permission Make(Permission::Type type, std::string_view key, std::string_view range_end = "") {
  Permission permission;
  permission.set_permtype(type);
  permission.set_key(std::string(key));
  permission.set_range_end(std::string(range_end));
  return permission;
}

class PermissionTest : public testing::Test {
 protected:
  void Grant(Permission::Type type, std::string_view key, std::string_view range_end = "") {
    permissions_.Add(Make(type, key, range_end));
  }
  bool Reads(std::string_view key, std::string_view range_end = "") const {
    return permissions_.Allow(Access::kRead, KeyRange::FromEtcd(key, range_end));
  }
  bool Writes(std::string_view key, std::string_view range_end = "") const {
    return permissions_.Allow(Access::kWrite, KeyRange::FromEtcd(key, range_end));
  }

  Permissions permissions_;
};

TEST_F(PermissionTest, NothingIsAllowedThatWasNotGranted) {
  EXPECT_FALSE(Reads("a"));
  EXPECT_FALSE(Reads("a", "b"));
  EXPECT_FALSE(Writes("a", kToTheEnd));
}

TEST_F(PermissionTest, TheTypeSaysWhetherToReadToWriteOrBoth) {
  Grant(Permission::READ, "r");
  Grant(Permission::WRITE, "w");
  Grant(Permission::READWRITE, "x");
  EXPECT_TRUE(Reads("r") && !Writes("r"));
  EXPECT_TRUE(!Reads("w") && Writes("w"));
  EXPECT_TRUE(Reads("x") && Writes("x"));
}

TEST_F(PermissionTest, ASingleKeyIsNotItsPrefix) {
  Grant(Permission::READ, "ab");
  EXPECT_TRUE(Reads("ab"));
  EXPECT_FALSE(Reads("a"));
  EXPECT_FALSE(Reads("abc"));
  EXPECT_FALSE(Reads("ab", "ac"));
  EXPECT_TRUE(Reads("ab", "ab\0"s)) << "that range has only this key";
}

TEST_F(PermissionTest, ARangeHasItsBeginningButNotItsEnd) {
  Grant(Permission::READ, "b", "d");
  EXPECT_FALSE(Reads("a"));
  EXPECT_FALSE(Reads("azzz"));
  EXPECT_TRUE(Reads("b"));
  EXPECT_TRUE(Reads("czzz"));
  EXPECT_FALSE(Reads("d"));
  EXPECT_TRUE(Reads("b", "d"));
  EXPECT_FALSE(Reads("a", "d"));
  EXPECT_FALSE(Reads("b", "d\0"s));
}

TEST_F(PermissionTest, RangesThatTouchOrOverlapCountAsOne) {
  Grant(Permission::READ, "e", "g");
  Grant(Permission::READ, "a", "c");
  EXPECT_FALSE(Reads("a", "g"));
  Grant(Permission::READ, "c", "d");
  Grant(Permission::READ, "d", "f");
  EXPECT_TRUE(Reads("a", "g"));
  EXPECT_FALSE(Reads("a", "h"));
}

TEST_F(PermissionTest, ASingleKeyBetweenTwoRangesLeavesAGapAfterIt) {
  Grant(Permission::READ, "a", "b");
  Grant(Permission::READ, "b");
  Grant(Permission::READ, "c", "d");
  EXPECT_TRUE(Reads("a", "b\0"s));
  EXPECT_FALSE(Reads("a", "c")) << "the key bb is not covered";
}

TEST_F(PermissionTest, AnOpenEndNeedsAnOpenPermission) {
  Grant(Permission::READ, "b", "\xff\xff");
  EXPECT_FALSE(Reads("b", kToTheEnd));
  Grant(Permission::READ, "x", kToTheEnd);
  EXPECT_TRUE(Reads("b", kToTheEnd));
  EXPECT_TRUE(Reads("\xff\xff\xff"));
  EXPECT_FALSE(Reads("a", kToTheEnd));
}

// GHSA-xg4h-6gfc-h4m8: etcd checked a watch from a key to the end as a watch on that one key.
TEST_F(PermissionTest, ASingleKeyDoesNotAllowAllLaterKeys) {
  Grant(Permission::READ, "a");
  EXPECT_TRUE(Reads("a"));
  EXPECT_FALSE(Reads("a", kToTheEnd));
}

TEST_F(PermissionTest, AllKeysCanBeAskedForInTwoWays) {
  Grant(Permission::READ, kToTheEnd, kToTheEnd);  // etcdctl's form of "every key"
  EXPECT_TRUE(Reads(kToTheEnd, kToTheEnd));
  EXPECT_TRUE(Reads("", kToTheEnd));
  EXPECT_TRUE(Reads("", "b"));
  EXPECT_FALSE(Reads("")) << "no key is empty";
}

// etcd once stored such permissions. They allow nothing there, so they must not mean "every key".
TEST_F(PermissionTest, AStoredPermissionWithoutAKeyOrWithoutKeysInItsRangeAllowsNothing) {
  Grant(Permission::READ, "", kToTheEnd);
  Grant(Permission::READ, "");
  Grant(Permission::READ, "d", "b");
  for (const char* key : {"a", "b", "c", "d", "e"}) EXPECT_FALSE(Reads(key)) << key;
  EXPECT_FALSE(Reads("a", kToTheEnd));
}

TEST_F(PermissionTest, OnlyRangesWithKeysCanBeGranted) {
  EXPECT_TRUE(IsGrantable("a", ""));
  EXPECT_TRUE(IsGrantable("a", "b"));
  EXPECT_TRUE(IsGrantable("a", kToTheEnd));
  EXPECT_TRUE(IsGrantable(kToTheEnd, kToTheEnd));
  EXPECT_FALSE(IsGrantable("", ""));
  EXPECT_FALSE(IsGrantable("", kToTheEnd));
  EXPECT_FALSE(IsGrantable("b", "b"));
  EXPECT_FALSE(IsGrantable("b", "a"));
}

// The reference model has two positions for each of eight letters: the letter itself, and all keys
// between it and the next letter.
class ReferenceModel {
 public:
  static constexpr std::size_t kLetters = 8;
  using Places = std::bitset<2 * kLetters>;

  struct Range {
    std::string key;
    std::string range_end;
    Places places;
  };

  static Range Draw(sim::Prng& random) {
    const std::size_t begin = random.Below(kLetters);
    const std::size_t end = begin + 1 + random.Below(kLetters - begin);
    Range range{.key = Letter(begin), .range_end = "", .places = {}};
    const std::uint64_t kind = random.Below(4);
    if (kind == 0) {
      range.places.set(2 * begin);
      return range;
    }
    const bool open = kind == 1 || end == kLetters;
    range.range_end = open ? kToTheEnd : Letter(end);
    for (std::size_t i = 2 * begin; i < 2 * (open ? kLetters : end); ++i) range.places.set(i);
    return range;
  }

 private:
  static std::string Letter(std::size_t number) {
    return std::string(1, static_cast<char>('a' + number));
  }
};

TEST(PermissionRandomTest, AllowsExactlyTheRangesWhoseKeysAreAllCovered) {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    sim::Prng random(seed);
    Permissions permissions;
    ReferenceModel::Places covered;
    for (std::uint64_t i = random.Below(6); i > 0; --i) {
      const ReferenceModel::Range granted = ReferenceModel::Draw(random);
      permissions.Add(Make(Permission::READ, granted.key, granted.range_end));
      covered |= granted.places;
    }
    for (int i = 0; i < 10; ++i) {
      const ReferenceModel::Range asked = ReferenceModel::Draw(random);
      EXPECT_EQ(permissions.Allow(Access::kRead, KeyRange::FromEtcd(asked.key, asked.range_end)),
                (asked.places & ~covered).none())
          << "seed " << seed << ", " << asked.key << " to " << ToHex(asked.range_end);
    }
  }
}

}  // namespace
}  // namespace quorate::server::auth
