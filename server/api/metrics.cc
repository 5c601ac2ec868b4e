#include "server/api/metrics.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/api/exposition.h"
#include "server/api/grpc_metrics.h"
#include "server/api/health.h"
#include "server/api/info.h"
#include "server/membership/version.h"

namespace quorate::server::api {
namespace {

constexpr double kFirstBucket = 0.001;

double Number(bool flag) {
  return flag ? 1 : 0;
}
template <typename T>
double Number(const T& number) {
  return static_cast<double>(number);
}

void CollectServer(const State& state, const Counters& counters, Exposition& out) {
  const node::RaftStatus status = state.node->status();
  const MemberId self = state.identity.member;
  out.Gauge("etcd_server_has_leader", "1 when a leader is known.",
            Number(status.leader != MemberId{}));
  out.Gauge("etcd_server_is_leader", "1 when this member leads.", Number(status.leader == self));
  out.Gauge("etcd_server_is_learner", "1 when this member is a learner.",
            Number(status.is_learner));
  out.Gauge("etcd_server_id", "The member's id, as a label.", 1,
            {{"server_id", ToHex(self.value)}});
  out.Gauge("etcd_server_version", "The etcd release served, as a label.", 1,
            {{"server_version", membership::kEtcdVersion.ToString()}});
  out.Gauge("quorate_version", "Quorate's own version, as a label.", 1,
            {{"version", kQuorateVersion}});
  out.Counter("etcd_server_leader_changes_seen_total", "Leader changes seen.",
              Number(counters.leader_changes.load()));
  out.Gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.",
            Number(status.committed.value));
  out.Gauge("etcd_server_proposals_applied_total", "Index of the last applied entry.",
            Number(status.applied.value));
  out.Gauge("etcd_server_proposals_pending", "Proposals that wait to be applied.",
            Number(counters.proposals_pending.load()));
  out.Counter("etcd_server_proposals_failed_total", "Proposals that failed.",
              Number(counters.proposals_failed.load()));
  out.Gauge("etcd_server_quota_backend_bytes", "Size at which writes stop, bytes.",
            Number(state.quota().shown_limit()));
  out.Gauge("etcd_debugging_auth_revision", "The revision of users and roles.",
            Number(state.tokens->revision()));
  const auto roster = state.cluster->roster();
  if (roster->version) {
    out.Gauge("etcd_cluster_version", "The version the cluster agreed on, as a label.", 1,
              {{"cluster_version", std::to_string(roster->version->major) + "." +
                                       std::to_string(roster->version->minor)}});
  }
  for (const auto& [member, kind] : state.applier->alarms().List(apply::AlarmKind::kNone)) {
    out.Gauge("etcd_debugging_server_alarms", "1 for each raised alarm.", 1,
              {{"server_id", ToHex(member.value)},
               {"alarm_type", kind == apply::AlarmKind::kNoSpace ? "NOSPACE" : "CORRUPT"}});
  }
}

void CollectGuards(const Counters& counters, Exposition& out) {
  out.Counter("quorate_hello_unknown_total",
              "Members that did not say at our start what they know of us.",
              Number(counters.hellos_unknown.load()));
  out.Counter("quorate_state_hash_equal_total",
              "Windows of a thousand entries whose effects are equal on every member.",
              Number(counters.state_hashes_equal.load()));
  out.Counter("quorate_state_hash_unknown_total", "Windows of which some member could say nothing.",
              Number(counters.state_hashes_unknown.load()));
  out.Counter("quorate_hash_check_equal_total", "HashKV comparisons equal on every member.",
              Number(counters.hash_checks_equal.load()));
  out.Counter("quorate_hash_check_unknown_total",
              "HashKV comparisons to which some member gave no comparable answer.",
              Number(counters.hash_checks_unknown.load()));
  out.Counter("quorate_divergence_total", "Differences found between members.",
              Number(counters.divergences.load()));
}

void CollectStore(const State& state, Exposition& out) {
  const storage::Sizes sizes = state.environment->sizes();
  out.Gauge("etcd_mvcc_db_total_size_in_bytes", "What the store occupies, bytes.",
            Number(sizes.bytes_total));
  out.Gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Of these, bytes of live rows.",
            Number(sizes.bytes_in_use));
  out.Gauge("quorate_store_disk_bytes", "Bytes of the store's files on the disk.",
            Number(sizes.bytes_on_disk));
  out.Gauge("etcd_debugging_mvcc_current_revision", "The store's revision.",
            Number(state.store->revision().value));
  out.Gauge("etcd_debugging_mvcc_compact_revision", "The revision compacted last.",
            Number(state.store->compact_revision().value));
  out.Gauge("etcd_debugging_mvcc_keys_total", "Keys that live.", Number(state.store->key_count()));
  const mvcc::StoreCounts& counts = state.store->counts();
  out.Counter("etcd_mvcc_put_total", "Puts carried out.", Number(counts.puts));
  out.Counter("etcd_mvcc_delete_total", "Deletions of ranges carried out.", Number(counts.deletes));
  out.Counter("etcd_mvcc_range_total", "Ranges read.", Number(counts.ranges));
  out.Counter("etcd_mvcc_txn_total", "Transactions of several operations.", Number(counts.txns));
  out.Gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of all keys and values put.",
            Number(counts.put_bytes));
  const lease::LeaseCounts& leases = state.lessor->counts();
  out.Counter("etcd_debugging_lease_granted_total", "Leases granted.", Number(leases.granted));
  out.Counter("etcd_debugging_lease_revoked_total", "Leases revoked.", Number(leases.revoked));
  out.Counter("etcd_debugging_lease_renewed_total", "Leases renewed by this leader.",
              Number(leases.renewed));
  out.Gauge("etcd_debugging_mvcc_watch_stream_total", "Watch streams open.",
            Number(state.hub->stream_count()));
  out.Gauge("etcd_debugging_mvcc_watcher_total", "Watchers.", Number(state.hub->watcher_count()));
  out.Gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers that catch up.",
            Number(state.hub->slow_watcher_count()));
  out.Counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.",
              Number(state.hub->events_sent()));
}

