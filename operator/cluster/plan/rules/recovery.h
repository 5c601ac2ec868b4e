// Outlook, IsRecoveringFromSurvivor: what is left of a cluster without quorum, and whether it is
// being recovered.
//
// A voter is lost if its data is gone or can never be used again (evidence.h). One that only does
// not answer is undecided: it may come back, and may have newer data than the others, or even serve
// with others where the operator cannot reach it.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

struct QuorumAssessment {
  int voters = 0;  // also those that were left behind
  int answering = 0;
  int lost = 0;
  std::string missing;    // who does not answer, and why
  std::string failed;     // the names of those that are lost
  std::string undecided;  // the names of those that may come back
  std::string machines;   // the names of those that are lost because their Node object is gone
  // The answering voter that has most of the log; nullptr: none answers.
  const MemberView* survivor = nullptr;
  // Why the cluster cannot go on from the survivor although too few others can come back; "": it
  // can.
  std::string obstacle;

  // Whether too few voters can come back by themselves.
  bool IsPermanentlyLost() const { return voters - lost < View::Quorum(voters); }
  // Whether the cluster can go on from the survivor without giving up newer data by mistake.
  bool AllowsRecovery() const {
    return IsPermanentlyLost() && survivor != nullptr && undecided.empty() && obstacle.empty();
  }
};

QuorumAssessment AssessQuorum(const View& view);

// Whether the member's data is lost for good. It is not while a pod on a node may still have it.
bool HasLostItsData(const View& view, const MemberView& member);

// The only member that is not leaving; nullptr: there are several, or none.
const MemberView* OnlyMember(const View& view);

// On record as left behind, because the cluster goes on from another member.
bool IsLeftBehind(const MemberView& member);
// No quorum answers, and all members but one were left behind: Recover starts that one.
bool IsRecoveringFromSurvivor(const View& view);

// The newest revision of the current timeline that the cluster's backups and archive hold, if the
// survivor lacks it; 0: a restore would not bring back more than a recovery.
std::int64_t RevisionOnlyInBackups(const View& view, const MemberView& survivor);
// "nightly-8 of ..., revision 4700, proven, and with the archive up to ..."
std::string DescribeBackup(const RestoreCandidate& backup);
// The command that restores the cluster from this EtcdBackup.
std::string RestoreCommand(const View& view, const RestoreCandidate& backup);

// "pod b to be gone", and what to do if its node is silent.
std::string PodDeletionWait(const PodFacts& pod);
// A person agrees with this command: "kubectl -n db annotate etcdcluster a ...".
std::string RecoveryApprovalCommand(const View& view);

}  // namespace quorate::op::plan
