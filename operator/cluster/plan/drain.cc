#include "operator/cluster/plan/drain.h"

#include "operator/cluster/plan/placement.h"

namespace quorate::op::plan {
namespace {

std::string DrainRemedy(const View& view) {
  if (view.spec().paused) return "spec.paused to be false";
  const bool off = view.spec().scheduling.rebalance != api::Automation::kAuto;
  return std::string(off ? "" : "another node that can run members, or ") +
         "the node to be uncordoned; to unblock the drain, temporarily set spec.disruption.pdb to "
         "false, or set " +
         (off ? "spec.scheduling.rebalance to Auto" : "spec.replicas to 3");
}

BlockedDrain DrainOf(const View& view, const MemberView& member) {
  const std::string start = "node " + member.pod()->node + " is cordoned, and " + member.name +
                            " cannot be evicted because ";
  if (const MemberView* doomed = view.Doomed()) {
    return {member.name,
            start + "the PVC of " + doomed->name +
                " is being deleted, and an eviction could delete its data",
            doomed->name + " to be replaced"};
  }
  const std::string all =
      view.voters() == 1 ? "it is the only member of this cluster"
                         : std::to_string(view.voters()) + " members must keep running for quorum";
  return {member.name, start + all, DrainRemedy(view)};
}

}  // namespace

// The PodDisruptionBudget requires every member in a cluster of one or two, and while a PVC is
// being deleted. Surroundings removes the budget of a single member that cannot move, unless the
// cluster is paused or was created by the first release.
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
