// A large deletion takes many short turns, and has the result of one that is applied at once.
#include <google/protobuf/text_format.h>

#include "tests/server/apply/machine.h"
#include "tests/server/mvcc/manual_pool.h"

namespace quorate::server::apply {
namespace {

class LargeDeletionTest : public testing::Test {
 protected:
  // The next entry ends a window of the state hash.
  static constexpr int kKeys = 2998;

  void SetUp() override {
    for (Machine* machine : {&at_once_, &stepped_}) {
      machine->ApplyBytes(
          Encode<etcdserverpb::LeaseGrantRequest>(RequestField::kLeaseGrant, "ID: 5 TTL: 60"));
      for (int i = 0; i < kKeys; ++i)
        ASSERT_TRUE(machine->Put("k" + std::to_string(i), "v", 5).ok());
      ASSERT_TRUE(machine->applier().Commit().ok());
    }
  }

  template <typename Message>
  static std::string Encode(RequestField field, const std::string& text) {
    Message message;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &message));
    return MakeRequest(field, message.SerializeAsString(), 7);
  }
  static std::string Txn(const std::string& text) {
    return Encode<etcdserverpb::TxnRequest>(RequestField::kTxn, text);
  }
  // What reads, counts and hashes see.
  static std::string Observe(Machine& machine) {
    const auto hash = machine.store().StartHash(Revision{}).value();
    EXPECT_TRUE(hash->Step(SIZE_MAX).value());
    return machine.Content() + " " + std::to_string(machine.store().live_key_count()) + " " +
           std::to_string(hash->result().current.value) + " " + std::to_string(hash->result().hash);
  }

  void ExpectSameResultInSteps(const std::string& request) {
    Applier& applier = stepped_.applier();
    const std::string before = Observe(stepped_);
    const raft::Entry entry = stepped_.NextEntry(request);
    ASSERT_FALSE(applier.Prepare(entry));
    ASSERT_TRUE(applier.BeginLargeDeletion());
    int turns = 0;
    for (; !applier.Prepare(entry); ++turns) {
      ASSERT_EQ(stepped_.backend().position().index, entry.index - 1);
      if (applier.waits()) pool_.RunAll();
      ASSERT_TRUE(Observe(stepped_) == before) << "turn " << turns;
    }
    EXPECT_GT(turns, 10);
    EXPECT_EQ(stepped_.backend().position().index, entry.index);
    std::vector<Outcome> outcomes{applier.ApplyEntry(entry)};
    while (!outcomes.back().answered) {
      pool_.RunAll();
      ASSERT_TRUE(applier.ContinueResponses(outcomes).ok());
    }
    EXPECT_TRUE(*outcomes.back().response == *at_once_.ApplyBytes(request).response);
    ASSERT_TRUE(at_once_.applier().Commit().ok());
    EXPECT_EQ(Observe(stepped_), Observe(at_once_));
    EXPECT_EQ(applier.state_hash().windows().at(2).hash,
              at_once_.applier().state_hash().windows().at(2).hash);
    EXPECT_EQ(applier.quota().used(), at_once_.applier().quota().used());
  }

  const std::string delete_all_ = "success { request_delete_range { key: 'k' range_end: 'l' } }";
  mvcc::ManualPool pool_;
  Machine at_once_;
  Machine stepped_{0, kWriteResponseBytesDefault, &pool_};
};

TEST_F(LargeDeletionTest, OfAPrefix) {
  ExpectSameResultInSteps(Encode<etcdserverpb::DeleteRangeRequest>(
      RequestField::kDeleteRange, "key: 'k' range_end: 'l' prev_kv: true"));
}

TEST_F(LargeDeletionTest, OfALease) {
  ExpectSameResultInSteps(
      Encode<etcdserverpb::LeaseRevokeRequest>(RequestField::kLeaseRevoke, "ID: 5"));
  EXPECT_EQ(stepped_.lessor().size(), 0U);
}

TEST_F(LargeDeletionTest, InsideATransaction) {
  ExpectSameResultInSteps(Txn(
      "success { request_put { key: 'a' value: '1' } }"
      "success { request_txn { success { request_delete_range { key: 'k' range_end: 'k2' } } } }"
      "success { request_range { key: 'a' range_end: 'z' } }" +
      delete_all_));
}

TEST_F(LargeDeletionTest, ARefusedOrSmallOneTakesNoSteps) {
  for (const std::string& text : {delete_all_ + "success { request_put { key: 'a' lease: 6 } }",
                                  "compare { key: 'a' version: 1 }" + delete_all_}) {
    const raft::Entry entry = stepped_.NextEntry(Txn(text));
    ASSERT_TRUE(stepped_.applier().Prepare(entry));
    stepped_.applier().ApplyEntry(entry);
    EXPECT_EQ(stepped_.store().live_key_count(), kKeys);
  }
}

TEST_F(LargeDeletionTest, AMemberThatStopsHalfwayCompletesIt) {
  const raft::Entry entry = stepped_.NextEntry(Txn(delete_all_));
  ASSERT_FALSE(stepped_.applier().Prepare(entry));
  ASSERT_TRUE(stepped_.applier().BeginLargeDeletion());
  ASSERT_FALSE(stepped_.applier().Prepare(entry));
  ASSERT_TRUE(stepped_.applier().EndLargeDeletion().ok());
  EXPECT_EQ(stepped_.Content(), "");
  EXPECT_EQ(stepped_.backend().position().index, entry.index);
  EXPECT_TRUE(stepped_.store().idle());
}

}  // namespace
}  // namespace quorate::server::apply
