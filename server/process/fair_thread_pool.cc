#include "server/process/fair_thread_pool.h"

#include <utility>

namespace quorate::server::process {
namespace {

constexpr std::size_t kTasksMax = 1024;

}  // namespace

FairThreadPool::FairThreadPool(std::string name, std::size_t threads)
    : background_(std::move(name), threads) {}

FairThreadPool::~FairThreadPool() {
  Stop();
}

bool FairThreadPool::Run(const std::string& client, std::function<void()> task) {
  const MutexLock lock(mutex_);
  const auto own = waiting_.find(client);
  const std::size_t waits = own == waiting_.end() ? 0 : own->second.size();
  if (waits >= kTasksMax - count_) return false;
  if (!background_.Run([this] { RunNext(); })) return false;
  if (waits == 0) turns_.push_back(client);
  waiting_[client].push_back(std::move(task));
  ++count_;
  return true;
}

void FairThreadPool::Stop() {
  background_.Stop();
  // Destroyed without the lock: a task's destructor may call Run.
  std::map<std::string, Tasks> dropped;
  const MutexLock lock(mutex_);
  dropped.swap(waiting_);
}

void FairThreadPool::RunNext() {
  std::function<void()> task;
  {
    const MutexLock lock(mutex_);
    const std::string client = std::move(turns_.front());
    turns_.pop_front();
    const auto own = waiting_.find(client);
    task = std::move(own->second.front());
    own->second.pop_front();
    --count_;
    if (own->second.empty()) {
      waiting_.erase(own);
    } else {
      turns_.push_back(client);
    }
  }
  task();
}

}  // namespace quorate::server::process
