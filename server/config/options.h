// Options: everything that a user can set for one member, with etcd's names, defaults and units.
//
// config/parse.h fills these options once at the start, from flags, ETCD_* variables or a file.
// config/validate.h checks them. Then app reads them and gives each room its own part. Nothing
// changes afterwards.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/log.h"
#include "server/discovery/options.h"

namespace quorate::server::config {

// TlsFlags: the TLS flags of one kind of listeners, for clients or for peers. config/tls.h makes
// net's options of them.
struct TlsFlags {
  std::string cert_file;
  std::string key_file;
  // Peers only: for connections to other members; empty: cert_file and key_file.
  std::string client_cert_file;
  std::string client_key_file;
  std::string trusted_ca_file;
  std::string crl_file;
  bool client_cert_auth = false;
  bool client_cert_optional = false;  // clients only: a password can replace the certificate
  // Not empty: the client's certificate must match one. For clients, only the configuration file
  // sets common names.
  std::vector<std::string> allowed_cns;
  std::vector<std::string> allowed_hostnames;
  bool auto_tls = false;  // without a certificate, make a self-signed one
  bool skip_client_san_verification = false;

  bool HasCertificate() const { return !cert_file.empty() || !key_file.empty(); }
};

// What the operator tells a member about its pod; see server/guard/pod_identity.h.
struct PodOptions {
  std::string owner;  // empty: nothing is known
  std::string serial;
  std::string uid;
  std::uint64_t volumes = 0;  // of the cluster, when the pod was created
};

struct Options {
  // Member
  std::string name = "default";
  std::string data_dir;                  // empty: <name>.etcd
  std::string wal_dir;                   // empty: <data_dir>/member/wal
  std::uint64_t snapshot_count = 10000;  // applied entries between log snapshots; > 0
  // Log entries kept behind a snapshot for slow followers.
  std::uint64_t snapshot_catchup_entries = 5000;
  std::chrono::milliseconds heartbeat_interval{100};  // > 0
  std::chrono::milliseconds election_timeout{1000};   // >= 5 heartbeats, < 50 s
  std::vector<std::string> listen_peer_urls = {"http://localhost:2380"};
  std::vector<std::string> listen_client_urls = {"http://localhost:2379"};
  std::vector<std::string> listen_client_http_urls;  // if given, listen_client_urls serve gRPC only
  std::vector<std::string> listen_metrics_urls;
  bool reuse_port = false;               // sets SO_REUSEPORT on every listener
  std::uint64_t max_wals = 5;            // WAL segments kept behind the last snapshot; 0: all
  std::int64_t quota_backend_bytes = 0;  // 0: 2 GiB; negative: no limit
  std::uint64_t max_txn_ops = 128;
  std::uint64_t max_request_bytes = 1572864;
  std::uint32_t max_concurrent_streams = 4294967295U;
  std::chrono::nanoseconds grpc_keepalive_min_time = std::chrono::seconds(5);
  std::chrono::nanoseconds grpc_keepalive_interval = std::chrono::hours(2);
  std::chrono::nanoseconds grpc_keepalive_timeout = std::chrono::seconds(20);

  // Clustering
  std::vector<std::string> initial_advertise_peer_urls = {"http://localhost:2380"};
  // Empty: <name>=<initial_advertise_peer_urls>, unless a discovery finds the members.
  std::string initial_cluster;
  bool initial_cluster_existing = false;
  std::string initial_cluster_token = "etcd-cluster";
  std::vector<std::string> advertise_client_urls = {"http://localhost:2379"};
  bool strict_reconfig_check = true;
  bool pre_vote = true;
  bool initial_election_tick_advance = true;
  std::uint64_t max_learners = 1;
  bool force_new_cluster = false;
  discovery::Options discovery;

  // TLS
  TlsFlags client_tls;
  TlsFlags peer_tls;
  std::uint64_t self_signed_cert_validity = 1;  // years; 1 to 100
  std::vector<std::string> cipher_suites;       // Go's names; empty: Go's defaults
  std::string tls_min_version = "TLS1.2";       // TLS1.2 or TLS1.3
  std::string tls_max_version;                  // empty: the newest

