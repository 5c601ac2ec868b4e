// NetworkPolicies: whether the NetworkPolicy of each cluster is as spec.networkPolicy asks.
//
// No watch reports these objects, because the operator needs no right to list them. So a policy
// that was right is looked at again after a minute. A cluster without networkPolicy costs no
// request: an annotation of the EtcdCluster tells whether a policy was ever made and has to go.
//
// The peer port is open to the members of the cluster, and to everybody while the member list has a
// member that the operator did not make, because nothing tells its address for sure. The client
// port is open to the operator, to everything that the operator runs in the cluster's namespace,
// and to the clients. Everybody may read metrics; they have no keys or values.
//
// Ownership: borrows the Clock.
// Thread: several workers, never two for one cluster.
// Source: Kubernetes' reference of NetworkPolicy, networking.k8s.io/v1.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/object.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

class NetworkPolicies {
 public:
  // `operator_namespace` is where this operator's pod runs; "": not known.
  NetworkPolicies(io::Clock& clock, std::string operator_namespace);

  // REQUIRES: the slots and the member list in `observed` are read.
  Result<plan::NetworkPolicyFacts> Look(const plan::Desired& desired,
                                        const plan::Observed& observed, kube::Reader& reader);
  void Forget(const std::string& cluster_uid);

 private:
  struct Seen {
    plan::Time at;
    kube::Json spec;      // of the policy; null: there is none
    std::string problem;  // as in NetworkPolicyFacts
  };

  // What was read within the last minutes; nullopt: nothing.
  std::optional<Seen> Remembered(const std::string& cluster_uid);
  Result<Seen> Read(const plan::Desired& desired, kube::Reader& reader);
  plan::Time Now() const;

  io::Clock& clock_;
  const std::string operator_namespace_;
  Mutex mutex_;
  std::map<std::string, Seen> seen_ QUORATE_GUARDED_BY(mutex_);  // by cluster UID
};

// The spec of the policy. open_peers: everybody may connect to the peer port.
kube::Json NetworkPolicySpecOf(const api::EtcdCluster& cluster,
                               const std::string& operator_namespace, bool open_peers);

}  // namespace quorate::op::observe
