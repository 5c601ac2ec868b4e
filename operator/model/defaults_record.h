// DefaultsOf: which generation of spec defaults applies to a cluster.
//
// Existing clusters keep their old defaults: a new default that would change running clusters
// applies only to clusters that are bootstrapped later. So the annotation quorate.dev/defaults is
// written together with the cluster ID. The status has a copy, because `kubectl replace` removes
// annotations.
//
// Such a field has no default in crds/, because the API server would apply it to existing clusters.
// plan::MakeDesired fills it in. later_defaults_test.cc checks that every new default in crds/ is
// harmless.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

enum class Defaults : std::uint8_t {
  // Members keep all history, even when the database has reached its quota. No healthy member moves
  // to another node, and the PodDisruptionBudget blocks every drain that would cause a loss of
  // quorum, even for a single member.
  kFirst,
  // Members keep all history, because the cluster took over existing data that users may rely on.
  // scheduling.rebalance is Auto.
  kSecondWithHistory,
  // Members keep one day of history. scheduling.rebalance and maintenance.noSpace are Auto.
  kSecond,
};

// The defaults apply to unset fields. A cluster that is not bootstrapped yet has the newest ones.
Defaults DefaultsOf(const api::EtcdCluster& cluster);

// Whether the cluster was created by release 0.3.0 or later, or is not bootstrapped yet. Then a
// cluster-wide cert-manager issuer signs only the server certificate (trust.h).
bool HasThirdDefaults(const api::EtcdCluster& cluster);

// Whether the cluster was created by release 0.7.0 or later, or has not formed yet. Then
// deletionProtection covers its backups. The origin of its folder says so: release 0.6 would take a
// new value of the annotation for one that compacts the history.
bool HasFourthDefaults(const api::EtcdCluster& cluster);

// The annotation to write together with the cluster ID. `newborn` says that the cluster was just
// bootstrapped, and did not take over existing data.
std::string DefaultsRecord(const api::EtcdCluster& cluster, bool newborn);

// Returns the recorded value; "" if there is none, as for clusters that an older operator created.
std::string RecordedDefaults(const api::EtcdCluster& cluster);

}  // namespace quorate::op::model
