#include "controllers/backup_trial.h"

#include <utility>

#include "api/json.h"
#include "controllers/usable_store.h"
#include "status/conditions.h"

namespace quorate::controllers {
namespace {

using api::VerificationPhase;
using runtime::EventType;

// The condition that `kubectl wait` looks at. It exists only for backups that are to be proven.
void SetVerified(api::BackupStatus& status, std::int64_t generation, api::Time now) {
  status::Conditions conditions(std::move(status.conditions), generation, now);
  if (!status.verification) {
    conditions.Remove(backup::kVerified);
  } else {
    const api::VerificationStatus& proof = *status.verification;
    const bool over =
        proof.phase == VerificationPhase::kPassed || proof.phase == VerificationPhase::kFailed;
    const auto holds = !over                                       ? api::ConditionStatus::kUnknown
                       : proof.phase == VerificationPhase::kPassed ? api::ConditionStatus::kTrue
                                                                   : api::ConditionStatus::kFalse;
    const std::string reason =
        over && !proof.reason.empty() ? proof.reason : std::string(api::Word(proof.phase));
    conditions.Set(backup::kVerified, holds, reason, proof.message);
  }
  status.conditions = conditions.Take();
}

}  // namespace

BackupTrial::BackupTrial(kube::Client& live, kube::Reader& cached, runtime::EventRecorder& events,
                         OwnedPods& pods)
    : live_(live), cached_(cached), events_(events), pods_(pods) {}

Result<NextErrand> BackupTrial::Advance(const api::EtcdBackup& backup, api::BackupStatus& status,
                                        api::Time now) {
  NextErrand next;
  const std::string pod_name = backup::TrialPod(backup);
  if (backup::IsTrialOver(backup) && !TRY(pods_.MayExist(backup, pod_name))) return next;
  const auto decide = [&](const std::optional<backup::RunPod>& pod, const std::string& blocked) {
    return backup::DecideTrial({backup, pod, blocked, now});
  };
  const auto create = [&](const std::string& name) { return CreatePod(backup, name); };
  backup::TrialDecision decision =
      TRY(Attend(pods_, backup, pod_name, decide, create, next.spent_pod));
  next.look_again = decision.look_again;
  status.verification = std::move(decision.status);
  SetVerified(status, backup.meta.generation, now);
  return next;
}

Result<std::string> BackupTrial::CreatePod(const api::EtcdBackup& backup, const std::string& name) {
  const UsableStore found =
      TRY(FindStore(live_, cached_, {backup.meta.namespace_name, backup.spec.store_ref.name}));
  if (!found.trouble.empty()) return found.trouble;
  BackupPodRequest request = TRY(pods_.ForStored(backup));
  request.name = name;
  request.deadline = std::chrono::ceil<std::chrono::seconds>(backup.spec.deadline);
  request.command = {"verify", backup.status.location};
  request.scratch_bytes = backup::ScratchBytes(backup);
  if (backup.spec.verify == api::VerifyMode::kChecksum)
    request.command.push_back("--checksum-only");
  return pods_.Create(backup, MakeBackupPod(backup, *found.store, request));
}

void BackupTrial::Announce(const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const auto& before = backup.status.verification;
  const auto& after = status.verification;
  if (!after || after == before) return;
  const auto tell = [&](EventType type, const char* reason, const std::string& note) {
    events_.Record(api::ToJson(backup), type, reason, "Verify", note);
  };
  const bool changed = !before || before->phase != after->phase;
  if (after->phase == VerificationPhase::kPassed && changed) {
    tell(EventType::kNormal, "BackupVerified", after->message);
  } else if (after->phase == VerificationPhase::kFailed && changed) {
    tell(EventType::kWarning, "VerificationFailed", after->reason + ": " + after->message);
  } else if (after->phase == VerificationPhase::kPending && after->time &&
             (!before || before->time != after->time)) {
    tell(EventType::kWarning, "VerificationAttemptFailed",
         after->reason + ": " + after->message + "; it is tried again");
  }
}

}  // namespace quorate::controllers
