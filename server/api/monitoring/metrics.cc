#include "server/api/monitoring/metrics.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/api/exposition.h"
#include "server/api/monitoring/grpc_metrics.h"
#include "server/api/monitoring/health.h"
#include "server/api/monitoring/info.h"
#include "server/api/monitoring/quota_report.h"
#include "server/api/monitoring/timing_metrics.h"
#include "server/membership/version.h"

namespace quorate::server::api {
namespace {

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
  out.Gauge("etcd_server_has_leader", "1 if the cluster has a leader, otherwise 0.",
            Number(status.leader != MemberId{}));
  out.Gauge("etcd_server_is_leader", "1 if this member is the leader, otherwise 0.",
            Number(status.leader == self));
  out.Gauge("etcd_server_is_learner", "1 if this member is a learner, otherwise 0.",
            Number(status.is_learner));
  out.Gauge("etcd_server_id", "Always 1; the label holds the member ID.", 1,
            {{"server_id", ToHex(self.value)}});
  out.Gauge("etcd_server_version",
            "Always 1; the label holds the etcd version that the server implements.", 1,
            {{"server_version", membership::kEtcdVersion.ToString()}});
  out.Gauge("quorate_version", "Always 1; the label holds the Quorate version.", 1,
            {{"version", kQuorateVersion}});
  out.Counter("etcd_server_leader_changes_seen_total", "Number of leader changes seen.",
              Number(counters.leader_changes.load()));
  out.Gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.",
            Number(status.committed.value));
  out.Gauge("etcd_server_proposals_applied_total", "Index of the last applied entry.",
            Number(status.applied.value));
  out.Gauge("etcd_server_proposals_pending", "Number of proposals waiting to be applied.",
            Number(counters.proposals_pending.load()));
  out.Counter("etcd_server_proposals_failed_total", "Number of failed proposals.",
              Number(counters.proposals_failed.load()));
  out.Gauge("etcd_server_quota_backend_bytes", "Database quota in bytes.",
            Number(state.quota().shown_limit()));
  out.Gauge("etcd_debugging_auth_revision", "Current revision of the auth store.",
            Number(state.tokens->revision()));
  out.Gauge("etcd_server_snapshot_apply_in_progress_total",
            "1 while a snapshot from the leader is being installed, otherwise 0.",
            Number(status.installing_snapshot));
  for (const auto& [name, enabled] : state.limits.features) {
    out.Gauge("etcd_server_feature_enabled", "1 if the feature gate is enabled, otherwise 0.",
              Number(enabled), {{"name", name}, {"stage", "ALPHA"}});
  }
  const auto roster = state.cluster->roster();
  if (roster->version) {
    out.Gauge("etcd_cluster_version", "Always 1; the label holds the cluster version.", 1,
              {{"cluster_version", std::to_string(roster->version->major) + "." +
                                       std::to_string(roster->version->minor)}});
  }
  for (const auto& [member, kind] : state.applier->alarms().List(apply::AlarmKind::kNone)) {
    out.Gauge("etcd_debugging_server_alarms", "1 for each active alarm.", 1,
              {{"server_id", ToHex(member.value)},
               {"alarm_type", kind == apply::AlarmKind::kNoSpace ? "NOSPACE" : "CORRUPT"}});
  }
}

void CollectFitness(const fitness::Verdict& verdict, Exposition& out) {
  for (const UnfitReason reason : kUnfitReasons) {
    out.Gauge("quorate_unfit", "1 if this member is unfit for this reason, otherwise 0.",
              Number(verdict.unfit == reason), {{"reason", UnfitName(reason)}});
  }
  out.Gauge("quorate_draining", "1 while this member sends its clients away, otherwise 0.",
            Number(verdict.drains));
}

