#include "server/process/reader_threads.h"

#include <gtest/gtest.h>

namespace quorate::server::process {
namespace {

class ReaderThreadsTest : public testing::Test {
 protected:
  // The pool expects a job of this cost to compute for minutes.
  static constexpr std::size_t kLongComputation = 1'000'000'000;

  ~ReaderThreadsTest() override {
    LetEnd(1000);
    pool_.Stop();
  }

  // Each job runs until the test lets one end.
  void Submit(mvcc::ReaderPool::Flow flow, int count, std::size_t units = 0) {
    for (int i = 0; i < count; ++i) {
      jobs_.push_back(mvcc::MakeJob([this, flow] {
        const MutexLock lock(mutex_);
        begun_.push_back(flow);
        changed_.notify_all();
        while (may_end_ == 0) changed_.wait(mutex_);
        --may_end_;
        return Status();
      }));
      pool_.Submit(flow, jobs_.back(), units);
    }
  }
  void LetEnd(int count) {
    const MutexLock lock(mutex_);
    may_end_ += count;
    changed_.notify_all();
  }
  // Waits until so many jobs have begun, and returns the flow of the last of them.
  mvcc::ReaderPool::Flow AwaitJob(std::size_t number) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    const MutexLock lock(mutex_);
    while (begun_.size() < number) {
      if (changed_.wait_until(mutex_, deadline) == std::cv_status::timeout) return 0;
    }
    return begun_[number - 1];
  }

  Mutex mutex_;
  Condition changed_;
  std::vector<mvcc::ReaderPool::Flow> begun_;
  int may_end_ = 0;
  std::vector<std::shared_ptr<mvcc::Job>> jobs_;
  ReaderThreads pool_{2};
};

TEST_F(ReaderThreadsTest, OneJobForEachCpuComputesAndTheFlowsTakeTurns) {
  Submit(1, 20, kLongComputation);
  ASSERT_EQ(AwaitJob(2), 1U);
  Submit(2, 2, kLongComputation);
  for (std::size_t number = 3; number <= 6; ++number) {
    LetEnd(1);
    EXPECT_EQ(AwaitJob(number), 2 - number % 2) << number;
  }
}

TEST_F(ReaderThreadsTest, ReadsThatHangLeaveThreadsForOtherFlowsAndForEntries) {
  EXPECT_EQ(pool_.longest_running().count(), 0);
  Submit(1, 50);
  ASSERT_EQ(AwaitJob(10), 1U);
  Submit(2, 50);
  EXPECT_EQ(AwaitJob(11), 2U);
  ASSERT_EQ(AwaitJob(13), 2U);
  Submit(mvcc::ReaderPool::kApplyFlow, 1);
  EXPECT_EQ(AwaitJob(14), mvcc::ReaderPool::kApplyFlow);
  EXPECT_GT(pool_.longest_running().count(), 0);
}

TEST_F(ReaderThreadsTest, AfterStopAJobRunsWhenItsOwnerJoinsIt) {
  pool_.Stop();
  Submit(1, 1);
  LetEnd(1);
  EXPECT_FALSE(jobs_[0]->finished());
  jobs_[0]->Join();
  EXPECT_EQ(AwaitJob(1), 1U);
}

}  // namespace
}  // namespace quorate::server::process
