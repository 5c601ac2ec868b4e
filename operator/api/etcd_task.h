// EtcdTask: one thing that a person wants done once with a cluster.
//
// Exactly one of the optional members of TaskSpec says what. The status is the record of what was
// done, so an operator that restarts goes on from there.
//
// Data only. The member initialisers are the defaults, equal to those of the CRD.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

// The alarms of etcd that a person may take back.
enum class AlarmKind { kNoSpace, kCorrupt };
QUORATE_API_ENUM(AlarmKind, "NoSpace", "Corrupt");

enum class TaskPhase { kPending, kAwaitingApproval, kRunning, kSucceeded, kFailed };
QUORATE_API_ENUM(TaskPhase, "Pending", "AwaitingApproval", "Running", "Succeeded", "Failed");

// Whether a person has to agree to the plan of a task before it begins, with kAnnotationApprove
// (etcd_restore.h).
enum class TaskApproval { kNotRequired, kRequired };
QUORATE_API_ENUM(TaskApproval, "NotRequired", "Required");

enum class TaskOutcome { kPending, kRunning, kDone, kFailed };
QUORATE_API_ENUM(TaskOutcome, "Pending", "Running", "Done", "Failed");

struct CompactTask {  // exactly one of the two
  std::optional<Duration> keep;
  std::optional<std::int64_t> revision;

  bool operator==(const CompactTask&) const = default;
};

struct DefragmentTask {
  bool operator==(const DefragmentTask&) const = default;
};

struct MoveLeaderTask {
  std::string to;  // name of a member

  bool operator==(const MoveLeaderTask&) const = default;
};

struct PromoteTask {
  std::string member;  // name or id (hex) of a learner

  bool operator==(const PromoteTask&) const = default;
};

struct DisarmAlarmTask {
  AlarmKind type = AlarmKind::kNoSpace;

  bool operator==(const DisarmAlarmTask&) const = default;
};

struct CheckConsistencyTask {
  bool operator==(const CheckConsistencyTask&) const = default;
};

struct BackupTask {
  LocalRef store_ref;

  bool operator==(const BackupTask&) const = default;
};

struct RestartTask {
  std::vector<std::string> members;  // names; empty: all

  bool operator==(const RestartTask&) const = default;
};

struct ReplaceTask {
  std::string member;  // its name

  bool operator==(const ReplaceTask&) const = default;
};

struct RemoveUnknownMemberTask {
  std::string id;  // hex

  bool operator==(const RemoveUnknownMemberTask&) const = default;
};

struct RecoverQuorumTask {
  bool operator==(const RecoverQuorumTask&) const = default;
};

struct UndoRecoveryTask {
  bool operator==(const UndoRecoveryTask&) const = default;
};

struct RotateCertificatesTask {
  bool operator==(const RotateCertificatesTask&) const = default;
};

struct TaskSpec {
  LocalRef cluster_ref;
  std::optional<CompactTask> compact;
  std::optional<DefragmentTask> defragment;
  std::optional<MoveLeaderTask> move_leader;
  std::optional<PromoteTask> promote;
  std::optional<DisarmAlarmTask> disarm_alarm;
  std::optional<CheckConsistencyTask> check_consistency;
  std::optional<BackupTask> backup;
  std::optional<RestartTask> restart;
  std::optional<ReplaceTask> replace;
  std::optional<RemoveUnknownMemberTask> remove_unknown_member;
  std::optional<RecoverQuorumTask> recover_quorum;
  std::optional<UndoRecoveryTask> undo_recovery;
  std::optional<RotateCertificatesTask> rotate_certificates;
  bool dry_run = false;
  TaskApproval approval = TaskApproval::kNotRequired;
  Duration deadline = std::chrono::minutes(30);  // 10s..24h, from its start
  std::optional<Duration> ttl_after_finished;    // nullopt: the object stays

  bool operator==(const TaskSpec&) const = default;
};

struct TaskStep {
  std::string member;
  TaskOutcome outcome = TaskOutcome::kPending;
  std::string message;
  std::string uid;  // of the pod or volume claim that goes; "": none does

  bool operator==(const TaskStep&) const = default;
};

struct TaskStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::string task;                       // the name of its field in spec
  TaskPhase phase = TaskPhase::kPending;
  std::string plan;  // what it does, as a sentence; "": not known yet
  std::optional<Time> start_time;
  std::optional<Time> completion_time;
  std::int64_t revision = 0;  // of a compaction or comparison; 0: none
  std::vector<TaskStep> steps;
  std::string result;
  std::vector<Condition> conditions;

  bool operator==(const TaskStatus&) const = default;
};

struct EtcdTask {
  ObjectMeta meta;
  TaskSpec spec;
  TaskStatus status;

  bool operator==(const EtcdTask&) const = default;
};

template <>
struct Kind<EtcdTask> {
  static constexpr std::string_view kName = "EtcdTask";
  static constexpr std::string_view kPlural = "etcdtasks";
};

}  // namespace quorate::op::api
