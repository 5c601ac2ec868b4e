#include "operator/cluster/plan/last_members.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <tuple>

#include "operator/cluster/plan/older_data.h"

namespace quorate::op::plan {
namespace {

// All PVCs that one cluster deletion retains are marked within this time.
constexpr auto kOneDeletion = std::chrono::minutes(10);

bool ServedUntilTheEnd(const VolumeFacts* volume) {
  return volume->last_member || volume->superseded || !volume->kept_for.empty() ||
         !volume->kept_since;
}

// Releases before 0.3.0 did not mark the last members, so the time of the retention counts too.
Volumes LastMembersAmong(Volumes volumes) {
  if (std::ranges::any_of(volumes, ServedUntilTheEnd)) {
    std::erase_if(volumes,
                  [](const auto* one) { return one->retained && !ServedUntilTheEnd(one); });
  }
  std::optional<Time> last;
  for (const VolumeFacts* volume : volumes) last = std::max(last, volume->kept_since);
  std::erase_if(volumes, [&](const VolumeFacts* volume) {
    return volume->retained && volume->kept_since && *volume->kept_since + kOneDeletion < last;
  });
  std::ranges::sort(volumes, {}, &VolumeFacts::name);
  return volumes;
}

Recency RecencyOf(const Volumes& volumes) {
  const auto any = [&](auto has_mark) { return std::ranges::any_of(volumes, has_mark); };
  if (any(&VolumeFacts::superseded)) return Recency::kSuperseded;
  if (any([](const auto* one) { return !one->kept_for.empty(); })) return Recency::kReplaced;
  if (any([](const auto* one) { return one->last_member || !one->retained; }))
    return Recency::kCurrent;
  return any(&VolumeFacts::removed) ? Recency::kRemoved : Recency::kUnmarked;
}

VolumeSet MakeVolumeSet(const View& view, const Volumes& of_one_cluster) {
  VolumeSet set{LastMembersAmong(of_one_cluster)};
  set.recency = RecencyOf(set.volumes);
  set.newest = NewestOf(set.volumes);
  const Volumes own = OwnVolumes(view);
  for (const VolumeFacts* volume : set.volumes) {
    set.until = std::max(set.until, volume->kept_since);
    if (!volume->retained && std::ranges::count(own, volume) > 0) set.attached = true;
  }
  if (!std::ranges::all_of(set.volumes, &VolumeFacts::retained)) set.until.reset();
  return set;
}

backup_contract::Order CompareSets(const VolumeSet& first, const VolumeSet& second) {
  const backup_contract::Position one = PositionOf(*first.newest);
  const backup_contract::Position other = PositionOf(*second.newest);
  return one.known() && other.known() ? Compare(one, other) : GuessOrder(first.until, second.until);
}

// The marks of a set know nothing of the clusters that came after it.
Recency RecencyAmong(const VolumeSet& set, const std::vector<VolumeSet>& all) {
  if (set.IsOutdated()) return set.recency;
  Recency recency = set.recency;
  for (const VolumeSet& other : all) {
    if (&other == &set || (set.attached && !other.attached)) continue;
    const backup_contract::Order order = CompareSets(set, other);
    if (order == backup_contract::Order::kContains) continue;
    // PVCs that were given up may have more than a cluster that was restored to an earlier state.
    const backup_contract::Position position = PositionOf(*other.newest);
    const bool came_later = DescendsFrom(position, PositionOf(*set.newest));
    const bool is_given_up = other.IsOutdated() && position.known() && !came_later;
    if (order == backup_contract::Order::kContained && !(is_given_up && set.newest->position))
      return Recency::kSuperseded;
    if (other.recency <= set.recency || (came_later && other.recency != Recency::kSuperseded))
      recency = Recency::kContested;
  }
  return recency;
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

bool WasAdopted(const View& view) {
  return view.desired().identity() != view.desired().uid() ||
         std::ranges::any_of(view.observed().slots, [](const Slot& slot) {
           return slot.volume && !slot.volume->retained && slot.volume->kept_since;
         });
}

backup_contract::Position PositionOf(const VolumeFacts& volume) {
  return volume.position ? model::PositionOf(*volume.position, volume.cluster_id)
                         : backup_contract::Position();
}

bool DescendsFrom(const backup_contract::Position& copy, const backup_contract::Position& other) {
  return other.known() && std::ranges::count(copy.spans, other.spans.front().timeline,
                                             &backup_contract::Span::timeline) > 0;
}

const VolumeFacts* NewestOf(const Volumes& volumes) {
  const VolumeFacts* newest = volumes.front();
  for (const VolumeFacts* volume : volumes) {
    const backup_contract::Position position = PositionOf(*volume);
    const backup_contract::Position best = PositionOf(*newest);
    if (Contains(position, best) ||
        (!Contains(best, position) && position.revision_max > best.revision_max))
      newest = volume;
  }
  return newest;
}

std::vector<VolumeSet> FindVolumeSets(const View& view, const Volumes& candidates) {
  std::map<std::string, Volumes> by_cluster;
  for (const VolumeFacts* volume : candidates) {
    if (volume->member_id.empty() || volume->terminating || volume->lost) continue;
    by_cluster[volume->cluster_id].push_back(volume);
  }
  std::vector<VolumeSet> marked;
  marked.reserve(by_cluster.size());
  for (const auto& [id, volumes] : by_cluster) marked.push_back(MakeVolumeSet(view, volumes));
  std::vector<VolumeSet> sets = marked;
  for (std::size_t i = 0; i < sets.size(); ++i) sets[i].recency = RecencyAmong(marked[i], marked);
  std::ranges::stable_sort(sets, std::greater(), [](const VolumeSet& set) {
    return std::tuple(set.attached, !set.IsOutdated(), set.until.value_or(Time::max()));
  });
  return sets;
}

std::string NamesOf(const Volumes& volumes) {
  std::string names;
  for (const VolumeFacts* volume : volumes) names += (names.empty() ? "" : ", ") + volume->name;
  return names;
}

}  // namespace quorate::op::plan
