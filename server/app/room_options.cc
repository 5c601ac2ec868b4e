#include "server/app/room_options.h"

#include <algorithm>
#include <utility>

#include "server/auth/password.h"
#include "server/boot/boot.h"
#include "server/duties/rejections.h"
#include "server/membership/version.h"
#include "server/process/process_facts.h"
#include "server/process/resource_limits.h"
#include "server/process/thread_counts.h"

namespace quorate::server::app {
namespace {

constexpr std::size_t kFrameOverhead = 512 * 1024;
// Other members try again to connect every 100 ms (peer/stream_reader.cc), and so do etcd's.
constexpr auto kFounderListens = std::chrono::milliseconds(150);
// A time that no clock of ours overflows with.
constexpr std::uint64_t kTokenTtlMax = 1'000'000'000;  // seconds: 30 years

// How many connections all listeners together keep open.
Result<std::size_t> ConnectionsMax() {
  const std::uint64_t files = boot::ConnectionFiles(process::ReadProcessFacts().open_files_max);
  if (files > 0) return static_cast<std::size_t>(files);
  return Error{Code::kFailedPrecondition,
               "file descriptor limit of etcd process is too low, and should be set higher than "
               "150 (ulimit -n)"};
}

// The shortest time to live that a lease may have, in seconds: 3/2 of the election timeout, at
// least 1, as etcd rounds it.
std::int64_t LeaseTtlMin(const config::Options& options) {
  const auto ticks = options.election_timeout / options.heartbeat_interval;
  const auto minimum = options.heartbeat_interval * (3 * ticks / 2);
  return std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::seconds>(minimum).count());
}

rpc::ServerOptions RpcOptions(const config::Options& options) {
  using std::chrono::milliseconds;
  rpc::ServerOptions rpc;
  rpc.message_bytes_max = options.max_request_bytes + kFrameOverhead;
  rpc.concurrent_streams_max = options.max_concurrent_streams;
  rpc.keepalive_min_time =
      std::chrono::duration_cast<milliseconds>(options.grpc_keepalive_min_time);
  rpc.keepalive_interval =
      std::chrono::duration_cast<milliseconds>(options.grpc_keepalive_interval);
  rpc.keepalive_timeout = std::chrono::duration_cast<milliseconds>(options.grpc_keepalive_timeout);
  rpc.time_calls = options.extensive_metrics;
  return rpc;
}

}  // namespace

node::Options NodeOptions(const config::Options& options, const boot::MemberBudget& budget) {
  node::Options node;
  node.heartbeat_interval = options.heartbeat_interval;
  node.election_timeout = options.election_timeout;
  node.pre_vote = options.pre_vote;
  node.first_election_early = options.initial_election_tick_advance;
  node.founder_listens = kFounderListens;
  node.request_bytes_max = options.max_request_bytes;
  node.snapshot_count = options.snapshot_count;
  node.catch_up_entries = options.snapshot_catchup_entries;
  node.log_bytes_max = budget.log_bytes;
  return node;
}

node::LogWriter::Parts LogParts(const config::Options& options) {
  node::LogWriter::Parts log;
  log.directory = options.wal_dir;
  log.segments_keep = options.max_wals;
  return log;
}

peer::Options PeerOptions(const config::Options& options, const apply::Identity& self,
                          std::shared_ptr<tls::TlsClient> tls) {
  peer::Options peer;
  peer.self = self.member;
  peer.cluster = self.cluster;
  peer.peer_urls = options.initial_advertise_peer_urls;
  peer.version = membership::kEtcdVersion.ToString();
  peer.min_cluster_version = membership::kMinClusterVersion.ToString();
  peer.dial_timeout = std::chrono::seconds(1) + options.election_timeout;
  peer.tls = std::move(tls);
  peer.snapshot_directory = boot::SnapshotDirectory(options);
  return peer;
}

statemachine::MachineOptions MakeMachineOptions(const config::Options& options,
                                                const boot::MemberBudget& budget,
                                                const apply::Identity& self) {
  statemachine::MachineOptions machine;
  machine.cluster = self.cluster;
  machine.self = self.member;
  machine.max_learners = options.max_learners;
  machine.quota_bytes = options.quota_backend_bytes;
  machine.write_response_bytes_max = options.max_write_response_bytes;
  machine.record_cache_bytes = budget.record_cache_bytes;
  machine.watch_round.read_bytes = budget.clients.watch_round_bytes;
  // A round may read such a revision again while its last copy is still being sent.
  machine.watch_round.previous_bytes_max = budget.clients.oversized_bytes_max / 4;
  machine.lease_ttl_min = LeaseTtlMin(options);
  machine.lease_extension = options.election_timeout;
  machine.leases_run_out = !options.read_only;
  machine.compaction_rows = options.compaction_batch_limit;
  machine.compaction_pause = options.compaction_sleep_interval;
  if (options.lease_checkpoints)
    machine.lease_checkpoint_interval = options.lease_checkpoint_interval;
  return machine;
}

