// Migration: a cluster joins a running etcd that no operator manages (the source cluster, in
// spec.bootstrap.migrateFrom), and later continues without the source's members.
//
// The source's cluster ID is recorded before the first slot is created, so no pod can ever
// bootstrap a separate cluster. Then members join as in any scale-up, through FinishInFlight,
// Learner and ScaleUp. ScaleDown removes the source's members when spec.repair.foreignMembers asks
// for it. MigrateIn checks the source before all that, and Finalize removes our members again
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
  std::string remedy;  // what the operator waits for: "its members to run 3.5, 3.6 or 3.7"
};

// Returns why no member can join the source cluster, or nullopt if one can.
std::optional<MigrationBlocker> FindMigrationBlocker(const View& view);

// "2 of 3 members are serving alongside 3 of the source cluster".
std::string MigrationProgress(const View& view);
// Whether spec.replicas of our members are healthy voters, and none of them is joining or leaving.
bool IsComplete(const View& view);
// Returns the names of the source's voters that are not responding, or "".
std::string UnreachableSourceVoters(const View& view);

// Before the first member is added to the source cluster, its server must reach the members there,
// which shows that names, network and certificates are correct. Returns nullopt once it does.
Verdict AwaitContact(const View& view, const MemberView& member, const PlanMaker& plans);

// Returns until when pods keep running although no member responds, because the source's members
// may need them for quorum. The time counts from when `operation` began this wait for this member.
// Returns nullopt when it is over.
std::optional<Time> AnswerDue(const View& view, api::Operation operation,
                              const std::string& member);
// Called before the pods of a bootstrapped cluster are stopped. Returns nullopt if a member
// responds, none is running, or no source member can need them.
Verdict AwaitAnswer(const View& view, const PlanMaker& plans, const std::string& why);

// How long the source's members may take to reach a learner that was added.
inline constexpr auto kLearnerContactTimeout = std::chrono::minutes(5);
// Whether the slot belongs to a learner that they did not reach, and that was removed less than
// kFailedJoinBackoff ago. Its EtcdMember is kept that long, and no other member joins.
inline constexpr auto kFailedJoinBackoff = std::chrono::minutes(10);
bool IsFailedJoin(const View& view, const api::EtcdMember& slot);
// Returns the first slot for which IsFailedJoin() is true, or nullptr.
const api::EtcdMember* FindFailedJoin(const View& view);

// The cluster is deleted while it still has source members. Our members leave the member list
// before their pods stop, because the source needs a quorum without them. Returns nullopt when that
// is done.
Verdict LeaveSourceCluster(const View& view);

}  // namespace quorate::op::plan
