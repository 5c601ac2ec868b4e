#include "server/mvcc/reader_pool.h"

#include <utility>

namespace quorate::server::mvcc {
namespace {

class FunctionJob final : public Job {
 public:
  explicit FunctionJob(std::function<Status()> work) : work_(std::move(work)) {}

 private:
  Status Work() override { return std::exchange(work_, nullptr)(); }

  std::function<Status()> work_;
};

}  // namespace

std::shared_ptr<Job> MakeJob(std::function<Status()> work) {
  return std::make_shared<FunctionJob>(std::move(work));
}

void Job::Run() {
  {
    const MutexLock lock(mutex_);
    if (state_ != State::kQueued) return;
    state_ = State::kRunning;
  }
  status_ = Work();
  std::function<void()> wake;
  {
    const MutexLock lock(mutex_);
    state_ = State::kFinished;
    wake.swap(wake_);
  }
  ended_.notify_all();
  if (wake) wake();
}

void Job::Join() {
  Run();
  const MutexLock lock(mutex_);
  while (state_ != State::kFinished) ended_.wait(mutex_);
}

void Job::Cancel() {
  const MutexLock lock(mutex_);
  while (state_ == State::kRunning) ended_.wait(mutex_);
  if (state_ == State::kQueued) status_ = Error{Code::kUnavailable, "the job was cancelled"};
  state_ = State::kFinished;
}

bool Job::WakeWhenFinished(std::function<void()> wake) {
  const MutexLock lock(mutex_);
  if (state_ == State::kFinished) return false;
  wake_ = std::move(wake);
  return true;
}

bool Job::finished() const {
  const MutexLock lock(mutex_);
  return state_ == State::kFinished;
}

}  // namespace quorate::server::mvcc
