#include "operator/api/extra_args.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <utility>

namespace quorate::op::api {
namespace {

constexpr std::string_view kOperator = "the operator";
constexpr std::string_view kTls = "spec.tls";

constexpr auto kServerFlags = std::to_array<ServerFlag>({
    {"advertise-client-urls", FlagType::kText, kOperator},
    {"auth-token"},
    {"auth-token-ttl", FlagType::kNumber},
    {"auto-compaction-mode", FlagType::kText, "spec.config.autoCompaction"},
    {"auto-compaction-retention", FlagType::kNumber, "spec.config.autoCompaction"},
    {"auto-tls", FlagType::kBool, kTls},
    {"backend-batch-interval", FlagType::kDuration},
    {"backend-batch-limit", FlagType::kNumber},
    {"backend-bbolt-freelist-type"},
    {"bcrypt-cost", FlagType::kNumber},
    {"bootstrap-defrag-threshold-megabytes", FlagType::kNumber},
    {"cert-file", FlagType::kText, kTls},
    {"cipher-suites"},
    {"client-cert-allowed-hostname", FlagType::kText, kTls},
    {"client-cert-auth", FlagType::kBool, kTls},
    {"client-cert-file", FlagType::kText, kTls},
    {"client-crl-file"},
    {"client-key-file", FlagType::kText, kTls},
    {"compact-hash-check-enabled", FlagType::kBool},
    {"compact-hash-check-time", FlagType::kDuration},
    {"compaction-batch-limit", FlagType::kNumber},
    {"compaction-sleep-interval", FlagType::kDuration},
    {"corrupt-check-time", FlagType::kDuration},
    {"cors"},
    {"data-dir", FlagType::kText, kOperator},
    {"discovery", FlagType::kText, kOperator},
    {"discovery-cacert", FlagType::kText, kOperator},
    {"discovery-cert", FlagType::kText, kOperator},
    {"discovery-dial-timeout", FlagType::kDuration, kOperator},
    {"discovery-endpoints", FlagType::kText, kOperator},
    {"discovery-fallback", FlagType::kText, kOperator},
    {"discovery-insecure-skip-tls-verify", FlagType::kBool, kOperator},
    {"discovery-insecure-transport", FlagType::kBool, kOperator},
    {"discovery-keepalive-time", FlagType::kDuration, kOperator},
    {"discovery-keepalive-timeout", FlagType::kDuration, kOperator},
    {"discovery-key", FlagType::kText, kOperator},
    {"discovery-password", FlagType::kText, kOperator},
    {"discovery-proxy", FlagType::kText, kOperator},
    {"discovery-request-timeout", FlagType::kDuration, kOperator},
    {"discovery-srv", FlagType::kText, kOperator},
    {"discovery-srv-name", FlagType::kText, kOperator},
    {"discovery-token", FlagType::kText, kOperator},
    {"discovery-user", FlagType::kText, kOperator},
    {"distributed-tracing-address"},
    {"distributed-tracing-instance-id"},
    {"distributed-tracing-sampling-rate", FlagType::kNumber},
    {"distributed-tracing-service-name"},
    {"downgrade-check-time", FlagType::kDuration},
    {"election-timeout", FlagType::kNumber, "spec.config.electionTimeout"},
    {"enable-distributed-tracing", FlagType::kBool},
    {"enable-grpc-gateway", FlagType::kBool},
    {"enable-lease-checkpoint", FlagType::kBool},
    {"enable-lease-checkpoint-persist", FlagType::kBool},
    {"enable-log-rotation", FlagType::kBool},
    {"enable-pprof", FlagType::kBool},
    {"feature-gates"},
    {"force-new-cluster", FlagType::kBool, kOperator},
    {"grpc-keepalive-interval", FlagType::kDuration},
    {"grpc-keepalive-min-time", FlagType::kDuration},
    {"grpc-keepalive-timeout", FlagType::kDuration},
    {"heartbeat-interval", FlagType::kNumber, "spec.config.heartbeatInterval"},
    {"help", FlagType::kBool, kOperator},
    {"host-whitelist", FlagType::kText, kOperator},
    {"initial-advertise-peer-urls", FlagType::kText, kOperator},
    {"initial-cluster", FlagType::kText, kOperator},
    {"initial-cluster-state", FlagType::kText, kOperator},
    {"initial-cluster-token", FlagType::kText, kOperator},
    {"initial-corrupt-check", FlagType::kBool},
    {"initial-election-tick-advance", FlagType::kBool},
    {"key-file", FlagType::kText, kTls},
    {"listen-client-http-urls", FlagType::kText, kOperator},
    {"listen-client-urls", FlagType::kText, kOperator},
    {"listen-metrics-urls", FlagType::kText, kOperator},
    {"listen-peer-urls", FlagType::kText, kOperator},
    {"log-format"},
    {"log-level", FlagType::kText, "spec.config.logLevel"},
    {"log-outputs"},
    {"log-rotation-config-json"},
    {"logger"},
    {"max-concurrent-streams", FlagType::kNumber},
    {"max-learners", FlagType::kNumber},
    {"max-request-bytes", FlagType::kNumber, "spec.config.maxRequestBytes"},
    {"max-snapshots", FlagType::kNumber},
    {"max-txn-ops", FlagType::kNumber, "spec.config.maxTxnOps"},
    {"max-wals", FlagType::kNumber},
    {"memory-mlock", FlagType::kBool},
    {"metrics"},
    {"name", FlagType::kText, kOperator},
    {"peer-auto-tls", FlagType::kBool, kTls},
    {"peer-cert-allowed-cn", FlagType::kText, kTls},
    {"peer-cert-allowed-hostname", FlagType::kText, kTls},
    {"peer-cert-file", FlagType::kText, kTls},
    {"peer-client-cert-auth", FlagType::kBool, kTls},
    {"peer-client-cert-file", FlagType::kText, kTls},
    {"peer-client-key-file", FlagType::kText, kTls},
    {"peer-crl-file"},
    {"peer-key-file", FlagType::kText, kTls},
    {"peer-skip-client-san-verification", FlagType::kBool, kTls},
    {"peer-trusted-ca-file", FlagType::kText, kTls},
    {"pre-vote", FlagType::kBool},
    {"quorate-accept-rollback", FlagType::kText, kOperator},
    {"quorate-cache-bytes", FlagType::kNumber},
    {"quorate-client-cert-optional", FlagType::kBool, "spec.auth.clientCertificate"},
    {"quorate-discovery-service", FlagType::kBool},
    {"quorate-disk-reserve-bytes", FlagType::kNumber},
    {"quorate-drain-clients", FlagType::kBool},
    {"quorate-expected-cluster-id", FlagType::kText, kOperator},
    {"quorate-forbid-bootstrap", FlagType::kBool, kOperator},
    {"quorate-guard-etcd", FlagType::kBool, kOperator},
    {"quorate-lease-checkpoint-interval", FlagType::kDuration},
    {"quorate-max-write-response-bytes", FlagType::kNumber},
    {"quorate-plaintext-peers", FlagType::kBool, kOperator},
    {"quorate-pod", FlagType::kText, kOperator},
    {"quorate-prefix-metrics", FlagType::kText},
    {"quorate-read-only", FlagType::kBool, "spec.config.readOnly"},
    {"quorate-shutdown-delay", FlagType::kDuration},
    {"quota-backend-bytes", FlagType::kNumber, "spec.config.quotaBackend"},
    {"raft-read-timeout", FlagType::kDuration},
    {"raft-write-timeout", FlagType::kDuration},
    {"self-signed-cert-validity", FlagType::kNumber, kTls},
    {"snapshot-catchup-entries", FlagType::kNumber},
    {"snapshot-count", FlagType::kNumber, "spec.config.snapshotCount"},
    {"socket-reuse-address", FlagType::kBool},
    {"socket-reuse-port", FlagType::kBool},
    {"stop-grpc-service-on-defrag", FlagType::kBool},
    {"strict-reconfig-check", FlagType::kBool},
    {"tls-max-version"},
    {"tls-min-version"},
    {"trusted-ca-file", FlagType::kText, kTls},
    {"txn-mode-write-with-shared-buffer", FlagType::kBool},
    {"unsafe-no-fsync", FlagType::kBool},
    {"v2-deprecation"},
    {"version", FlagType::kBool, kOperator},
    {"wal-dir", FlagType::kText, kOperator},
    {"warning-apply-duration", FlagType::kDuration},
    {"warning-unary-request-duration", FlagType::kDuration},
    {"watch-progress-notify-interval", FlagType::kDuration},
});

// The Levenshtein distance.
std::size_t EditDistance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = std::exchange(row[0], i);
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, replaced});
    }
  }
  return row[b.size()];
}

