// AutoCompaction: the leader compacts by itself, as --auto-compaction-mode and -retention ask.
//
//   periodic   to the revision that was current one period ago; first after one whole period, then
//              every period, or every hour when that is shorter
//   revision   every five minutes, to so many revisions before the present one
//
// CompactionClock makes the decision, without a clock of its own: it is called at every interval,
// and again after a compaction that succeeded. A compaction that fails is tried again at the next
// interval.
//
// Thread: the peer loop, which is the raft+apply loop.
// Source: etcd server/etcdserver/api/v3compactor.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"
#include "foundation/net/event_loop.h"
#include "server/api/context.h"

namespace quorate::server::duties {

struct AutoCompactionOptions {
  std::chrono::nanoseconds period{};  // mode periodic; 0: off
  std::int64_t revisions = 0;         // mode revision; 0: off
};

class CompactionClock {
 public:
  using Instant = io::Clock::Instant;

  CompactionClock(const AutoCompactionOptions& options, Instant now);

  std::chrono::nanoseconds interval() const { return interval_; }
  // Called after each interval. Returns the revision to compact now; nullopt if there is none, or
  // if this member does not lead.
  std::optional<Revision> Tick(Instant now, Revision current, bool leading);
  void Compacted(Instant now, Revision at);

 private:
  const AutoCompactionOptions options_;
  std::chrono::nanoseconds interval_;
  std::chrono::nanoseconds wait_;  // from one compaction to the next
  Instant last_;
  Revision last_revision_;
  std::deque<Revision> samples_;  // one each interval; the first is `period` old
};

class AutoCompaction {
 public:
  AutoCompaction(net::EventLoop& loop, const io::Clock& clock, const api::State& context,
                 const AutoCompactionOptions& options);

  void Start();
  void Stop();

 private:
  void Tick();

  const io::Clock& clock_;
  const api::State& context_;
  const AutoCompactionOptions options_;
  CompactionClock decide_;
  net::Timer timer_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::duties
