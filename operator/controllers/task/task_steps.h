// TaskBefore, NextStep, ChooseRestart: what a task may do next, and with which member.
//
// Everything that takes a member away for a moment does so one at a time, the leader last.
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

namespace quorate::op::controllers::task {

// One entry of the member list, and what its server says.
struct TaskMember {
  std::string name;  // "": never started
  MemberId id;
  std::string endpoint;  // "": it does not answer
  std::vector<std::string> peer_urls;
  bool learner = false;
  bool healthy = false;  // it answers, and knows a leader
  bool leads = false;
  LogIndex applied;
  std::int64_t revision = 0;
  std::int64_t store_bytes = 0;
  std::int64_t quota_bytes = 0;  // 0: not known
};

struct TaskPod {
  std::string name;  // that of its member
  std::string uid;
  bool ready = false;  // and it is not ending
  std::optional<api::Time> ready_since;
};

struct MemberHash {
  std::string name;
  std::uint32_t hash = 0;
  std::int64_t compacted = 0;  // revision; hashes of different ones cannot be compared
};

// Whether the task succeeded or failed.
bool IsOver(const api::EtcdTask& task);
// Whether the task may begin: it needs no approval, or a person has approved its plan.
bool IsApproved(const api::EtcdTask& task);
// The task that has to end first; "": none. A dry run and a compaction disturb nobody, so they wait
// for none and hold none up. The same holds for the recovery of a lost quorum, without which no
// other task can go on, and for a task that waits for its approval.
std::string TaskBefore(const api::EtcdTask& task, const std::vector<api::EtcdTask>& all);
// When the task has failed because it took too long. REQUIRES: it has begun.
api::Time DeadlineOf(const api::EtcdTask& task);

// Whether a quorum answers.
bool IsAvailable(const api::EtcdCluster& cluster);
// Whether the cluster's status has a member of this name. If a list of pods or members lacks it,
// its pod is being made again, or it has not started yet.
bool IsOnRecord(const api::EtcdCluster& cluster, const std::string& member);
// Why no member may be taken away now, as far as the cluster's status tells; "": it may.
std::string DisruptionBlocker(const api::EtcdCluster& cluster);
// The voters that do not answer, as "a and b"; "": all do.
std::string UnreachableVoters(const std::vector<TaskMember>& members);
// "a, b and c"
std::string Listed(const std::vector<std::string>& names);

const TaskMember* FindMember(const std::vector<TaskMember>& members, const std::string& name);
// nullptr: none.
const TaskMember* LeaderOf(const std::vector<TaskMember>& members);
// The healthy voter other than the leader that has applied most entries; nullptr: none.
const TaskMember* NextLeaderOf(const std::vector<TaskMember>& members);
// The step that is not done yet and comes next, the leader's last; nullptr: all are done.
api::TaskStep* NextStep(std::vector<api::TaskStep>& steps, const std::vector<TaskMember>& members);

enum class RestartMove : std::uint8_t { kWait, kMoveLeader, kEvict, kDone };
struct RestartChoice {
  RestartMove move = RestartMove::kWait;
  std::string member;
  std::string why;  // sentence, with kWait
};
// Also notes in `steps` which members have a new pod that serves. unrest: see DisruptionBlocker.
RestartChoice ChooseRestart(std::vector<api::TaskStep>& steps, const std::vector<TaskPod>& pods,
                            const std::vector<TaskMember>& members, const std::string& unrest,
                            api::Time now);

// The members whose data differs from that of most others; all of them if there is no majority.
// nullopt: the hashes cannot be compared, because a compaction ran in between.
std::optional<std::vector<std::string>> Differing(const std::vector<MemberHash>& hashes);

// Whether the other voters are a quorum without this member.
bool MayLeave(const TaskMember& member, const std::vector<TaskMember>& members);

}  // namespace quorate::op::controllers::task
