// Output that is buffered for a slow or stalled client.
#include "server/rpc/unread_output.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <string>

namespace quorate::server::rpc {
namespace {

using Client = UnreadOutput::Client;

constexpr std::size_t kMiB = std::size_t{1} << 20;

class UnreadOutputTest : public testing::Test {
 protected:
  static ServerOptions Options() {
    ServerOptions options;
    options.output_bytes_max = 10 * kMiB;
    options.answer_bytes_max = 20 * kMiB;
    return options;
  }
  std::string WhyNot(std::size_t bytes) const {
    AnswerBudget::Share share;
    const Status may = output_.MayAnswer(bytes, share);
    return may.ok() ? "" : may.error().message;
  }
  void Send(std::size_t bytes) { output_.Count(0 - bytes); }

  const std::shared_ptr<AnswerBudget> budget_ = std::make_shared<AnswerBudget>(30 * kMiB);
  UnreadOutput output_{Options(), budget_};
};

TEST_F(UnreadOutputTest, IsMonitoredOnceItExceedsAThreshold) {
  EXPECT_FALSE(output_.Count(kMiB));
  EXPECT_TRUE(output_.Count(1));
  EXPECT_FALSE(output_.Count(1)) << "watched already";
  Send(2);
  EXPECT_EQ(output_.Check(), Client::kCaughtUp);
  EXPECT_TRUE(output_.Count(1)) << "from the beginning";
}

TEST_F(UnreadOutputTest, AClientThatReadsNoneOfALargeBacklogIsStuck) {
  output_.Count(11 * kMiB);
  Send(1);
  EXPECT_EQ(output_.Check(), Client::kReads) << "one byte is enough";
  EXPECT_EQ(output_.Check(), Client::kStuck);
}

TEST_F(UnreadOutputTest, ASmallBacklogIsToleratedUntilItAffectsOthers) {
  output_.Count(5 * kMiB);
  EXPECT_EQ(output_.Check(), Client::kReads);
  EXPECT_EQ(output_.Check(), Client::kReads);
  AnswerBudget::Share other;
  ASSERT_TRUE(budget_->Take(30 * kMiB, other));
  AnswerBudget::Share refused;
  ASSERT_FALSE(budget_->Take(1, refused));
  EXPECT_EQ(output_.Check(), Client::kStuck);
}

TEST_F(UnreadOutputTest, AnAnswerMustFitTheLimits) {
  EXPECT_EQ(WhyNot(20 * kMiB), "");
  EXPECT_EQ(WhyNot(20 * kMiB + 1),
            "grpc: trying to send message larger than max (20971521 vs. 20971520)");
  output_.Count(10 * kMiB);
  EXPECT_EQ(WhyNot(15 * kMiB), "") << "one large answer may wait behind what is not too much";
  output_.Count(1);
  EXPECT_EQ(WhyNot(10 * kMiB), "too many unread answers on this connection");
  EXPECT_FALSE(output_.full());
  output_.Count(10 * kMiB);
  EXPECT_TRUE(output_.full());
}

TEST_F(UnreadOutputTest, OnlySmallResponsesBypassTheBudget) {
  AnswerBudget::Share other;
  ASSERT_TRUE(budget_->Take(30 * kMiB, other));
  EXPECT_EQ(WhyNot(65535), "");
  EXPECT_EQ(WhyNot(65536), "too many unread answers of all clients; try again");
  output_.Count(kMiB);
  EXPECT_EQ(WhyNot(1), "too many unread answers of all clients; try again");
}

}  // namespace
}  // namespace quorate::server::rpc
