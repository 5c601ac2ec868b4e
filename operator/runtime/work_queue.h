// WorkQueue: the objects that need attention. Each is queued at most once, and handled by at most
// one worker at a time.
//
// An object that is added while a worker handles it comes again after Done(). If AddAfter() is
// called more than once, the earliest time counts. AddAfterFailure() waits longer each time until
// Forget() is called.
//
// Thread: any.
// Source: client-go's workqueue (behaviour).
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "operator/kube/resource.h"

namespace quorate::op::runtime {

class WorkQueue {
 public:
  struct Options {
    std::chrono::milliseconds retry_first{5};
    std::chrono::milliseconds retry_most{60'000};
  };
  struct Counts {
    std::uint64_t adds = 0;
    std::uint64_t retries = 0;
    std::size_t depth = 0;    // ready now
    std::size_t delayed = 0;  // later
    std::size_t in_work = 0;
  };

  WorkQueue(io::Clock& clock, Options options) : clock_(clock), options_(options) {}

  void Add(const kube::ObjectRef& ref);
  void AddAfter(const kube::ObjectRef& ref, std::chrono::nanoseconds delay);
  void AddAfterFailure(const kube::ObjectRef& ref);
  void Forget(const kube::ObjectRef& ref);  // resets its failures

  // The next object. Waits for one at most `patience`; nullopt if there is none or the queue is
  // closed. Every object taken must be given back with Done().
  std::optional<kube::ObjectRef> Take(std::chrono::milliseconds patience);
  void Done(const kube::ObjectRef& ref);

  // After this call Take() returns nothing.
  void Close();

  Counts counts() const;
  // When the earliest delayed object is due; nullopt when none is delayed.
  std::optional<io::Clock::Instant> next_due() const;
  // How long the object taken last had waited in the queue.
  std::chrono::nanoseconds last_wait() const;

 private:
  void AddLocked(const kube::ObjectRef& ref) QUORATE_REQUIRES(mutex_);
  void PromoteDue() QUORATE_REQUIRES(mutex_);

  io::Clock& clock_;
  const Options options_;
  mutable Mutex mutex_;
  Condition changed_;
  std::deque<kube::ObjectRef> ready_ QUORATE_GUARDED_BY(mutex_);
  std::map<kube::ObjectRef, io::Clock::Instant> queued_ QUORATE_GUARDED_BY(mutex_);  // since when
  std::set<kube::ObjectRef> in_work_ QUORATE_GUARDED_BY(mutex_);
  std::set<kube::ObjectRef> again_ QUORATE_GUARDED_BY(mutex_);  // added while a worker handles them
  std::map<kube::ObjectRef, io::Clock::Instant> delayed_ QUORATE_GUARDED_BY(mutex_);
  // The same entries, by their time.
  std::set<std::pair<io::Clock::Instant, kube::ObjectRef>> timers_ QUORATE_GUARDED_BY(mutex_);
  std::map<kube::ObjectRef, int> failures_ QUORATE_GUARDED_BY(mutex_);
  std::chrono::nanoseconds last_wait_ QUORATE_GUARDED_BY(mutex_){};
  std::uint64_t adds_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::uint64_t retries_ QUORATE_GUARDED_BY(mutex_) = 0;
  bool closed_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::op::runtime
