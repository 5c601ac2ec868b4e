#include "operator/controllers/backup/backup_verifier.h"

#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/json.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/usable_store.h"

namespace quorate::op::controllers::backup {
namespace {

using api::VerificationPhase;
using runtime::EventType;

// The condition that `kubectl wait` looks at. It exists only for backups that are to be verified.
void SetVerified(api::BackupStatus& status, std::int64_t generation, api::Time now) {
  status::Conditions conditions(std::move(status.conditions), generation, now);
  if (!status.verification) {
    conditions.Remove(backup_plan::kVerified);
  } else {
    const api::VerificationStatus& verification = *status.verification;
    const bool finished = verification.phase == VerificationPhase::kPassed ||
                          verification.phase == VerificationPhase::kFailed;
    const auto holds = !finished ? api::ConditionStatus::kUnknown
                       : verification.phase == VerificationPhase::kPassed
                           ? api::ConditionStatus::kTrue
                           : api::ConditionStatus::kFalse;
    const std::string reason = finished && !verification.reason.empty()
                                   ? verification.reason
                                   : std::string(api::Word(verification.phase));
    conditions.Set(backup_plan::kVerified, holds, reason, verification.message);
  }
  status.conditions = conditions.Take();
}

}  // namespace

Result<PendingWork> BackupVerifier::Advance(const api::EtcdBackup& backup,
                                            api::BackupStatus& status, api::Time now) {
  PendingWork next;
  const std::string pod_name = backup_plan::VerificationPodName(backup);
  if (backup_plan::IsVerificationFinished(backup) && !TRY(pods_.MayExist(backup, pod_name)))
    return next;
  const auto decide = [&](const std::optional<backup_plan::RunPod>& pod,
                          const std::string& blocked) {
    return backup_plan::DecideVerification({backup, pod, blocked, now});
  };
  const auto create = [&](const std::string& name) { return CreatePod(backup, name); };
  backup_plan::VerificationDecision decision =
      TRY(AdvanceJob(pods_, backup, pod_name, decide, create, next.finished_pod));
  next.look_again = decision.look_again;
  status.verification = std::move(decision.status);
  SetVerified(status, backup.meta.generation, now);
  return next;
}

Result<std::string> BackupVerifier::CreatePod(const api::EtcdBackup& backup,
                                              const std::string& name) {
  const UsableStore found =
      TRY(FindStore(live_, cached_, {backup.meta.namespace_name, backup.spec.store_ref.name}));
  if (!found.problem.empty()) return found.problem;
  BackupPodRequest request = TRY(pods_.MakeStoredBackupRequest(backup));
  request.name = name;
  request.deadline = std::chrono::ceil<std::chrono::seconds>(backup.spec.deadline);
  request.command = {backup_contract::kVerifyCommand, backup.status.location};
  request.scratch_bytes = backup_plan::ScratchBytes(backup);
  if (backup.spec.verify == api::VerifyMode::kChecksum) {
    request.command.push_back(backup_contract::Argument(backup_contract::kChecksumOnlyFlag));
  }
  return pods_.Create(backup, MakeBackupPod(backup, *found.store, request));
}

void BackupVerifier::Announce(const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const auto& before = backup.status.verification;
  const auto& after = status.verification;
  if (!after || after == before) return;
  const auto record = [&](EventType type, const char* reason, const std::string& note) {
    events_.Record(api::ToJson(backup), type, reason, "Verify", note);
  };
  const bool changed = !before || before->phase != after->phase;
  if (after->phase == VerificationPhase::kPassed && changed) {
    record(EventType::kNormal, "BackupVerified", after->message);
  } else if (after->phase == VerificationPhase::kFailed && changed) {
    record(EventType::kWarning, "VerificationFailed", after->reason + ": " + after->message);
  } else if (after->phase == VerificationPhase::kPending && after->time &&
             (!before || before->time != after->time)) {
    record(EventType::kWarning, "VerificationAttemptFailed",
           after->reason + ": " + after->message + "; retrying");
  }
}

}  // namespace quorate::op::controllers::backup
