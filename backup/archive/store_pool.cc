#include "backup/archive/store_pool.h"

#include "foundation/base/check.h"

namespace quorate::backup::archive {

StorePool::StorePool(std::vector<std::unique_ptr<objectstore::ObjectStore>> handles)
    : handles_(std::move(handles)) {
  CHECK(!handles_.empty());
  for (const auto& handle : handles_) {
    handle->WaitBy([this](std::chrono::milliseconds wait) { return WaitUnlessStopping(wait); });
    threads_.emplace_back([this, store = handle.get()] {
      while (const Task task = Dequeue()) task(*store);
    });
  }
}

StorePool::~StorePool() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

bool StorePool::stopping() const {
  const MutexLock lock(mutex_);
  return stopping_;
}

void StorePool::Enqueue(Task task) {
  {
    const MutexLock lock(mutex_);
    tasks_.push_back(std::move(task));
  }
  changed_.notify_all();  // a thread that pauses between retries waits on the same condition
}

StorePool::Task StorePool::Dequeue() {
  const MutexLock lock(mutex_);
  while (!stopping_ && tasks_.empty()) changed_.wait(mutex_);
  if (stopping_) return {};
  Task task = std::move(tasks_.front());
  tasks_.pop_front();
  return task;
}

bool StorePool::WaitUnlessStopping(std::chrono::milliseconds wait) {
  const auto until = std::chrono::steady_clock::now() + wait;
  const MutexLock lock(mutex_);
  while (!stopping_ && changed_.wait_until(mutex_, until) != std::cv_status::timeout) {
  }
  return stopping_;
}

}  // namespace quorate::backup::archive
