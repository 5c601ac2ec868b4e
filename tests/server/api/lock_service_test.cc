#include "server/api/coordination/lock_service.h"

#include "server/api/admission/quota_enforcer.h"
#include "server/api/monitoring/quota_report.h"
#include "tests/server/api/queue_fixture.h"

namespace quorate::server::api {
namespace {

class LockTest : public QueueTest {
 protected:
  CallHandle Lock(const std::string& name, std::int64_t lease, TestCall::Metadata metadata = {}) {
    v3lockpb::LockRequest request;
    request.set_name(name);
    request.set_lease(lease);
    return Begin("/v3lockpb.Lock/Lock", request, std::move(metadata));
  }
  CallHandle Unlock(const std::string& key) {
    v3lockpb::UnlockRequest request;
    request.set_key(key);
    return Begin("/v3lockpb.Lock/Unlock", request);
  }
};

TEST_F(LockTest, AFreeLockIsGivenAtOnceUnderTheKeyThatEtcdUses) {
  const auto answer = AnswerOf<v3lockpb::LockResponse>(Lock("jobs", 10));
  EXPECT_EQ(answer.key(), "jobs/a");
  EXPECT_EQ(answer.header().revision(), 2);
  EXPECT_EQ(answer.header().cluster_id(), 7U);
  EXPECT_EQ(Keys(), "jobs/a=");
  EXPECT_EQ(AnswerOf<v3lockpb::UnlockResponse>(Unlock("jobs/a")).header().revision(), 3);
  EXPECT_EQ(Keys(), "");
}

TEST_F(LockTest, ClientsGetTheLockInTheOrderInWhichTheyAsked) {
  Lock("jobs", 12);
  const auto second = Lock("jobs", 11);
  const auto third = Lock("jobs", 10);
  EXPECT_EQ(End(second), "waits");
  Unlock("jobs/c");
  EXPECT_EQ(AnswerOf<v3lockpb::LockResponse>(second).key(), "jobs/b");
  EXPECT_EQ(End(third), "waits");
  Unlock("jobs/b");
  EXPECT_EQ(AnswerOf<v3lockpb::LockResponse>(third).key(), "jobs/a");
  EXPECT_EQ(node_.hub().watcher_count(), 0U);
}

TEST_F(LockTest, AClientThatCancelsLeavesNoKeyAndBlocksNoOne) {
  Lock("jobs", 10);
  const auto second = Lock("jobs", 11);
  const auto third = Lock("jobs", 12);
  second->Cancel();
  node_.Run();
  EXPECT_EQ(Keys(), "jobs/a= jobs/c=");
  EXPECT_EQ(End(third), "waits");
  Unlock("jobs/a");
  EXPECT_EQ(End(third), "answered");
}

// The client cancels while the request that creates its key is in flight.
TEST_F(LockTest, AClientThatGivesUpAtOnceLeavesNoKeyEither) {
  v3lockpb::LockRequest request;
  request.set_name("jobs");
  request.set_lease(10);
  const auto call = CallMethod(router_, "/v3lockpb.Lock/Lock", request.SerializeAsString());
  call->Cancel();
  node_.Run();
  EXPECT_EQ(Keys(), "");
}

// The deletion was refused by an unfit member, or lost in a partition, and the key blocked the
// lock.
TEST_F(LockTest, TheKeyOfACancelledWaiterIsDeletedOnceTheMemberCanWrite) {
  Lock("jobs", 10);
  const auto second =
      Lock("jobs", 11, {{"client-api-version", "3.6"}, {"user-agent", "grpc-go/1"}});
  context_.fitness->Publish({.unfit = UnfitReason::kNoLeader, .drains = true, .refuses = true}, {});
  node_.refuses = true;
  second->Cancel();
  node_.Run();
  environment_.RunLater();
  EXPECT_EQ(Keys(), "jobs/a= jobs/b=");
  node_.refuses = false;
  environment_.RunLater();
  EXPECT_EQ(Keys(), "jobs/a=");
  EXPECT_TRUE(environment_.later.empty());
}

// A member that had been cut off deleted the key, and the waiter got "session is expired".
TEST_F(LockTest, ALateDeletionSparesAKeyThatALaterCallHasTakenOver) {
  Lock("jobs", 10);
  const auto first_call = Lock("jobs", 11);
  const auto behind = Lock("jobs", 12);
  node_.refuses = true;
  first_call->Cancel();
  node_.Run();
  node_.refuses = false;
  const auto later_call = Lock("jobs", 11);
  environment_.RunLater();
  EXPECT_EQ(Keys(), "jobs/a= jobs/b= jobs/c=");
  Unlock("jobs/a");
  EXPECT_EQ(End(later_call), "answered");
  EXPECT_EQ(End(behind), "waits");
}

TEST_F(LockTest, ACallThatHasTakenOverAKeyDeletesItWhenItIsCanceled) {
  Lock("jobs", 10);
  Lock("jobs", 11);
  Lock("jobs", 11)->Cancel();
  node_.Run();
  EXPECT_EQ(Keys(), "jobs/a=");
}

// The answers to the repeated calls never reach the holder, which has not unlocked.
TEST_F(LockTest, AHolderKeepsItsLockThroughRepeatedAndCanceledCalls) {
  v3lockpb::LockRequest request;
  request.set_name("jobs");
  request.set_lease(10);
  Lock("jobs", 10);
  const auto waiter = Lock("jobs", 11);
  for (int tasks = 0; tasks < 12; ++tasks) {
    const auto again = CallMethod(router_, "/v3lockpb.Lock/Lock", request.SerializeAsString());
    for (int i = 0; i < tasks; ++i) node_.RunOne();
    again->Cancel();
    node_.Run();
    environment_.RunLater();
    ASSERT_EQ(Keys(), "jobs/a= jobs/b=") << "canceled after " << tasks << " tasks";
  }
  EXPECT_EQ(End(waiter), "waits");
}

// The client repeats its call before the member has learned that the first one created the key.
TEST_F(LockTest, ACallThatIsRepeatedAtOnceHoldsTheLockWithAKey) {
  v3lockpb::LockRequest request;
  request.set_name("jobs");
  request.set_lease(10);
  CallMethod(router_, "/v3lockpb.Lock/Lock", request.SerializeAsString())->Cancel();
  EXPECT_EQ(End(Lock("jobs", 10)), "answered");
  EXPECT_EQ(Keys(), "jobs/a=");
}

// Through etcd, the client would hold the lock without having written the key again.
TEST_F(LockTest, ARetriedDeletionSparesAKeyAtTheFront) {
  Lock("jobs", 10);
  const auto second = Lock("jobs", 11);
  node_.refuses = true;
  second->Cancel();
  node_.Run();
  node_.refuses = false;
  Unlock("jobs/a");
  environment_.RunLater();
  EXPECT_EQ(Keys(), "jobs/b=");
}

TEST_F(LockTest, AnExceededQuotaKeepsItsCodeInLocksAndElections) {
  Put(kQuotasKey, R"({"default":1})");
  context_.quotas->Tick(context_);
  node_.Run();
  environment_.RunLater();
  v3electionpb::CampaignRequest campaign;
  campaign.set_name("/a/leader");
  campaign.set_lease(10);
  for (const auto& call :
       {Lock("/a/jobs", 10), Begin("/v3electionpb.Election/Campaign", campaign)}) {
    ASSERT_TRUE(call->refusal.has_value());
    EXPECT_EQ(call->refusal->code, Code::kResourceExhausted) << call->refusal->message;
  }
}

TEST_F(LockTest, TheSameLeaseGetsTheSameKey) {
  Lock("jobs", 10);
  EXPECT_EQ(AnswerOf<v3lockpb::LockResponse>(Lock("jobs", 10)).key(), "jobs/a");
  EXPECT_EQ(Keys(), "jobs/a=");
}

TEST_F(LockTest, ALockIsFreeWhenTheLeaseOfItsHolderHasEnded) {
  Lock("jobs", 10);
  const auto second = Lock("jobs", 11);
  Revoke(10);
  EXPECT_EQ(End(second), "answered");
}

TEST_F(LockTest, AClientWhoseLeaseEndedWhileItWaitedDoesNotGetTheLock) {
  Lock("jobs", 10);
  const auto second = Lock("jobs", 11);
  Revoke(11);
  Unlock("jobs/a");
  EXPECT_EQ(End(second), "mutex: session is expired");
}

TEST_F(LockTest, WithoutALeaseTheLockGetsANewOne) {
  const std::string key = AnswerOf<v3lockpb::LockResponse>(Lock("jobs", 0)).key();
  EXPECT_TRUE(key.starts_with("jobs/")) << key;
  EXPECT_NE(key, "jobs/0");
}

// etcd's Lock is a client of KV inside the server, and loses the codes of KV's errors.
TEST_F(LockTest, ErrorsHaveTheTextsOfKvAndTheCodeUnknown) {
  EXPECT_EQ(End(Lock("jobs", 99)), "etcdserver: requested lease not found");
  EXPECT_EQ(End(Unlock("")), "etcdserver: key is not provided");
  node_.refuses = true;
  EXPECT_EQ(End(Lock("jobs", 10)), "etcdserver: request timed out");
}

TEST_F(LockTest, ACompactionDoesNotDisturbThoseWhoWait) {
  Lock("jobs", 10);
  const auto second = Lock("jobs", 11);
  for (int i = 0; i < 10; ++i) Put("other", "x");
  etcdserverpb::CompactionRequest compact;
  compact.set_revision(12);
  EXPECT_EQ(End(Begin("/etcdserverpb.KV/Compact", compact)), "answered");
  EXPECT_EQ(End(second), "waits");
  Unlock("jobs/a");
  EXPECT_EQ(End(second), "answered");
}

TEST_F(LockTest, ThousandsOfClientsWaitEachForOneKey) {
  constexpr std::int64_t kFirst = 1000;
  constexpr std::int64_t kClients = 2000;
  std::vector<CallHandle> waiting;
  for (std::int64_t lease = kFirst; lease < kFirst + kClients; ++lease) {
    Grant(lease);
    waiting.push_back(Lock("jobs", lease));
  }
  EXPECT_EQ(node_.hub().watcher_count(), static_cast<std::size_t>(kClients - 1));
  for (std::size_t i = 0; i < 10; ++i) {
    EXPECT_EQ(End(waiting[i]), "answered");
    EXPECT_EQ(End(waiting[i + 1]), "waits");
    Unlock(AnswerOf<v3lockpb::LockResponse>(waiting[i]).key());
  }
}

// The request passes the checks of KV with the metadata of the client's own call.
TEST_F(LockTest, RequestsInsideTheCallCarryTheClientsMetadata) {
  Lock("jobs", 10, {{"client-api-version", "9.9"}});
  std::uint64_t calls = 0;
  context_.usage->versions.ForEach(
      [&calls](const std::string& version, ClientVersions::Type, std::uint64_t count) {
        if (version == "9.9") calls += count;
      });
  EXPECT_GT(calls, 1U);
}

TEST_F(LockTest, AServerThatStopsDoesNotWaitForALock) {
  EXPECT_TRUE(router_.FindMethod("/v3lockpb.Lock/Lock")->second.endless);
  EXPECT_FALSE(router_.FindMethod("/v3lockpb.Lock/Unlock")->second.endless);
}

}  // namespace
}  // namespace quorate::server::api