void CollectGuards(const GuardCounters& counters, Exposition& out) {
  out.Counter("quorate_hello_unknown_total",
              "Number of members that did not answer this member's rollback check at startup.",
              Number(counters.hellos_unknown.load()));
  out.Counter("quorate_state_hash_equal_total",
              "Number of 1,000-entry windows whose state hash matched on all members.",
              Number(counters.state_hashes_equal.load()));
  out.Counter("quorate_state_hash_unknown_total",
              "Number of 1,000-entry windows for which a member had no state hash.",
              Number(counters.state_hashes_unknown.load()));
  out.Counter("quorate_hash_check_equal_total",
              "Number of HashKV checks that matched on all members.",
              Number(counters.hash_checks_equal.load()));
  out.Counter("quorate_hash_check_unknown_total",
              "Number of HashKV checks in which a member returned no comparable hash.",
              Number(counters.hash_checks_unknown.load()));
  out.Counter("quorate_hash_check_failed_total",
              "Number of HashKV checks that could not be completed in any attempt.",
              Number(counters.hash_checks_failed.load()));
  out.Counter("quorate_divergence_total", "Number of hash mismatches found between members.",
              Number(counters.divergences.load()));
}

void CollectStore(const State& state, Exposition& out) {
  const storage::Sizes sizes = state.environment->sizes();
  out.Gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the database in bytes.",
            Number(sizes.bytes_total));
  out.Gauge("etcd_mvcc_db_total_size_in_use_in_bytes",
            "Size of the live rows in the database in bytes.", Number(sizes.bytes_in_use));
  out.Gauge("quorate_store_disk_bytes", "Size of the database files on disk in bytes.",
            Number(sizes.bytes_on_disk));
  out.Gauge("etcd_debugging_mvcc_current_revision", "Current revision of the key-value store.",
            Number(state.store->revision().value));
  out.Gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.",
            Number(state.store->compact_revision().value));
  out.Gauge("etcd_debugging_mvcc_keys_total", "Number of keys.",
            Number(state.store->live_key_count()));
  const mvcc::StoreCounts& counts = state.store->counts();
  out.Counter("etcd_mvcc_put_total", "Number of puts applied.", Number(counts.puts));
  out.Counter("etcd_mvcc_delete_total", "Number of range deletions applied.",
              Number(counts.deletes));
  out.Counter("etcd_mvcc_range_total", "Number of range reads.", Number(counts.ranges));
  out.Counter("etcd_mvcc_txn_total", "Number of transactions with more than one operation.",
              Number(counts.txns));
  out.Gauge("etcd_debugging_mvcc_total_put_size_in_bytes",
            "Total size of all keys and values put, in bytes.", Number(counts.put_bytes));
  const lease::LeaseCounts& leases = state.lessor->counts();
  out.Counter("etcd_debugging_lease_granted_total", "Number of leases granted.",
              Number(leases.granted));
  out.Counter("etcd_debugging_lease_revoked_total", "Number of leases revoked.",
              Number(leases.revoked));
  out.Counter("etcd_debugging_lease_renewed_total",
              "Number of lease renewals by this member as leader.", Number(leases.renewed));
  out.Gauge("etcd_debugging_mvcc_watch_stream_total", "Number of open watch streams.",
            Number(state.hub->stream_count()));
  out.Gauge("etcd_debugging_mvcc_watcher_total", "Number of watchers.",
            Number(state.hub->watcher_count()));
  out.Gauge("etcd_debugging_mvcc_slow_watcher_total", "Number of watchers that are catching up.",
            Number(state.hub->slow_watcher_count()));
  out.Counter("etcd_debugging_mvcc_events_total", "Number of events sent to watchers.",
              Number(state.hub->events_sent()));
  out.Gauge("etcd_debugging_mvcc_pending_events_total",
            "Number of events queued for clients, estimated from the queued bytes.",
            Number(state.hub->CountQueuedEvents()));
  out.Gauge("etcd_mvcc_db_open_read_transactions", "Number of running long reads and snapshots.",
            Number(state.store->reader_count()) + Number(state.environment->open_views()));
}

void CollectLeaseTimes(const lease::LeaseCounts& leases, Exposition& out) {
  std::array<double, lease::LeaseCounts::kTtlBuckets> bounds{};
  for (std::size_t i = 0; i < bounds.size(); ++i) bounds[i] = i == 0 ? 1 : 2 * bounds[i - 1];
  out.Histogram("etcd_debugging_lease_ttl_total", "TTL of granted leases in seconds.", bounds,
                leases.ttls, leases.ttl_sum);
  out.Counter("etcd_debugging_server_lease_expired_total",
              "Number of leases that expired while this member was the leader.",
              Number(leases.expired));
}

