// QuorumAssessment, IsRecoveringFromSurvivor: what is left of a cluster without quorum, and whether
// it is being recovered.
//
// A voter is lost if its data is gone or permanently unusable (evidence.h). A voter that is only
// not responding is undecided: it may recover, may have newer data than the others, or may even be
// serving with others where the operator cannot reach it.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

struct QuorumAssessment {
  int voters = 0;  // including those that were left behind
  int answering = 0;
  int lost = 0;
  std::string missing;    // which voters are not responding, and why
  std::string failed;     // the names of the lost voters
  std::string undecided;  // the names of the voters that may recover
  std::string machines;   // the names of the voters that are lost because their Node object is gone
  // The responding voter with the most recent log, or nullptr if none responds.
  const MemberView* survivor = nullptr;
  // Why the cluster cannot be recovered from the survivor although too few others can recover;
  // empty if it can.
  std::string obstacle;

  // Whether too few voters can recover by themselves.
  bool IsPermanentlyLost() const { return voters - lost < View::Quorum(voters); }
  // Whether the cluster can be recovered from the survivor without accidentally losing newer data.
  bool AllowsRecovery() const {
    return IsPermanentlyLost() && survivor != nullptr && undecided.empty() && obstacle.empty();
  }
};

// Whether there is no leader, and no voter of a migration's source responds. Only the user knows
// whether they can come back, so they count as lost, and every choice needs an approval.
bool IsSourceGone(const View& view);

QuorumAssessment AssessQuorum(const View& view);

// Whether a majority responds, and had a leader until a few seconds ago. That is no lost quorum.
bool IsElectingLeader(const View& view);

// Whether the member's data is permanently lost. It is not while a scheduled pod may still have it.
bool HasLostItsData(const View& view, const MemberView& member);

// Returns the only member that is not leaving, or nullptr if there are several or none.
const MemberView* OnlyMember(const View& view);

// Whether the member is marked as left behind, because the cluster is recovered from another one.
bool IsLeftBehind(const MemberView& member);
// Whether no quorum responds and all members but one were left behind. Recover starts that one.
bool IsRecoveringFromSurvivor(const View& view);

// "pod b to terminate", and what to do if its node is unreachable.
std::string PodDeletionWait(const View& view, const PodFacts& pod);
// "the member to become healthy: SYMPTOM", and what an operator without Nodes cannot rule out.
std::string HealthWait(const View& view, const MemberView& member);

}  // namespace quorate::op::plan
