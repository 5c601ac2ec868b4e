// EventRecorder: records what happened to an object, as `kubectl describe` shows it.
//
// It writes events.k8s.io/v1 objects. If the same event comes again within six minutes, the two
// become a series with a count. Events are rate-limited for each object. Its Normal events share
// one budget of 100. Each reason of a Warning has its own budget of 25, so neither Normal events
// nor a repeated Warning can crowd out another Warning. A budget regains one event in five minutes.
// If an event cannot be written, it is dropped with a line in the log, because events must not hold
// up work.
//
// Ownership: borrows client and clock.
// Thread: any.
// Source: client-go tools/events (series, limits).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "operator/kube/client.h"

namespace quorate::op::runtime {

enum class EventType : std::uint8_t { kNormal, kWarning };

class EventRecorder {
 public:
  struct Options {
    std::string controller = "quorate.dev/operator";
    std::string instance = "quorate-operator";  // the pod's name
  };

  EventRecorder(kube::Client& client, io::Clock& clock, Options options);

  // `object` is the object that the event is about, with apiVersion, kind and metadata. `reason`
  // says in CamelCase what happened, `action` what was done. `note` is a sentence (cut at 1024
  // bytes).
  void Record(const kube::Json& object, EventType type, std::string_view reason,
              std::string_view action, std::string_view note);

 private:
  struct Series {
    kube::ObjectRef ref;
    std::int64_t count = 1;
    io::Clock::Instant last{};
  };
  struct Budget {
    double tokens = 0;
    io::Clock::Instant refilled{};
  };

  bool Spend(const std::string& key, double burst, io::Clock::Instant now) QUORATE_REQUIRES(mutex_);
  void Forget(io::Clock::Instant now) QUORATE_REQUIRES(mutex_);

  kube::Client& client_;
  io::Clock& clock_;
  const Options options_;
  Mutex mutex_;
  std::map<std::string, Series> series_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, Budget> budgets_ QUORATE_GUARDED_BY(mutex_);  // by UID and reason
  std::uint64_t serial_ QUORATE_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::op::runtime