  // Authentication
  std::string auth_token = "simple";   // or "jwt,..." (auth/tokens.h); empty: nobody can log in
  std::uint64_t auth_token_ttl = 300;  // seconds that a simple token lives unused; 0: the default
  std::uint64_t bcrypt_cost = 10;      // 4 to 31; others count as 10

  // Web pages of these origins may read HTTP answers.
  std::set<std::string, std::less<>> cors = {"*"};
  // The hosts that plaintext HTTP requests may name, as in http://HOST:2379/; "*": any.
  std::set<std::string, std::less<>> host_whitelist = {"*"};
  bool enable_grpc_gateway = true;  // the JSON API at /v3/
  bool discovery_service = false;   // serves --discovery of the members of other clusters

  // Logging and monitoring
  std::string log_level = "info";
  std::string log_format = "json";
  std::vector<std::string> log_outputs = {"default"};
  bool rotate_log = false;
  std::string log_rotation_json = "{}";
  log::Rotation log_rotation;  // Complete() parses it from the JSON
  std::chrono::nanoseconds warning_apply_duration = std::chrono::milliseconds(100);
  std::chrono::nanoseconds warning_unary_request_duration = std::chrono::milliseconds(300);
  std::optional<bool> prefix_metrics;  // nullopt: while authentication is disabled
  bool extensive_metrics = false;      // histograms of gRPC calls too

  // Tuning
  std::uint64_t compaction_batch_limit = 1000;
  std::chrono::nanoseconds compaction_sleep_interval = std::chrono::milliseconds(10);
  std::chrono::nanoseconds watch_progress_notify_interval = std::chrono::minutes(10);
  std::chrono::nanoseconds downgrade_check_time = std::chrono::seconds(5);  // 0: never
  bool lease_checkpoints = false;                                           // gate LeaseCheckpoint
  std::chrono::nanoseconds lease_checkpoint_interval = std::chrono::minutes(5);  // > 0

  // Automatic compaction. Complete() computes period and revisions from -mode and -retention; if
  // both are 0, there is none.
  std::string auto_compaction_mode = "periodic";  // or revision
  std::string auto_compaction_retention = "0";
  std::chrono::nanoseconds auto_compaction_period{};
  std::int64_t auto_compaction_revisions = 0;

  bool skip_v2_check = false;  // --v2-deprecation=write-only-skip-check

  // Corruption checks. Unlike in etcd, they are on by default.
  bool initial_corrupt_check = true;  // gate InitialCorruptCheck
  bool compact_hash_check = true;     // gate CompactHashCheck
  std::chrono::nanoseconds compact_hash_check_time = std::chrono::minutes(1);  // > 0
  std::chrono::nanoseconds corrupt_check_time = std::chrono::hours(1);         // 0: never

  // Quorate's own guards
  std::optional<ClusterId> expected_cluster_id;
  bool forbid_bootstrap = false;
  PodOptions pod;
  std::string accept_rollback;   // the label of a rollback of the whole cluster; empty: none
  bool guard_etcd = false;       // check whether etcd may start with these options, and end
  bool plaintext_peers = false;  // https:// URLs for members take plaintext too, while it is needed
  bool read_only = false;        // clients may change nothing, and no lease runs out
  bool drain_clients = true;     // an unfit member asks its clients to use other members
  std::uint64_t disk_reserve_bytes = 64 << 20;        // 0: none
  std::uint64_t cache_bytes = 0;                      // 0: by the memory limit
  std::uint64_t max_write_response_bytes = 64 << 20;  // 1 to 2 GiB less one
  std::chrono::nanoseconds shutdown_delay{0};

  // Requests to print something instead of starting.
  bool print_version = false;
  bool print_help = false;

  bool from_file = false;  // read from --config-file, for which etcd makes fewer checks

  // Flags that the user has set (names without dashes), for the checks that depend on it.
  std::vector<std::string> set_flags;
  // Why etcd would refuse these options, although older versions of this server accepted them: a
  // text is not UTF-8. A new member is not started with them; an existing one is. Empty: no such
  // problem.
  std::string refused_when_new;
  // To be logged as soon as the log is open: accepted flags without effect, unknown ETCD_*
  // variables.
  std::vector<std::string> warnings;

  bool IsSet(std::string_view flag) const;
};

}  // namespace quorate::server::config
