// FairThreadPool: a thread pool that schedules clients round-robin.
//
// The threads take one task from each client in turn. A client with many tasks, such as one
// guessing passwords, therefore delays another by only one task per thread. A client may queue only
// as many tasks as there are free slots, so there is always room for others: one client gets at
// most half of the 1,024 slots, two get a third each, and so on.
//
// Thread: Run from any. Stop waits for tasks that have begun, and drops the others.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "foundation/base/mutex.h"
#include "server/budget/round_robin.h"
#include "server/process/background.h"

namespace quorate::server::process {

class FairThreadPool {
 public:
  FairThreadPool(std::string name, std::size_t threads);
  ~FairThreadPool();

  // Returns false if this client's share or the whole queue is full.
  bool Run(const std::string& client, std::function<void()> task);
  void Stop();

 private:
  using Tasks = budget::RoundRobin<std::function<void()>>;

  void RunNext();

  Mutex mutex_;
  Tasks waiting_ QUORATE_GUARDED_BY(mutex_);
  Background background_;  // runs RunNext once for each task
};

}  // namespace quorate::server::process
