// TaskHandler: one kind of task, as two functions that the TaskController calls.
//
// - `plan` reads the cluster, and sets status.plan and status.steps. It changes nothing else.
// - `act` takes the next step and records it in the status. It is called until the task ends.
//
// Each call of `act` may be repeated, because the operator may stop between a step and its record.
// An Error is shown to the user, and the call is retried later. A call fails the task only for a
// permanent problem: for an unresponsive server, or a status that is being written, it waits until
// spec.deadline.
//
// Thread: several workers, never two for one task.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_task.h"
#include "operator/controllers/member_access.h"
#include "operator/controllers/task/task_steps.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::task {

// The result of one call.
struct TaskResult {
  enum class Kind : std::uint8_t {
    kAgain,   // continue immediately
    kWait,    // for something else to happen
    kDone,    // the task has succeeded
    kFailed,  // permanently
  };
  Kind kind = Kind::kAgain;
  std::string text;  // what comes next, what the task waits for, its result, or what to do

  static TaskResult Again(std::string text) { return {Kind::kAgain, std::move(text)}; }
  static TaskResult Wait(std::string text) { return {Kind::kWait, std::move(text)}; }
  static TaskResult Done(std::string text) { return {Kind::kDone, std::move(text)}; }
  static TaskResult Failed(std::string text) { return {Kind::kFailed, std::move(text)}; }
};

struct TaskContext {
  kube::Client& live;
  const MemberAccess& access;
  const api::EtcdTask& task;  // as it was before this call
  const api::EtcdCluster& cluster;
  api::Time now;

  const api::TaskSpec& spec() const { return task.spec; }
  std::string ClusterName() const { return "EtcdCluster " + cluster.meta.name; }
};

struct TaskHandler {
  Result<TaskResult> (*plan)(const TaskContext& context, api::TaskStatus& status);
  Result<TaskResult> (*act)(const TaskContext& context, api::TaskStatus& status);
};

// REQUIRES: the spec is valid.
TaskHandler HandlerFor(const api::TaskSpec& spec);

// task_maintenance.cc
extern const TaskHandler kCompactHandler;
extern const TaskHandler kDefragmentHandler;
extern const TaskHandler kDisarmAlarmHandler;
extern const TaskHandler kCheckConsistencyHandler;
// task_members.cc
extern const TaskHandler kMoveLeaderHandler;
extern const TaskHandler kPromoteHandler;
extern const TaskHandler kRemoveUnknownMemberHandler;
// task_pods.cc
extern const TaskHandler kRestartHandler;
extern const TaskHandler kReplaceHandler;
// task_objects.cc
extern const TaskHandler kBackupHandler;
extern const TaskHandler kRotateCertificatesHandler;
// task_recovery.cc
extern const TaskHandler kRecoverQuorumHandler;
extern const TaskHandler kUndoRecoveryHandler;

// The members and their statuses.
struct TaskMembers {
  std::unique_ptr<etcdclient::Client> etcd;  // nullptr: see `obstacle`
  std::string obstacle;                      // why there is no client
  std::vector<TaskMember> all;               // in the order of the member list
};
Result<TaskMembers> AskMembers(const TaskContext& context);

// Returns one pending step for each of these members.
std::vector<api::TaskStep> StepsFor(const std::vector<TaskMember>& members);

}  // namespace quorate::op::controllers::task