api::Limits ApiLimits(const config::Options& options) {
  api::Limits limits;
  limits.request_bytes_max = options.max_request_bytes;
  limits.txn_ops_max = options.max_txn_ops;
  limits.write_response_bytes_max = options.max_write_response_bytes;
  limits.strict_reconfig_check = options.strict_reconfig_check;
  limits.watch_progress_interval = options.watch_progress_notify_interval;
  limits.client_cert_auth = options.client_tls.client_cert_auth;
  limits.client_cert_optional = options.client_tls.client_cert_optional;
  limits.read_only = options.read_only;
  limits.bcrypt_cost = auth::BcryptCost(options.bcrypt_cost);
  limits.warning_apply_duration = options.warning_apply_duration;
  limits.warning_unary_request_duration = options.warning_unary_request_duration;
  limits.prefix_metrics = options.prefix_metrics;
  limits.features = {{"CompactHashCheck", options.compact_hash_check},
                     {"InitialCorruptCheck", options.initial_corrupt_check},
                     {"LeaseCheckpoint", options.lease_checkpoints},
                     {"LeaseCheckpointPersist", options.lease_checkpoints}};
  return limits;
}

std::optional<gateway::Options> GatewayOptions(const config::Options& options) {
  if (!options.enable_grpc_gateway) return std::nullopt;
  const rpc::ServerOptions rpc = RpcOptions(options);
  gateway::Options gateway;
  gateway.message_bytes_max = rpc.message_bytes_max;
  gateway.time_calls = rpc.time_calls;
  return gateway;
}

guard::CorruptionCheckOptions CorruptionOptions(const config::Options& options) {
  guard::CorruptionCheckOptions checks;
  checks.initial = options.initial_corrupt_check;
  checks.periodic = options.corrupt_check_time;
  checks.compacted = options.compact_hash_check;
  checks.compacted_interval = options.compact_hash_check_time;
  return checks;
}

duties::AutoCompactionOptions CompactionOptions(const config::Options& options) {
  return {.period = options.auto_compaction_period, .revisions = options.auto_compaction_revisions};
}

Result<auth::TokenOptions> AuthOptions(const config::Options& options) {
  const std::chrono::seconds ttl(std::min(options.auth_token_ttl, kTokenTtlMax));
  auto parsed = auth::ParseTokenOptions(options.auth_token, ttl);
  if (!parsed.ok()) return Annotate(parsed.error(), "--auth-token");
  return parsed;
}

Result<listeners::Ports::Options> PortOptions(const config::Options& options,
                                              const boot::MemberBudget& budget,
                                              const listeners::MemberTls& tls) {
  net::ListenOptions listen;
  listen.connections_max = TRY(ConnectionsMax());
  listen.open_connections = std::make_shared<std::atomic<std::size_t>>(0);
  listen.reuse_port = options.reuse_port;
  listeners::Ports::Options ports;
  ports.network_threads = TRY(process::CountNetworkThreads(process::CountUsableCpus()));
  ports.peer_urls = options.listen_peer_urls;
  ports.client_urls = options.listen_client_urls;
  ports.client_http_urls = options.listen_client_http_urls;
  ports.metrics_urls = options.listen_metrics_urls;
  ports.peers = listen;
  ports.peers.tls = tls.peers;
  ports.peers.plain_too = options.plaintext_peers;
  ports.peers.on_rejected = duties::LogRejections("peer");
  ports.clients = listen;
  ports.clients.tls = tls.clients;
  ports.clients.on_rejected = duties::LogRejections("client");
  // Clients leave an eighth to the peers, and to the probes at the metrics port.
  ports.clients.connections_max -= listen.connections_max / 8;
  // Behind megabytes in the kernel, a slow reader would look like one that has stopped.
  ports.clients.kernel_unsent_bytes = 256 << 10;
  ports.rpc = RpcOptions(options);
  ports.rpc.memory = budget.clients;
  ports.cors = options.cors;
  ports.hosts = options.host_whitelist;
  return ports;
}

}  // namespace quorate::server::app
