#include <gmock/gmock.h>

#include "server/api/admission/quota_enforcer.h"
#include "server/api/admission/space.h"
#include "server/api/monitoring/quota_report.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

class PrefixQuotaTest : public testing::Test {
 protected:
  std::string Put(const std::string& key, const std::string& value, const std::string& token = "") {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(value);
    return member_.Call("/etcdserverpb.KV/Put", put, token);
  }
  std::string Put(const std::string& key, std::size_t bytes) {
    return Put(key, std::string(bytes, 'v'));
  }
  void Delete(const std::string& key) {
    etcdserverpb::DeleteRangeRequest request;
    request.set_key(key);
    ASSERT_EQ(member_.Call("/etcdserverpb.KV/DeleteRange", request), "ok");
  }
  void Set(const std::string& settings) {
    ASSERT_EQ(Put(kQuotasKey, settings), "ok");
    Wait(1);
  }
  void Wait(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      member_.node.clock().Advance(std::chrono::seconds(1));
      state_.quotas->Tick(state_);
      member_.node.Run();
      member_.environment.RunLater();
      member_.node.Run();
    }
  }
  static auto Exceeded() { return testing::HasSubstr("quota exceeded for prefix /a/"); }

  WholeMember member_;
  State& state_ = member_.context;
};

TEST_F(PrefixQuotaTest, RefusesOnlyTheFullPrefixAndRaisesNoAlarm) {
  Set(R"({"default":10000,"prefixes":{"/large/":50000,"/free/":0}})");
  EXPECT_EQ(Put("/a/1", 9000), "ok");
  EXPECT_THAT(Put("/a/2", 1000), testing::HasSubstr("/a/: it uses 9052 of 10000 bytes"));
  EXPECT_EQ(Put("/b/1", 9000), "ok");
  for (const char* key : {"/large/1", "/free/1", "/a", "a"}) EXPECT_EQ(Put(key, 40000), "ok");
  EXPECT_FALSE(state_.Raised(apply::AlarmKind::kNoSpace));
  Delete(kQuotasKey);
  EXPECT_EQ(Put("/a/2", 1000), "ok");
  EXPECT_EQ(state_.store->meter(), nullptr);
}

TEST_F(PrefixQuotaTest, ATenantFarAboveALoweredQuotaCanUpdateAndDeleteButNotCreep) {
  state_.limits.request_bytes_max = 50000;
  for (int i = 0; i < 10; ++i) Put("/a/" + std::to_string(i), 20000);
  Set(R"({"default":1000})");
  EXPECT_THAT(Put("/a/new", 1), Exceeded());
  EXPECT_THAT(Put("/a/0", 30000), Exceeded());
  std::size_t updates = 0;
  while (Put("/a/" + std::to_string(updates % 10), 21000 + updates / 10 * 1000) == "ok") ++updates;
  EXPECT_EQ(updates, 100U) << "one request's size for each of the two members";
  EXPECT_EQ(Put("/a/0", 30000), "ok") << "the same size";
  for (int i = 0; i < 10; ++i) Delete("/a/" + std::to_string(i));
  EXPECT_EQ(Put("/a/new", 1), "ok");
}

// A member that had not applied an acknowledged deletion yet refused the next put.
TEST_F(PrefixQuotaTest, ARefusalWaitsUntilTheMemberHasCaughtUp) {
  Set(R"({"default":10000})");
  ASSERT_EQ(Put("/a/1", 6000), "ok");
  member_.node.before_read = [this] { Delete("/a/1"); };
  EXPECT_EQ(Put("/a/2", 6000), "ok");
  member_.node.before_read = [this] { Put(kQuotasKey, R"({"default":15000})"); };
  EXPECT_EQ(Put("/a/3", 6000), "ok");
  EXPECT_THAT(Put("/a/4", 6000), Exceeded());
}

TEST_F(PrefixQuotaTest, ANestedTransactionCountsAllItsPuts) {
  Set(R"({"default":10000})");
  etcdserverpb::TxnRequest txn;
  for (const char* key : {"/a/1", "/a/2"}) {
    auto& put = *txn.add_failure()->mutable_request_txn()->add_success()->mutable_request_put();
    put.set_key(key);
    put.set_value(std::string(6000, 'v'));
  }
  EXPECT_THAT(member_.Call("/etcdserverpb.KV/Txn", txn), Exceeded());
}

