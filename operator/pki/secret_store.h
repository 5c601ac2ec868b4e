// StoreSecret: writes the operator's own fields of a Secret, and preserves all others.
//
// Other tools put labels, annotations, keys and owners on these Secrets, for example to copy them
// into other namespaces. The operator reads the Secret, changes its own fields, and updates it with
// the resource version that it read.
//
// Errors: those of Kubernetes; kAborted if the Secret has changed since it was read.
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"

namespace quorate::op::pki {

// A Secret with these plain values, which Kubernetes deletes with the EtcdCluster.
kube::Json MakeClusterSecret(const api::EtcdCluster& cluster, const std::string& name,
                             kube::Json values);
// A Secret that belongs to the cluster's data. Like a PVC it has no owner, so it is still there
// when a later cluster adopts the data.
kube::Json MakeRetainedSecret(const api::EtcdCluster& cluster, const std::string& name,
                              kube::Json values);

// Whether the operator created this object for a cluster of this name. That cluster may have had
// another UID: the object was restored from a backup, or kept when the cluster was deleted.
bool IsMadeFor(const kube::Json& object, const api::EtcdCluster& cluster);
// Whether `stored` has another cluster's label or another controller than `wanted`.
bool NeedsAdoption(const kube::Json& stored, const kube::Json& wanted);

// The operator's fields that a Secret does not always have.
struct OptionalFields {
  std::vector<std::string> keys{};
  std::vector<std::string> annotations{};
};

// Adds the keys, labels and annotations of spec.connectionSecret to a connection Secret that has
// its standard keys. An annotation lists them, so that StoreSecret can remove them again.
void AddRequestedFields(const std::optional<api::ConnectionSecretSpec>& spec, kube::Json& secret);

// Whether StoreSecret would change `stored`.
bool NeedsUpdate(const kube::Json& stored, const kube::Json& wanted);

// Creates `wanted`, or gives `stored` its labels, annotations, controller and stringData. Optional
// fields that `wanted` lacks are removed. Sends no request if nothing changes.
Status StoreSecret(kube::Client& kube, const std::optional<kube::Json>& stored,
                   const kube::Json& wanted, const OptionalFields& optional = {});

// The Secrets that MakeRetainedSecret makes.
std::vector<std::string> RetainedSecretNames(const std::string& cluster);
// Deletes them, unless a PVC of a cluster of this name is left.
Status DeleteSecretsWithoutData(kube::Client& kube, const api::EtcdCluster& cluster);

}  // namespace quorate::op::pki
