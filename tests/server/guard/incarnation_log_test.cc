#include "server/guard/incarnation_log.h"

#include <gmock/gmock.h>

#include "foundation/base/bytes.h"
#include "tests/sim/disk.h"

namespace quorate::server::guard {
namespace {

constexpr MemberId kSelf{7};
constexpr const char* kPath = "/member/recollection.json";

using testing::HasSubstr;

class IncarnationLogTest : public testing::Test {
 protected:
  IncarnationLogTest() { EXPECT_TRUE(disk_.MakeDirectories("/member").ok()); }
  std::unique_ptr<IncarnationLog> Open() { return IncarnationLog::Open(disk_, kPath).value(); }

  sim::Disk disk_{1};
};

TEST(RollbackDetectionTest, OnlyTheLossOfDurableStateCounts) {
  const Claim claim{kSelf, 5, 0xabc, LogIndex{100}, Term{3}};
  EXPECT_EQ(DescribeRollback(claim, {}), "") << "nobody knows anything";
  EXPECT_EQ(DescribeRollback(claim, {4, 0xdef, LogIndex{100}, Term{3}}), "");
  EXPECT_EQ(DescribeRollback(claim, {5, 0xabc, LogIndex{90}, Term{2}}), "") << "the same life";
  EXPECT_THAT(DescribeRollback(claim, {4, 1, LogIndex{101}, Term{3}}), HasSubstr("up to 101"));
  EXPECT_THAT(DescribeRollback(claim, {4, 1, LogIndex{100}, Term{4}}), HasSubstr("in term 4"));
  EXPECT_THAT(DescribeRollback(claim, {6, 1, LogIndex{1}, Term{1}}), HasSubstr("number 6"));
  EXPECT_THAT(DescribeRollback(claim, {5, 1, LogIndex{1}, Term{1}}),
              HasSubstr("already used by another process"));
}

TEST(RollbackDetectionTest, ClaimsAndKnowledgeRoundTripThroughJson) {
  const Claim claim{kSelf, 5, 0xfedcba9876543210U, LogIndex{100}, Term{3}};
  const Claim back = ParseClaim(ToJson(claim)).value();
  EXPECT_EQ(back.member, claim.member);
  EXPECT_EQ(back.nonce, claim.nonce);
  EXPECT_EQ(back.last, claim.last);
  const MemberRecord known{5, 0xfedcba9876543210U, LogIndex{7}, Term{9}};
  EXPECT_EQ(ParseMemberRecord(ToJson(known)).value(), known);
  EXPECT_FALSE(ParseClaim("{}").ok());
  EXPECT_FALSE(ParseClaim("[").ok());
  EXPECT_FALSE(ParseMemberRecord("404 page not found").ok());
  EXPECT_EQ(ParseMemberRecord(R"({"index":"x","term":-1,"nonce":3})").value(), MemberRecord{});
}

TEST_F(IncarnationLogTest, EveryIncarnationHasAUniqueNumberThatSurvivesACrash) {
  ASSERT_TRUE(Open()->BeginIncarnation(11).ok());
  disk_.Crash();
  const auto second = Open();
  EXPECT_EQ(second->incarnation(), 1U);
  ASSERT_TRUE(second->BeginIncarnation(12).ok());
  disk_.Crash();
  EXPECT_EQ(Open()->incarnation(), 2U);
  EXPECT_EQ(Open()->nonce(), 12U);
}

TEST_F(IncarnationLogTest, KeepsTheHighestValuesOfEachMember) {
  const auto first = Open();
  ASSERT_TRUE(first->BeginIncarnation(1).ok());
  first->Note(MemberId{8}, {3, 33, LogIndex{50}, Term{4}});
  first->Note(MemberId{8}, {2, 22, LogIndex{60}, Term{3}});
  first->Note(MemberId{9}, {.index = LogIndex{5}, .term = Term{1}});
  first->Forget(MemberId{9});
  ASSERT_TRUE(first->SaveChanges().ok());
  const auto second = Open();
  EXPECT_EQ(second->Of(MemberId{8}), (MemberRecord{3, 33, LogIndex{60}, Term{4}}));
  EXPECT_EQ(second->Of(MemberId{9}), MemberRecord{});
}

// Without the checksum, one flipped digit in another member's record would stop that member
// permanently.
TEST_F(IncarnationLogTest, AFlippedBitIsRefusedWhereverItIs) {
  const auto first = Open();
  ASSERT_TRUE(first->BeginIncarnation(1).ok());
  first->Note(MemberId{8}, {3, 33, LogIndex{50}, Term{4}});
  ASSERT_TRUE(first->SaveChanges().ok());
  const std::size_t size = disk_.Stat(kPath)->size;
  for (std::size_t bit = 0; bit < size * 8; ++bit) {
    const auto mask = static_cast<std::uint8_t>(1U << (bit % 8));
    disk_.Damage(kPath, bit / 8, mask);
    EXPECT_EQ(IncarnationLog::Open(disk_, kPath).error().code, Code::kDataLoss) << "bit " << bit;
    disk_.Damage(kPath, bit / 8, mask);
  }
  EXPECT_TRUE(IncarnationLog::Open(disk_, kPath).ok());
}

// As it was written before it had a checksum.
TEST_F(IncarnationLogTest, AFileWithoutAChecksumIsRead) {
  const std::string text = R"({"incarnation":7,"nonce":"9f","members":{}})"
                           "\n";
  ASSERT_TRUE(io::WriteFile(disk_, kPath, AsBytes(text)).ok());
  EXPECT_EQ(Open()->incarnation(), 7U);
}

TEST_F(IncarnationLogTest, AVerdictIsFinal) {
  const auto first = Open();
  ASSERT_TRUE(first->BeginIncarnation(1).ok());
  EXPECT_FALSE(first->verdict());
  ASSERT_TRUE(first->RecordVerdict({ExitCode::kDataRolledBack, "old"}).ok());
  ASSERT_TRUE(first->RecordVerdict({ExitCode::kDataUnusable, "later"}).ok());
  disk_.Crash();
  const auto verdict = Open()->verdict();
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->code, ExitCode::kDataRolledBack);
  EXPECT_EQ(verdict->message, "old");
}

TEST_F(IncarnationLogTest, ADamagedFileIsNotANewMember) {
  ASSERT_TRUE(io::WriteFile(disk_, kPath, AsBytes("{\"incar")).ok());
  const auto opened = IncarnationLog::Open(disk_, kPath);
  ASSERT_FALSE(opened.ok());
  EXPECT_EQ(opened.error().code, Code::kDataLoss);
  EXPECT_THAT(opened.error().message, HasSubstr("add it again"));
}

}  // namespace
}  // namespace quorate::server::guard
