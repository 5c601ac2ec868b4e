#include "backup/codec/pipeline_stage.h"

#include <gtest/gtest.h>

#include <atomic>

#include "tests/support/wait.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kStageBlock = codec::PipelineStage::kBlockBytes;

codec::Sink AppendingTo(std::string& out) {
  return [&out](std::string_view bytes) {
    out += bytes;
    return Status();
  };
}

TEST(PipelineStageTest, EverySinkGetsAllBytesInOrder) {
  for (const std::size_t size : {0UL, 1UL, kStageBlock, kStageBlock + 1, 9 * kStageBlock - 1}) {
    std::string sent, first, second;
    codec::PipelineStage stage({AppendingTo(first), AppendingTo(second)}, 0);
    for (std::size_t step = 1; sent.size() < size; step = step * 3 + 1) {
      const std::string piece(std::min(step, size - sent.size()), static_cast<char>(step));
      ASSERT_TRUE(stage.Write(piece).ok());
      sent += piece;
    }
    ASSERT_TRUE(stage.Finish().ok());
    EXPECT_TRUE(first == sent && second == sent) << size;
  }
}

TEST(PipelineStageTest, TheWriterAndOtherSinksRunAheadOfASlowSinkByTheBufferOnly) {
  constexpr int kBuffered = 4;
  std::atomic<int> fast = 0;
  std::atomic<int> slow = 0;
  const auto count = [&](std::string_view) {
    ++fast;
    return Status();
  };
  const auto lag = [&](std::string_view) {
    EXPECT_TRUE(test::WaitFor([&] { return fast >= kBuffered; }, std::chrono::minutes(1)));
    ++slow;
    return Status();
  };
  codec::PipelineStage stage({lag, count}, kBuffered * kStageBlock);
  for (int written = 1; written <= 20; ++written) {
    ASSERT_TRUE(stage.Write(std::string(kStageBlock, 'x')).ok());
    EXPECT_LE(written - slow, kBuffered);
  }
  EXPECT_TRUE(stage.Finish().ok());
}

TEST(PipelineStageTest, ASinkErrorEndsTheStream) {
  for (const std::size_t size : {1UL, kStageBlock, 9 * kStageBlock}) {
    std::string other;
    int calls = 0;
    const auto fail = [&](std::string_view) -> Status {
      ++calls;
      return Error{Code::kUnavailable, "gone"};
    };
    codec::PipelineStage stage({AppendingTo(other), fail}, 0);
    EXPECT_EQ(stage.Write(std::string(size, 'x')).ok(), size <= kStageBlock);
    EXPECT_EQ(stage.Finish().error().message, "gone");
    EXPECT_EQ(calls, 1);
  }
}

TEST(PipelineStageTest, DiscardsAnUnfinishedStream) {
  std::string got;
  {
    codec::PipelineStage stage({AppendingTo(got)}, 0);
    ASSERT_TRUE(stage.Write(std::string(3 * kStageBlock + 1, 'x')).ok());
  }
  EXPECT_LE(got.size(), 3 * kStageBlock);
}

}  // namespace
}  // namespace quorate::backup
