#include "tests/bench/kube_workload.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace quorate::bench {
namespace {

constexpr std::uint64_t kDeployments = 256;
constexpr std::uint64_t kShortLivedPods = 50;  // at the same time
constexpr std::string_view kMagic("k8s\0", 4);
constexpr std::size_t kHeaderBytes = kMagic.size() + sizeof(std::uint64_t);
constexpr std::size_t kIdSpacing = 400;  // bytes from one random ID in a value to the next

// The formatter would put each word on its own line.
// clang-format off
constexpr auto kFieldNames = std::to_array<std::string_view>({
    "metadata", "annotations", "labels", "name", "namespace", "generateName", "ownerReferences",
    "uid", "spec", "containers", "image", "imagePullPolicy", "IfNotPresent", "ports",
    "containerPort", "protocol", "TCP", "env", "value", "valueFrom", "fieldRef", "resources",
    "limits", "requests", "cpu", "memory", "volumeMounts", "mountPath", "readOnly", "volumes",
    "configMap", "defaultMode", "livenessProbe", "readinessProbe", "httpGet", "path", "port",
    "scheme", "failureThreshold", "periodSeconds", "timeoutSeconds", "terminationMessagePath",
    "terminationMessagePolicy", "securityContext", "dnsPolicy", "ClusterFirst", "restartPolicy",
    "Always", "schedulerName", "default-scheduler", "serviceAccountName", "tolerations",
    "NoExecute", "Exists", "status", "conditions", "lastProbeTime", "lastTransitionTime", "type",
    "True", "Ready", "Initialized", "ContainersReady", "PodScheduled", "containerStatuses",
    "hostIP", "podIP", "phase", "Running", "startTime", "kubelet", "kube-controller-manager",
    "FieldsV1", "Update", "app.kubernetes.io", "node.kubernetes.io", "pod-template-hash"});
// clang-format on

// The generator splitmix64. It gives the same numbers on every machine.
std::uint64_t Draw(std::uint64_t& state) {
  std::uint64_t z = (state += 0x9E3779B97F4A7C15ULL);
  z = (z ^ (z >> 30U)) * 0xBF58476D1CE4E5B9ULL;
  z = (z ^ (z >> 27U)) * 0x94D049BB133111EBULL;
  return z ^ (z >> 31U);
}

// For a fixed `first`, different values of `second` give different results.
std::uint64_t Combine(std::uint64_t first, std::uint64_t second) {
  std::uint64_t state = Draw(first) ^ second;
  return Draw(state);
}

// Overwrites `count` characters with random hexadecimal digits.
void FillHex(char* text, std::size_t count, std::uint64_t state) {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < count; ++i, bits >>= 4U) {
    if (i % 16 == 0) bits = Draw(state);
    text[i] = "0123456789abcdef"[bits & 15U];
  }
}

std::string RandomHex(std::size_t count, std::uint64_t state) {
  std::string text(count, '0');
  FillHex(text.data(), count, state);
  return text;
}

// What the replicas of one deployment have in common.
std::string MakeTemplate(std::size_t bytes, std::uint64_t state) {
  std::string text(kMagic);
  text.resize(kHeaderBytes);
  while (text.size() < bytes) {
    const std::uint64_t choice = Draw(state) % 100;
    const std::string word(kFieldNames[Draw(state) % kFieldNames.size()]);
    if (choice < 15 && text.size() > 200) {
      // A repeated structure, such as another container, condition or volume.
      const std::size_t length = 30 + Draw(state) % 70;
      text += text.substr(Draw(state) % (text.size() - length), length);
    } else if (choice < 50) {
      text += "\"f:" + word + "\":{},";  // managedFields
    } else {
      const std::string field = choice < 95 ? word : RandomHex(10, Draw(state));
      text += static_cast<char>(((1 + Draw(state) % 8) << 3U) | 2U);  // a tag of protobuf
      text += static_cast<char>(field.size());
      text += field;
    }
  }
  text.resize(bytes);
  return text;
}

}  // namespace

KubeWorkload::KubeWorkload(const KubeOptions& options) : options_(options), random_(options.seed) {
  const std::array sizes = {options.pod_bytes, options.node_lease_bytes, options.event_bytes};
  for (std::size_t resource = 0; resource < sizes.size(); ++resource) {
    const bool all_alike = static_cast<Resource>(resource) == Resource::kNodeLease;
    for (std::uint64_t i = 0; i < (all_alike ? 1 : kDeployments); ++i) {
      templates_[resource].push_back(MakeTemplate(sizes[resource], Draw(random_)));
    }
  }
  for (const auto kind :
       {KubeRequest::kWrite, KubeRequest::kGet, KubeRequest::kList, KubeRequest::kKeyList}) {
    next_[kind] = Make(kind);
  }
}

