#include "server/guard/hash_comparison.h"

#include <gtest/gtest.h>

namespace quorate::server::guard {
namespace {

class HashComparisonTest : public testing::Test {
 protected:
  bool IsComparable(HashSource source = HashSource::kStoredRows) const {
    return CheckComparable(own_, source, theirs_).ok();
  }

  mvcc::HashTask::Hash own_{1, Revision{9}, Revision{5}, Revision{9}};
  HashKvAnswer theirs_{.hash = 2, .compact_revision = 5, .hash_revision = 9};
};

TEST_F(HashComparisonTest, BothRevisionsMustMatch) {
  EXPECT_TRUE(IsComparable());
  theirs_.hash_revision = 8;
  EXPECT_FALSE(IsComparable());
  theirs_.hash_revision = 0;
  EXPECT_TRUE(IsComparable()) << "etcd 3.5 does not name it";
  theirs_.compact_revision = 6;
  EXPECT_FALSE(IsComparable());
}

TEST_F(HashComparisonTest, EtcdsHashOfAnEmptiedStoreCanOnlyAgree) {
  own_.has_keys = false;
  EXPECT_FALSE(IsComparable());
  theirs_.hash = own_.hash;
  EXPECT_TRUE(IsComparable());
}

TEST_F(HashComparisonTest, TwoScansOfAnEmptiedStoreAreComparable) {
  own_.has_keys = false;
  theirs_ = ParseHashKvAnswer(R"({"hash":2,"compact_revision":5,"scanned":true})").value();
  EXPECT_TRUE(IsComparable());
}

TEST_F(HashComparisonTest, ACompactionIsNotComparedWithAScan) {
  EXPECT_TRUE(IsComparable(HashSource::kCompaction));
  theirs_.is_scanned = true;
  EXPECT_FALSE(IsComparable(HashSource::kCompaction));
}

TEST_F(HashComparisonTest, TheSameMembersMustDifferTwice) {
  using Kind = MajorityVote::Kind;
  const MajorityVote first{Kind::kMinority, 7, {MemberId{1}}};
  EXPECT_FALSE(RepeatsDifference(std::nullopt, first));
  EXPECT_FALSE(RepeatsDifference(first, {Kind::kMinority, 7, {MemberId{2}}}));
  EXPECT_FALSE(RepeatsDifference(first, {Kind::kUndecided, 0, {}}));
  EXPECT_TRUE(RepeatsDifference(first, {Kind::kMinority, 8, {MemberId{1}}}));
}

}  // namespace
}  // namespace quorate::server::guard
