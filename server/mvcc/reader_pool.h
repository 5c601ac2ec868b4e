// ReaderPool: the threads that read the disk for the raft+apply loop.
//
// The loop selects rows from the index, and gives the rest of the work to a Job. A job holds all
// that it needs, such as a view of the backend, and never touches the store. The real pool is
// process::ReaderThreads. The simulator runs each job as an event of its own.
//
// Ownership: a job belongs to the task that started it. If that drops the job before a thread has
//   taken it, it never runs. A job may be destroyed on a reader thread.
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"

namespace quorate::server::mvcc {

class Job {
 public:
  Job() = default;
  virtual ~Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // Does the work, unless another thread has begun it.
  void Run();
  // Like Run, but also waits for that other thread.
  void Join();
  // Returns when the job is not running and never will.
  void Cancel();
  // Returns false if the job has finished. Otherwise the thread that finishes it calls `wake`.
  bool WakeWhenFinished(std::function<void()> wake);

  bool finished() const;
  const Status& status() const { return status_; }  // REQUIRES: finished()

 private:
  enum class State : std::uint8_t { kQueued, kRunning, kFinished };

  virtual Status Work() = 0;

  mutable Mutex mutex_;
  Condition ended_;
  State state_ QUORATE_GUARDED_BY(mutex_) = State::kQueued;
  std::function<void()> wake_ QUORATE_GUARDED_BY(mutex_);
  Status status_;
};

// A job that releases `work`, and all that it has captured, before it finishes.
std::shared_ptr<Job> MakeJob(std::function<Status()> work);

class ReaderPool {
 public:
  using Flow = std::uint64_t;  // as budget::Flow
  // Committed entries wait for the jobs of this flow, so those go first.
  static constexpr Flow kApplyFlow = UINT64_MAX;
  static constexpr Flow kWatchFlow = kApplyFlow - 1;
  static constexpr Flow kWriteResponseFlow = kApplyFlow - 2;
  static constexpr Flow kCompactionFlow = kApplyFlow - 3;

  virtual ~ReaderPool() = default;
  // `units`: the job's estimated CPU cost, as in ReadBudget.
  virtual void Submit(Flow flow, std::weak_ptr<Job> job, std::size_t units) = 0;
};

// Readers: where a task's jobs run, and how it learns that it can take its next step.
struct Readers {
  ReaderPool* pool = nullptr;  // null: jobs run at once, on the caller's thread
  ReaderPool::Flow flow = 0;
  std::function<void()> wake = nullptr;  // called on a reader thread
};

}  // namespace quorate::server::mvcc
