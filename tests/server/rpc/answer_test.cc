// What one stream sends, as nghttp2 asks for it.
#include "server/rpc/answer.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::server::rpc {
namespace {

void Queue(Answer& answer, std::size_t bytes) {
  answer.queue.Push(std::string(bytes, 'x'), nullptr, false);
}

TEST(AnswerTest, HeadersAreSentOnce) {
  Answer answer;
  EXPECT_FALSE(answer.started());
  EXPECT_TRUE(answer.Start());
  EXPECT_FALSE(answer.Start());
  EXPECT_TRUE(answer.started());
}

TEST(AnswerTest, OnlyTheFrameWithTheLastByteOfAFinishedAnswerIsTheLast) {
  Answer answer;
  Queue(answer, 100);
  EXPECT_FALSE(answer.NextFrame(100)->last) << "more messages may come";
  answer.Finish(5, "not found");
  EXPECT_EQ(answer.NextFrame(60)->bytes, 60U);
  EXPECT_FALSE(answer.NextFrame(60)->last);
  EXPECT_EQ(answer.NextFrame(16384)->bytes, 100U);
  EXPECT_TRUE(answer.NextFrame(16384)->last);
  EXPECT_EQ(answer.code(), 5);
  EXPECT_EQ(answer.text(), "not found");
}

TEST(AnswerTest, AnAnswerThatEndsLaterHasAnEmptyLastFrame) {
  Answer answer;
  answer.Finish(0, "");
  const auto frame = answer.NextFrame(16384);
  ASSERT_TRUE(frame.has_value());
  EXPECT_EQ(frame->bytes, 0U);
  EXPECT_TRUE(frame->last);
}

TEST(AnswerTest, AWaitingReaderIsNotifiedOnce) {
  Answer answer;
  EXPECT_FALSE(answer.TakeWaitedFor()) << "nobody asked yet";
  EXPECT_FALSE(answer.NextFrame(16384).has_value());
  Queue(answer, 1);
  EXPECT_TRUE(answer.TakeWaitedFor());
  EXPECT_FALSE(answer.TakeWaitedFor());
  EXPECT_TRUE(answer.NextFrame(16384).has_value());
  EXPECT_FALSE(answer.TakeWaitedFor());
}

}  // namespace
}  // namespace quorate::server::rpc
