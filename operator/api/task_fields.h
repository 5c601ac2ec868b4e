// Fields of EtcdTask and its parts; see fields.h.
#pragma once

#include "operator/api/etcd_task.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, CompactTask& s) {
  v("keep", s.keep);
  v("revision", s.revision);
}

template <typename V>
void Fields(V& /*v*/, DefragmentTask& /*s*/) {}

template <typename V>
void Fields(V& v, MoveLeaderTask& s) {
  v("to", s.to);
}

template <typename V>
void Fields(V& v, PromoteTask& s) {
  v("member", s.member);
}

template <typename V>
void Fields(V& v, DisarmAlarmTask& s) {
  v("type", s.type);
}

template <typename V>
void Fields(V& /*v*/, CheckConsistencyTask& /*s*/) {}

template <typename V>
void Fields(V& v, BackupTask& s) {
  v("storeRef", s.store_ref);
}

template <typename V>
void Fields(V& v, RestartTask& s) {
  v("members", s.members);
}

template <typename V>
void Fields(V& v, ReplaceTask& s) {
  v("member", s.member);
}

template <typename V>
void Fields(V& v, RemoveUnknownMemberTask& s) {
  v("id", s.id);
}

template <typename V>
void Fields(V& /*v*/, RecoverQuorumTask& /*s*/) {}

template <typename V>
void Fields(V& /*v*/, UndoRecoveryTask& /*s*/) {}

template <typename V>
void Fields(V& /*v*/, RotateCertificatesTask& /*s*/) {}

template <typename V>
void Fields(V& v, TaskSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("compact", s.compact);
  v("defragment", s.defragment);
  v("moveLeader", s.move_leader);
  v("promote", s.promote);
  v("disarmAlarm", s.disarm_alarm);
  v("checkConsistency", s.check_consistency);
  v("backup", s.backup);
  v("restart", s.restart);
  v("replace", s.replace);
  v("removeUnknownMember", s.remove_unknown_member);
  v("recoverQuorum", s.recover_quorum);
  v("undoRecovery", s.undo_recovery);
  v("rotateCertificates", s.rotate_certificates);
  v("dryRun", s.dry_run);
  v("approval", s.approval);
  v("deadline", s.deadline);
  v("ttlAfterFinished", s.ttl_after_finished);
}

template <typename V>
void Fields(V& v, TaskStep& s) {
  v("member", s.member);
  v("outcome", s.outcome);
  v("message", s.message);
  v("uid", s.uid);
}

template <typename V>
void Fields(V& v, TaskStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("task", s.task);
  v("phase", s.phase);
  v("plan", s.plan);
  v("startTime", s.start_time);
  v("completionTime", s.completion_time);
  v("revision", s.revision);
  v("steps", s.steps);
  v("result", s.result);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
