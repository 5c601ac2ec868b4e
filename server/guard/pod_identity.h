// PodIdentity: tells from a member's pod whether its volume may have been restored.
//
// A restored volume looks like one that lost power, so the evidence must come from Kubernetes. The
// data directory records the pod that it last ran in, and two changes point to a restore:
//
// - The pod has another owner: the EtcdCluster was re-created, or a new one has adopted the PVC.
// - The pod has the same serial, but another UID. The operator uses a serial once, so another tool
//   has made this pod from a saved manifest. Velero does so before the operator sees the cluster.
//
// Thread: pure.
#pragma once

#include <string>

namespace quorate::server::guard {

// All fields are empty without the operator, and in the directories of releases before 0.6.
struct PodIdentity {
  std::string owner;
  std::string serial;
  std::string uid;
};

inline bool MayBeRestored(const PodIdentity& recorded, const PodIdentity& current) {
  if (current.owner.empty()) return false;
  return recorded.owner != current.owner ||
         (recorded.serial == current.serial && recorded.uid != current.uid);
}

}  // namespace quorate::server::guard
