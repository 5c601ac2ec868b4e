// VolumesOfLastMembers: finds the PVCs with the newest data among those with a cluster's name.
//
// PVCs outlive their members. Some were retained when a member was replaced, some when a restore or
// a quorum recovery set them aside, and some when the cluster was deleted. Only the last group, or
// PVCs that were never retained, can become the cluster again.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

using Volumes = std::vector<const VolumeFacts*>;

// The PVCs that are labelled with the cluster's identity, with or without an EtcdMember.
Volumes OwnVolumes(const View& view);
// The PVCs of other clusters with the same name.
Volumes KeptVolumes(const View& view);

// Returns the PVCs of the cluster's most recent members, including those that are already adopted.
Volumes VolumesOfLastMembers(Volumes candidates);

// "a-1-data, a-2-data"
std::string NamesOf(const Volumes& volumes);

}  // namespace quorate::op::plan
