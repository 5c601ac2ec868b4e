// ReaderThreads: the reader pool of a real member.
//
// Only as many jobs compute at a time as the member has CPUs: more would use up a CPU limit, and
// the kernel would then throttle the Raft loop too. If a job takes longer than its cost suggests,
// a standby thread asks the kernel why. A job that waits for the disk no longer counts, so further
// threads join in only then, and keep several disk reads in flight.
//
// Flows take turns, and none gets all threads. The apply flow goes first, and has a thread in
// reserve.
//
// Thread: any.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <list>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "foundation/base/mutex.h"
#include "server/budget/round_robin.h"
#include "server/mvcc/reader_pool.h"

namespace quorate::server::process {

class ReaderThreads final : public mvcc::ReaderPool {
 public:
  static constexpr std::size_t kDiskThreads = 12;  // beyond one for each CPU

  explicit ReaderThreads(std::size_t cpus);
  ~ReaderThreads() override { Stop(); }
  ReaderThreads(const ReaderThreads&) = delete;
  ReaderThreads& operator=(const ReaderThreads&) = delete;

  void Submit(Flow flow, std::weak_ptr<mvcc::Job> job, std::size_t units) override;
  // Waits for the running jobs. The others run only if their owners join them.
  void Stop();
  // The age of the oldest running job.
  std::chrono::nanoseconds longest_running() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Queued {
    std::weak_ptr<mvcc::Job> job;
    std::size_t units;
  };
  struct Running {
    std::weak_ptr<mvcc::Job> job;
    Flow flow;
    Clock::time_point began;
    Clock::time_point probe_at;
    pid_t thread;
    bool waits_for_disk = false;
  };

  void Loop();
  // Waits for a job, and appends it to running_. Returns false after Stop.
  bool Begin(pid_t thread) QUORATE_REQUIRES(mutex_);
  // Waits until a computing job is overdue, or probes one that is.
  void StandBy() QUORATE_REQUIRES(mutex_);
  // The first flow that may have another thread.
  std::optional<Flow> NextTurn() const QUORATE_REQUIRES(mutex_);
  bool HasCpuFor(Flow flow) const QUORATE_REQUIRES(mutex_);
  bool NeedsThread() const QUORATE_REQUIRES(mutex_);

  const std::size_t cpus_;
  mutable Mutex mutex_;
  Condition changed_;
  budget::RoundRobin<Queued> queued_ QUORATE_GUARDED_BY(mutex_);
  std::list<Running> running_ QUORATE_GUARDED_BY(mutex_);  // oldest first
  bool has_standby_ QUORATE_GUARDED_BY(mutex_) = false;    // a thread is in StandBy
  bool stopped_ QUORATE_GUARDED_BY(mutex_) = false;
  std::vector<std::jthread> threads_;
};

}  // namespace quorate::server::process
