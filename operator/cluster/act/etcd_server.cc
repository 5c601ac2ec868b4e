#include "operator/cluster/act/etcd_server.h"

#include <algorithm>
#include <array>
#include <utility>

#include "operator/api/names.h"
#include "operator/api/release.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/cluster/act/server_arguments.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"

namespace quorate::op::act {
namespace {

using kube::Json;

constexpr api::Release kHasProbes{3, 5, 11};       // /livez and /readyz
constexpr api::Release kTakesHostLists{3, 5, 15};  // --peer-cert-allowed-hostname=A,B
constexpr api::Release kHasPlainNames{3, 6,
                                      0};  // --X instead of --experimental-X, and feature gates

// Flags that had the prefix experimental- in 3.5.
constexpr std::array kExperimentalFlags = {
    "bootstrap-defrag-threshold-megabytes",
    "compact-hash-check-time",
    "compaction-batch-limit",
    "compaction-sleep-interval",
    "corrupt-check-time",
    "distributed-tracing-address",
    "distributed-tracing-instance-id",
    "distributed-tracing-sampling-rate",
    "distributed-tracing-service-name",
    "downgrade-check-time",
    "enable-distributed-tracing",
    "memory-mlock",
    "peer-skip-client-san-verification",
    "snapshot-catchup-entries",
    "warning-apply-duration",
    "warning-unary-request-duration",
    "watch-progress-notify-interval",
};

struct Gate {
  std::string_view flag;  // its experimental flag in 3.5
  std::string_view name;
};
constexpr std::array kGates = {
    Gate{"compact-hash-check-enabled", "CompactHashCheck"},
    Gate{"enable-lease-checkpoint", "LeaseCheckpoint"},
    Gate{"enable-lease-checkpoint-persist", "LeaseCheckpointPersist"},
    Gate{"initial-corrupt-check", "InitialCorruptCheck"},
    Gate{"stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag"},
    Gate{"txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer"},
};

// Collects the flags for one release.
class FlagWriter {
 public:
  explicit FlagWriter(api::Release release) : release_(release) {}

  void Add(const std::string& argument) {
    constexpr std::string_view kExperimental = "experimental-";
    const std::size_t equals = argument.find('=');
    std::string name = argument.substr(2, equals - 2);
    std::string value = equals == std::string::npos ? "" : argument.substr(equals + 1);
    if (name.starts_with("quorate-")) return;
    if (name == "feature-gates") return AddGate(value);
    if (name == "peer-cert-allowed-hostname" && release_ < kTakesHostLists) {
      value = value.substr(0, value.find(','));
    }
    const std::string plain =
        name.starts_with(kExperimental) ? name.substr(kExperimental.size()) : name;
    const auto gate = std::ranges::find(kGates, plain, &Gate::flag);
    if (release_ >= kHasPlainNames && gate != kGates.end()) {
      return AddGate(std::string(gate->name) + "=" + value);
    }
    if (gate != kGates.end() || std::ranges::count(kExperimentalFlags, plain) > 0) {
      name = release_ < kHasPlainNames ? std::string(kExperimental) + plain : plain;
    }
    args_.push_back(Flag(name, value));
  }

  // etcd 3.5 has no feature gates, so they are dropped.
  std::vector<std::string> Take() {
    if (!gates_.empty() && release_ >= kHasPlainNames) {
      args_.push_back(Flag("feature-gates", gates_));
    }
    return std::move(args_);
  }

 private:
  void AddGate(const std::string& gate) { gates_ += (gates_.empty() ? "" : ",") + gate; }

  const api::Release release_;
  std::vector<std::string> args_;
  std::string gates_;
};

// A defragmentation can take minutes, and etcd does not respond meanwhile. Older releases have no
// endpoint that distinguishes a member without quorum from a hung one, so an open port is enough
// there.
void SetProbes(api::Release release, Json& server) {
  constexpr int kDefragmentPeriods = 60;  // periods of 10 s
  server["livenessProbe"]["failureThreshold"] = kDefragmentPeriods;
  if (release >= kHasProbes) return;
  server["readinessProbe"]["httpGet"]["path"] = "/health?exclude=NOSPACE";
  for (const char* probe : {"startupProbe", "livenessProbe"}) {
    server[probe].erase("httpGet");
    server[probe]["tcpSocket"] = {{"port", api::kClientPort}};
  }
}

// The spec's extra flags are meant for etcd, and Quorate's server may not know them.
std::vector<std::string> GuardArguments(const plan::Desired& desired, const plan::CreatePod& step) {
  plan::Desired plain = desired;
  plain.cluster.spec.config.extra_args.clear();
  std::vector<std::string> args = ServerArguments(plain, step);
  args.push_back(Flag("quorate-guard-etcd", "true"));
  return args;
}

}  // namespace

std::vector<std::string> EtcdArguments(const std::vector<std::string>& arguments,
                                       std::string_view version) {
  FlagWriter writer(api::ReleaseOf(version));
  for (const std::string& argument : arguments) writer.Add(argument);
  return writer.Take();
}

void RunEtcd(const plan::Desired& desired, const plan::CreatePod& step, Json& pod_spec) {
  Json& server = pod_spec["containers"][0];
  Json guard = server;
  for (const char* field :
       {"ports", "env", "startupProbe", "livenessProbe", "readinessProbe", "lifecycle"}) {
    guard.erase(field);
  }
  guard["name"] = kGuardContainer;
  guard["image"] = desired.tools_image;
  guard["args"] = GuardArguments(desired, step);
  pod_spec["initContainers"].push_back(std::move(guard));

  // A member whose data differs from the others must not serve. Quorate's server checks that by
  // default.
  std::vector<std::string> args = {Flag("initial-corrupt-check", "true")};
  for (std::string& arg : ServerArguments(desired, step)) args.push_back(std::move(arg));
  if (model::AcceptsTls(desired.cluster) && model::IssuerSignsOnlyServer(desired.cluster)) {
    // etcd's JSON gateway connects to its own member, which does not trust the server certificate.
    args.push_back(Flag("client-cert-file", CertificateFile("peer.crt")));
    args.push_back(Flag("client-key-file", CertificateFile("peer.key")));
  }
  const std::string& version = desired.spec().version;
  server["command"] = Json::array({"etcd"});  // its path differs between images
  server["args"] = EtcdArguments(args, version);
  Json env = Json::array();
  for (const Json& variable : server["env"]) {
    if (!kube::Text(variable, "/name").starts_with("QUORATE_")) env.push_back(variable);
  }
  server["env"] = std::move(env);
  SetProbes(api::ReleaseOf(version), server);
}

}  // namespace quorate::op::act
