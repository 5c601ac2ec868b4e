#include "server/guard/hello.h"

#include <gmock/gmock.h>

#include "tests/sim/disk.h"

namespace quorate::server::guard {
namespace {

using testing::HasSubstr;

const Claim kClaim{MemberId{1}, 2, 0xaa, LogIndex{100}, Term{3}};
const std::map<MemberId, std::vector<std::string>> kOthers = {{MemberId{2}, {"http://b"}},
                                                              {MemberId{3}, {"http://c"}}};

// The response of each URL. A URL that is absent does not respond.
AskHello Answering(std::map<std::string, Result<std::string>> answers) {
  return [answers = std::move(answers)](const std::vector<std::string>& urls, const std::string&,
                                        const std::function<void(Result<std::string>)>& done) {
    const auto found = answers.find(urls.front());
    if (found != answers.end()) done(found->second);
  };
}

TEST(SendHelloTest, OneContradictionIsEnough) {
  const HelloResult result =
      SendHello(kClaim, kOthers, std::chrono::seconds(5),
                Answering({{"http://b", ToJson(MemberRecord{})},
                           {"http://c", ToJson(MemberRecord{1, 0xbb, LogIndex{101}, Term{3}})}}));
  ASSERT_TRUE(result.ending);
  EXPECT_EQ(result.ending->code, ExitCode::kDataRolledBack);
  EXPECT_THAT(result.ending->message, HasSubstr("add it again with an empty data directory"));
  EXPECT_EQ(result.unknown, 0U);
}

TEST(SendHelloTest, ASilentPeerIsCountedAndDoesNotBlock) {
  const HelloResult silent = SendHello(kClaim, kOthers, std::chrono::milliseconds(1),
                                       Answering({{"http://b", ToJson(MemberRecord{})}}));
  EXPECT_FALSE(silent.ending);
  EXPECT_EQ(silent.unknown, 1U);
  const HelloResult etcd =
      SendHello(kClaim, kOthers, std::chrono::seconds(5),
                Answering({{"http://b", Error{Code::kNotFound, "404 page not found"}},
                           {"http://c", std::string("what?")}}));
  EXPECT_FALSE(etcd.ending);
  EXPECT_EQ(etcd.unknown, 2U);
  EXPECT_EQ(SendHello(kClaim, {}, std::chrono::seconds(5), Answering({})).unknown, 0U);
}

TEST(BeginIncarnationTest, IncarnationAndVerdictAreDurableBeforeUse) {
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("/m").ok());
  const auto reopened = [&] { return IncarnationLog::Open(disk, "/m/r.json").value(); };
  node::RaftStatus status;
  status.self = MemberId{1};
  status.durable = LogIndex{100};
  status.term = Term{3};
  bool asked = false;
  const AskHello ask = [&](const auto&, const std::string& claim, const auto& done) {
    asked = true;
    EXPECT_EQ(reopened()->incarnation(), ParseClaim(claim)->incarnation);
    done(ToJson(MemberRecord{1, 0xbb, LogIndex{101}, Term{3}}));
  };
  const auto incarnation_log = reopened();
  disk.Inject({.operation = sim::Operation::kSync});
  const auto begin = [&] {
    return BeginIncarnation(*incarnation_log, 7, status, kOthers, std::chrono::seconds(5), ask);
  };
  EXPECT_FALSE(begin().ok());
  EXPECT_FALSE(asked);
  const auto result = begin();
  ASSERT_TRUE(result.ok() && result->ending);
  EXPECT_EQ(reopened()->verdict()->code, ExitCode::kDataRolledBack);
}

class AnswerHelloTest : public testing::Test {
 protected:
  AnswerHelloTest() {
    EXPECT_TRUE(disk_.MakeDirectories("/m").ok());
    roster_.members[MemberId{1}] = {};
  }

  MemberRecord Ask(const Claim& claim) {
    return ParseMemberRecord(
               AnswerHello(*incarnation_log_, status_, roster_, ToJson(claim)).value())
        .value();
  }

  sim::Disk disk_{1};
  std::unique_ptr<IncarnationLog> incarnation_log_ =
      IncarnationLog::Open(disk_, "/m/r.json").value();
  node::RaftStatus status_;
  membership::Roster roster_;
};

TEST_F(AnswerHelloTest, ALeaderReportsWhatWasAcknowledgedAndCommitted) {
  status_.role = raft::Role::kLeader;
  status_.term = Term{9};
  status_.committed = LogIndex{90};
  status_.progress = {{MemberId{1}, LogIndex{120}, true, false}, {MemberId{4}, LogIndex{0}}};
  EXPECT_EQ(Ask(kClaim), (MemberRecord{0, 0, LogIndex{90}, Term{9}}))
      << "an entry that is not committed may be replaced by another leader's";
  EXPECT_EQ(incarnation_log_->Of(MemberId{4}), MemberRecord{}) << "it has not spoken in this term";
}

// Regression: the leader learned what followers had acknowledged, but they learned its durable
// index only five seconds later. A disk that had lost its last writes went undetected.
TEST_F(AnswerHelloTest, AFollowerReportsItsLeadersDurableIndex) {
  status_.role = raft::Role::kFollower;
  status_.term = Term{10};
  status_.committed = LogIndex{100};
  status_.leader_report = {MemberId{1}, Term{9}, LogIndex{90}};
  EXPECT_EQ(Ask(kClaim), (MemberRecord{0, 0, LogIndex{90}, Term{9}}));
  status_.leader_report.durable = LogIndex{120};
  EXPECT_EQ(Ask(kClaim).index, LogIndex{100}) << "a word alone is no proof that it was committed";
}

TEST_F(AnswerHelloTest, AnIncarnationIsRecordedUnlessItConflicts) {
  EXPECT_EQ(Ask(kClaim), MemberRecord{});
  EXPECT_EQ(incarnation_log_->Of(MemberId{1}).incarnation, 2U);
  Claim copy = kClaim;
  copy.nonce = 0xbb;
  EXPECT_NE(DescribeRollback(copy, Ask(copy)), "")
      << "a second process with a copy of the directory";
  EXPECT_EQ(incarnation_log_->Of(MemberId{1}).nonce, 0xaaU);
  EXPECT_EQ(DescribeRollback(kClaim, Ask(kClaim)), "") << "the first one asked again";
}

TEST_F(AnswerHelloTest, ANonMemberIsNotRecorded) {
  Claim stranger = kClaim;
  stranger.member = MemberId{99};
  EXPECT_EQ(Ask(stranger), MemberRecord{});
  EXPECT_EQ(incarnation_log_->Of(MemberId{99}), MemberRecord{});
}

}  // namespace
}  // namespace quorate::server::guard