// Strips leading dashes, which users often add, and etcd's prefix for experimental flags.
std::string_view PlainName(std::string_view name) {
  while (name.starts_with('-')) name.remove_prefix(1);
  constexpr std::string_view kExperimental = "experimental-";
  return name.starts_with(kExperimental) ? name.substr(kExperimental.size()) : name;
}

const ServerFlag* FindFlag(std::string_view name) {
  const auto found = std::ranges::find(kServerFlags, name, &ServerFlag::name);
  return found == kServerFlags.end() ? nullptr : &*found;
}

// A suggestion such as ", perhaps corrupt-check-time"; "" if no server flag has a similar name.
std::string SuggestFlag(std::string_view name) {
  const std::string_view plain = PlainName(name);
  const auto distance = [&](const ServerFlag& flag) { return EditDistance(plain, flag.name); };
  const auto nearest = std::ranges::min_element(kServerFlags, {}, distance);
  if (distance(*nearest) > 1 + plain.size() / 4) return "";
  return ", perhaps " + std::string(nearest->name);
}

bool IsNumber(std::string_view text) {
  std::int64_t number = 0;
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const auto read = std::from_chars(begin, end, number);
  return read.ec == std::errc() && read.ptr == end;
}

// Why the value has the wrong type for the flag; "" if it is valid.
std::string_view ValueError(const ServerFlag& flag, const std::string& value) {
  switch (flag.type) {
    case FlagType::kBool:
      return value == "true" || value == "false" ? "" : "must be true or false";
    case FlagType::kNumber:
      return IsNumber(value) ? "" : "must be an integer";
    case FlagType::kDuration:
      return ParseDuration(value) ? "" : "must be a duration such as 10m";
    case FlagType::kText:
      break;
  }
  return "";
}

