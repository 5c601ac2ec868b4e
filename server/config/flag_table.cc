#include "server/config/flag_table.h"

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
constexpr std::string_view kGuards = "Quorate's guards";
constexpr std::string_view kClientTls = "TLS for clients";
constexpr std::string_view kPeerTls = "TLS for peers";
constexpr std::string_view kBothTls = "TLS for both";
constexpr std::string_view kAuth = "Authentication";
constexpr std::string_view kDiscovery = "Discovery, instead of --initial-cluster";
constexpr std::string_view kNoKeepalive =
    "each request to the discovery endpoints has a connection of its own";
constexpr std::string_view kNoOwnClient = "this server is never a client of its own client port";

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
    Works("data-dir", kMember, "<name>.etcd", "folder for everything this member stores",
          SetText<&O::data_dir>),
    Works("wal-dir", kMember, "<data-dir>/member/wal", "folder for the write-ahead log alone",
          SetText<&O::wal_dir>),
    Works("snapshot-count", kMember, "10000", "applied entries between two log snapshots",
          SetUnsigned<&O::snapshot_count>),
    Works("snapshot-catchup-entries", kMember, "5000",
          "log entries kept behind a snapshot for slow followers",
          SetUnsigned<&O::snapshot_catchup_entries>),
    Works("heartbeat-interval", kMember, "100", "milliseconds between heartbeats",
          SetMilliseconds<&O::heartbeat_interval>),
    Works("election-timeout", kMember, "1000",
          "milliseconds without a leader before an election; at least 5 heartbeats",
          SetMilliseconds<&O::election_timeout>),
    Works("listen-peer-urls", kMember, "http://localhost:2380", "where to listen for peers",
          SetUrls<&O::listen_peer_urls>),
    Works("listen-client-urls", kMember, "http://localhost:2379", "where to listen for clients",
          SetUrls<&O::listen_client_urls>),
    Works("listen-client-http-urls", kMember, "",
          "where to serve HTTP to clients; --listen-client-urls then serve gRPC alone",
          SetUrls<&O::listen_client_http_urls>),
    Works("cors", kMember, "*", "origins whose pages may read HTTP answers; * allows all", SetCors),
    Works("host-whitelist", kMember, "*",
          "hosts that HTTP requests without TLS may name; * allows all", SetHostWhitelist),
    Works("enable-grpc-gateway", kMember, "true", "serve the API as JSON at /v3/ too",
          SetBool<&O::enable_grpc_gateway>, kBool),
    Works("quorate-discovery-service", kMember, "false",
          "let members of new clusters find each other here, by their flag --discovery",
          SetBool<&O::discovery_service>, kBool),
    Works("socket-reuse-port", kMember, "false", "share the ports with other processes",
          SetBool<&O::reuse_port>, kBool),
    Works("max-wals", kMember, "5", "log segments kept behind the last snapshot; 0 keeps all",
          SetUnsigned<&O::max_wals>),
    Works("quota-backend-bytes", kMember, "0",
          "size at which writes stop with an alarm; 0 is 2 GiB, negative is no limit", SetQuota),
    Works("max-txn-ops", kMember, "128", "operations in one transaction",
          SetUnsigned<&O::max_txn_ops>),
    Works("max-request-bytes", kMember, "1572864", "size of one request",
          SetUnsigned<&O::max_request_bytes>),
    Works("max-concurrent-streams", kMember, "4294967295", "streams open on one connection",
          SetStreams),
    Works("grpc-keepalive-min-time", kMember, "5s", "clients that ping more often are sent away",
          SetDuration<&O::grpc_keepalive_min_time>),
    Works("grpc-keepalive-interval", kMember, "2h", "how often to ping an idle client",
          SetDuration<&O::grpc_keepalive_interval>),
    Works("grpc-keepalive-timeout", kMember, "20s", "how long to wait for its answer",
          SetDuration<&O::grpc_keepalive_timeout>),

    Works("initial-advertise-peer-urls", kCluster, "http://localhost:2380",
          "this member's peer URLs as others reach them", SetUrls<&O::initial_advertise_peer_urls>),
    Works("initial-cluster", kCluster, "<name>=<initial-advertise-peer-urls>",
          "the first members: name=peer-url,...", SetText<&O::initial_cluster>),
    Works("initial-cluster-state", kCluster, "new",
          "new: form a cluster; existing: join one that runs", SetClusterState),
    Works("initial-cluster-token", kCluster, "etcd-cluster",
          "makes the ids of two clusters with the same URLs differ",
          SetText<&O::initial_cluster_token>),
    Works("advertise-client-urls", kCluster, "http://localhost:2379",
          "this member's client URLs as clients reach them", SetUrls<&O::advertise_client_urls>),
    Works("strict-reconfig-check", kCluster, "true",
          "refuse membership changes that would lose the quorum",
          SetBool<&O::strict_reconfig_check>, kBool),
    Works("pre-vote", kCluster, "true", "check that an election can be won before starting one",
          SetBool<&O::pre_vote>, kBool),
    Works("initial-election-tick-advance", kCluster, "true",
          "hold the first election of a started member as soon as a majority is connected",
          SetBool<&O::initial_election_tick_advance>, kBool),
    Works("max-learners", kCluster, "1", "learners a cluster may have",
          SetUnsigned<&O::max_learners>),
    Works("force-new-cluster", kCluster, "false",
          "make a one-member cluster of this data; for disasters, drop the flag afterwards",
          SetBool<&O::force_new_cluster>, kBool),

    Works("discovery-srv", kDiscovery, "", "domain whose SRV records name the members",
          SetTextOf<&O::discovery, &D::domain>),
    Works("discovery-srv-name", kDiscovery, "",
          "suffix of the service: _etcd-server-NAME instead of _etcd-server",
          SetTextOf<&O::discovery, &D::service_name>),
    Works("discovery-token", kDiscovery, "", "name of the new cluster in the discovery service",
          SetTextOf<&O::discovery, &D::token>),
    Works("discovery-endpoints", kDiscovery, "",
          "members of the cluster that is the discovery service, comma separated", SetEndpoints),
    Works("discovery-dial-timeout", kDiscovery, "2s", "time to connect to one of them",
          SetDurationOf<&O::discovery, &D::dial_timeout>),
    Works("discovery-request-timeout", kDiscovery, "5s", "time for one request",
          SetDurationOf<&O::discovery, &D::request_timeout>),
    Works("discovery-insecure-transport", kDiscovery, "true",
          "endpoints without https:// are plain text",
          SetBoolOf<&O::discovery, &D::insecure_transport>, kBool),
    Works("discovery-insecure-skip-tls-verify", kDiscovery, "false",
          "do not verify their certificates; for tests",
          SetBoolOf<&O::discovery, &D::insecure_skip_verify>, kBool),
    Works("discovery-cert", kDiscovery, "", "client certificate for them (PEM)",
          SetTextOf<&O::discovery, &D::cert_file>),
    Works("discovery-key", kDiscovery, "", "its private key (PEM)",
          SetTextOf<&O::discovery, &D::key_file>),
    Works("discovery-cacert", kDiscovery, "", "CAs of their certificates (PEM)",
          SetTextOf<&O::discovery, &D::trusted_ca_file>),
    Works("discovery-user", kDiscovery, "", "user to log in as: name[:password]",
          SetTextOf<&O::discovery, &D::user>),
    Works("discovery-password", kDiscovery, "", "password of this user",
          SetTextOf<&O::discovery, &D::password>),
    Works("discovery", kDiscovery, "", "discovery URL as in etcd 2; deprecated",
          SetTextOf<&O::discovery, &D::url>),
    Works("discovery-proxy", kDiscovery, "", "HTTP proxy for the discovery URL; deprecated",
          SetTextOf<&O::discovery, &D::proxy>),
    Works("discovery-fallback", kDiscovery, "exit", "exit is the only value", SetFallback),

    Works("cert-file", kClientTls, "", "certificate for https:// URLs, with its chain (PEM)",
          SetTextOf<&O::client_tls, &T::cert_file>),
    Works("key-file", kClientTls, "", "its private key (PEM)",
          SetTextOf<&O::client_tls, &T::key_file>),
    Works("client-cert-auth", kClientTls, "false", "clients must have a certificate",
          SetBoolOf<&O::client_tls, &T::client_cert_auth>, kBool),
    Works("trusted-ca-file", kClientTls, "",
          "CAs of the clients' certificates (PEM); given, clients must have one",
          SetTextOf<&O::client_tls, &T::trusted_ca_file>),
    Works("client-crl-file", kClientTls, "", "list of revoked certificates (PEM or DER)",
          SetTextOf<&O::client_tls, &T::crl_file>),
    Works("client-cert-allowed-hostname", kClientTls, "",
          "hosts of which the client's certificate must name one, comma separated",
          SetTlsList<&O::client_tls, &T::allowed_hostnames>),
    Works("auto-tls", kClientTls, "false", "make a self-signed certificate; for tests",
          SetBoolOf<&O::client_tls, &T::auto_tls>, kBool),

    Works("peer-cert-file", kPeerTls, "", "certificate for peers, with its chain (PEM)",
          SetTextOf<&O::peer_tls, &T::cert_file>),
    Works("peer-key-file", kPeerTls, "", "its private key (PEM)",
          SetTextOf<&O::peer_tls, &T::key_file>),
    Works("peer-client-cert-auth", kPeerTls, "false", "peers must have a certificate",
          SetBoolOf<&O::peer_tls, &T::client_cert_auth>, kBool),
    Works("peer-trusted-ca-file", kPeerTls, "",
          "CAs of the peers' certificates (PEM); given, peers must have one",
          SetTextOf<&O::peer_tls, &T::trusted_ca_file>),
    Works("peer-crl-file", kPeerTls, "", "list of revoked certificates (PEM or DER)",
          SetTextOf<&O::peer_tls, &T::crl_file>),
    Works("peer-cert-allowed-cn", kPeerTls, "",
          "common names of which the peer's certificate must have one, comma separated",
          SetTlsList<&O::peer_tls, &T::allowed_cns>),
    Works("peer-cert-allowed-hostname", kPeerTls, "",
          "hosts of which the peer's certificate must name one, comma separated",
          SetTlsList<&O::peer_tls, &T::allowed_hostnames>),
    Works("peer-skip-client-san-verification", kPeerTls, "false",
          "do not compare the address of a peer with its certificate",
          SetBoolOf<&O::peer_tls, &T::skip_client_san_verification>, kBool),
    Works("peer-auto-tls", kPeerTls, "false",
          "make a self-signed certificate, and trust any of the other members; for tests",
          SetBoolOf<&O::peer_tls, &T::auto_tls>, kBool),
    Works("peer-client-cert-file", kPeerTls, "",
          "certificate for connections to other members, if not --peer-cert-file",
          SetTextOf<&O::peer_tls, &T::client_cert_file>),
    Works("peer-client-key-file", kPeerTls, "", "its private key",
          SetTextOf<&O::peer_tls, &T::client_key_file>),

    Works("cipher-suites", kBothTls, "",
          "cipher suites for TLS 1.2 by Go's names, comma separated; default: Go's",
          SetCipherSuites),
    Works("tls-min-version", kBothTls, "TLS1.2", "TLS1.2 or TLS1.3", SetText<&O::tls_min_version>),
    Works("tls-max-version", kBothTls, "", "TLS1.2 or TLS1.3; default: the newest",
          SetText<&O::tls_max_version>),
    Works("self-signed-cert-validity", kBothTls, "1", "years that a self-signed certificate lasts",
          SetUnsigned<&O::self_signed_cert_validity>),

    Works("auth-token", kAuth, "simple",
          "simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=10m",
          SetText<&O::auth_token>),
    Works("auth-token-ttl", kAuth, "300", "seconds that a simple token lives without being used",
          SetUnsigned<&O::auth_token_ttl>),
    Works("bcrypt-cost", kAuth, "10", "how slow it is to check a password: 4 to 31",
          SetUnsigned<&O::bcrypt_cost>),

    Works("listen-metrics-urls", kLogs, "", "where /metrics, /health, /livez and /readyz stand too",
          SetUrls<&O::listen_metrics_urls>),
    Works("metrics", kLogs, "basic", "extensive: histograms of gRPC calls too", SetMetrics),
    Works("log-level", kLogs, "info", "debug, info, warn, error, panic or fatal", SetLogLevel),
    Works("log-format", kLogs, "json", "json or console", SetLogFormat),
    Works("log-outputs", kLogs, "default", "stderr, stdout or files, comma separated",
          SetLogOutputs),
    Works("logger", kLogs, "zap", "zap is the only value", SetLogger),

    Works("compaction-batch-limit", kTuning, "1000", "revisions looked at in one compaction slice",
          SetUnsigned<&O::compaction_batch_limit>),
    Works("compaction-sleep-interval", kTuning, "10ms", "pause between two slices",
          SetDuration<&O::compaction_sleep_interval>),
    Works("auto-compaction-mode", kTuning, "periodic",
          "periodic: by time; revision: by the number of revisions",
          SetText<&O::auto_compaction_mode>),
    Works("auto-compaction-retention", kTuning, "0",
          "what compaction leaves: 5m, hours without a unit, or revisions; 0: no compaction",
          SetText<&O::auto_compaction_retention>),
    Works("watch-progress-notify-interval", kTuning, "10m",
          "how often an idle watch hears the revision",
          SetDuration<&O::watch_progress_notify_interval>),

    Works("feature-gates", kTuning, "CompactHashCheck=true,InitialCorruptCheck=true",
          "switches of etcd: Gate=true|false,...", SetFeatureGates),
    Works("initial-corrupt-check", kTuning, "true",
          "compare HashKV with the other members once after the start",
          SetBool<&O::initial_corrupt_check>, kBool),
    Works("corrupt-check-time", kTuning, "1h0m0s",
          "how often the leader compares HashKV of all members; 0s never",
          SetDuration<&O::corrupt_check_time>),
    Works("compact-hash-check-enabled", kTuning, "true",
          "the leader compares the hashes that members keep from their compactions",
          SetBool<&O::compact_hash_check>, kBool),
    Works("compact-hash-check-time", kTuning, "1m0s", "how often it does so",
          SetPositiveDuration<&O::compact_hash_check_time>),
    Works("downgrade-check-time", kTuning, "5s",
          "how often the leader checks whether a downgrade is complete; 0s never",
          SetDuration<&O::downgrade_check_time>),

    Works("quorate-expected-cluster-id", kGuards, "",
          "refuse to start with another cluster's data or peers (hex)", SetClusterId),
    Works("quorate-forbid-bootstrap", kGuards, "false",
          "never form a new cluster, whatever initial-cluster-state says",
          SetBool<&O::forbid_bootstrap>, kBool),
    Works("quorate-guard-etcd", kGuards, "false",
          "check whether etcd itself may start with these flags, and end", SetBool<&O::guard_etcd>,
          kBool),
    Works("quorate-plaintext-peers", kGuards, "false",
          "take members without TLS on https:// URLs too, while any member has an http:// URL",
          SetBool<&O::plaintext_peers>, kBool),
    Works("quorate-read-only", kGuards, "false",
          "refuse every change that a client asks for; no lease runs out", SetBool<&O::read_only>,
          kBool),
    Works("quorate-disk-reserve-bytes", kGuards, "67108864",
          "refuse writes when less than this is free, and keep as much in a file; 0: no",
          SetUnsigned<&O::disk_reserve_bytes>),
    Works("quorate-max-write-response-bytes", kGuards, "67108864",
          "size of the ranges and previous values that one write may return",
          SetWriteResponseBytes),
    Works("quorate-shutdown-delay", kGuards, "0s",
          "serve on for this long after SIGTERM, and at a start wait for a process that does so",
          SetDuration<&O::shutdown_delay>),

    Works("version", "Other", "false", "print the version and exit", SetBool<&O::print_version>,
          kBool),
    Works("help", "Other", "false", "print this text and exit", SetBool<&O::print_help>, kBool),

    NoEffect("max-snapshots", "5", "no snapshot files are kept here"),
    NoEffect("backend-bbolt-freelist-type", "map", "the store is not bbolt"),
    NoEffect("backend-batch-interval", "0s", "the store commits with each applied batch"),
    NoEffect("backend-batch-limit", "0", "the store commits with each applied batch"),
    NoEffect("bootstrap-defrag-threshold-megabytes", "0", "the store needs no defragmentation"),
    NoEffect("raft-read-timeout", "5s", "peer streams use 5 s"),
    NoEffect("raft-write-timeout", "5s", "peer streams use 5 s"),
    NoEffect("warning-unary-request-duration", "300ms", "slow requests are not logged yet"),
    NoEffect("warning-apply-duration", "100ms", "slow entries are not logged yet"),
    NoEffect("unsafe-no-fsync", "false", "the log is always synced", kBool),
    NoEffect("v2-deprecation", "write-only", "there is no v2 store"),
    NoEffect("enable-pprof", "false", "there is no Go profile to serve", kBool),
    NoEffect("stop-grpc-service-on-defrag", "false", "defragmenting stops nothing", kBool),
    NoEffect("txn-mode-write-with-shared-buffer", "true", "the store is not bbolt", kBool),
    NoEffect("socket-reuse-address", "false", "every listener does so anyway", kBool),
    NoEffect("memory-mlock", "false", "memory is not locked; turn swap off instead", kBool),
    NoEffect("enable-lease-checkpoint", "false", kNoCheckpoints, kBool),
    NoEffect("enable-lease-checkpoint-persist", "false", kNoCheckpoints, kBool),
    NoEffect("enable-log-rotation", "false",
             "log files are not rotated here; let logrotate do it, with copytruncate", kBool),
    NoEffect("log-rotation-config-json", "", "log files are not rotated here"),
    NoEffect("enable-distributed-tracing", "false", "no traces are sent yet", kBool),
    NoEffect("distributed-tracing-address", "localhost:4317", "no traces are sent yet"),
    NoEffect("distributed-tracing-service-name", "etcd", "no traces are sent yet"),
    NoEffect("distributed-tracing-instance-id", "", "no traces are sent yet"),
    NoEffect("distributed-tracing-sampling-rate", "0", "no traces are sent yet"),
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
