// Migration: a cluster joins a running etcd that no operator made (spec.bootstrap.migrateFrom), and
// later goes on without that one's members, the old ones.
//
// The old cluster's id is put on record before the first slot, so no pod can ever form a cluster of
// its own. From then on the members join as in any growing cluster: FinishInFlight, Learner and
// ScaleUp bring them in. ScaleDown removes the old members when spec.repair.foreignMembers asks for
// it. MigrateIn checks the old cluster before all that, and Finalize takes the members out again
// (LeaveSourceCluster) if the EtcdCluster is deleted in between.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

struct MigrationBlocker {
  std::string what;    // "m0 runs etcd 3.4.9"
  std::string remedy;  // that the operator waits for: "its members to run 3.5, 3.6 or 3.7"
};

// Why no member can join the cluster at migrateFrom; nullopt: one can.
std::optional<MigrationBlocker> FindMigrationBlocker(const View& view);

// "2 of 3 members serve beside 3 of the old cluster".
std::string MigrationProgress(const View& view);
// Whether spec.replicas members of ours vote and answer, and none of them joins or leaves.
bool IsComplete(const View& view);
// The names of the old voters that do not answer; "": all do.
std::string UnreachableSourceVoters(const View& view);

// Before the first member is added to the old cluster, its server has to reach the members there.
// Then names, network and certificates are right. nullopt: it reaches them.
Verdict AwaitContact(const View& view, const MemberView& member, const PlanMaker& plans);

// Until when pods run on although nobody answers, because old members may need them for their
// quorum. The time counts from when `operation` began to wait in this way for this member; nullopt:
// it is over.
std::optional<Time> AnswerDue(const View& view, api::Operation operation,
                              const std::string& member);
// Asked before the pods of a formed cluster end. nullopt: a member answers, none of them runs, or
// no old member can need them.
Verdict AwaitAnswer(const View& view, const PlanMaker& plans, const std::string& why);

// How long the old members may take to reach a learner that was added.
inline constexpr auto kLearnerContactTimeout = std::chrono::minutes(5);
// Whether the slot is that of a learner that they did not reach, and that left less than
// kFailedJoinBackoff ago. Its record stays that long, and no other member joins.
inline constexpr auto kFailedJoinBackoff = std::chrono::minutes(10);
bool IsFailedJoin(const View& view, const api::EtcdMember& slot);
// The first slot for which IsFailedJoin() is true; nullptr: none.
const api::EtcdMember* FindFailedJoin(const View& view);

// The cluster is deleted while it still has old members: ours leave the member list before their
// pods end, because the old ones need a quorum without them. nullopt: that is done.
Verdict LeaveSourceCluster(const View& view);

}  // namespace quorate::op::plan
