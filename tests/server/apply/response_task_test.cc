// A response that is taken in chunks has the same bytes as one that is taken whole.
#include "server/apply/response_task.h"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <functional>
#include <vector>

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

class ResponseChunksTest : public testing::Test {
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

  void Delete(const std::string& key) {
    etcdserverpb::DeleteRangeRequest request;
    request.set_key(key);
    ASSERT_EQ(machine_.Ask({}, RequestField::kDeleteRange, request), "ok");
  }

  template <typename Task>
  std::string Collect(Task& task, ResponseTask& response) {
    response.AllowChunks();
    chunks_.clear();
    std::string message;
    std::vector<std::size_t> announced;
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = task.Step(budget).value();
      if (response.has_chunk()) {
        announced.push_back(response.bytes());
        const std::string chunk = response.TakeChunk()->ReadAll();
        chunks_.push_back(chunk.size());
        message += chunk;
        after_chunk_();
      } else if (done) {
        message += response.Take();
      }
    }
    for (const std::size_t bytes : announced) EXPECT_EQ(bytes, message.size());
    return message;
  }

  void ExpectSameRange(const std::string& text) {
    const auto request = Parse<etcdserverpb::RangeRequest>(text);
    const std::string expected = machine_.applier().reads().Range(request, Term{2}).value();
    const auto task = machine_.applier().reads().StartRange(request, Term{2}).value();
    EXPECT_TRUE(Collect(*task, *task) == expected) << text;
  }

  void ExpectSameTxn(const std::string& text) {
    const auto request = Parse<etcdserverpb::TxnRequest>(text);
    const std::string expected = machine_.applier().reads().Txn(request, Term{2}).value();
    const auto task = machine_.applier().reads().StartTxn(request, Term{2});
    EXPECT_TRUE(Collect(*task, task->response()) == expected) << text;
  }

  Machine machine_;
  std::vector<std::size_t> chunks_;  // their sizes
  std::function<void()> after_chunk_ = [] {};
};

TEST_F(ResponseChunksTest, ALargeRangeComesInBoundedChunks) {
  for (const std::string options : {"", "limit: 550", "sort_target: MOD sort_order: DESCEND",
                                    "sort_target: VALUE sort_order: ASCEND limit: 550"}) {
    ExpectSameRange("key: 'k' range_end: 'l' " + options);
    ASSERT_GE(chunks_.size(), 5U) << options;
    EXPECT_LT(std::ranges::max(chunks_), 1'200'000U) << options;
  }
}

TEST_F(ResponseChunksTest, ASmallRangeIsTakenWhole) {
  ExpectSameRange("key: 'k' range_end: 'l' limit: 10");
  EXPECT_TRUE(chunks_.empty());
}

TEST_F(ResponseChunksTest, ChunksCrossNestedMessages) {
  ExpectSameTxn(
      "success { request_range { key: 'k' range_end: 'l' } }"
      "success { request_range { key: 'k1' } }"
      "success { request_range { key: 'k' range_end: 'l' keys_only: true } }"
      "success { request_range { key: 'k' range_end: 'l' } }"
      "success { request_range { key: 'x' range_end: 'y' } }");
  EXPECT_GE(chunks_.size(), 10U);
}

TEST_F(ResponseChunksTest, KeysThatAreDeletedMeanwhileKeepTheirMeasuredSize) {
  int next = 590;
  after_chunk_ = [&] { Delete("k" + std::to_string(next++)); };
  ExpectSameRange("key: 'k' range_end: 'l'");
  EXPECT_GE(chunks_.size(), 5U);
}

TEST_F(ResponseChunksTest, AResponseOfUnknownSizeIsNotSplit) {
  Delete("k7");
  ExpectSameRange("key: 'k' range_end: 'l' revision: 601");
  EXPECT_EQ(chunks_.size(), 1U);
  ExpectSameTxn("success { request_range { key: 'k' range_end: 'l' revision: 601 } }");
  EXPECT_TRUE(chunks_.empty());
}

}  // namespace
}  // namespace quorate::server::apply
