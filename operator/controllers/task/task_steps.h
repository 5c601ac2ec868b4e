// TaskBefore, NextStep, ChooseRestart: what a task may do next, and with which member.
//
// A task that makes members temporarily unavailable handles one at a time, the leader last.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_task.h"
#include "operator/model/approval.h"

namespace quorate::op::controllers::task {

// One entry of the member list, and the status that its server reports.
struct TaskMember {
  std::string name;  // empty if it never started
  MemberId id;
  std::string endpoint;  // empty if it is not responding
  std::vector<std::string> peer_urls;
  bool learner = false;
  bool healthy = false;  // it responds and has a leader
  bool leads = false;
  LogIndex applied;
  std::int64_t revision = 0;
  std::int64_t store_bytes = 0;
  std::int64_t quota_bytes = 0;  // 0 if unknown
};

struct TaskPod {
  std::string name;  // the same as its member's
  std::string uid;
  bool ready = false;  // and not terminating
  std::optional<api::Time> ready_since;
};

struct MemberHash {
  std::string name;
  std::uint32_t hash = 0;
  std::int64_t compacted = 0;  // revision; hashes are comparable only if this is equal
};

// Whether the task succeeded or failed.
bool IsFinished(const api::EtcdTask& task);
// Whether the task may start: it needs no approval, or the user has approved its plan.
bool IsApproved(const api::EtcdTask& task);
// A task's spec is immutable and its plan is made once, so the cluster's name serves as the ID.
model::Approval ApprovalOfTask(const api::EtcdTask& task);
// Returns the task that must finish first, or "". A dry run and a compaction are not disruptive, so
// they neither wait nor block. The same applies to a quorum recovery, without which no other task
// can proceed, and to a task that is waiting for approval.
std::string TaskBefore(const api::EtcdTask& task, const std::vector<api::EtcdTask>& all);
// Returns when the task times out. REQUIRES: it has started.
api::Time DeadlineOf(const api::EtcdTask& task);

// Whether the cluster has quorum.
bool IsAvailable(const api::EtcdCluster& cluster);
// Whether the cluster's status has a member with this name. If a list of pods or members lacks it,
// its pod is being recreated, or it has not started yet.
bool IsOnRecord(const api::EtcdCluster& cluster, const std::string& member);
// Returns why no member may be disrupted now, according to the cluster's status, or "".
std::string DisruptionBlocker(const api::EtcdCluster& cluster);
// Returns the voters that are not responding, as "a and b", or "".
std::string UnreachableVoters(const std::vector<TaskMember>& members);
// "a, b and c"
std::string Listed(const std::vector<std::string>& names);

const TaskMember* FindMember(const std::vector<TaskMember>& members, const std::string& name);
// Returns nullptr if there is no leader.
const TaskMember* LeaderOf(const std::vector<TaskMember>& members);
// Returns the healthy follower that has applied the most entries, or nullptr.
const TaskMember* NextLeaderOf(const std::vector<TaskMember>& members);
// Returns the next unfinished step, the leader's last, or nullptr if all are done.
api::TaskStep* NextStep(std::vector<api::TaskStep>& steps, const std::vector<TaskMember>& members);
// Finishes a step without acting on its member, which has left or does not serve.
void Skip(api::TaskStep& step);
// Describes finished steps, for example "2 members were restarted, 1 skipped".
std::string Summarize(const std::vector<api::TaskStep>& steps, const std::string& participle);

enum class RestartMove : std::uint8_t { kWait, kMoveLeader, kEvict, kDone };
struct RestartChoice {
  RestartMove move = RestartMove::kWait;
  std::string member;
  std::string why;  // the status message for kWait
};
// Also records in `steps` which members have a new pod that is serving. `blocker` is the result of
// DisruptionBlocker().
RestartChoice ChooseRestart(std::vector<api::TaskStep>& steps, const std::vector<TaskPod>& pods,
                            const std::vector<TaskMember>& members, const std::string& blocker,
                            api::Time now);

// Returns the members whose data differs from the majority, or all of them if there is no majority.
// Returns nullopt if the hashes are not comparable, because a compaction ran in between.
std::optional<std::vector<std::string>> Differing(const std::vector<MemberHash>& hashes);

// Whether the other voters have a quorum without this member.
bool MayLeave(const TaskMember& member, const std::vector<TaskMember>& members);

}  // namespace quorate::op::controllers::task
