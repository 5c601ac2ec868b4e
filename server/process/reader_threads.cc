#include "server/process/reader_threads.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

// Null in a program without jemalloc.
// NOLINTNEXTLINE(readability-identifier-naming): jemalloc's name
extern "C" __attribute__((weak)) int mallctl(const char* name, void* old_value,
                                             std::size_t* old_size, void* new_value,
                                             std::size_t new_size);

namespace quorate::server::process {
namespace {

constexpr int kReaderNiceness = 5;  // a third of the weight of the Raft loop
constexpr std::size_t kThreadsForOtherFlows = 3;
// Several times what a job needs if its rows are cached.
constexpr auto kComputeTimeMin = std::chrono::microseconds(200);
constexpr auto kComputeTimePerUnit = std::chrono::nanoseconds(200);
constexpr auto kProbeInterval = std::chrono::milliseconds(3);

// An arena keeps freed memory for some seconds, and only its own threads can reuse that. With one
// for each reader, successive large reads would add up. Arena 0 is that of the idle main thread.
void ShareArena() {
  unsigned arena = 0;
  if (mallctl != nullptr) mallctl("thread.arena", nullptr, nullptr, &arena, sizeof(arena));
}

// True also for a thread that waits for a CPU. Without /proc, every overdue job counts as blocked.
bool IsRunnable(pid_t thread) {
  std::string id;
  std::string name;
  char state = 0;
  std::ifstream("/proc/self/task/" + std::to_string(thread) + "/stat") >> id >> name >> state;
  return state == 'R';
}

}  // namespace

ReaderThreads::ReaderThreads(std::size_t cpus) : cpus_(cpus) {
  for (std::size_t i = 0; i < cpus + kDiskThreads; ++i) threads_.emplace_back([this] { Loop(); });
}

void ReaderThreads::Submit(Flow flow, std::weak_ptr<mvcc::Job> job, std::size_t units) {
  {
    const MutexLock lock(mutex_);
    // While the disk hangs, the jobs of cancelled calls must not pile up.
    while (queued_.count(flow) > 0 && queued_.front(flow).job.expired()) queued_.Pop(flow);
    queued_.Push(flow, {std::move(job), units});
    if (!NeedsThread()) return;
  }
  changed_.notify_one();
}

void ReaderThreads::Stop() {
  {
    const MutexLock lock(mutex_);
    stopped_ = true;
  }
  changed_.notify_all();
  threads_.clear();
}

std::chrono::nanoseconds ReaderThreads::longest_running() const {
  const MutexLock lock(mutex_);
  return running_.empty() ? Clock::duration() : Clock::now() - running_.front().began;
}

void ReaderThreads::Loop() {
  pthread_setname_np(pthread_self(), "reader");
  ShareArena();
  const pid_t thread = gettid();
  // Linux changes the priority of this thread alone. If that is refused, it runs as before.
  (void)setpriority(PRIO_PROCESS, static_cast<id_t>(thread),
                    getpriority(PRIO_PROCESS, 0) + kReaderNiceness);
  std::optional<std::list<Running>::iterator> own;
  while (true) {
    std::shared_ptr<mvcc::Job> job;
    bool needs_thread = false;
    {
      const MutexLock lock(mutex_);
      if (own) running_.erase(*own);
      if (!Begin(thread)) return;
      own = std::prev(running_.end());
      job = running_.back().job.lock();
      needs_thread = NeedsThread();
    }
    if (needs_thread) changed_.notify_one();
    if (job != nullptr) job->Run();
  }
}

bool ReaderThreads::Begin(pid_t thread) {
  while (!stopped_) {
    const auto turn = NextTurn();
    if (!NeedsThread()) {
      changed_.wait(mutex_);
    } else if (!HasCpuFor(*turn)) {
      has_standby_ = true;
      StandBy();
      has_standby_ = false;
    } else {
      const Flow flow = *turn;
      Queued next = queued_.Pop(flow);
      const Clock::time_point now = Clock::now();
      const auto cost = kComputeTimePerUnit * static_cast<Clock::rep>(next.units);
      running_.push_back({std::move(next.job), flow, now, now + kComputeTimeMin + cost, thread});
      return true;
    }
  }
  return false;
}

void ReaderThreads::StandBy() {
  const Running probed = *std::ranges::min_element(running_, {}, &Running::probe_at);
  if (Clock::now() < probed.probe_at) {
    changed_.wait_until(mutex_, probed.probe_at);
    return;
  }
  mutex_.unlock();
  const bool computes = IsRunnable(probed.thread);
  mutex_.lock();
  const auto job = std::ranges::find(running_, probed.thread, &Running::thread);
  if (job == running_.end() || job->began != probed.began) return;
  job->waits_for_disk = !computes;
  job->probe_at = computes ? Clock::now() + kProbeInterval : Clock::time_point::max();
}

std::optional<ReaderThreads::Flow> ReaderThreads::NextTurn() const {
  if (queued_.count(kApplyFlow) > 0) return kApplyFlow;
  const std::size_t threads = cpus_ + kDiskThreads - 1;
  if (running_.size() >= threads) return std::nullopt;
  for (const Flow flow : queued_.turns()) {
    const auto own = std::ranges::count(running_, flow, &Running::flow);
    if (std::cmp_less(own, threads - kThreadsForOtherFlows)) return flow;
  }
  return std::nullopt;
}

bool ReaderThreads::HasCpuFor(Flow flow) const {
  return flow == kApplyFlow ||
         std::cmp_less(std::ranges::count(running_, false, &Running::waits_for_disk), cpus_);
}

bool ReaderThreads::NeedsThread() const {
  const auto turn = NextTurn();
  return turn && (!has_standby_ || HasCpuFor(*turn));
}

}  // namespace quorate::server::process
