// KubeWatch: watches one resource on one member, as the watch cache of kube-apiserver does.
//
// It records the revision and the lag of each event. The lag counts from the time when the write
// was due, which is the stamp in its value; a deletion has none. A watch of pods also requests
// progress once a second, as the cache does for each consistent list.
//
// Thread: one; the events are received on a thread of its own.
#pragma once

#include <atomic>
#include <cstdint>
#include <future>
#include <memory>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/kube_workload.h"
#include "tests/bench/latencies.h"

namespace quorate::bench {

class KubeWatch {
 public:
  explicit KubeWatch(Resource resource) : resource_(resource) {}
  ~KubeWatch();

  // Creates the watch for the changes after `revision`. The client must outlive this object.
  Status Open(etcdclient::Client& client, std::int64_t revision);
  // Starts to receive events. The stamps count from `begin`.
  void Start(io::Clock::Instant begin);
  // Waits for the last acknowledged write, and then applies CheckEvents to what has arrived.
  Status Finish(const std::vector<std::int64_t>& acknowledged, std::uint64_t uncertain);

  Resource resource() const { return resource_; }
  // Of the last event; before the first, the argument of Open.
  std::int64_t revision() const { return revision_; }
  // REQUIRES: Finish has returned.
  const Latencies& lag() const { return lag_; }

 private:
  Status Receive(io::Clock::Instant begin);

  const Resource resource_;
  io::RealClock clock_;
  std::unique_ptr<etcdclient::Stream> stream_;
  std::atomic<std::int64_t> revision_ = 0;
  std::atomic<std::int64_t> last_wanted_ = INT64_MAX;
  std::vector<std::int64_t> received_;
  Latencies lag_;
  std::future<Status> receiver_;  // last, because its destructor waits for the thread
};

}  // namespace quorate::bench
