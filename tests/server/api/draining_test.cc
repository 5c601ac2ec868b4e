#include "server/api/admission/draining.h"

#include "proto/health.pb.h"
#include "server/api/admin/health_service.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

class DrainingTest : public testing::Test {
 protected:
  static constexpr const char* kWatch = "/etcdserverpb.Watch/Watch";
  static constexpr const char* kKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";

  void Become(UnfitReason reason, bool loop_blocked = false) {
    verdict_ = {.unfit = reason, .drains = true, .loop_blocked = loop_blocked, .refuses = true};
    member_.context.fitness->Publish(verdict_, {});
  }
  std::string Call(const std::string& path, const google::protobuf::Message& request) {
    const auto call = std::make_shared<TestCall>(path, request.SerializeAsString(), client_);
    if (timeout_) call->ends = net::EventLoop::Now() + *timeout_;
    member_.router.FindMethod(path)->second.unary(call);
    member_.node.Run();
    member_.reply = call->reply.value_or("");
    if (call->refusal) return call->refusal->message;
    return call->reply ? "ok" : "no answer";
  }
  bool RefusesStream(const std::string& path) const {
    const ClientStream stream(path, client_);
    return ReasonToMove(verdict_, stream).has_value();
  }
  std::string Get(bool serializable) {
    etcdserverpb::TxnRequest txn;
    etcdserverpb::RangeRequest& range = *txn.add_success()->mutable_request_range();
    range.set_key("a");
    range.set_serializable(serializable);
    std::string result = Call("/etcdserverpb.KV/Range", range);
    EXPECT_EQ(Call("/etcdserverpb.KV/Txn", txn), result);
    return result;
  }
  std::string Put() {
    etcdserverpb::PutRequest put;
    put.set_key("a");
    return Call("/etcdserverpb.KV/Put", put);
  }
  std::string AskStatus() {
    return Call("/etcdserverpb.Maintenance/Status", etcdserverpb::StatusRequest());
  }

  WholeMember member_;
  fitness::Verdict verdict_;
  std::optional<std::chrono::seconds> timeout_;
  TestCall::Metadata client_ = {{"client-api-version", "3.6.0"}, {"user-agent", "grpc-c++/1.51.1"}};
};

TEST_F(DrainingTest, AnswersOnlyFromItsOwnDataAndProposesNothing) {
  Become(UnfitReason::kNoLeader);
  EXPECT_EQ(FindUnfitTag(Put()), UnfitReason::kNoLeader);
  EXPECT_TRUE(member_.node.log.empty());
  EXPECT_EQ(FindUnfitTag(Get(false)), UnfitReason::kNoLeader);
  EXPECT_EQ(Get(true), "ok");
  EXPECT_EQ(Call("/etcdserverpb.Cluster/MemberList", etcdserverpb::MemberListRequest()), "ok");
  EXPECT_EQ(AskStatus(), "ok");
  EXPECT_EQ(FindUnfitTag(member_.reply), UnfitReason::kNoLeader);
  member_.context.fitness->Publish({}, {});
  EXPECT_EQ(Put(), "ok");
}

// On a stalled disk, jetcd lost a list with a long deadline that etcd let wait.
TEST_F(DrainingTest, AReadWaitsForItsIndexToBeAppliedUnlessItsClientRetries) {
  member_.node.apply_timeouts = 1;
  etcdserverpb::RangeRequest range;
  range.set_key("a");
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), errors::kTimedOutWaitingForApply);
  client_.clear();
  member_.node.apply_timeouts = 3;
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), "ok");
  member_.node.apply_timeouts = 3;
  CallMethod(member_.router, "/etcdserverpb.KV/Range", range.SerializeAsString())->Cancel();
  member_.node.Run();
  EXPECT_EQ(member_.node.apply_timeouts, 2) << "a cancelled read is not repeated";
}

// jetcd tries a read three times, which did not outlast an outage that it survives on etcd.
TEST_F(DrainingTest, AReadWaitsForTwoRoundsUnlessItsClientRetries) {
  etcdserverpb::RangeRequest range;
  range.set_key("a");
  member_.node.round_timeouts = 1;
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), errors::kTimedOut);
  client_.clear();
  member_.node.round_timeouts = 1;
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), "ok");
  member_.node.round_timeouts = 2;
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), errors::kTimedOut);
}

