#include "server/api/draining.h"

#include "proto/health.pb.h"
#include "server/api/health_service.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

class DrainingTest : public testing::Test {
 protected:
  void Become(UnfitReason reason, bool loop_blocked = false) {
    member_.context.fitness.Publish({reason, true, loop_blocked}, {});
  }
  std::string Get(bool serializable) {
    etcdserverpb::TxnRequest txn;
    etcdserverpb::RangeRequest& range = *txn.add_success()->mutable_request_range();
    range.set_key("a");
    range.set_serializable(serializable);
    std::string result = member_.Call("/etcdserverpb.KV/Range", range);
    EXPECT_EQ(member_.Call("/etcdserverpb.KV/Txn", txn), result);
    return result;
  }
  std::string Put() {
    etcdserverpb::PutRequest put;
    put.set_key("a");
    return member_.Call("/etcdserverpb.KV/Put", put);
  }
  std::string AskStatus() {
    return member_.Call("/etcdserverpb.Maintenance/Status", etcdserverpb::StatusRequest());
  }

  WholeMember member_;
};

TEST_F(DrainingTest, AnswersOnlyFromItsOwnDataAndProposesNothing) {
  Become(UnfitReason::kNoLeader);
  EXPECT_EQ(FindUnfitTag(Put()), UnfitReason::kNoLeader);
  EXPECT_TRUE(member_.node.log.empty());
  EXPECT_EQ(FindUnfitTag(Get(false)), UnfitReason::kNoLeader);
  EXPECT_EQ(Get(true), "ok");
  EXPECT_EQ(member_.Call("/etcdserverpb.Cluster/MemberList", etcdserverpb::MemberListRequest()),
            "ok");
  EXPECT_EQ(AskStatus(), "ok");
  EXPECT_EQ(FindUnfitTag(member_.reply), UnfitReason::kNoLeader);
  member_.context.fitness.Publish({}, {});
  EXPECT_EQ(Put(), "ok");
}

TEST_F(DrainingTest, WithABlockedLoopItGivesItsReasonAndItsHealth) {
  LeaderWatch leader_watch(member_.context);
  RegisterGrpcHealth(member_.router, member_.context, leader_watch);
  Become(UnfitReason::kDiskStalled, /*loop_blocked=*/true);
  EXPECT_EQ(FindUnfitTag(Get(true)), UnfitReason::kDiskStalled);
  EXPECT_EQ(FindUnfitTag(AskStatus()), UnfitReason::kDiskStalled);
  ASSERT_EQ(member_.Call("/grpc.health.v1.Health/Check", grpc::health::v1::HealthCheckRequest()),
            "ok");
  grpc::health::v1::HealthCheckResponse health;
  ASSERT_TRUE(health.ParseFromString(member_.reply));
  EXPECT_EQ(health.status(), grpc::health::v1::HealthCheckResponse::NOT_SERVING);
}

TEST_F(DrainingTest, AFullDiskRaisesNoAlarmByItselfAndLetsRootLogIn) {
  member_.context.applier->quota().SetDiskScarce(true);
  EXPECT_EQ(Put(), "etcdserver: mvcc: database space exceeded");
  EXPECT_FALSE(member_.context.Raised(apply::AlarmKind::kNoSpace));
  member_.EnableAuth();
  Become(UnfitReason::kDiskFull);
  EXPECT_NE(member_.Login("root"), "");
}

}  // namespace
}  // namespace quorate::server::api
