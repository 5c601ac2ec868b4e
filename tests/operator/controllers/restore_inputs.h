// Begin: the input of a restore decision, and the ways in which tests change it.
#pragma once

#include <gtest/gtest.h>

#include "operator/controllers/restore/restore_decision.h"
#include "tests/operator/api/history_edits.h"

namespace quorate::op::controllers {

inline void IssueOrder(restore::RestoreInput& input, const std::string& uid) {
  model::Order(*input.cluster, {uid, "of-" + uid, input.restore.spec.source, /*revision=*/90});
  restore::LoadHistory(input);
}

inline void ExecuteOrder(restore::RestoreInput& input, const std::string& uid) {
  IssueOrder(input, uid);
  const auto changes = model::BeginRestore(*input.cluster, uid, input.now);
  ASSERT_TRUE(changes.ok());
  model::Apply(*input.cluster, *changes);
  restore::LoadHistory(input);
}

inline void Serve(api::EtcdCluster& cluster, const std::string& id) {
  cluster.meta.annotations[std::string(api::kAnnotationClusterId)] = id;
  cluster.status.cluster_id = id;
  cluster.status.conditions = {{"Available", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
}

inline void Approve(restore::RestoreInput& input) {
  input.restore.meta.annotations[std::string(api::kAnnotationApprove)] = "a";
}

inline void LoseQuorum(restore::RestoreInput& input) {
  input.cluster->status.conditions = {{"Available", api::ConditionStatus::kFalse, 0,
                                       input.now - std::chrono::minutes(1), "Test", ""}};
}

inline void BackUp(restore::RestoreInput& input, api::BackupPhase phase) {
  input.restore.status.phase = api::RestorePhase::kSafetyBackup;
  Approve(input);
  input.safety.emplace().status.phase = phase;
  input.safety->status.revision = 88;
}

// A serving cluster, and an EtcdRestore whose test restore has just passed.
inline restore::RestoreInput Begin() {
  restore::RestoreInput input;
  input.restore.meta.name = "back";
  input.restore.meta.uid = "r1";
  input.restore.spec.cluster_ref.name = "a";
  input.restore.spec.source.emplace().backup_ref = api::LocalRef{"monday"};
  input.cluster.emplace().meta.name = "a";
  Serve(*input.cluster, "cafe");
  input.source = {"", "EtcdBackup monday", "s", 40, {}, false};
  input.source.path = "a/monday";
  input.source.content_hash = "815";
  input.volumes = {{"cafe", 3}, {"beef", 3}};
  input.cluster->status.voters = 3;
  input.restore.status.test_restore = {"a/monday", "", input.now, "a"};
  return input;
}

}  // namespace quorate::op::controllers
