// ReadBudget: what one step of a long read may do on the loop, and where its jobs run.
//
// The unit is the cost of looking at one key of the index. No clock is involved. A step may
// overdraw its budget by one key or batch, so it always advances.
//
// A step that needs the result of an unfinished job ends, and waits() is true. The caller then
// takes the next step after Readers::wake. Taking one earlier does no harm.
//
// Ownership: borrows the readers.
// Thread: the raft+apply loop.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "foundation/base/result.h"
#include "server/mvcc/reader_pool.h"

namespace quorate::server::mvcc {

class ReadBudget {
 public:
  // About a millisecond: 16,384 keys of the index, or 341 small records, or 1 MiB of large ones.
  static constexpr std::size_t kSlice = 16384;
  // For a request that has just arrived. Many may arrive in one turn, and most need no more.
  static constexpr std::size_t kFirstSlice = kSlice / 16;
  static constexpr std::size_t kUnlimited = SIZE_MAX;

  static constexpr std::size_t kRecordCost = 48;  // beyond its bytes
  static constexpr std::size_t kBytesPerUnit = 64;

  explicit ReadBudget(std::size_t units) : left_(units) {}
  ReadBudget(std::size_t units, const Readers& readers) : left_(units), readers_(&readers) {}

  std::size_t left() const { return left_; }
  bool spent() const { return left_ == 0 || waits_; }
  bool waits() const { return waits_; }
  bool has_pool() const { return readers_ != nullptr && readers_->pool != nullptr; }

  void Spend(std::size_t units) { left_ -= std::min(units, left_); }
  void SpendOnBytes(std::size_t bytes) { Spend(bytes / kBytesPerUnit); }

  void Start(const std::shared_ptr<Job>& job, std::size_t units) const {
    if (!has_pool()) return job->Run();
    readers_->pool->Submit(readers_->flow, job, units);
  }
  // Returns true if the job has finished. Errors: the job's.
  Result<bool> Await(Job& job) {
    if (!has_pool()) {
      job.Join();
    } else if (job.WakeWhenFinished(readers_->wake)) {
      waits_ = true;
      return false;
    }
    TRY(job.status());
    return true;
  }

 private:
  std::size_t left_;
  const Readers* readers_ = nullptr;
  bool waits_ = false;
};

}  // namespace quorate::server::mvcc
