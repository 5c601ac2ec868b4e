// Background: threads for work that may take long.
//
// The member has one thread that deletes old WAL segments, two for snapshots between members, and
// two for snapshots to clients. The last two give way to every other thread that wants a processor.
//
// Thread: Run from any. Stop waits for tasks that have begun, and drops the others.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "foundation/base/mutex.h"

namespace quorate::server::process {

class Background {
 public:
  enum class Pace { kNormal, kGivesWay };

  // The name is shown for the threads by ps and top; at most 15 characters.
  Background(std::string name, std::size_t threads, Pace pace = Pace::kNormal);
  ~Background();

  // False: too much is waiting.
  bool Run(std::function<void()> task);
  void Stop();

 private:
  static constexpr std::size_t kTasksMax = 1024;

  void Loop();

  const std::string name_;
  const Pace pace_;
  Mutex mutex_;
  Condition arrived_;
  std::vector<std::function<void()>> tasks_ QUORATE_GUARDED_BY(mutex_);
  bool stopped_ QUORATE_GUARDED_BY(mutex_) = false;
  std::vector<std::jthread> threads_;
};

}  // namespace quorate::server::process
