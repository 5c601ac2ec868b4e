// FairThreadPool: background threads on which clients take turns.
//
// The threads take one task of each client after the other. So a client with many tasks, such as
// somebody who guesses passwords, delays another client by one task on each thread. A client may
// have as many tasks waiting as there are places free, so that there is always a place for others:
// one client gets at most half of the 1,024 places, two get a third each, and so on.
//
// Thread: Run from any. Stop waits for tasks that have begun, and drops the others.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>

#include "foundation/base/mutex.h"
#include "server/process/background.h"

namespace quorate::server::process {

class FairThreadPool {
 public:
  FairThreadPool(std::string name, std::size_t threads);
  ~FairThreadPool();

  // False: too much is waiting, of this client or of all.
  bool Run(const std::string& client, std::function<void()> task);
  void Stop();

 private:
  using Tasks = std::deque<std::function<void()>>;

  void RunNext();

  Mutex mutex_;
  std::map<std::string, Tasks> waiting_ QUORATE_GUARDED_BY(mutex_);  // by client; none is empty
  std::deque<std::string> turns_ QUORATE_GUARDED_BY(mutex_);         // each client in it once
  std::size_t count_ QUORATE_GUARDED_BY(mutex_) = 0;                 // of all tasks
  Background background_;  // runs RunNext once for each task
};

}  // namespace quorate::server::process
