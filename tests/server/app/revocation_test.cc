// A lease is ended only by a member that is certain to lead.
#include "server/statemachine/revocation.h"

#include "tests/server/node/waiting_node.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::app {
namespace {

using test::WaitingNode;

class RevocationTest : public testing::Test {
 protected:
  void Revoke(node::Node& node) { statemachine::RevokeWhileLeading(node, tokens_, LeaseId{7}); }

  const sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
};

// A leader that had been stopped woke up, saw every lease at its end and asked for their end,
// although its successor had renewed them: the request, passed on after it had stepped down, took
// live leases.
TEST_F(RevocationTest, WaitsForTheProofThatThisMemberStillLeads) {
  WaitingNode node;
  Revoke(node);
  EXPECT_EQ(node.proposals, 0);
  node.reads.front()({});
  EXPECT_EQ(node.proposals, 1);
}

TEST_F(RevocationTest, DoesNotHappenWithoutThatProof) {
  for (const int story : {0, 1, 2}) {
    SCOPED_TRACE(story);
    WaitingNode node;
    Revoke(node);
    if (story == 0) node.state.role = raft::Role::kFollower;
    if (story == 1) node.state.term = Term{7};  // deposed and elected again: leases run anew
    node.reads.front()(story == 2 ? Status(Error{Code::kUnavailable, "timed out"}) : Status());
    EXPECT_EQ(node.proposals, 0);
  }
}

}  // namespace
}  // namespace quorate::server::app