// The clients' calls, and the results of health checks.
void CollectUsage(const Context& context, const rpc::ServerCounters& clients, Exposition& out) {
  out.Counter("etcd_network_client_grpc_sent_bytes_total",
              "Bytes of gRPC messages sent to clients.", Number(clients.sent_bytes.load()));
  out.Counter("etcd_network_client_grpc_received_bytes_total",
              "Bytes of gRPC messages received from clients.",
              Number(clients.received_bytes.load()));
  const Usage& usage = *context.usage;
  usage.versions.ForEach(
      [&out](const std::string& version, ClientVersions::Type type, std::uint64_t calls) {
        out.Counter("etcd_server_client_requests_total",
                    "Number of client requests, by client API version.", Number(calls),
                    {{"type", type == ClientVersions::Type::kUnary ? "unary" : "stream"},
                     {"client_api_version", version}});
      });
  for (const auto& [api, failures] : {std::pair{"watch", &usage.failed_watch_streams},
                                      {"lease-keepalive", &usage.failed_lease_streams}}) {
    out.Counter("etcd_network_server_stream_failures_total",
                "Number of streams ended because of a malformed request.", Number(failures->load()),
                {{"Type", "receive"}, {"API", api}});
  }
  out.Counter("etcd_server_read_indexes_failed_total",
              "Number of linearizable reads that no majority confirmed.",
              Number(usage.reads_failed.load()));
  out.Counter("etcd_server_learner_promote_successes",
              "Number of learners promoted by this member as leader.",
              Number(usage.promotions.passed.load()));
  out.Counter("etcd_server_learner_promote_failures",
              "Number of learner promotions rejected by this member as leader.",
              Number(usage.promotions.failed.load()));
  out.Counter("etcd_server_health_success", "Number of successful /health checks.",
              Number(usage.health.passed.load()));
  out.Counter("etcd_server_health_failures", "Number of failed /health checks.",
              Number(usage.health.failed.load()));
  for (std::size_t i = 0; i < kHealthChecks.size(); ++i) {
    const auto& [type, name] = kHealthChecks[i];
    const Outcomes& outcomes = usage.checks[i];
    if (outcomes.passed + outcomes.failed == 0) continue;  // this check was never made
    out.Gauge("etcd_server_healthcheck",
              "1 if the latest /livez or /readyz check passed, otherwise 0.",
              Number(outcomes.last.load()), {{"type", type}, {"name", name}});
    out.Counter("etcd_server_healthchecks_total", "Number of /livez and /readyz checks, by result.",
                Number(outcomes.passed.load()),
                {{"type", type}, {"name", name}, {"status", "success"}});
    out.Counter("etcd_server_healthchecks_total", "Number of /livez and /readyz checks, by result.",
                Number(outcomes.failed.load()),
                {{"type", type}, {"name", name}, {"status", "error"}});
  }
}

void CollectMemory(const Context& context, const rpc::ServerCounters& clients, Exposition& out) {
  for (const auto& [name, pool] : context.memory.pools()) {
    const budget::Pool::Usage usage = pool->usage();
    out.Gauge("quorate_memory_pool_capacity_bytes", "Size of each memory pool in bytes.",
              Number(pool->capacity()), {{"pool", name}});
    out.Gauge("quorate_memory_pool_reserved_bytes",
              "Bytes that requests have reserved in each memory pool.",
              Number(usage.reserved_bytes), {{"pool", name}});
    out.Gauge("quorate_memory_pool_waiting_requests",
              "Number of requests that wait for each memory pool.", Number(usage.waiting),
              {{"pool", name}});
    out.Counter("quorate_memory_pool_delayed_requests_total",
                "Number of requests that had to wait for each memory pool.", Number(usage.delayed),
                {{"pool", name}});
  }
  out.Counter("quorate_stalled_calls_total",
              "Number of gRPC calls reset because their client had stopped reading or sending.",
              Number(clients.stalled_calls.load()));
}

