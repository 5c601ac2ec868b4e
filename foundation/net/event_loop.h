// EventLoop: a thread that waits for sockets and runs tasks; Timer: runs a task later.
//
// A connection, its TLS session and its HTTP exchanges all belong to one loop. Other threads reach
// them with Post(). Only the first task posted to a waiting loop wakes its thread, so further ones
// are cheap. AtTurnEnd() runs a task once after everything that is ready now; that is how many
// replies become one write on each connection.
//
// Invariants: tasks of one loop never run at the same time, and run in the order posted.
// Ownership: owns its thread. Connections and timers may be destroyed after the loop, but not used.
// Thread: AtTurnEnd and Timer on the loop only; the rest from any thread.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace quorate::net {

using Task = std::function<void()>;

class EventLoop {
 public:
  explicit EventLoop(std::string name);  // the name of the thread, at most 15 characters
  ~EventLoop();                          // calls Stop()
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  // Starts the thread, which also runs the tasks posted before.
  void Start();

  // Runs the tasks posted so far, then ends the thread and drops all timers. Later tasks are
  // dropped.
  // REQUIRES: not called on the loop's own thread.
  void Stop();

  void Post(Task task);
  // Runs the task at once if called on the loop; posts it otherwise.
  void Dispatch(Task task);
  // Runs the task on the calling thread, as one turn of the loop, if the loop's own thread is
  // waiting; posts it otherwise. For a short task, that costs less than waking the other thread.
  // REQUIRES: the caller holds no lock that a task of the loop may need.
  void RunOrPost(Task task);
  // Whether the loop has nothing to do, so that a task would run at once.
  bool IsIdle() const;
  // Posts the task and waits until it has run. Runs the task directly if called on the loop, or if
  // the loop is not running.
  void RunSync(const Task& task);

  // Runs the task at the end of this turn. REQUIRES: InLoop().
  void AtTurnEnd(Task task);

  bool InLoop() const;
  // Monotonic, for timeouts only.
  static std::chrono::steady_clock::time_point Now();

  struct Impl;
  // For net's own .cc files. The parts may outlive the loop; then they can only be destroyed.
  const std::shared_ptr<Impl>& impl() { return impl_; }

 private:
  std::shared_ptr<Impl> impl_;
};

class Timer {
 public:
  explicit Timer(EventLoop& loop);
  ~Timer();  // calls Cancel()
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  // Runs the task once after `delay`, or up to a millisecond later. Replaces the task that was set
  // before.
  void Set(std::chrono::nanoseconds delay, Task task);
  // After this returns, the task does not run any more.
  void Cancel();
  bool active() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate::net
