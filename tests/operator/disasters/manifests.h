// Manifests: the objects that a user keeps in Git or in a Helm release.
//
// Thread: pure functions.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "operator/kube/object.h"
#include "operator/kube/resource.h"

namespace quorate::op::disasters {

inline constexpr const char* kApprove = "quorate.dev/approve";
inline constexpr const char* kUser = "shop";  // and its role

inline constexpr const char* kSchedule = "minutely";
inline constexpr std::size_t kKeptBackups = 2;  // by its retention

struct DrillOptions {
  int replicas = 3;
  bool archives = true;
  bool encrypts = false;
  bool authenticates = false;
  bool copies = false;       // to a second store
  bool has_mishaps = false;  // random faults also strike during a restore or a recovery
  bool continues = false;    // Git has spec.bootstrap.continueFrom, instead of a released form
  bool begins_with_0_6 = false;
  std::chrono::minutes clock_skew{0};  // between each site and the one that it was created from
  std::string version = "0.7.0";
};

// The EtcdCluster comes first.
using Manifests = std::vector<kube::Json>;

Manifests MakeManifests(const DrillOptions& options);
const kube::Resource& ResourceOf(const kube::Json& manifest);
// A spec.bootstrap. An empty path stands for the cluster's own folder.
kube::Json ContinueFrom(const std::string& store, const std::string& path);
kube::Json RefTo(const std::string& name);

}  // namespace quorate::op::disasters
