// What a write reads for its response: only at the member that answers, and only up to a limit.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

constexpr const char* kReadsAndWrites =
    "compare { key: 'k' range_end: 'l' target: VERSION result: EQUAL version: 1 }"
    "success { request_range { key: 'k' range_end: 'l' } }"
    "success { request_put { key: 'k0' value: 'new' prev_kv: true } }"
    "success { request_txn { success { request_range { key: 'k' range_end: 'l' } }"
    "                        success { request_put { key: 'k1' ignore_value: true } } } }"
    "success { request_delete_range { key: 'k5' range_end: 'l' prev_kv: true } }"
    "success { request_put { key: 'last' value: 'v' } }";

// Ten keys of 1,000 bytes, k0 to k9; the store is then at revision 11.
void FillTenKeys(Machine& machine) {
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(machine.Put("k" + std::to_string(i), std::string(1000, 'v')).ok());
  }
}

Outcome ApplyTxnText(Machine& machine, const std::string& text) {
  etcdserverpb::TxnRequest request;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
  Outcome outcome =
      machine.ApplyBytes(MakeRequest(RequestField::kTxn, request.SerializeAsString(), 7));
  EXPECT_TRUE(outcome.fatal.ok());
  return outcome;
}

// All rows of the history.
std::vector<std::string> HistoryRows(Machine& machine) {
  EXPECT_TRUE(machine.applier().Commit().ok());
  std::vector<std::string> rows;
  for (auto row = machine.backend().Scan(storage::Family::kRev, "", ""); row->Valid();
       row->Next()) {
    rows.push_back(std::string(row->key()).append(row->value()));
  }
  return rows;
}

// Every member built the answers of 127 ranges and ran out of memory, and again in each replay.
TEST(WriteResponseTest, AMemberThatDoesNotAnswerMakesTheSameChangesWithoutReading) {
  Machine asked;
  Machine other;
  FillTenKeys(asked);
  FillTenKeys(other);
  other.client_waits = false;
  const std::uint64_t ranges = other.store().counts().ranges;
  EXPECT_TRUE(ApplyTxnText(asked, kReadsAndWrites).response.ok());
  EXPECT_FALSE(ApplyTxnText(other, kReadsAndWrites).answered);
  EXPECT_EQ(other.store().counts().ranges - ranges, 2U) << "the compare, and the value to keep";
  EXPECT_EQ(other.store().revision(), Revision{12});
  EXPECT_EQ(HistoryRows(other), HistoryRows(asked));
}

TEST(WriteResponseTest, ARangeAtABadRevisionStopsTheWriteAlsoWhereItIsNotRead) {
  Machine other;
  other.client_waits = false;
  ApplyTxnText(other,
               "success { request_put { key: 'a' } }"
               "success { request_range { key: 'a' revision: 99 } }");
  EXPECT_EQ(other.store().revision(), Revision{1});
}

TEST(WriteResponseTest, WhereverTheLimitIsReachedAllChangesAreMadeAndTheErrorSaysSo) {
  Machine roomy;
  FillTenKeys(roomy);
  ASSERT_TRUE(ApplyTxnText(roomy, kReadsAndWrites).response.ok());
  // In the first range, the put, the nested range and the deletion.
  for (const std::size_t limit : {500U, 10'500U, 15'000U, 22'000U}) {
    Machine machine(0, limit);
    FillTenKeys(machine);
    const Outcome outcome = ApplyTxnText(machine, kReadsAndWrites);
    ASSERT_FALSE(outcome.response.ok()) << limit;
    EXPECT_EQ(outcome.response.error().code, Code::kUnknown);
    EXPECT_THAT(outcome.response.error().message,
                testing::StartsWith("txn succeeded: the write was applied at revision 12"));
    EXPECT_EQ(HistoryRows(machine), HistoryRows(roomy)) << limit;
  }
}

TEST(WriteResponseTest, ADeletionReadsPreviousValuesOnlyForAClientAndWithinTheLimit) {
  etcdserverpb::DeleteRangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  request.set_prev_kv(true);
  const std::string entry = MakeRequest(RequestField::kDeleteRange, request.SerializeAsString(), 7);

  Machine asked(0, 5000);
  FillTenKeys(asked);
  const Outcome outcome = asked.ApplyBytes(entry);
  ASSERT_FALSE(outcome.response.ok());
  EXPECT_EQ(outcome.response.error().code, Code::kUnknown);
  EXPECT_EQ(asked.Content(), "");

  Machine other;
  FillTenKeys(other);
  other.client_waits = false;
  EXPECT_TRUE(other.ApplyBytes(entry).fatal.ok());
  EXPECT_EQ(other.store().counts().ranges, 0U);
  EXPECT_EQ(HistoryRows(other), HistoryRows(asked));
}

TEST(WriteResponseTest, ACompareOfARangeLargerThanAPageSeesEveryKey) {
  const auto holds_for_all = [](int rewritten) {
    Machine machine;
    for (int i = 0; i < 9; ++i) {
      EXPECT_TRUE(machine.Put("k" + std::to_string(i), std::string(100'000, 'v')).ok());
    }
    EXPECT_TRUE(machine.Put("k" + std::to_string(rewritten), std::string(100'000, 'w')).ok());
    etcdserverpb::TxnResponse response;
    EXPECT_TRUE(response.ParseFromString(
        *ApplyTxnText(machine, "compare { key: 'k' range_end: 'l' target: VERSION version: 1 }")
             .response));
    return response.succeeded();
  };
  for (int rewritten = 0; rewritten < 9; ++rewritten) {
    EXPECT_FALSE(holds_for_all(rewritten)) << rewritten;
  }
  EXPECT_TRUE(holds_for_all(9)) << "a new key";
}

}  // namespace
}  // namespace quorate::server::apply
