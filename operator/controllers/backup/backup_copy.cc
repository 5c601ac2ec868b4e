#include "operator/controllers/backup/backup_copy.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/json.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/second_store.h"
#include "operator/controllers/backup/usable_store.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {
namespace {

using api::BackupPhase;
using runtime::EventType;

// The condition that `kubectl wait` looks at. It exists only for backups with a second store.
void SetCopied(api::BackupStatus& status, std::int64_t generation, api::Time now) {
  const api::CopyStatus& copy = *status.copy;
  const auto holds = copy.phase == BackupPhase::kCompleted ? api::ConditionStatus::kTrue
                     : copy.phase == BackupPhase::kFailed  ? api::ConditionStatus::kFalse
                                                           : api::ConditionStatus::kUnknown;
  status::Conditions conditions(std::move(status.conditions), generation, now);
  conditions.Set("Copied", holds, api::Word(copy.phase), copy.message);
  status.conditions = conditions.Take();
}

}  // namespace

Result<PendingWork> BackupCopy::Advance(const api::EtcdBackup& backup, api::BackupStatus& status,
                                        api::Time now) {
  PendingWork next;
  const std::string pod_name = backup_plan::CopyPodName(backup);
  if (backup_plan::IsCopyFinished(backup) && !TRY(pods_.MayExist(backup, pod_name))) return next;
  const std::optional<api::Time> stores_ready_since = TRY(StoresReadySince(backup));
  const auto decide = [&](const std::optional<backup_plan::RunPod>& pod,
                          const std::string& blocked) {
    return backup_plan::DecideCopy({backup, pod, blocked, now, stores_ready_since});
  };
  const auto create = [&](const std::string& name) { return CreatePod(backup, name); };
  backup_plan::CopyDecision decision =
      TRY(AdvanceJob(pods_, backup, pod_name, decide, create, next.finished_pod));
  next.look_again = decision.look_again;
  status.copy = std::move(decision.status);
  if (status.copy) SetCopied(status, backup.meta.generation, now);
  return next;
}

Result<std::optional<api::Time>> BackupCopy::StoresReadySince(const api::EtcdBackup& backup) {
  std::optional<api::Time> since;
  if (!backup.spec.copy_store_ref) return since;
  for (const api::LocalRef& ref : {backup.spec.store_ref, *backup.spec.copy_store_ref}) {
    const auto object = TRY(kube::FindObject(cached_, kube::resources::kEtcdBackupStores,
                                             {backup.meta.namespace_name, ref.name}));
    if (!object) return std::optional<api::Time>();
    const auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
    const api::Condition* ready = status::FindCondition(store.status.conditions, "Ready");
    if (ready == nullptr || ready->status != api::ConditionStatus::kTrue) {
      return std::optional<api::Time>();
    }
    since = std::max(since, ready->last_transition);
  }
  return since;
}

Result<std::string> BackupCopy::CreatePod(const api::EtcdBackup& backup, const std::string& name) {
  const std::string& ns = backup.meta.namespace_name;
  const UsableStore from = TRY(FindStore(live_, cached_, {ns, backup.spec.store_ref.name}));
  if (!from.problem.empty()) return from.problem;
  const UsableStore to = TRY(FindStore(live_, cached_, {ns, backup.spec.copy_store_ref->name}));
  if (!to.problem.empty()) return to.problem;
  BackupPodRequest request = TRY(pods_.MakeStoredBackupRequest(backup));
  request.name = name;
  request.deadline = std::chrono::ceil<std::chrono::seconds>(backup.spec.deadline);
  request.command = {backup_contract::kCopyCommand, backup.status.location};
  kube::Json pod = MakeBackupPod(backup, *from.store, request);
  std::string problem = AddSecondStore(*to.store, pod);
  if (!problem.empty()) return problem;
  return pods_.Create(backup, pod);
}

void BackupCopy::Announce(const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const auto& before = backup.status.copy;
  const auto& after = status.copy;
  if (!after || after == before) return;
  const auto record = [&](EventType type, const char* reason, const std::string& note) {
    events_.Record(api::ToJson(backup), type, reason, "Copy", note);
  };
  const bool changed = !before || before->phase != after->phase;
  if (after->phase == BackupPhase::kCompleted && changed) {
    record(EventType::kNormal, "BackupCopied",
           "the backup was copied to EtcdBackupStore " + backup.spec.copy_store_ref->name);
  } else if (after->phase == BackupPhase::kFailed && changed) {
    record(EventType::kWarning, "CopyFailed", after->reason + ": " + after->message);
  } else if (after->phase == BackupPhase::kPending && after->time &&
             (!before || before->time != after->time)) {
    record(EventType::kWarning, "CopyAttemptFailed",
           after->reason + ": " + after->message + "; retrying");
  }
}

}  // namespace quorate::op::controllers::backup
