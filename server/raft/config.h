// Config: the voters and learners, and the single-step changes of them.
//
// A change adds or removes one voter at most, so that the majorities before and after overlap and
// no joint configuration is needed. Config only computes the new sets. Whether a change is wise
// (quorum kept, learner caught up) is checked before it is proposed.
//
// Invariants: voters and learners are sorted and disjoint; no id is 0.
// Errors: kInvalidArgument for a state or change that this scheme cannot express.
// Source: Raft thesis, section 4.1.
#pragma once

#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::raft {

class Config {
 public:
  Config() = default;
  // Refuses joint states, duplicate ids and the id 0.
  static Result<Config> From(const ConfState& state);
  ConfState ToConfState() const;

  // The configuration after `change`. Nothing changes if an existing voter is added, an unknown
  // member is removed, a member is updated, or the member is 0. kAddNode promotes a learner, and
  // kAddLearnerNode demotes a voter. Errors: removing or demoting the last voter.
  Result<Config> After(const ConfChange& change) const;

  const std::vector<MemberId>& voters() const { return voters_; }
  const std::vector<MemberId>& learners() const { return learners_; }
  bool IsVoter(MemberId id) const;
  bool IsLearner(MemberId id) const;
  bool Contains(MemberId id) const { return IsVoter(id) || IsLearner(id); }
  bool operator==(const Config&) const = default;

 private:
  std::vector<MemberId> voters_;
  std::vector<MemberId> learners_;
};

}  // namespace quorate::server::raft
