// Termination: waits for SIGTERM, SIGINT or a fatal error.
//
// Both signals must be blocked in all threads, so that they arrive here.
//
// Thread: End from any; the rest from main.
#pragma once

#include <chrono>
#include <optional>

#include "foundation/base/mutex.h"
#include "server/process/exit.h"

namespace quorate::server::process {

class Termination {
 public:
  Termination();
  ~Termination();
  Termination(const Termination&) = delete;
  Termination& operator=(const Termination&) = delete;

  // Stops the member for this reason. Only the first call counts.
  void End(guard::ExitReason reason);

  // Blocks until a signal (then the exit code is kOk, and signal() says which) or End.
  guard::ExitReason Wait();
  // Returns true after this time, or false as soon as a signal arrives, which Wait then consumes.
  bool Pause(std::chrono::milliseconds time) const;
  // Whether End has been called.
  bool HasEnded() const;
  int signal() const { return signal_; }  // the signal that ended Wait; 0: none

 private:
  const int ended_;    // an eventfd that End writes
  const int signals_;  // a signalfd
  int signal_ = 0;
  Mutex mutex_;
  std::optional<guard::ExitReason> reason_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::process
