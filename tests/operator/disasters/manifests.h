// Manifests: the objects that a user keeps in Git or in a Helm release.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "operator/kube/object.h"
#include "operator/kube/resource.h"

namespace quorate::op::disasters {

inline constexpr const char* kApprove = "quorate.dev/approve";
inline constexpr const char* kUser = "shop";  // and its role

struct DrillOptions {
  int replicas = 3;
  bool archives = true;
  bool encrypts = false;
  bool authenticates = false;
  bool copies = false;       // to a second store
  bool has_mishaps = false;  // random faults also strike during a restore or a recovery
  std::string version = "0.7.0";
};

// The EtcdCluster comes first.
using Manifests = std::vector<kube::Json>;

Manifests MakeManifests(const DrillOptions& options);
const kube::Resource& ResourceOf(const kube::Json& manifest);
kube::Json RefTo(const std::string& name);

}  // namespace quorate::op::disasters