TEST_F(PrefixQuotaTest, WritesInFlightCount) {
  Set(R"({"default":10000})");
  auto blocker = Exhaust(*state_.memory.small_writes);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(Put("/a/" + std::to_string(i), 4000), "no answer");
  blocker.clear();
  Wait(1);
  EXPECT_EQ(state_.store->meter()->Of("/a/").keys, 2U);
  EXPECT_EQ(state_.quotas->counts().refused, 8U);
}

TEST_F(PrefixQuotaTest, ACallerWithoutPermissionLearnsNothing) {
  Set(R"({"default":1000})");
  member_.EnableAuth();
  EXPECT_EQ(Put("/a/1", std::string(2000, 'v'), member_.Login("nobody")),
            "etcdserver: permission denied");
}

TEST_F(PrefixQuotaTest, RewritingOneKeyWaitsForACompactionThatKeepsTenSeconds) {
  Set(R"({"default":2000000})");
  for (int i = 0; i < 5; ++i) Put("/a/1", 900000);
  state_.applier->quota().SetUsed(apply::kQuotaDefault - 4000000);
  const Revision before = state_.store->revision();
  EXPECT_EQ(Put("/a/1", 900000), "no answer");
  Wait(9);
  EXPECT_EQ(state_.store->revision(), before);
  EXPECT_LT(state_.store->compact_revision(), Revision{1});
  Wait(3);
  EXPECT_EQ(state_.store->revision(), before + 1);
  EXPECT_GT(state_.store->compact_revision(), Revision{1});
}

// The first quota kept only ten seconds, because no older revision had been sampled.
TEST_F(PrefixQuotaTest, TheFirstEarlyCompactionKeepsFiveMinutesIfNoWriteWaits) {
  for (int i = 0; i < 5; ++i) Put("old", 900000);
  const Revision old = state_.store->revision();
  Wait(60);
  Put("recent", 1);
  Set(R"({"prefixes":{"/unused/":1000}})");
  state_.applier->quota().SetUsed(apply::kQuotaDefault - 1000000);
  Wait(230);
  EXPECT_LT(state_.store->compact_revision(), Revision{1});
  Wait(20);
  EXPECT_EQ(state_.store->compact_revision(), old);
}

TEST_F(PrefixQuotaTest, AnInvalidValueIsReportedAndBlocksNobody) {
  for (const char* text : {"\xff", "[]", R"({"default":-1})", R"({"default":"1Mi"})",
                           R"({"prefixes":[1]})", R"({"prefixes":{"/a":1}})"}) {
    Set(text);
    EXPECT_NE(ReportQuotas(state_, 1).problem(), "") << text;
    EXPECT_EQ(Put("/a/1", 100), "ok");
  }
}

TEST_F(PrefixQuotaTest, TheRunningSumsMatchANewCountAlsoIfKeysChangeDuringTheFirst) {
  sim::Prng random(1);
  mvcc::Store& store = *state_.store;
  for (int round = 0; round < 50; ++round) {
    store.StopMeter();
    for (int i = 0; !store.MeterStep(2) || i < 60; ++i) {
      const std::string key =
          "/" + std::to_string(random.Below(4)) + "/" + std::to_string(random.Below(8));
      Put(key, random.Below(100));
      if (random.Chance(300)) Delete(key);
      if (random.Chance(50)) ProposeCompaction(state_, store.revision(), [](const auto&) {});
    }
    const mvcc::SegmentMeter running = *store.meter();
    store.StopMeter();
    ASSERT_TRUE(store.MeterStep(SIZE_MAX));
    ASSERT_TRUE(running.segments() == store.meter()->segments()) << round;
    std::uint64_t total = running.old_bytes();
    for (const auto& [segment, usage] : running.segments()) total += usage.live_bytes;
    ASSERT_EQ(total, store.history_bytes());
  }
}

}  // namespace
}  // namespace quorate::server::api
