#include "operator/cluster/plan/last_members.h"

#include <algorithm>
#include <chrono>
#include <set>

namespace quorate::op::plan {
namespace {

// All PVCs that one cluster deletion retains are marked within this time.
constexpr auto kOneDeletion = std::chrono::minutes(10);

// Removes the PVCs of clusters that an EtcdRestore replaced, unless there are no others.
void DropReplacedClusters(Volumes& volumes) {
  std::set<std::string> current;
  for (const VolumeFacts* volume : volumes) {
    if (volume->kept_for.empty()) current.insert(volume->cluster_id);
  }
  if (current.empty()) return;
  std::erase_if(volumes,
                [&](const VolumeFacts* one) { return !current.contains(one->cluster_id); });
}

}  // namespace

Volumes OwnVolumes(const View& view) {
  Volumes volumes;
  for (const Slot& slot : view.observed().slots) {
    if (slot.volume) volumes.push_back(&*slot.volume);
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) volumes.push_back(&volume);
  return volumes;
}

Volumes KeptVolumes(const View& view) {
  Volumes volumes;
  for (const VolumeFacts& volume : view.observed().kept_volumes) volumes.push_back(&volume);
  return volumes;
}

// Releases before 0.3.0 did not mark the last members. Their PVCs are distinguished by the time at
// which they were retained, and by the EtcdRestore that retained some of them.
Volumes VolumesOfLastMembers(Volumes candidates) {
  std::erase_if(candidates, [](const VolumeFacts* volume) {
    return volume->member_id.empty() || volume->terminating || volume->lost;
  });
  std::optional<Time> last;
  for (const VolumeFacts* volume : candidates) last = std::max(last, volume->kept_since);
  std::erase_if(candidates, [&](const VolumeFacts* volume) {
    return volume->retained && volume->kept_since && *volume->kept_since + kOneDeletion < *last;
  });
  DropReplacedClusters(candidates);
  const auto surely_last = [](const VolumeFacts* volume) {
    return volume->last_member || !volume->kept_since;
  };
  if (std::ranges::any_of(candidates, surely_last)) {
    std::erase_if(candidates,
                  [](const VolumeFacts* one) { return one->retained && !one->last_member; });
  }
  return candidates;
}

std::string NamesOf(const Volumes& volumes) {
  std::string names;
  for (const VolumeFacts* volume : volumes) names += (names.empty() ? "" : ", ") + volume->name;
  return names;
}

}  // namespace quorate::op::plan