// etcd's disk buckets: 1 ms doubled thirteen times.
void AddDurations(const char* name, const char* help, const DurationHistogram& histogram,
                  Exposition& out) {
  std::array<double, DurationHistogram::kBuckets> bounds{};
  for (std::size_t i = 0; i < bounds.size(); ++i) {
    bounds[i] = i == 0 ? kFirstBucket : 2 * bounds[i - 1];
  }
  std::array<std::uint64_t, DurationHistogram::kBuckets + 1> counts{};
  std::copy(histogram.counts.begin(), histogram.counts.end(), counts.begin());
  out.Histogram(name, help, bounds, counts, Number(histogram.sum_nanoseconds.load()) * kNanosecond);
}

void CollectDisk(const Counters& counters, Exposition& out) {
  AddDurations("etcd_disk_wal_fsync_duration_seconds", "Time of a log sync.", counters.wal_fsync,
               out);
  AddDurations("etcd_disk_backend_commit_duration_seconds", "Time of a store commit.",
               counters.backend_commit, out);
  out.Counter("etcd_server_slow_apply_total",
              "Store commits of applied entries that took more than 100 ms.",
              Number(counters.backend_commit.slow.load()));
}

// The clients' calls, and the results of health checks.
void CollectUsage(const Context& context, const rpc::ServerCounters& clients, Exposition& out) {
  out.Counter("etcd_network_client_grpc_sent_bytes_total", "Message bytes sent to clients.",
              Number(clients.sent_bytes.load()));
  out.Counter("etcd_network_client_grpc_received_bytes_total",
              "Message bytes received from clients.", Number(clients.received_bytes.load()));
  const Usage& usage = context.usage;
  usage.versions.ForEach(
      [&out](const std::string& version, ClientVersions::Type type, std::uint64_t calls) {
        out.Counter("etcd_server_client_requests_total",
                    "Client calls by the API version they name.", Number(calls),
                    {{"type", type == ClientVersions::Type::kUnary ? "unary" : "stream"},
                     {"client_api_version", version}});
      });
  out.Counter("etcd_server_read_indexes_failed_total", "Reads that no majority confirmed.",
              Number(usage.reads_failed.load()));
  out.Counter("etcd_server_learner_promote_successes", "Learners made voters by this leader.",
              Number(usage.promotions.passed.load()));
  out.Counter("etcd_server_learner_promote_failures", "Promotions that this leader refused.",
              Number(usage.promotions.failed.load()));
  out.Counter("etcd_server_health_success", "Answers of /health that said healthy.",
              Number(usage.health.passed.load()));
  out.Counter("etcd_server_health_failures", "Answers of /health that said unhealthy.",
              Number(usage.health.failed.load()));
  for (std::size_t i = 0; i < kHealthChecks.size(); ++i) {
    const auto& [type, name] = kHealthChecks[i];
    const Outcomes& outcomes = usage.checks[i];
    if (outcomes.passed + outcomes.failed == 0) continue;  // this check was never made
    out.Gauge("etcd_server_healthcheck", "1 when the latest check was passed.",
              Number(outcomes.last.load()), {{"type", type}, {"name", name}});
    out.Counter("etcd_server_healthchecks_total", "Checks made.", Number(outcomes.passed.load()),
                {{"type", type}, {"name", name}, {"status", "success"}});
    out.Counter("etcd_server_healthchecks_total", "Checks made.", Number(outcomes.failed.load()),
                {{"type", type}, {"name", name}, {"status", "error"}});
  }
}

