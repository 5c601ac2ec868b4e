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
  const Tasks::Key key = std::hash<std::string>()(client);
  if (waiting_.count(key) >= kTasksMax - waiting_.size()) return false;
  if (!background_.Run([this] { RunNext(); })) return false;
  waiting_.Push(key, std::move(task));
  return true;
}

void FairThreadPool::Stop() {
  background_.Stop();
  // Destroyed without the lock: a task's destructor may call Run.
  Tasks dropped;
  const MutexLock lock(mutex_);
  std::swap(dropped, waiting_);
}

void FairThreadPool::RunNext() {
  std::function<void()> task;
  {
    const MutexLock lock(mutex_);
    task = waiting_.Pop();
  }
  task();
}

}  // namespace quorate::server::process