std::string KubeWorkload::Prefix(Resource resource) {
  if (resource == Resource::kPod) return "/registry/pods/";
  return resource == Resource::kNodeLease ? "/registry/leases/" : "/registry/events/";
}

std::string KubeWorkload::NamespacePrefix(Resource resource, std::uint64_t number) const {
  if (resource == Resource::kNodeLease) return Prefix(resource) + "kube-node-lease/";
  const std::uint64_t namespaces = (options_.pods - 1) / options_.pods_per_namespace + 1;
  return Prefix(resource) + "team-" + std::to_string(number % namespaces) + "/";
}

std::uint64_t KubeWorkload::DeploymentOf(std::uint64_t number) const {
  return Combine(~options_.seed, number) % kDeployments;
}

std::string KubeWorkload::Key(Resource resource, std::uint64_t number) const {
  const std::string id = RandomHex(16, Combine(options_.seed, number));
  const std::string prefix = NamespacePrefix(resource, number);
  if (resource == Resource::kNodeLease) return prefix + "node-" + id;
  return prefix + "service-" + std::to_string(DeploymentOf(number)) + "-" + id;
}

std::string KubeWorkload::Value(Resource resource, std::uint64_t number,
                                std::uint64_t stamp) const {
  const auto& templates = templates_[static_cast<std::size_t>(resource)];
  std::string value = templates[DeploymentOf(number) % templates.size()];
  std::memcpy(value.data() + kMagic.size(), &stamp, sizeof(stamp));
  const std::uint64_t object = Combine(options_.seed + static_cast<unsigned>(resource), number);
  const std::size_t id_bytes = kIdSpacing * options_.unique_percent / 100;
  for (std::size_t at = kHeaderBytes, id = 0; at < value.size(); at += kIdSpacing, ++id) {
    const std::uint64_t state = Combine(Combine(object, id), id % 4 == 1 ? stamp : 0);
    FillHex(value.data() + at, std::min(id_bytes, value.size() - at), state);
  }
  return value;
}

std::uint64_t KubeWorkload::StampOf(std::string_view value) {
  std::uint64_t stamp = 0;
  if (value.size() < kHeaderBytes) return stamp;
  std::memcpy(&stamp, value.data() + kMagic.size(), sizeof(stamp));
  return stamp;
}

KubeRequest KubeWorkload::Next() {
  KubeRequest& first = *std::ranges::min_element(next_, {}, &KubeRequest::due);
  return std::exchange(first, Make(first.kind));
}

KubeRequest KubeWorkload::Make(KubeRequest::Kind kind) {
  const std::array rates = {options_.writes_per_second, options_.gets_per_second,
                            options_.lists_per_second, options_.key_lists_per_second};
  KubeRequest request{.kind = kind, .due = std::chrono::nanoseconds::max()};
  if (rates[kind] <= 0) return request;
  const double offset = static_cast<double>(Draw(random_) >> 11U) * 0x1p-53;
  const double seconds = (static_cast<double>(made_[kind]++) + offset) / rates[kind];
  request.due = std::chrono::nanoseconds(static_cast<std::int64_t>(seconds * 1e9));
  request.number = Draw(random_) % options_.pods;
  const std::uint64_t percent = Draw(random_) % 100;
  if (kind == KubeRequest::kKeyList) request.resource = Resource::kEvent;
  if (kind != KubeRequest::kWrite) return request;
  if (percent < options_.pod_percent) {
    if (Draw(random_) % 100 < options_.churn_percent) MakeChurn(request);
  } else if (percent < options_.pod_percent + options_.node_lease_percent) {
    request.resource = Resource::kNodeLease;
    request.number = renewals_++ % options_.nodes;  // every node has the same period
  } else {
    request.resource = Resource::kEvent;
    request.change = KubeRequest::kCreate;
    request.number = events_++;
  }
  return request;
}

void KubeWorkload::MakeChurn(KubeRequest& write) {
  const bool full = created_pods_ - deleted_pods_ == kShortLivedPods;
  write.change = full ? KubeRequest::kDelete : KubeRequest::kCreate;
  write.number = options_.pods + (full ? deleted_pods_++ : created_pods_++);
}

}  // namespace quorate::bench
