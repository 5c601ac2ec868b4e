// A verdict that did not arrive was only logged, and the diverged member went on serving.
#include "server/guard/divergence_response.h"

#include <gtest/gtest.h>

#include <utility>

namespace quorate::server::guard {
namespace {

// A peer that answers the first requests with an error. No time passes.
class FailingPeer final : public Environment, public Observer {
 public:
  FailingPeer(Code code, int failures) : code_(code), failures_(failures) {}
  int requests() const { return requests_; }

  void PostTo(std::vector<std::string>, std::string, std::string, Answered done) override {
    if (++requests_ > failures_) return done(std::string("{}"));
    done(Error{code_, "failed"});
  }
  void GetFrom(std::vector<std::string>, std::string, std::string, Answered) override {}
  void ComputeHashKv(Revision, std::function<void(Result<HashKv>)>) override {}
  void After(std::chrono::nanoseconds, std::function<void()> task) override { task(); }
  void RunInBackground(std::function<void()>) override {}
  void End(ExitReason) override {}
  void HellosUnknown(std::size_t) override {}
  void StateHashEqual() override {}
  void StateHashUnknown() override {}
  void HashCheckEqual() override {}
  void HashCheckUnknown() override {}
  void HashCheckFailed() override {}
  void Diverged() override {}

 private:
  const Code code_;
  const int failures_;
  int requests_ = 0;
};

int CountVerdicts(Code code, int failures) {
  const MemberId diverged{2};
  membership::Cluster cluster(ClusterId{7}, 1);
  membership::ChangeContext added;
  added.member.id = diverged;
  storage::Batch unused;
  cluster.Apply({.type = raft::ConfChangeType::kAddNode, .member = diverged}, added, unused);
  const auto peer = std::make_shared<FailingPeer>(code, failures);
  const Context context{MemberId{1}, nullptr, nullptr,    nullptr,
                        &cluster,    nullptr, peer.get(), peer};
  const std::map<MemberId, std::uint64_t> hashes{{MemberId{1}, 5}, {diverged, 6}, {MemberId{3}, 5}};
  DivergenceResponse(context).Execute({}, hashes,
                                      CountVotes(hashes, {MemberId{1}, diverged, MemberId{3}}, {}));
  return peer->requests();
}

TEST(DivergenceResponseTest, AVerdictIsRepeatedUntilItsMemberAnswers) {
  EXPECT_EQ(CountVerdicts(Code::kUnavailable, 2), 3);
  EXPECT_EQ(CountVerdicts(Code::kFailedPrecondition, 2), 1) << "the member has disproved it";
  EXPECT_EQ(CountVerdicts(Code::kUnavailable, 1000), 60);
}

}  // namespace
}  // namespace quorate::server::guard
