// Placement: whether members run on the right nodes, and whether Kubernetes has better ones.
//
// Members avoid each other's nodes when they are placed. Later drains bring them together, because
// an evicted pod starts where there is room. And a cluster of one or two members cannot spare any
// during a drain. In both cases the operator moves a member: a fresh one on another node takes its
// place (rules/move.cc).
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Whether the operator may move the members of this cluster by itself.
bool MovesMembers(const View& view);

// The voters of a node whose loss would end the quorum; empty: there is no such node. Always empty
// for one or two members, because their quorum ends with any of them.
std::vector<const MemberView*> QuorumOnOneNode(const View& view);
// Whether a member could go to a node that would not carry the quorum then.
bool HasBetterNode(const View& view);

// Whether no change is under way and every pod serves. A pending restart counts as a change, unless
// the gate holds it.
bool IsStable(const View& view);

struct Rebalance {
  const MemberView* member = nullptr;  // a follower on the node that runs a quorum
  std::string reason;                  // sentence
  Time due;                            // not before then
};
// The move that would spread the quorum of a stable cluster; nullopt: none is needed or possible.
std::optional<Rebalance> FindRebalance(const View& view);

// The member of a cluster of one or two whose node is cordoned, a follower if there is one;
// nullptr: none. Larger clusters can spare a member during a drain.
const MemberView* OnCordonedNode(const View& view);
// Whether the member goes to another node, or would do so if its node were cordoned.
bool CanMoveAway(const View& view, const MemberView& member);

// Why a fresh member has had no place to run for repair.gracePeriod; "": it has one, or not so
// long.
std::string WhyUnschedulable(const View& view, const MemberView& fresh);
// Why a fresh member that was to take the place of a healthy one is of no use: it finds no room, or
// its node is no better; "": it is of use, or it is not placed yet.
std::string WhyMoveFailed(const View& view, const MemberView& fresh);
// When the next attempt follows such a slot that was dropped. REQUIRES: it is leaving.
Time RetryTime(const api::EtcdMember& slot);
// Whether the slot was dropped because it found no suitable node or volume. Otherwise it failed as
// a learner. REQUIRES: it is leaving.
bool WasNotPlaced(const api::EtcdMember& slot);
// Whether the slot was such a fresh member, and its RetryTime() has not come. Its record stays that
// long, and the operator moves no other member.
bool IsFailedMove(const View& view, const api::EtcdMember& slot);
// Such a slot; nullptr: none.
const api::EtcdMember* FindFailedMove(const View& view);

}  // namespace quorate::op::plan
