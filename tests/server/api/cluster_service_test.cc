// What other members ask about the members.
#include "server/api/admin/cluster_service.h"

#include <deque>

#include "server/api/admission/components.h"
#include "server/auth/tokens.h"
#include "server/storage/batch.h"
#include "tests/server/api/later_environment.h"
#include "tests/server/api/test_call.h"
#include "tests/server/node/waiting_node.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {
namespace {

class PeerMembersTest : public testing::Test {
 protected:
  PeerMembersTest() {
    components_.AttachTo(context_);
    context_.node = &node_;
    context_.cluster = &cluster_;
    context_.tokens = &tokens_;
    context_.environment = &environment_;
    Add(1);
  }
  void Add(std::uint64_t id) {
    raft::ConfChange change;
    change.type = raft::ConfChangeType::kAddNode;
    change.member = MemberId{id};
    membership::ChangeContext context;
    context.member = {.id = MemberId{id}, .peer_urls = {"http://m" + std::to_string(id)}};
    cluster_.Apply(change, context, batch_);
  }
  void Ask() {
    AnswerPeerMembers(context_, [this](std::string list) { answers_.push_back(std::move(list)); });
  }
  bool Names(const std::string& list, int member) {
    return list.find("http://m" + std::to_string(member)) != std::string::npos;
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  storage::Batch batch_;
  membership::Cluster cluster_{ClusterId{7}, 1};
  test::WaitingNode node_;
  LaterEnvironment environment_;
  Components components_;
  State context_;
  std::deque<std::string> answers_;
};

// A member that lagged behind gave its old list to one that had just been added, which then could
// not start: "member count is unequal".
TEST_F(PeerMembersTest, WaitForWhatWasAgreedOn) {
  Ask();
  EXPECT_TRUE(answers_.empty());
  ASSERT_EQ(node_.reads.size(), 1U);
  Add(2);
  node_.reads.front()({});
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_TRUE(Names(answers_[0], 2));
  for (const auto& task : environment_.later) task();
  EXPECT_EQ(answers_.size(), 1U);
}

TEST_F(PeerMembersTest, AreToldAsKnownWhereNobodyLeads) {
  node_.state.leader = MemberId{};
  Ask();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_TRUE(Names(answers_[0], 1));
}

TEST_F(PeerMembersTest, AreToldAsKnownWhenNobodyConfirmsInTime) {
  Ask();
  ASSERT_EQ(environment_.later.size(), 1U);
  environment_.later.front()();
  ASSERT_EQ(answers_.size(), 1U);
  EXPECT_TRUE(Names(answers_[0], 1));
  node_.reads.front()(Error{Code::kUnavailable, "etcdserver: request timed out"});
  EXPECT_EQ(answers_.size(), 1U);
}

// A learner that lacks much would hold up the commits of those who have just made it a voter.
class PeerPromoteTest : public PeerMembersTest {
 protected:
  PeerPromoteTest() {
    context_.identity.member = MemberId{1};
    context_.limits.strict_reconfig_check = false;
    raft::ConfChange change;
    change.type = raft::ConfChangeType::kAddLearnerNode;
    change.member = MemberId{2};
    membership::ChangeContext context;
    context.member = {.id = MemberId{2}, .peer_urls = {"http://m2"}, .is_learner = true};
    cluster_.Apply(change, context, batch_);
  }
  // "": it was proposed.
  std::string Promote(std::uint64_t member, std::uint64_t match, bool active) {
    node_.state.progress = {{MemberId{1}, LogIndex{100}, true, false},
                            {MemberId{2}, LogIndex{match}, active, true}};
    std::string answer;
    AnswerPeerPromote(context_, MemberId{member},
                      [&](Result<std::string> done) { answer = done.error().message; });
    while (!environment_.later.empty()) std::exchange(environment_.later, {}).front()();
    return answer;
  }
};

TEST_F(PeerPromoteTest, ALearnerIsPromotedOnceItIsThereAndHasNineTenths) {
  const char* const not_ready =
      "etcdserver: can only promote a learner member which is in sync with leader";
  EXPECT_EQ(Promote(2, 89, true), not_ready);
  EXPECT_EQ(Promote(2, 100, false), not_ready);
  EXPECT_EQ(Promote(2, 90, true), "");
  EXPECT_EQ(Promote(1, 100, true), "membership: can only promote a learner member");
  EXPECT_EQ(Promote(7, 100, true), "etcdserver: member not found");
}

TEST_F(PeerPromoteTest, ALearnerThatHasJustStartedGetsAMomentToCatchUp) {
  std::string answer;
  AnswerPeerPromote(context_, MemberId{2},
                    [&](const Result<std::string>& done) { answer = done.error().message; });
  ASSERT_EQ(environment_.later.size(), 1U);
  node_.state.progress = {{MemberId{1}, LogIndex{100}, true, false},
                          {MemberId{2}, LogIndex{100}, true, true}};
  std::exchange(environment_.later, {}).front()();
  EXPECT_EQ(answer, "");
  EXPECT_TRUE(environment_.later.empty());
}

class MemberAddTest : public PeerMembersTest {
 protected:
  MemberAddTest() { RegisterCluster(router_, context_); }
  // "": it was proposed.
  std::string AddMember(const std::vector<std::string>& urls, bool learner) {
    etcdserverpb::MemberAddRequest request;
    for (const std::string& url : urls) request.add_peerurls(url);
    request.set_islearner(learner);
    const auto call =
        CallMethod(router_, "/etcdserverpb.Cluster/MemberAdd", request.SerializeAsString());
    return call->refusal ? call->refusal->message : "";
  }
  void Publish(std::uint64_t id) {
    cluster_.SetAttributes(MemberId{id}, "m" + std::to_string(id), {}, batch_);
  }

  rpc::Router router_;
};

TEST_F(MemberAddTest, TheUrlsComeWithoutBlanksAndInOrder) {
  EXPECT_EQ(AddMember({" http://b:1", "http://a:1"}, true), "");
  ASSERT_EQ(node_.changes.size(), 1U);
  const auto context = membership::ParseChangeContext(node_.changes[0].context);
  ASSERT_TRUE(context.ok()) << context.error().message;
  EXPECT_EQ(context->member.peer_urls, (std::vector<std::string>{"http://a:1", "http://b:1"}));
}

// A lost member is replaced through a learner, which needs no vote.
TEST_F(MemberAddTest, ALearnerMayComeWhileOneOfThreeIsDownButNoVoter) {
  Add(2);
  Add(3);
  environment_.alive = {.self = MemberId{1}, .connected = {}, .long_connected = {MemberId{2}}};
  for (std::uint64_t id = 1; id <= 3; ++id) Publish(id);
  EXPECT_EQ(AddMember({"http://d:1"}, false), "etcdserver: unhealthy cluster");
  EXPECT_TRUE(node_.changes.empty());
  EXPECT_EQ(AddMember({"http://d:1"}, true), "");
  ASSERT_EQ(node_.changes.size(), 1U);
  EXPECT_EQ(node_.changes[0].type, raft::ConfChangeType::kAddLearnerNode);
}

}  // namespace
}  // namespace quorate::server::api
