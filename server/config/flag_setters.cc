#include "server/config/flag_setters.h"

#include <cctype>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"

namespace quorate::server::config {
namespace {

// The feature gates of etcd 3.7. A gate for an unimplemented feature is accepted with a warning,
// which is safe because none of these gates protects anything.
struct Gate {
  std::string_view name;
  bool Options::*target = nullptr;
  std::string_view missing = {};  // why it has no effect; empty: no warning needed
  bool acts_as = false;           // the value that gets no such warning
};
constexpr Gate kGates[] = {
    {"InitialCorruptCheck", &Options::initial_corrupt_check},
    {"CompactHashCheck", &Options::compact_hash_check},
    {"TxnModeWriteWithSharedBuffer"},  // concerns only bbolt's buffers
    {"StopGRPCServiceOnDefrag"},       // defragmenting never stops the service here
    {"LeaseCheckpoint", &Options::lease_checkpoints},
    {"LeaseCheckpointPersist"},  // checkpoints are always persisted, as in etcd 3.6
    {"SetMemberLocalAddr", nullptr,
     "the operating system chooses the source address of peer connections"},
    {"FastLeaseKeepAlive", nullptr, "lease renewals have only one mode", true},
    {"PriorityRequest", nullptr, "lease revocations get no priority during overload"},
    {"AllAlpha"},
    {"AllBeta"},
};

Status SetGate(Options& options, std::string_view name, bool on) {
  for (const Gate& gate : kGates) {
    if (gate.name != name) continue;
    if (gate.target != nullptr) options.*gate.target = on;
    if (on != gate.acts_as && !gate.missing.empty()) {
      options.warnings.push_back("the feature gate " + std::string(name) +
                                 " has no effect: " + std::string(gate.missing));
    }
    return {};
  }
  return Error{Code::kInvalidArgument, "unrecognized feature gate: " + std::string(name)};
}

}  // namespace

Status SetEndpoints(Options& options, std::string_view value) {
  std::vector<std::string>& endpoints = options.discovery.endpoints;
  endpoints = value.empty() ? std::vector<std::string>{} : strings::Split(value, ',');
  std::sort(endpoints.begin(), endpoints.end());
  endpoints.erase(std::unique(endpoints.begin(), endpoints.end()), endpoints.end());
  return {};
}

Status SetFallback(Options& options, std::string_view value) {
  if (value != "exit" && value != "proxy") return Error{Code::kInvalidArgument, "expected exit"};
  options.discovery.fall_back_to_proxy = value == "proxy";
  return {};
}

Status SetCipherSuites(Options& options, std::string_view value) {
  options.cipher_suites = value.empty() ? std::vector<std::string>{} : strings::Split(value, ',');
  return {};
}

Status SetQuota(Options& options, std::string_view value) {
  options.quota_backend_bytes = TRY(ParseSigned(value));
  return {};
}

Status SetWriteResponseBytes(Options& options, std::string_view value) {
  const std::uint64_t bytes = TRY(ParseUnsigned(value));
  if (bytes == 0 || bytes > INT32_MAX) {
    return Error{Code::kInvalidArgument, "expected bytes, from 1 to 2147483647"};
  }
  options.max_write_response_bytes = bytes;
  return {};
}

Status SetStreams(Options& options, std::string_view value) {
  const std::uint64_t number = TRY(ParseUnsigned(value));
  constexpr std::uint64_t kMost = 4294967295U;
  if (number > kMost) return Error{Code::kInvalidArgument, "expected 0 to 4294967295"};
  options.max_concurrent_streams = static_cast<std::uint32_t>(number == 0 ? kMost : number);
  return {};
}

Status SetClusterState(Options& options, std::string_view value) {
  if (value.empty()) return {};
  if (value != "new" && value != "existing") {
    return Error{Code::kInvalidArgument,
                 "unexpected clusterState \"" + std::string(value) + "\"; use new or existing"};
  }
  options.initial_cluster_existing = value == "existing";
  return {};
}

Status SetCors(Options& options, std::string_view value) {
  if (value.empty()) return {};
  if (value == "*") {
    options.cors = {"*"};
    return {};
  }
  const std::vector<std::string> origins = TRY(membership::ParseUrls(value));
  options.cors = {origins.begin(), origins.end()};
  return {};
}

// As in etcd, an empty value is a list with one empty name, which matches no request. Only in a
// configuration file does it keep the default.
Status SetHostWhitelist(Options& options, std::string_view value) {
  if (value.empty() && options.from_file) return {};
  const std::vector<std::string> hosts = strings::Split(value, ',');
  options.host_whitelist = {hosts.begin(), hosts.end()};
  return {};
}

Status SetMetrics(Options& options, std::string_view value) {
  options.extensive_metrics = value == "extensive";
  return {};
}

Status SetPrefixMetrics(Options& options, std::string_view value) {
  const std::string mode = strings::ToLower(value);
  if (mode != "auto" && mode != "on" && mode != "off") {
    return Error{Code::kInvalidArgument, "expected auto, on or off"};
  }
  options.prefix_metrics = mode == "auto" ? std::nullopt : std::optional(mode == "on");
  return {};
}

Status SetLogLevel(Options& options, std::string_view value) {
  std::string level(value.empty() ? "info" : value);
  level = strings::ToLower(level);
  log::Level parsed{};
  if (!log::ParseLevel(level, &parsed)) {
    return Error{Code::kInvalidArgument, "expected debug, info, warn, error, panic or fatal"};
  }
  options.log_level = std::move(level);
  return {};
}

Status SetLogFormat(Options& options, std::string_view value) {
  if (!value.empty() && value != "json" && value != "console") {
    return Error{Code::kInvalidArgument, "expected json or console"};
  }
  options.log_format = value.empty() ? "json" : std::string(value);
  return {};
}

// systemd writes a unit's stderr to the journal, so for the journal it is enough to log to stderr.
Status SetLogOutputs(Options& options, std::string_view value) {
  options.log_outputs.clear();
  for (std::string& output : strings::Split(value, ',')) {
    if (output.empty() || output == "systemd/journal") output = "stderr";
    const auto& known = options.log_outputs;
    if (std::find(known.begin(), known.end(), output) == known.end()) {
      options.log_outputs.push_back(std::move(output));
    }
  }
  return {};
}

Status SetLogger(Options& /*options*/, std::string_view value) {
  if (value != "zap") return Error{Code::kInvalidArgument, "expected zap"};
  return {};
}

Status SetPod(Options& options, std::string_view value) {
  if (value.empty()) return {};
  const auto parts = strings::Split(value, '/');
  if (parts.size() < 4) return Error{Code::kInvalidArgument, "expected OWNER/SERIAL/UID/VOLUMES"};
  const std::uint64_t volumes = TRY(ParseUnsigned(parts[3]));
  options.pod = {std::string(parts[0]), std::string(parts[1]), std::string(parts[2]), volumes};
  return {};
}

Status SetClusterId(Options& options, std::string_view value) {
  const auto id = ParseHex(value);
  if (!id || *id == 0) {
    return Error{Code::kInvalidArgument, "expected a cluster id of 1 to 16 hex digits, not zero"};
  }
  options.expected_cluster_id = ClusterId{*id};
  return {};
}

Status SetFeatureGates(Options& options, std::string_view value) {
  for (const std::string& item : strings::Split(value, ',')) {
    if (item.empty()) continue;
    const std::size_t equals = item.find('=');
    if (equals == std::string::npos) {
      return Error{Code::kInvalidArgument, "missing bool value for " + item};
    }
    const std::string_view text(item);
    const bool on = TRY(ParseBool(strings::Trim(text.substr(equals + 1), " ")));
    TRY(SetGate(options, strings::Trim(text.substr(0, equals), " "), on));
  }
  return {};
}

}  // namespace quorate::server::config
