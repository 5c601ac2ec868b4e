// KubeWorkload: the keys, values and request schedule of a Kubernetes cluster, made from a seed.
//
// The objects imitate the protobuf objects that kube-apiserver stores. They repeat field names,
// the replicas of a deployment share most of their bytes, and each object has random IDs of its
// own. Nothing is stored per object, so the number of objects does not affect memory use.
//
// Thread: the const functions from any thread; Next from one.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::bench {

enum class Resource { kPod, kNodeLease, kEvent };

struct KubeOptions {
  std::uint64_t seed = 1;
  std::uint64_t pods = 25000;              // at least 1
  std::uint64_t nodes = 2000;              // at least 1; each has a Lease object
  std::uint64_t pods_per_namespace = 500;  // at least 1
  std::size_t pod_bytes = 6000;            // at least 32, like the next two
  std::size_t node_lease_bytes = 500;
  std::size_t event_bytes = 700;
  std::size_t unique_percent = 10;  // of a value: random IDs that no other object has
  double writes_per_second = 300;   // above 0
  double gets_per_second = 75;
  double lists_per_second = 0.4;
  double key_lists_per_second = 0.05;
  std::uint64_t pod_percent = 40;  // of the writes; what these two leave are new events
  std::uint64_t node_lease_percent = 35;
  std::uint64_t churn_percent = 25;  // of the pod writes: they create or delete a short-lived pod
};

struct KubeRequest {
  enum Kind { kWrite, kGet, kList, kKeyList };
  enum Change { kUpdate, kCreate, kDelete };
  Kind kind = kWrite;
  Change change = kUpdate;  // of a write; short-lived pods have the numbers from options.pods on
  Resource resource = Resource::kPod;
  std::uint64_t number = 0;         // of the object; a list reads the namespace of this pod
  std::chrono::nanoseconds due{0};  // since the start of the mix

  bool operator==(const KubeRequest&) const = default;
};

class KubeWorkload {
 public:
  explicit KubeWorkload(const KubeOptions& options);

  static std::string Prefix(Resource resource);
  std::string NamespacePrefix(Resource resource, std::uint64_t number) const;
  std::string Key(Resource resource, std::uint64_t number) const;

  // The value contains `stamp`, and some of its IDs depend on it, as if the status had changed.
  std::string Value(Resource resource, std::uint64_t number, std::uint64_t stamp) const;
  // Returns 0 if the value is too short to contain a stamp.
  static std::uint64_t StampOf(std::string_view value);

  // Returns the requests of the steady mix in the order in which they are due. Each is due at a
  // random time within its own interval, so the rates are exact but requests sometimes coincide.
  KubeRequest Next();

 private:
  KubeRequest Make(KubeRequest::Kind kind);
  void MakeChurn(KubeRequest& write);
  std::uint64_t DeploymentOf(std::uint64_t number) const;

  const KubeOptions options_;
  std::array<std::vector<std::string>, 3> templates_;  // by resource and deployment
  std::uint64_t random_;
  std::array<std::uint64_t, 4> made_{};  // by kind
  std::array<KubeRequest, 4> next_{};    // by kind
  std::uint64_t renewals_ = 0;
  std::uint64_t events_ = 0;
  std::uint64_t created_pods_ = 0;
  std::uint64_t deleted_pods_ = 0;
};

}  // namespace quorate::bench
