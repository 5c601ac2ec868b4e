// Metrics: GET /metrics in Prometheus' text format, under etcd's names.
//
// Nothing is counted twice. At a scrape, gauges are read from the objects that own the values.
// Counters and histograms that belong to no other room are in Counters, which app shares with the
// code that counts.
//
// Thread: Counters: any. At a scrape, values that belong to the raft+apply loop are read there, and
//   all others on the connection's loop.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

#include "server/api/context.h"
#include "server/rpc/router.h"
#include "server/rpc/server.h"

namespace quorate::server::api {

// DurationHistogram: with the buckets of etcd's disk metrics: 1 ms, doubled thirteen times.
class DurationHistogram {
 public:
  static constexpr std::size_t kBuckets = 14;

  void Observe(std::chrono::nanoseconds duration);

  // One for each bucket; the last counts longer durations.
  std::array<std::atomic<std::uint64_t>, kBuckets + 1> counts{};
  std::atomic<std::uint64_t> sum_nanoseconds{0};
  std::atomic<std::uint64_t> slow{0};  // how many took more than 100 ms
};

struct Counters {
  std::atomic<std::uint64_t> leader_changes{0};
  std::atomic<std::uint64_t> proposals_failed{0};
  std::atomic<std::uint64_t> proposals_pending{0};
  // Results of the comparisons between members. A member that cannot answer counts as unknown, not
  // as equal.
  // Members that did not tell at our start what they know of us.
  std::atomic<std::uint64_t> hellos_unknown{0};
  std::atomic<std::uint64_t> state_hashes_equal{0};    // windows equal on every member
  std::atomic<std::uint64_t> state_hashes_unknown{0};  // windows that some member could not compare
  std::atomic<std::uint64_t> hash_checks_equal{0};     // HashKV equal on every member
  std::atomic<std::uint64_t> hash_checks_unknown{0};   // some member gave no comparable HashKV
  std::atomic<std::uint64_t> divergences{0};           // differences found
  DurationHistogram wal_fsync;
  DurationHistogram backend_commit;
};

// clients: the server of the client port, whose calls are part of the metrics.
void RegisterMetrics(rpc::Router& router, const Context& context, const Counters& counters,
                     const rpc::Server& clients);

}  // namespace quorate::server::api
