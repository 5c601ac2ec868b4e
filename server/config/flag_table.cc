#include "server/config/flag_table.h"

#include <algorithm>
#include <array>
#include <string>

#include "server/config/flag_setters.h"
#include "server/config/flag_values.h"

namespace quorate::server::config {
namespace {

using Set = Status (*)(Options&, std::string_view);

constexpr bool kBool = true;
constexpr bool kValue = false;

constexpr Flag Works(std::string_view name, std::string_view section, std::string_view default_text,
                     std::string_view help, Set set, bool is_bool = kValue) {
  return {name, section, default_text, help, is_bool, FlagKind::kWorks, set};
}
constexpr Flag NoEffect(std::string_view name, std::string_view default_text, std::string_view help,
                        bool is_bool = kValue) {
  return {name,    "Accepted without effect", default_text, help,
          is_bool, FlagKind::kNoEffect,       nullptr};
}

using O = Options;
using T = TlsFlags;
using D = discovery::Options;

constexpr std::string_view kMember = "Member";
constexpr std::string_view kCluster = "Clustering";
constexpr std::string_view kLogs = "Logging and monitoring";
constexpr std::string_view kTuning = "Tuning";
constexpr std::string_view kGuards = "Quorate safety checks";
constexpr std::string_view kClientTls = "Client TLS";
constexpr std::string_view kPeerTls = "Peer TLS";
constexpr std::string_view kBothTls = "Client and peer TLS";
constexpr std::string_view kAuth = "Authentication";
constexpr std::string_view kDiscovery = "Discovery, instead of --initial-cluster";
constexpr std::string_view kNoKeepalive = "each discovery request uses a new connection";
constexpr std::string_view kNoOwnClient = "the server never connects to its own client port";

constexpr std::array<std::string_view, 6> kReplacedByGates = {
    "compact-hash-check-enabled",      "enable-lease-checkpoint",
    "enable-lease-checkpoint-persist", "initial-corrupt-check",
    "stop-grpc-service-on-defrag",     "txn-mode-write-with-shared-buffer"};

constexpr auto kRenamedInEtcd36 = std::to_array<std::string_view>(
    {"bootstrap-defrag-threshold-megabytes", "compact-hash-check-time", "compaction-batch-limit",
     "compaction-sleep-interval", "corrupt-check-time", "distributed-tracing-address",
     "distributed-tracing-instance-id", "distributed-tracing-sampling-rate",
     "distributed-tracing-service-name", "downgrade-check-time", "enable-distributed-tracing",
     "memory-mlock", "peer-skip-client-san-verification", "snapshot-catchup-entries",
     "warning-apply-duration", "warning-unary-request-duration", "watch-progress-notify-interval"});

Status SetV2Stage(Options& options, std::string_view value) {
  options.skip_v2_check = value == "write-only-skip-check";
  if (options.skip_v2_check || value == "write-only") return {};
  if (value != "write-only-drop-data" && value != "gone") {
    return Error{Code::kInvalidArgument, "invalid value \"" + std::string(value) + "\""};
  }
  options.warnings.emplace_back(
      "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is "
      "enforced, ignoring user input");
  return {};
}

// etcd's warnings about flags that it is going to remove.
std::string_view DeprecationOf(std::string_view name) {
  if (name != "max-snapshots") return "";
  return "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8";
}

// Numbers, durations and booleans must be valid even for a flag without effect, so that a wrong
// command line is noticed. The default value shows the type.
Status CheckType(const Flag& flag, std::string_view value) {
  if (flag.is_bool) {
    TRY(ParseBool(value));
  } else if (ParseSigned(flag.default_text).ok()) {
    TRY(ParseSigned(value));
  } else if (ParseDuration(flag.default_text).ok()) {
    TRY(ParseDuration(value));
  }
  return {};
}

// Whether the value is the default, or a boolean that switches the feature off.
bool AsksForNothing(const Flag& flag, std::string_view value) {
  if (value == flag.default_text) return true;
  if (!flag.is_bool) return false;
  const Result<bool> asked = ParseBool(value);
  return asked.ok() && (!*asked || flag.default_text == "true");
}

const auto kFlags = std::to_array<Flag>({
    Works("name", kMember, "default", "human-readable name of this member", SetText<&O::name>),
    Works("data-dir", kMember, "<name>.etcd", "path to the data directory", SetText<&O::data_dir>),
    Works("wal-dir", kMember, "<data-dir>/member/wal",
          "path to a dedicated directory for the write-ahead log", SetText<&O::wal_dir>),
    Works("v2-deprecation", kMember, "write-only",
          "write-only-skip-check imports an etcd data directory without its v2 data, instead of "
          "refusing it",
          SetV2Stage),
    Works("snapshot-count", kMember, "10000", "number of applied entries between Raft snapshots",
          SetUnsigned<&O::snapshot_count>),
    Works("snapshot-catchup-entries", kMember, "5000",
          "number of log entries kept after a snapshot for slow followers",
          SetUnsigned<&O::snapshot_catchup_entries>),
    Works("heartbeat-interval", kMember, "100", "heartbeat interval in milliseconds",
          SetMilliseconds<&O::heartbeat_interval>),
    Works("election-timeout", kMember, "1000",
          "election timeout in milliseconds; at least 5 heartbeat intervals",
          SetMilliseconds<&O::election_timeout>),
    Works("listen-peer-urls", kMember, "http://localhost:2380",
          "URLs to listen on for peer traffic", SetUrls<&O::listen_peer_urls>),
    Works("listen-client-urls", kMember, "http://localhost:2379",
          "URLs to listen on for client traffic", SetUrls<&O::listen_client_urls>),
    Works("listen-client-http-urls", kMember, "",
          "URLs to listen on for HTTP client traffic; --listen-client-urls then serves only gRPC",
          SetUrls<&O::listen_client_http_urls>),
    Works("cors", kMember, "*", "allowed origins for CORS, comma separated; * allows all", SetCors),
    Works("host-whitelist", kMember, "*",
          "allowed Host headers of HTTP requests without TLS; * allows all", SetHostWhitelist),
    Works("enable-grpc-gateway", kMember, "true", "serve the JSON API (gRPC gateway) at /v3/",
          SetBool<&O::enable_grpc_gateway>, kBool),
    Works("quorate-discovery-service", kMember, "false",
          "act as a discovery service for the --discovery flag of new clusters",
          SetBool<&O::discovery_service>, kBool)
        .Since("0.2.0"),
    Works("socket-reuse-port", kMember, "false",
          "set SO_REUSEPORT on listeners, so that processes can share a port",
          SetBool<&O::reuse_port>, kBool),
    Works("max-wals", kMember, "5", "number of WAL segments to retain; 0 retains all",
          SetUnsigned<&O::max_wals>),
    Works("quota-backend-bytes", kMember, "0",
          "database size that raises the NOSPACE alarm; 0 means 2 GiB, negative means no limit",
          SetQuota),
    Works("max-txn-ops", kMember, "128", "maximum number of operations in a transaction",
          SetUnsigned<&O::max_txn_ops>),
    Works("max-request-bytes", kMember, "1572864", "maximum size of a client request in bytes",
          SetUnsigned<&O::max_request_bytes>),
    Works("max-concurrent-streams", kMember, "4294967295",
          "maximum number of concurrent streams per client connection", SetStreams),
    Works("grpc-keepalive-min-time", kMember, "5s",
          "minimum interval between client pings, except on a TLS port that also serves HTTP",
          SetDuration<&O::grpc_keepalive_min_time>),
    Works("grpc-keepalive-interval", kMember, "2h",
          "idle time after which the server pings a client",
          SetDuration<&O::grpc_keepalive_interval>),
    Works("grpc-keepalive-timeout", kMember, "20s",
          "time to wait for a ping response before closing the connection",
          SetDuration<&O::grpc_keepalive_timeout>),

    Works("initial-advertise-peer-urls", kCluster, "http://localhost:2380",
          "peer URLs that this member advertises to the cluster",
          SetUrls<&O::initial_advertise_peer_urls>),
    Works("initial-cluster", kCluster, "<name>=<initial-advertise-peer-urls>",
          "members of the initial cluster: name=peer-url,...", SetText<&O::initial_cluster>),
    Works("initial-cluster-state", kCluster, "new",
          "new: bootstrap a cluster; existing: join a running cluster", SetClusterState),
    Works("initial-cluster-token", kCluster, "etcd-cluster",
          "bootstrap token that gives clusters with the same URLs different IDs",
          SetText<&O::initial_cluster_token>),
    Works("advertise-client-urls", kCluster, "http://localhost:2379",
          "client URLs that this member advertises", SetUrls<&O::advertise_client_urls>),
    Works("strict-reconfig-check", kCluster, "true",
          "reject membership changes that would cause quorum loss",
          SetBool<&O::strict_reconfig_check>, kBool),
    Works("pre-vote", kCluster, "true",
          "use Raft pre-vote: check that an election can be won before starting it",
          SetBool<&O::pre_vote>, kBool),
    Works("initial-election-tick-advance", kCluster, "true",
          "after a start, hold the first election as soon as a majority is connected",
          SetBool<&O::initial_election_tick_advance>, kBool),
    Works("max-learners", kCluster, "1", "maximum number of learners in the cluster",
          SetUnsigned<&O::max_learners>),
    Works("force-new-cluster", kCluster, "false",
          "disaster recovery: form a one-member cluster from this data; remove the flag afterwards",
          SetBool<&O::force_new_cluster>, kBool),

    Works("discovery-srv", kDiscovery, "", "DNS domain whose SRV records list the members",
          SetTextOf<&O::discovery, &D::domain>),
    Works("discovery-srv-name", kDiscovery, "",
          "SRV service suffix: look up _etcd-server-NAME instead of _etcd-server",
          SetTextOf<&O::discovery, &D::service_name>),
    Works("discovery-token", kDiscovery, "",
          "token that identifies the new cluster in the discovery service",
          SetTextOf<&O::discovery, &D::token>),
    Works("discovery-endpoints", kDiscovery, "",
          "gRPC endpoints of the discovery service, comma separated", SetEndpoints),
    Works("discovery-dial-timeout", kDiscovery, "2s",
          "timeout for connecting to a discovery endpoint",
          SetDurationOf<&O::discovery, &D::dial_timeout>),
    Works("discovery-request-timeout", kDiscovery, "5s", "timeout for a discovery request",
          SetDurationOf<&O::discovery, &D::request_timeout>),
    Works("discovery-insecure-transport", kDiscovery, "true",
          "connect without TLS to discovery endpoints that have no https:// scheme",
          SetBoolOf<&O::discovery, &D::insecure_transport>, kBool),
    Works("discovery-insecure-skip-tls-verify", kDiscovery, "false",
          "do not verify the discovery service's certificate; for tests only",
          SetBoolOf<&O::discovery, &D::insecure_skip_verify>, kBool),
    Works("discovery-cert", kDiscovery, "", "client certificate for the discovery service (PEM)",
          SetTextOf<&O::discovery, &D::cert_file>),
    Works("discovery-key", kDiscovery, "", "private key for --discovery-cert (PEM)",
          SetTextOf<&O::discovery, &D::key_file>),
    Works("discovery-cacert", kDiscovery, "", "CA bundle that verifies the discovery service (PEM)",
          SetTextOf<&O::discovery, &D::trusted_ca_file>),
    Works("discovery-user", kDiscovery, "", "user for the discovery service: name[:password]",
          SetTextOf<&O::discovery, &D::user>),
    Works("discovery-password", kDiscovery, "", "password for --discovery-user",
          SetTextOf<&O::discovery, &D::password>),
    Works("discovery", kDiscovery, "", "v2 discovery URL; deprecated",
          SetTextOf<&O::discovery, &D::url>),
    Works("discovery-proxy", kDiscovery, "", "HTTP proxy for the v2 discovery URL; deprecated",
          SetTextOf<&O::discovery, &D::proxy>),
    Works("discovery-fallback", kDiscovery, "exit",
          "action when discovery fails; only exit is supported", SetFallback),

    Works("cert-file", kClientTls, "",
          "server certificate and chain for https:// client URLs (PEM)",
          SetTextOf<&O::client_tls, &T::cert_file>),
    Works("key-file", kClientTls, "", "private key for --cert-file (PEM)",
          SetTextOf<&O::client_tls, &T::key_file>),
    Works("client-cert-auth", kClientTls, "false", "require a client certificate",
          SetBoolOf<&O::client_tls, &T::client_cert_auth>, kBool),
    Works("quorate-client-cert-optional", kClientTls, "false",
          "also serve clients without a certificate, while authentication is enabled",
          SetBoolOf<&O::client_tls, &T::client_cert_optional>, kBool)
        .Since("0.3.0"),
    Works("trusted-ca-file", kClientTls, "",
          "CA bundle that verifies clients (PEM); if set, a client certificate is required",
          SetTextOf<&O::client_tls, &T::trusted_ca_file>),
    Works("client-crl-file", kClientTls, "", "certificate revocation list for clients (PEM or DER)",
          SetTextOf<&O::client_tls, &T::crl_file>),
    Works("client-cert-allowed-hostname", kClientTls, "",
          "allowed host names in client certificates, comma separated",
          SetTlsList<&O::client_tls, &T::allowed_hostnames>),
    Works("auto-tls", kClientTls, "false",
          "generate a self-signed certificate for client URLs; for tests only",
          SetBoolOf<&O::client_tls, &T::auto_tls>, kBool),

    Works("peer-cert-file", kPeerTls, "", "peer certificate and chain (PEM)",
          SetTextOf<&O::peer_tls, &T::cert_file>),
    Works("peer-key-file", kPeerTls, "", "private key for --peer-cert-file (PEM)",
          SetTextOf<&O::peer_tls, &T::key_file>),
    Works("peer-client-cert-auth", kPeerTls, "false", "require a certificate from peers",
          SetBoolOf<&O::peer_tls, &T::client_cert_auth>, kBool),
    Works("peer-trusted-ca-file", kPeerTls, "",
          "CA bundle that verifies peers (PEM); if set, a peer certificate is required",
          SetTextOf<&O::peer_tls, &T::trusted_ca_file>),
    Works("peer-crl-file", kPeerTls, "", "certificate revocation list for peers (PEM or DER)",
          SetTextOf<&O::peer_tls, &T::crl_file>),
    Works("peer-cert-allowed-cn", kPeerTls, "",
          "allowed common names in peer certificates, comma separated",
          SetTlsList<&O::peer_tls, &T::allowed_cns>),
    Works("peer-cert-allowed-hostname", kPeerTls, "",
          "allowed host names in peer certificates, comma separated",
          SetTlsList<&O::peer_tls, &T::allowed_hostnames>),
    Works("peer-skip-client-san-verification", kPeerTls, "false",
          "do not check a peer's address against the SANs of its certificate",
          SetBoolOf<&O::peer_tls, &T::skip_client_san_verification>, kBool),
    Works("peer-auto-tls", kPeerTls, "false",
          "generate a self-signed peer certificate and accept any from peers; for tests only",
          SetBoolOf<&O::peer_tls, &T::auto_tls>, kBool),
    Works("peer-client-cert-file", kPeerTls, "",
          "certificate for outgoing peer connections (PEM); default: --peer-cert-file",
          SetTextOf<&O::peer_tls, &T::client_cert_file>),
    Works("peer-client-key-file", kPeerTls, "", "private key for --peer-client-cert-file (PEM)",
          SetTextOf<&O::peer_tls, &T::client_key_file>),

    Works("cipher-suites", kBothTls, "",
          "TLS 1.2 cipher suites by their Go names, comma separated; default: the same as Go",
          SetCipherSuites),
    Works("tls-min-version", kBothTls, "TLS1.2", "minimum TLS version: TLS1.2 or TLS1.3",
          SetText<&O::tls_min_version>),
    Works("tls-max-version", kBothTls, "",
          "maximum TLS version: TLS1.2 or TLS1.3; default: the newest",
          SetText<&O::tls_max_version>),
    Works("self-signed-cert-validity", kBothTls, "1",
          "validity of self-signed certificates in years",
          SetUnsigned<&O::self_signed_cert_validity>),

    Works("auth-token", kAuth, "simple",
          "token type: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m",
          SetText<&O::auth_token>),
    Works("auth-token-ttl", kAuth, "300", "seconds after which an unused simple token expires",
          SetUnsigned<&O::auth_token_ttl>),
    Works("bcrypt-cost", kAuth, "10", "bcrypt cost for password hashes, 4 to 31",
          SetUnsigned<&O::bcrypt_cost>),

    Works("listen-metrics-urls", kLogs, "",
          "additional URLs that serve /metrics, /health, /livez and /readyz",
          SetUrls<&O::listen_metrics_urls>),
    Works("metrics", kLogs, "basic", "basic, or extensive to add gRPC latency histograms",
          SetMetrics),
    Works("log-level", kLogs, "info", "log level: debug, info, warn, error, panic or fatal",
          SetLogLevel),
    Works("log-format", kLogs, "json", "log format: json or console", SetLogFormat),
    Works("log-outputs", kLogs, "default",
          "log destinations: stderr, stdout or file paths, comma separated", SetLogOutputs),
    Works("logger", kLogs, "zap", "logger; only zap is supported", SetLogger),
    Works("enable-log-rotation", kLogs, "false", "rotate the one file in --log-outputs",
          SetBool<&O::rotate_log>, kBool),
    Works("log-rotation-config-json", kLogs, R"({"maxsize":100})",
          "JSON with maxsize (MiB), maxage (days), maxbackups, localtime and compress; a maxage or "
          "maxbackups of 0 means no limit",
          SetText<&O::log_rotation_json>),
    Works("warning-apply-duration", kLogs, "100ms",
          "log \"apply request took too long\" for a read or an applied entry that takes longer",
          SetDuration<&O::warning_apply_duration>),
    Works("warning-unary-request-duration", kLogs, "300ms",
          "log \"request stats\" for a unary request that takes longer",
          SetDuration<&O::warning_unary_request_duration>),
    Works("quorate-prefix-metrics", kLogs, "auto",
          "name keys in metrics and audit lines: on, off, or auto, which is off with "
          "authentication or --client-cert-auth",
          SetPrefixMetrics)
        .Since("0.3.0"),

    Works("compaction-batch-limit", kTuning, "1000",
          "maximum number of revisions in a compaction batch",
          SetUnsigned<&O::compaction_batch_limit>),
    Works("compaction-sleep-interval", kTuning, "10ms",
          "pause between compaction batches; 0 means the default",
          SetDuration<&O::compaction_sleep_interval>),
    Works("auto-compaction-mode", kTuning, "periodic",
          "periodic: retain history by time; revision: retain a number of revisions",
          SetText<&O::auto_compaction_mode>),
    Works("auto-compaction-retention", kTuning, "0",
          "history to retain: a duration, a number of hours, or of revisions; 0 disables auto "
          "compaction",
          SetText<&O::auto_compaction_retention>),
    Works("watch-progress-notify-interval", kTuning, "10m",
          "interval between progress notifications on idle watches",
          SetDuration<&O::watch_progress_notify_interval>),

    Works("enable-lease-checkpoint", kTuning, "false",
          "replicate the remaining TTL of long leases, so that a new leader does not reset it",
          SetBool<&O::lease_checkpoints>, kBool),
    Works("quorate-lease-checkpoint-interval", kTuning, "5m",
          "interval between lease checkpoints; leases with a shorter TTL get none",
          SetPositiveDuration<&O::lease_checkpoint_interval>)
        .Since("0.3.0"),

    Works("feature-gates", kTuning, "CompactHashCheck=true,InitialCorruptCheck=true",
          "etcd feature gates: Gate=true|false,...", SetFeatureGates),
    Works("initial-corrupt-check", kTuning, "true",
          "compare HashKV with the other members once after startup",
          SetBool<&O::initial_corrupt_check>, kBool),
    Works("corrupt-check-time", kTuning, "1h0m0s",
          "interval at which the leader compares HashKV of all members; 0s disables it",
          SetDuration<&O::corrupt_check_time>),
    Works("compact-hash-check-enabled", kTuning, "true",
          "let the leader compare the compaction hashes of all members",
          SetBool<&O::compact_hash_check>, kBool),
    Works("compact-hash-check-time", kTuning, "1m0s",
          "interval at which the leader compares compaction hashes",
          SetPositiveDuration<&O::compact_hash_check_time>),
    Works("downgrade-check-time", kTuning, "5s",
          "interval at which the leader checks whether a downgrade is complete; 0s disables it",
          SetDuration<&O::downgrade_check_time>),

    Works("quorate-expected-cluster-id", kGuards, "",
          "cluster ID in hex; refuse to start with the data or peers of another cluster",
          SetClusterId),
    Works("quorate-forbid-bootstrap", kGuards, "false",
          "never bootstrap a new cluster, regardless of --initial-cluster-state",
          SetBool<&O::forbid_bootstrap>, kBool),
    Works("quorate-accept-rollback", kGuards, "",
          "a new label, the same on all members: accept once that all data directories are old "
          "copies",
          SetText<&O::accept_rollback>)
        .Since("0.4.0"),
    Works("quorate-pod", kGuards, "",
          "OWNER/SERIAL/UID/VOLUMES, set by the operator: lets restored members find their newest "
          "copy",
          SetPod)
        .Since("0.6.0"),
    Works("quorate-guard-etcd", kGuards, "false",
          "check whether upstream etcd can safely start with these flags, then exit",
          SetBool<&O::guard_etcd>, kBool)
        .Since("0.2.0"),
    Works("quorate-plaintext-peers", kGuards, "false",
          "accept plaintext on https:// peer URLs while any member has an http:// peer URL",
          SetBool<&O::plaintext_peers>, kBool)
        .Since("0.2.0"),
    Works("quorate-read-only", kGuards, "false", "reject all client writes; leases do not expire",
          SetBool<&O::read_only>, kBool)
        .Since("0.2.0"),
    Works("quorate-drain-clients", kGuards, "true",
          "ask clients to use other members while this one is unfit", SetBool<&O::drain_clients>,
          kBool)
        .Since("0.5.0"),
    Works("quorate-disk-reserve-bytes", kGuards, "67108864",
          "size of the reserve file; writes are rejected when less space is free; 0 disables both",
          SetUnsigned<&O::disk_reserve_bytes>),
    Works("quorate-cache-bytes", kGuards, "0",
          "maximum size of the database caches; 0 means 1/8 of the container's memory limit, or "
          "128 MiB without a limit",
          SetUnsigned<&O::cache_bytes>)
        .Since("0.3.0"),
    Works("quorate-max-write-response-bytes", kGuards, "67108864",
          "maximum size of the ranges and previous values in the response to a write",
          SetWriteResponseBytes)
        .Since("0.3.0"),
    Works("quorate-shutdown-delay", kGuards, "0s",
          "keep serving this long after SIGTERM; at startup, wait for a process that is doing so",
          SetDuration<&O::shutdown_delay>)
        .Since("0.2.0"),

    Works("version", "Other", "false", "print the version and exit", SetBool<&O::print_version>,
          kBool),
    Works("help", "Other", "false", "print this help and exit", SetBool<&O::print_help>, kBool),

    NoEffect("max-snapshots", "5", "Quorate keeps no snapshot files"),
    NoEffect("backend-bbolt-freelist-type", "map", "the database is RocksDB, not bbolt"),
    NoEffect("backend-batch-interval", "0s",
             "the database commits after each batch of applied entries"),
    NoEffect("backend-batch-limit", "0",
             "the database commits after each batch of applied entries"),
    NoEffect("bootstrap-defrag-threshold-megabytes", "0", "the database needs no defragmentation"),
    NoEffect("raft-read-timeout", "5s", "the timeout of peer streams is always 5 s"),
    NoEffect("raft-write-timeout", "5s", "the timeout of peer streams is always 5 s"),
    NoEffect("unsafe-no-fsync", "false", "the WAL is always synced", kBool),
    NoEffect("enable-pprof", "false", "there is no Go profile to serve", kBool),
    NoEffect("stop-grpc-service-on-defrag", "false", "defragmentation does not block requests",
             kBool)
        .Since("0.2.0"),
    NoEffect("txn-mode-write-with-shared-buffer", "true", "the database is RocksDB, not bbolt",
             kBool)
        .Since("0.2.0"),
    NoEffect("socket-reuse-address", "false", "every listener already sets SO_REUSEADDR", kBool),
    NoEffect("memory-mlock", "false", "memory is not locked; turn swap off instead", kBool),
    NoEffect("enable-lease-checkpoint-persist", "false", "lease checkpoints are always persisted",
             kBool),
    NoEffect("enable-distributed-tracing", "false", "tracing is not supported", kBool),
    NoEffect("distributed-tracing-address", "localhost:4317", "tracing is not supported"),
    NoEffect("distributed-tracing-service-name", "etcd", "tracing is not supported"),
    NoEffect("distributed-tracing-instance-id", "", "tracing is not supported"),
    NoEffect("distributed-tracing-sampling-rate", "0", "tracing is not supported"),
    NoEffect("client-cert-file", "", kNoOwnClient),
    NoEffect("client-key-file", "", kNoOwnClient),
    NoEffect("discovery-keepalive-time", "2s", kNoKeepalive),
    NoEffect("discovery-keepalive-timeout", "6s", kNoKeepalive),
});

}  // namespace

std::span<const Flag> Flags() {
  return kFlags;
}

const Flag* FindFlag(std::string_view name) {
  constexpr std::string_view kExperimental = "experimental-";
  for (const Flag& flag : kFlags) {
    if (flag.name == name) return &flag;
  }
  if (name.starts_with(kExperimental)) return FindFlag(name.substr(kExperimental.size()));
  return nullptr;
}

Spelling EtcdSpellingOf(const Flag& flag) {
  if (std::ranges::count(kReplacedByGates, flag.name) > 0) return Spelling::kExperimental;
  return std::ranges::count(kRenamedInEtcd36, flag.name) > 0 ? Spelling::kBoth : Spelling::kPlain;
}

std::string BothSpellings(std::string_view name) {
  const std::string flag = "--" + std::string(name);
  return "cannot set --experimental-" + std::string(name) + " and " + flag +
         " at the same time, please use " + flag + " only";
}

Status SetFlag(Options& options, const Flag& flag, std::string_view value) {
  const std::string name(flag.name);
  const Status status =
      flag.kind == FlagKind::kWorks ? flag.set(options, value) : CheckType(flag, value);
  if (!status.ok()) {
    return Error{Code::kInvalidArgument, "invalid value \"" + std::string(value) + "\" for flag -" +
                                             name + ": " + status.error().message};
  }
  if (flag.kind != FlagKind::kWorks && AsksForNothing(flag, value)) return {};
  options.set_flags.push_back(name);
  if (flag.kind == FlagKind::kNoEffect) {
    options.warnings.push_back("--" + name + " has no effect: " + std::string(flag.help));
    if (!DeprecationOf(name).empty()) options.warnings.emplace_back(DeprecationOf(name));
  }
  return {};
}

bool Options::IsSet(std::string_view flag) const {
  for (const std::string& set : set_flags) {
    if (set == flag) return true;
  }
  return false;
}

}  // namespace quorate::server::config
