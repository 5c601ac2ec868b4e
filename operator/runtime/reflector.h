// Reflector: carries out the requests of an Informer, and keeps its Store up to date.
//
// Ownership: borrows client, clock, random and store. Owns the open watch.
// Thread: Step() from one thread; Stop(), synced(), trouble() and access() from any.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "foundation/base/mutex.h"
#include "operator/kube/client.h"
#include "operator/runtime/informer.h"
#include "operator/runtime/store.h"

namespace quorate::op::runtime {

class Reflector {
 public:
  using OnChange = std::function<void(const Change&)>;
  // What the attempts to list have shown.
  struct Access {
    bool forbidden = false;  // a list was refused with 403, and none has completed since
    io::Clock::Instant allowed_again{};              // when that ended last
    std::optional<io::Clock::Instant> last_failure;  // when the last list that failed was sent
    bool is_unavailable = false;  // the kind is missing or forbidden, or many lists have failed
  };

  Reflector(kube::Client& client, io::Clock& clock, io::Random& random, Informer::Options options,
            Store& store, OnChange on_change);

  // Does one piece of work: a page, an event, or a wait of at most `patience`. Returns true if
  // something happened, so that a test can go on until nothing does.
  bool Step(std::chrono::milliseconds patience);
  // Makes a waiting Step() return at once; later calls do nothing.
  void Stop();

  // The operator works without these objects, so a refusal is no warning. Call it before Step().
  void ExpectRefusal() { expects_refusal_ = true; }

  bool synced() const { return synced_; }
  std::string trouble() const;
  Access access() const;
  const kube::Resource& resource() const { return informer_.options().resource; }
  const std::string& ns() const { return informer_.options().ns; }

 private:
  bool StepList(const kube::ListOptions& options);
  bool StepWatch(const kube::WatchOptions& options, std::chrono::milliseconds patience);
  bool Wait(std::chrono::milliseconds patience);
  void Publish();
  void Note(const Error& error);

  kube::Client& client_;
  io::Clock& clock_;
  Informer informer_;
  Store& store_;
  const OnChange on_change_;
  bool expects_refusal_ = false;
  std::atomic<bool> synced_{false};
  mutable Mutex mutex_;
  Condition stopping_;
  bool stopped_ QUORATE_GUARDED_BY(mutex_) = false;
  std::string trouble_ QUORATE_GUARDED_BY(mutex_);
  Access access_ QUORATE_GUARDED_BY(mutex_);
  int failed_lists_ QUORATE_GUARDED_BY(mutex_) = 0;  // in a row
  std::shared_ptr<kube::WatchStream> watch_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::runtime
