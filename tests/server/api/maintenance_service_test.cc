// The steps of a cluster downgrade, and the Hash call.
#include "proto/raft_internal.pb.h"
#include "server/apply/request.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

using etcdserverpb::DowngradeRequest;

class DowngradeServiceTest : public testing::Test {
 protected:
  void SetClusterVersion(const std::string& version) {
    membershippb::ClusterVersionSetRequest set;
    set.set_ver(version);
    member_.node.Propose(
        1, apply::MakeRequest(apply::RequestField::kClusterVersionSet, set.SerializeAsString(), 1),
        [](const Result<std::string>& done) { EXPECT_TRUE(done.ok()); });
  }
  // "cluster version 3.6", or the error's text.
  std::string Ask(int action, const std::string& version = "") {
    DowngradeRequest request;
    request.set_action(static_cast<DowngradeRequest::DowngradeAction>(action));
    request.set_version(version);
    std::string answer = member_.Call("/etcdserverpb.Maintenance/Downgrade", request);
    if (answer != "ok") return answer;
    etcdserverpb::DowngradeResponse response;
    EXPECT_TRUE(response.ParseFromString(member_.reply));
    EXPECT_EQ(response.header().member_id(), 1U);
    EXPECT_EQ(response.header().revision(), 1);
    return "cluster version " + response.version();
  }
  // "3.5.0 true": what Status shows of the downgrade.
  std::string Shown() {
    EXPECT_EQ(member_.Call("/etcdserverpb.Maintenance/Status", etcdserverpb::StatusRequest()),
              "ok");
    etcdserverpb::StatusResponse status;
    EXPECT_TRUE(status.ParseFromString(member_.reply));
    EXPECT_TRUE(status.has_downgradeinfo());
    return status.downgradeinfo().targetversion() +
           (status.downgradeinfo().enabled() ? " true" : " false");
  }

  WholeMember member_;
};

TEST_F(DowngradeServiceTest, IsCheckedInEtcdsOrderWithEtcdsErrors) {
  EXPECT_EQ(Ask(DowngradeRequest::VALIDATE, "old"),
            "etcdserver: wrong downgrade target version format");
  EXPECT_EQ(Ask(DowngradeRequest::VALIDATE, "3.5"),
            "etcdserver: cluster version not found during downgrade");
  SetClusterVersion("3.6.0");
  EXPECT_EQ(Ask(DowngradeRequest::VALIDATE, "3.5"), "cluster version 3.6");
  EXPECT_EQ(Ask(DowngradeRequest::VALIDATE, "3.5.21"), "cluster version 3.6");
  for (const char* target : {"3.4", "3.6", "3.7", "2.5"}) {
    for (const int action : {DowngradeRequest::VALIDATE, DowngradeRequest::ENABLE}) {
      EXPECT_EQ(Ask(action, target), "etcdserver: invalid downgrade target version") << target;
    }
  }
  EXPECT_EQ(Ask(7), "etcdserver: unknown method");
  EXPECT_EQ(Shown(), " false");
}

TEST_F(DowngradeServiceTest, ContinuesUntilItIsCancelled) {
  SetClusterVersion("3.6.0");
  EXPECT_EQ(Ask(DowngradeRequest::ENABLE, "3.5"), "cluster version 3.6");
  etcdserverpb::InternalRaftRequest proposed;
  ASSERT_TRUE(proposed.ParseFromString(member_.node.log.back()));
  EXPECT_TRUE(proposed.downgrade_info_set().enabled());
  EXPECT_EQ(proposed.downgrade_info_set().ver(), "3.5.0");
  EXPECT_EQ(Shown(), "3.5.0 true");
  for (const int action : {DowngradeRequest::VALIDATE, DowngradeRequest::ENABLE}) {
    EXPECT_EQ(Ask(action, "3.5"), "etcdserver: cluster has a downgrade job in progress");
  }
  SetClusterVersion("3.5.0");  // as the leader does
  EXPECT_EQ(Ask(DowngradeRequest::CANCEL), "cluster version 3.5");
  EXPECT_EQ(Shown(), " false");

  const std::size_t entries = member_.node.log.size();
  EXPECT_EQ(Ask(DowngradeRequest::CANCEL), "cluster version 3.5") << "etcd only logs that";
  EXPECT_EQ(member_.node.log.size(), entries);
}

TEST_F(DowngradeServiceTest, AFailureToBeginOrToCancelIsReported) {
  SetClusterVersion("3.6.0");
  EXPECT_EQ(Ask(DowngradeRequest::ENABLE, "3.5"), "cluster version 3.6");
  member_.node.refuses = true;
  EXPECT_EQ(Ask(DowngradeRequest::CANCEL), "etcdserver: request timed out");
  EXPECT_EQ(Shown(), "3.5.0 true");
}

TEST(MaintenanceServiceTest, HashAnswersWithTheHashOfAllContent) {
  WholeMember member;
  const auto ask = [&] {
    return member.Call("/etcdserverpb.Maintenance/Hash", etcdserverpb::HashRequest());
  };
  member.environment.content_hash = 640661487U;
  ASSERT_EQ(ask(), "ok");
  etcdserverpb::HashResponse response;
  ASSERT_TRUE(response.ParseFromString(member.reply));
  EXPECT_EQ(response.hash(), 640661487U);
  EXPECT_EQ(response.header().revision(), 1);
  member.environment.content_hash = Error{Code::kDataLoss, "a damaged block"};
  EXPECT_EQ(ask(), "a damaged block");
}

}  // namespace
}  // namespace quorate::server::api
