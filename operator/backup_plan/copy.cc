#include "operator/backup_plan/copy.h"

#include <utility>

#include "operator/backup_plan/retried_job.h"

namespace quorate::op::backup_plan {
namespace {

using api::CopyStatus;

std::string NameOfCopy(const api::EtcdBackup& backup) {
  return backup.meta.name + "-copy";
}

}  // namespace

CopyDecision DecideCopy(const CopyInput& input) {
  const auto& before = input.backup.status.copy;
  if (!input.backup.spec.copy_store_ref) return {RunAction::kNothing, "", before, {}};
  RetriedJob job;
  if (before) {  // both enums have the same order
    job = {static_cast<JobPhase>(before->phase), before->attempt, before->time, before->reason,
           before->message};
  }
  const JobDecision decided = DecideJob({NameOfCopy(input.backup), std::move(job), input.pod,
                                         input.blocked, input.now, input.stores_ready_since});
  CopyStatus status{static_cast<api::BackupPhase>(decided.job.phase), decided.job.attempt,
                    decided.job.time, decided.job.reason, decided.job.message};
  return {decided.action, decided.pod, std::move(status), decided.look_again};
}

bool IsCopyFinished(const api::EtcdBackup& backup) {
  if (!backup.spec.copy_store_ref) return true;
  const auto& status = backup.status.copy;
  return status && (status->phase == api::BackupPhase::kCompleted ||
                    status->phase == api::BackupPhase::kFailed);
}

std::string CopyPodName(const api::EtcdBackup& backup) {
  const auto& status = backup.status.copy;
  return status ? JobPodName(NameOfCopy(backup), status->attempt) : "";
}

}  // namespace quorate::op::backup_plan