constexpr const char* kFlagNotAllowed =
    "config.extraArgs accepts only server flags, without leading dashes, that neither the operator "
    "nor another field sets; correct or remove the flag";

// Returns an empty violation if the flag is accepted. Unknown flags are accepted for etcd, whose
// flags differ between versions; it reports a wrong one when it starts.
Violation CheckFlag(const ClusterSpec& spec, const std::string& name, const std::string& value) {
  const auto refusal = [&](const std::string& hint, std::string_view message) {
    return Violation{"spec.config.extraArgs[" + name + hint + "]", std::string(message), true};
  };
  const bool is_etcd = spec.server == ServerKind::kEtcd;
  const ServerFlag* flag = FindFlag(is_etcd ? PlainName(name) : name);
  if (is_etcd && name.starts_with("quorate-"))
    return refusal(", not a flag of etcd", kFlagNotAllowed);
  if (flag == nullptr) return is_etcd ? Violation{} : refusal(SuggestFlag(name), kFlagNotAllowed);
  if (!flag->set_by.empty()) {
    return refusal(", set by " + std::string(flag->set_by), kFlagNotAllowed);
  }
  const std::string_view error = ValueError(*flag, value);
  return error.empty() ? Violation{} : refusal("", error);
}

}  // namespace

std::span<const ServerFlag> ServerFlags() {
  return kServerFlags;
}

ExtraArgs ExtraArgsOf(const ClusterSpec& spec) {
  ExtraArgs args;
  for (const auto& [name, value] : spec.config.extra_args) {
    Violation refusal = CheckFlag(spec, name, value);
    if (refusal.message.empty()) {
      args.usable[name] = value;
    } else {
      args.refused.push_back(std::move(refusal));
    }
  }
  return args;
}

}  // namespace quorate::op::api
