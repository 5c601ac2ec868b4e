// A response that refers to cached records has the same bytes as one that copies them.
#include "server/apply/response_task.h"

#include <google/protobuf/text_format.h>

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

class LargeResponseTest : public testing::Test {
 protected:
  // 6 MB in records that are shared, and 100 KB in records that are copied.
  void SetUp() override {
    for (int i = 0; i < 600; ++i) {
      const std::string value(i % 2 == 0 ? 20'000 : 300, static_cast<char>(i));
      ASSERT_TRUE(machine_.Put("k" + std::to_string(i), value).ok());
    }
  }

  template <typename Request>
  static Request Parse(const std::string& text) {
    Request request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
    return request;
  }

  // Reads a range as the KV service does.
  static std::string ReadInSteps(const Reads& reads, const etcdserverpb::RangeRequest& request) {
    const auto task = reads.StartRange(request, Term{2}).value();
    task->AllowLazy();
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = task->Step(budget).value();
    }
    return task->is_lazy() ? task->TakeLazy()->ReadAll() : task->Take();
  }

  Machine machine_;
};

TEST_F(LargeResponseTest, SharedRecordsGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  for (const std::string options :
       {"", "limit: 10", "limit: 550", "sort_target: MOD sort_order: DESCEND",
        "sort_target: VALUE sort_order: ASCEND limit: 550"}) {
    const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' " + options);
    EXPECT_TRUE(ReadInSteps(reads, request) == reads.Range(request, Term{2}).value()) << options;
  }
}

// A database from etcd can have such keys. The index drops their lease, and the record keeps it.
TEST_F(LargeResponseTest, ReturnsAKeyWhoseLeaseDoesNotExist) {
  const auto grant = Parse<etcdserverpb::LeaseGrantRequest>("ID: 5 TTL: 60");
  ASSERT_EQ(machine_.Ask({}, RequestField::kLeaseGrant, grant), "ok");
  ASSERT_TRUE(machine_.Put("k1", "leased", 5).ok());
  ASSERT_TRUE(machine_.applier().Commit().ok());
  sim::Clock clock;
  lease::Lessor no_leases(lease::Options{}, clock);
  storage::Batch batch;
  const auto store =
      mvcc::Store::Open({.backend = &machine_.backend(), .batch = &batch, .leases = &no_leases})
          .value();

  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  etcdserverpb::RangeResponse response;
  ASSERT_TRUE(response.ParseFromString(ReadInSteps(Reads(*store, {}), request)));
  ASSERT_EQ(response.kvs_size(), 600);
  EXPECT_EQ(response.kvs(1).lease(), 5);
}

}  // namespace
}  // namespace quorate::server::apply
