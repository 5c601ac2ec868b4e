// StorePool: a thread pool for store requests, so that their latency does not block the caller.
//
//   auto bytes = pool.Submit([key](ObjectStore& store) { return objectstore::Get(store, key, max);
//   });
//
// A store handle is single-threaded, so each thread has its own. Jobs start in submission order.
//
// Ownership: owns the handles. The destructor drops the jobs that have not started, and waits for
//   the others, which should check stopping().
// Thread: Submit and stopping from any; construct and destroy it on one thread.
#pragma once

#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "backup/objectstore/object_store.h"
#include "foundation/base/mutex.h"

namespace quorate::backup::archive {

class StorePool {
 public:
  // REQUIRES: at least one handle.
  explicit StorePool(std::vector<std::unique_ptr<objectstore::ObjectStore>> handles);
  ~StorePool();
  StorePool(const StorePool&) = delete;
  StorePool& operator=(const StorePool&) = delete;

  template <typename Job, typename Value = std::invoke_result_t<Job, objectstore::ObjectStore&>>
  std::future<Value> Submit(Job job) {
    auto task =
        std::make_shared<std::packaged_task<Value(objectstore::ObjectStore&)>>(std::move(job));
    std::future<Value> result = task->get_future();
    Enqueue([task](objectstore::ObjectStore& store) { (*task)(store); });
    return result;
  }

  bool stopping() const;

 private:
  using Task = std::function<void(objectstore::ObjectStore&)>;

  void Enqueue(Task task);
  // Waits for a task. An empty task tells the thread to exit.
  Task Dequeue();
  bool WaitUnlessStopping(std::chrono::milliseconds wait);

  std::vector<std::unique_ptr<objectstore::ObjectStore>> handles_;
  mutable Mutex mutex_;
  Condition changed_;
  std::deque<Task> tasks_ QUORATE_GUARDED_BY(mutex_);
  bool stopping_ QUORATE_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_;
};

}  // namespace quorate::backup::archive
