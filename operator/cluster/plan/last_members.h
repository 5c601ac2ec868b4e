// FindVolumeSets: groups PVCs by etcd cluster, and finds the last members of each.
//
// PVCs outlive their members. Some were retained when a member was removed, some when a restore set
// them aside, and some when the cluster was deleted. Their annotations say which, and when.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

using Volumes = std::vector<const VolumeFacts*>;

// The PVCs that are labelled with the cluster's identity, with or without an EtcdMember.
Volumes OwnVolumes(const View& view);
// The PVCs of other clusters with the same name.
Volumes KeptVolumes(const View& view);

// Whether this EtcdCluster has taken over the objects or the PVCs of an earlier one.
bool WasAdopted(const View& view);

// Unknown for a PVC of a release before 0.6.
backup_contract::Position PositionOf(const VolumeFacts& volume);
// Whether the timeline of `other` is that of `copy`, or one that it has inherited writes from.
bool DescendsFrom(const backup_contract::Position& copy, const backup_contract::Position& other);
// The volume with the most advanced position. REQUIRES: there is a volume.
const VolumeFacts* NewestOf(const Volumes& volumes);

// What the PVCs show about the age of their data.
enum class Recency : std::uint8_t {
  kCurrent,     // of the last members of the last cluster
  kUnmarked,    // retained by a release that did not record why
  kContested,   // another cluster's PVCs look just as current
  kSuperseded,  // a later cluster has run under this name
  kReplaced,    // a restore kept them for its undo
  kRemoved,     // the cluster went on without their members
};

struct VolumeSet {
  Volumes volumes;  // sorted by name; never empty
  Recency recency = Recency::kCurrent;
  std::optional<Time> until{};          // when they were retained; nullopt: some were not
  bool attached = false;                // this EtcdCluster already uses one of them
  const VolumeFacts* newest = nullptr;  // the one with the most advanced position

  bool IsOutdated() const { return recency >= Recency::kSuperseded; }
};

// One set for each cluster ID, the most recent first.
std::vector<VolumeSet> FindVolumeSets(const View& view, const Volumes& candidates);

// "a-1-data, a-2-data"
std::string NamesOf(const Volumes& volumes);

}  // namespace quorate::op::plan
