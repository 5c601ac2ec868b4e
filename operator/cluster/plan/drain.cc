#include "operator/cluster/plan/drain.h"

#include "operator/cluster/plan/placement.h"

namespace quorate::op::plan {
namespace {

std::string WayOutOfDrain(const View& view) {
  if (view.spec().paused) return "spec.paused to be false";
  const bool off = view.spec().scheduling.rebalance != api::Automation::kAuto;
  return std::string(off ? "" : "another node that takes members, or ") +
         "the node to be uncordoned; to let a drain go on, set spec.disruption.pdb to false for "
         "that while, or " +
         (off ? "spec.scheduling.rebalance to Auto" : "spec.replicas to 3");
}

BlockedDrain DrainOf(const View& view, const MemberView& member) {
  const std::string start = "node " + member.pod()->node + " is cordoned, and " + member.name +
                            " cannot be evicted from it, because ";
  if (const MemberView* doomed = view.Doomed()) {
    return {member.name,
            start + "the volume claim of " + doomed->name +
                " is being deleted, and an eviction could delete its data",
            doomed->name + " to be replaced"};
  }
  const std::string all =
      view.voters() == 1 ? "it is the only member of this cluster"
                         : std::to_string(view.voters()) + " members of this cluster must all run";
  return {member.name, start + all, WayOutOfDrain(view)};
}

}  // namespace

// The budget asks for every member in a cluster of one or two, and while a volume claim is being
// deleted. A single member that cannot move loses its budget (Surroundings), unless the cluster is
// paused or of the first release.
std::optional<BlockedDrain> FindBlockedDrain(const View& view) {
  if (view.observed().budget.value_or(0) < view.voters()) return std::nullopt;
  const bool released =
      view.voters() == 1 && !view.spec().paused && view.spec().scheduling.rebalance;
  if (released && !view.Doomed()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!view.IsVoter(member) || !pod || !pod->node_cordoned) continue;
    if (view.Doomed() || !CanMoveAway(view, member)) return DrainOf(view, member);
  }
  return std::nullopt;
}

}  // namespace quorate::op::plan