void CollectPeers(const Context& context, Exposition& out) {
  const membership::Liveness liveness = context.environment->liveness();
  const std::string self = ToHex(context.identity.member.value);
  for (const membership::Member& member : context.cluster->roster()->List()) {
    const std::string remote = ToHex(member.id.value);
    out.Gauge("etcd_network_known_peers", "1 for each member, including this one.", 1,
              {{"Local", self}, {"Remote", remote}});
    if (member.id == context.identity.member) continue;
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
                "Number of messages to other members that were dropped or rejected.",
                Number(traffic.sent_failures), {{"To", id}});
    out.Counter("etcd_network_peer_received_failures_total",
                "Number of streams from other members that ended.",
                Number(traffic.received_failures), {{"From", id}});
    out.Counter("etcd_network_disconnected_peers_total",
                "Number of times that another member disconnected.", Number(traffic.disconnects),
                {{"Local", ToHex(context.identity.member.value)}, {"Remote", id}});
    out.Histogram("etcd_network_peer_round_trip_time_seconds",
                  "Round-trip time to other members in seconds.", bounds, traffic.round_trips,
                  traffic.round_trip_seconds, {{"To", id}});
  }
}

void CollectProcess(const Context& context, Exposition& out) {
  const ProcessFacts process = context.environment->process();
  out.Counter("process_cpu_seconds_total", "User and system CPU time in seconds.",
              process.cpu_seconds);
  out.Gauge("process_resident_memory_bytes", "Resident memory in bytes.",
            Number(process.resident_bytes));
  out.Gauge("process_virtual_memory_bytes", "Virtual memory in bytes.",
            Number(process.virtual_bytes));
  out.Gauge("process_virtual_memory_max_bytes", "Limit of the virtual memory in bytes.",
            Number(process.virtual_bytes_max));
  out.Counter("process_network_receive_bytes_total", "Bytes received in the network namespace.",
              Number(process.network_received_bytes));
  out.Counter("process_network_transmit_bytes_total", "Bytes sent in the network namespace.",
              Number(process.network_sent_bytes));
  for (const char* name : {"process_open_fds", "os_fd_used"}) {
    out.Gauge(name, "Number of open file descriptors.", Number(process.open_files));
  }
  for (const char* name : {"process_max_fds", "os_fd_limit"}) {
    out.Gauge(name, "Maximum number of open file descriptors.", Number(process.open_files_max));
  }
  out.Gauge("process_start_time_seconds",
            "Start time of the process in seconds since the Unix epoch.",
            Number(context.environment->facts().started_unix_seconds));
}

}  // namespace

// Only values that belong to the raft+apply loop are read there. The rest is collected, and the
// text is made, on the connection's loop, so that a scrape delays no heartbeat.
void RegisterMetrics(rpc::Router& router, const Context& context, const Counters& counters,
                     const rpc::Server& clients, std::shared_ptr<PrefixMetrics> prefixes) {
  router.Http("/metrics", [&, prefixes = std::move(prefixes)](
                              const std::shared_ptr<http::HttpExchange>& exchange) {
    const auto out = std::make_shared<Exposition>();
    const auto respond = [&context, &counters, &clients, exchange, out] {
      CollectFitness(context.fitness->verdict(), *out);
      CollectGuards(counters.guards, *out);
      CollectTimings(*context.usage, counters, *out);
      CollectUsage(context, clients.counters(), *out);
      CollectMemory(context, clients.counters(), *out);
      CollectPeers(context, *out);
      CollectTraffic(context, *out);
      CollectProcess(context, *out);
      const bool is_sparse = exchange->request().query() == "grpc=used";
      CollectGrpc(clients.router(), is_sparse ? GrpcSeries::kUsed : GrpcSeries::kAll, *out);
      http::HttpResponse response;
      response.headers.Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
      response.body = out->Text();
      exchange->Respond(std::move(response));
    };
    if (context.fitness->verdict().loop_blocked) return respond();
    context.OnLoop([&counters, prefixes, exchange, out, respond](const State& state) {
      CollectServer(state, counters, *out);
      CollectStore(state, *out);
      CollectLeaseTimes(state.lessor->counts(), *out);
      CollectApplyTimings(counters, *out);
      prefixes->Collect(state, *out);
      CollectQuotas(state, *out);
      exchange->loop().Post(respond);
    });
  });
}

}  // namespace quorate::server::api
