// DefaultsOf: which defaults of the spec count for a cluster.
//
// A new default that would change running clusters counts only for those that are formed from then
// on. So the annotation quorate.dev/defaults is written together with the cluster's id. The status
// has a copy, because `kubectl replace` takes annotations away.
//
// Such a field has no default in crds/, because the API server would write it into the clusters
// that exist. plan::MakeDesired fills it in. A test asks of every new default in crds/ whether it
// is harmless (later_defaults_test.cc).
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

enum class Defaults : std::uint8_t {
  // Members keep all history, also when the store has reached its quota. No healthy member moves to
  // another node, and the disruption budget holds every drain that would end the quorum, also that
  // of a single member.
  kFirst,
  // Members keep all history, because they went on with data that somebody has relied on.
  // scheduling.rebalance is Auto.
  kSecondWithHistory,
  // Members keep the history of a day. scheduling.rebalance and maintenance.noSpace are Auto.
  kSecond,
};

// They count where the spec is silent. A cluster that is not formed yet has the newest ones.
Defaults DefaultsOf(const api::EtcdCluster& cluster);

// The annotation to write together with the cluster's id. newborn: the cluster was formed just now,
// and does not go on with data that somebody has relied on.
std::string DefaultsRecord(const api::EtcdCluster& cluster, bool newborn);

// What is on record; "": nothing, as for clusters that an older operator has formed.
std::string RecordedDefaults(const api::EtcdCluster& cluster);

}  // namespace quorate::op::model