TEST_F(DrainingTest, TheGoClientGetsTheErrorAfterWhichItRetriesAWrite) {
  client_["user-agent"] = "app grpc-go/1.82.1";
  Become(UnfitReason::kNoLeader);
  EXPECT_EQ(Put(), "there is no connection available");
  EXPECT_TRUE(member_.node.log.empty());
}

TEST_F(DrainingTest, AClientThatMayNotRetryIsNeverTurnedAway) {
  Become(UnfitReason::kDiskStalled, /*loop_blocked=*/true);
  for (const char* agent : {"", "grpc-go/1.82.1", "grpc-python/1.86.0"}) {
    client_ = {{"user-agent", agent}, {"hasleader", "true"}};
    EXPECT_EQ(Put(), "ok");
    EXPECT_EQ(Get(false), "ok");
    for (const char* path : {kWatch, kKeepAlive}) EXPECT_FALSE(RefusesStream(path));
  }
}

TEST_F(DrainingTest, ARecoveredMemberServesBeforeItIsReady) {
  member_.context.fitness->Publish({.unfit = UnfitReason::kDiskStalled, .drains = true}, {});
  EXPECT_EQ(Put(), "ok");
  EXPECT_FALSE(member_.context.fitness->CheckServes().ok());
}

// Refusals used up its 100 retries in half a minute, and a read failed long before its deadline.
TEST_F(DrainingTest, AReadOfTheGoClientWaitsIfItsRetriesWouldNotLastUntilItsDeadline) {
  client_["user-agent"] = "grpc-go/1.82.1";
  Become(UnfitReason::kNoLeader);
  etcdserverpb::RangeRequest range;
  range.set_key("a");
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), "ok");
  timeout_ = std::chrono::minutes(2);
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", range), "ok");
  timeout_ = std::chrono::seconds(5);
  EXPECT_EQ(FindUnfitTag(Call("/etcdserverpb.KV/Range", range)), UnfitReason::kNoLeader);
}

TEST_F(DrainingTest, AStreamThatRequiresALeaderEndsWhenEtcdEndsItButMayBeResumed) {
  client_["hasleader"] = "true";
  LeaderWatch leader_watch(member_.context);
  const auto watch = std::make_shared<ClientStream>(kWatch, client_);
  const auto observer = std::make_shared<ClientStream>("/v3electionpb.Election/Observe", client_);
  for (const auto& stream : {watch, observer})
    leader_watch.Register(stream, [stream](const Error& error) { stream->Finish(error); });
  Become(UnfitReason::kNoLeader);
  member_.node.leads = MemberId{};
  leader_watch.Poll();
  leader_watch.Poll();
  EXPECT_FALSE(watch->end.has_value());
  leader_watch.Poll();
  ASSERT_TRUE(watch->end.has_value() && observer->end.has_value());
  EXPECT_EQ(FindUnfitTag(watch->end->error().message), UnfitReason::kNoLeader);
  EXPECT_EQ(observer->end->error().message, "etcdserver: no leader");
}

TEST_F(DrainingTest, RenewalsGoOnWhileTheyCanBeForwarded) {
  Become(UnfitReason::kDiskStalled);
  EXPECT_TRUE(RefusesStream(kKeepAlive));
  verdict_.reaches_leader = true;
  EXPECT_FALSE(RefusesStream(kKeepAlive));
}

TEST_F(DrainingTest, AFullDiskTurnsAwayOnlyWhatNeedsSpace) {
  Become(UnfitReason::kDiskFull);
  EXPECT_EQ(FindUnfitTag(Put()), UnfitReason::kDiskFull);
  EXPECT_EQ(Get(false), "ok");
  EXPECT_FALSE(RefusesStream(kWatch) || RefusesStream(kKeepAlive));
}

TEST_F(DrainingTest, WithABlockedLoopItGivesItsReasonAndItsHealth) {
  LeaderWatch leader_watch(member_.context);
  RegisterGrpcHealth(member_.router, member_.context, leader_watch);
  Become(UnfitReason::kDiskStalled, /*loop_blocked=*/true);
  EXPECT_EQ(FindUnfitTag(Get(true)), UnfitReason::kDiskStalled);
  EXPECT_EQ(FindUnfitTag(AskStatus()), UnfitReason::kDiskStalled);
  ASSERT_EQ(Call("/grpc.health.v1.Health/Check", grpc::health::v1::HealthCheckRequest()), "ok");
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