void CollectPeers(const Context& context, Exposition& out) {
  const membership::Liveness liveness = context.environment->liveness();
  const std::string self = ToHex(context.identity.member.value);
  for (const membership::Member& member : context.cluster->roster()->List()) {
    if (member.id == context.identity.member) continue;
    const std::string remote = ToHex(member.id.value);
    out.Gauge("etcd_network_known_peers", "1 for each other member.", 1,
              {{"Local", self}, {"Remote", remote}});
    out.Gauge("etcd_network_active_peers", "1 for each other member that is connected.",
              Number(liveness.connected.contains(member.id)),
              {{"Local", self}, {"Remote", remote}});
  }
}

void CollectTraffic(const Context& context, Exposition& out) {
  std::array<double, 16> bounds{};
  for (std::size_t i = 0; i < bounds.size(); ++i) bounds[i] = i == 0 ? 0.0001 : 2 * bounds[i - 1];
  for (const PeerTraffic& traffic : context.environment->traffic()) {
    const std::string id = ToHex(traffic.member.value);
    out.Counter("etcd_network_peer_sent_bytes_total", "Bytes sent to other members.",
                Number(traffic.sent_bytes), {{"To", id}});
    out.Counter("etcd_network_peer_received_bytes_total", "Bytes received from other members.",
                Number(traffic.received_bytes), {{"From", id}});
    out.Counter("etcd_network_peer_sent_failures_total",
                "Messages to other members that were dropped or refused.",
                Number(traffic.sent_failures), {{"To", id}});
    out.Counter("etcd_network_peer_received_failures_total",
                "Streams from other members that ended.", Number(traffic.received_failures),
                {{"From", id}});
    out.Counter("etcd_network_disconnected_peers_total", "Times that a member was lost.",
                Number(traffic.disconnects),
                {{"Local", ToHex(context.identity.member.value)}, {"Remote", id}});
    out.Histogram("etcd_network_peer_round_trip_time_seconds",
                  "Time of a request to another member and its answer.", bounds,
                  traffic.round_trips, traffic.round_trip_seconds, {{"To", id}});
  }
}

void CollectProcess(const Context& context, Exposition& out) {
  const ProcessFacts process = context.environment->process();
  out.Counter("process_cpu_seconds_total", "User and system time, seconds.", process.cpu_seconds);
  out.Gauge("process_resident_memory_bytes", "Resident memory, bytes.",
            Number(process.resident_bytes));
  out.Gauge("process_virtual_memory_bytes", "Virtual memory, bytes.",
            Number(process.virtual_bytes));
  for (const char* name : {"process_open_fds", "os_fd_used"}) {
    out.Gauge(name, "Open file descriptors.", Number(process.open_files));
  }
  for (const char* name : {"process_max_fds", "os_fd_limit"}) {
    out.Gauge(name, "File descriptors allowed.", Number(process.open_files_max));
  }
  out.Gauge("process_start_time_seconds", "Start, seconds since 1970.",
            Number(context.environment->facts().started_unix_seconds));
}

}  // namespace

void DurationHistogram::Observe(std::chrono::nanoseconds duration) {
  constexpr auto kSlow = std::chrono::milliseconds(100);  // etcd's --warning-apply-duration
  std::size_t bucket = 0;
  auto bound = std::chrono::nanoseconds(std::chrono::milliseconds(1));
  while (bucket < kBuckets && duration > bound) {
    bound *= 2;
    ++bucket;
  }
  ++counts[bucket];
  sum_nanoseconds += static_cast<std::uint64_t>(duration.count());
  if (duration > kSlow) ++slow;
}

// Only values that belong to the raft+apply loop are read there. The rest is collected, and the
// text is made, on the connection's loop, so that a scrape delays no heartbeat.
void RegisterMetrics(rpc::Router& router, const Context& context, const Counters& counters,
                     const rpc::Server& clients) {
  router.Http("/metrics", [&](const std::shared_ptr<http::HttpExchange>& exchange) {
    context.OnLoop([&context, &counters, &clients, exchange](const State& state) {
      auto out = std::make_shared<Exposition>();
      CollectServer(state, counters, *out);
      CollectStore(state, *out);
      exchange->loop().Post([&context, &counters, &clients, exchange, out] {
        CollectGuards(counters, *out);
        CollectDisk(counters, *out);
        CollectUsage(context, clients.counters(), *out);
        CollectPeers(context, *out);
        CollectTraffic(context, *out);
        CollectProcess(context, *out);
        CollectGrpc(clients.router(), *out);
        http::HttpResponse response;
        response.headers.Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        response.body = out->Text();
        exchange->Respond(std::move(response));
      });
    });
  });
}

}  // namespace quorate::server::api
