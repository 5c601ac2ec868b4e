// ManualPool: a reader pool whose jobs run only when the test says so.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "server/mvcc/reader_pool.h"

namespace quorate::server::mvcc {

class ManualPool final : public ReaderPool {
 public:
  void Submit(Flow /*flow*/, std::weak_ptr<Job> job, std::size_t /*units*/) override {
    jobs.push_back(std::move(job));
  }
  // `choice` selects the job, modulo their number. Returns false if there is none.
  bool RunOne(std::size_t choice = 0) {
    std::erase_if(jobs, [](const std::weak_ptr<Job>& job) { return job.expired(); });
    if (jobs.empty()) return false;
    const auto chosen = jobs.begin() + static_cast<std::ptrdiff_t>(choice % jobs.size());
    const std::shared_ptr<Job> job = chosen->lock();
    jobs.erase(chosen);
    job->Run();
    return true;
  }
  void RunAll() {
    while (RunOne()) {
    }
  }

  std::vector<std::weak_ptr<Job>> jobs;
  int wakes = 0;
  const Readers readers{this, 1, [this] { ++wakes; }};
};

}  // namespace quorate::server::mvcc
