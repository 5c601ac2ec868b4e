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
    const auto [jobs, is_new] = queued_.try_emplace(flow);
    if (is_new) turns_.push_back(flow);
    // While the disk hangs, the jobs of cancelled calls must not pile up.
    while (!jobs->second.empty() && jobs->second.front().job.expired()) jobs->second.pop_front();
    jobs->second.push_back({std::move(job), units});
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
      turns_.erase(turn);
      std::deque<Queued>& jobs = queued_.at(flow);
      const Clock::time_point now = Clock::now();
      const auto cost = kComputeTimePerUnit * static_cast<Clock::rep>(jobs.front().units);
      running_.push_back(
          {std::move(jobs.front().job), flow, now, now + kComputeTimeMin + cost, thread});
      jobs.pop_front();
      if (jobs.empty()) {
        queued_.erase(flow);
      } else {
        turns_.push_back(flow);
      }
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

ReaderThreads::Turn ReaderThreads::NextTurn() const {
  if (queued_.contains(kApplyFlow)) return std::find(turns_.begin(), turns_.end(), kApplyFlow);
  const std::size_t threads = cpus_ + kDiskThreads - 1;
  if (running_.size() >= threads) return turns_.end();
  auto turn = turns_.begin();
  for (; turn != turns_.end(); ++turn) {
    const auto own = std::ranges::count(running_, *turn, &Running::flow);
    if (std::cmp_less(own, threads - kThreadsForOtherFlows)) break;
  }
  return turn;
}

bool ReaderThreads::HasCpuFor(Flow flow) const {
  return flow == kApplyFlow ||
         std::cmp_less(std::ranges::count(running_, false, &Running::waits_for_disk), cpus_);
}

bool ReaderThreads::NeedsThread() const {
  const auto turn = NextTurn();
  return turn != turns_.end() && (!has_standby_ || HasCpuFor(*turn));
}

}  // namespace quorate::server::process
