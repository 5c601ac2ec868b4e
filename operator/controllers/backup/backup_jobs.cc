#include "operator/controllers/backup/backup_jobs.h"

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/pod_shape.h"
#include "operator/backup_plan/verification.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/restorable_facts.h"
#include "operator/controllers/backup/usable_store.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/kube/find_object.h"
#include "operator/model/tools_release.h"

namespace quorate::op::controllers::backup {
namespace {

using api::BackupPhase;
using api::VerificationPhase;
using runtime::EventType;

// On a verification pod: the reason of the backup's status.obstacle when the pod was created.
constexpr const char* kAnnotationObstacle = "quorate.dev/obstacle";
constexpr std::chrono::seconds kReplayDeadline = std::chrono::hours(6);

api::ConditionStatus ConditionOfJob(bool succeeded, bool failed) {
  if (succeeded) return api::ConditionStatus::kTrue;
  return failed ? api::ConditionStatus::kFalse : api::ConditionStatus::kUnknown;
}

// The condition that `kubectl wait` looks at. It exists only for backups that are to be verified.
void SetVerified(api::BackupStatus& status, std::int64_t generation, api::Time now) {
  status::Conditions conditions(std::move(status.conditions), generation, now);
  if (const auto& result = status.verification) {
    const auto holds = ConditionOfJob(result->phase == VerificationPhase::kPassed,
                                      result->phase == VerificationPhase::kFailed);
    const bool has_reason = holds != api::ConditionStatus::kUnknown && !result->reason.empty();
    conditions.Set(backup_plan::kVerified, holds,
                   has_reason ? result->reason : std::string(api::Word(result->phase)),
                   result->message);
  } else {
    conditions.Remove(backup_plan::kVerified);
  }
  status.conditions = conditions.Take();
}

// Since when both stores have been Ready; nullopt if one of them is not Ready or does not exist.
Result<std::optional<api::Time>> StoresReadySince(kube::Reader& cached,
                                                  const api::EtcdBackup& backup) {
  std::optional<api::Time> since;
  if (!backup.spec.copy_store_ref) return since;
  for (const api::LocalRef& ref : {backup.spec.store_ref, *backup.spec.copy_store_ref}) {
    const auto object = TRY(kube::FindObject(cached, kube::resources::kEtcdBackupStores,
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

// Records the failure of a job, or of one of its attempts.
template <typename JobStatus>
void AnnounceFailure(runtime::EventRecorder& events, const kube::Json& backup, const char* action,
                     const char* failed, const char* attempt_failed, const JobStatus& before,
                     const JobStatus& after) {
  const std::string note = after.reason + ": " + after.message;
  if (after.phase == decltype(after.phase)::kFailed) {
    if (before.phase != after.phase)
      events.Record(backup, EventType::kWarning, failed, action, note);
  } else if (after.time && after.time != before.time) {
    events.Record(backup, EventType::kWarning, attempt_failed, action, note + "; retrying");
  }
}

}  // namespace

void EndOverdueAttempt(api::Time now, Job& job, PendingWork& work) {
  constexpr std::chrono::minutes kForKubelet{2};  // its own report says more
  const auto* running = job.As<JobRunning>();
  const auto* blocked = job.As<JobBlocked>();
  if (!job.exists() || (running == nullptr && blocked == nullptr)) return;
  const std::chrono::seconds deadline(kube::Number(job.pod, "/spec/activeDeadlineSeconds"));
  const auto began = std::max(api::ParseTime(kube::Text(job.pod, "/metadata/creationTimestamp")),
                              api::ParseTime(kube::Text(job.pod, "/status/startTime")));
  if (!began || deadline.count() == 0 || kube::Text(job.pod, "/spec/nodeName").empty()) return;
  const api::Time due = *began + deadline + kForKubelet;
  if (now < due) {
    work.look_again = std::min(due, work.look_again.value_or(due));
    return;
  }
  const std::string& cause = running != nullptr ? running->problem : blocked->message;
  job.state =
      JobFailed{backup_plan::kReasonPodFailed,
                "the attempt has exceeded its deadline" + (cause.empty() ? "" : ": " + cause), due};
}

Result<JobSpec> BackupJobs::MakeSpec(const api::EtcdBackup& backup, const std::string& name) {
  const auto object =
      TRY(kube::FindObject(context_.cached, kube::resources::kEtcdClusters,
                           {backup.meta.namespace_name, backup.spec.cluster_ref.name}));
  std::optional<api::EtcdCluster> cluster;
  if (object) cluster = TRY(ReadCluster(context_.cached, *object));
  JobSpec spec = runner_.MakeSpec(api::ToJson(backup), name, cluster ? &*cluster : nullptr);
  spec.labels = {{std::string(api::kLabelBackup), backup.meta.name}};
  spec.deadline = std::chrono::ceil<std::chrono::seconds>(backup.spec.deadline);
  if (cluster) return spec;
  const std::string image = kube::Annotation(spec.owner, kAnnotationImage);
  if (!image.empty()) spec.image = image;
  const kube::Json placement = ParseJson(kube::Annotation(spec.owner, kAnnotationPlacement));
  if (placement.is_object() && api::CheckPodShape(placement, "").empty())
    spec.placement.update(placement);
  return spec;
}

Result<std::string> BackupJobs::CurrentImage(const api::EtcdBackup& backup) {
  const auto cluster = TRY(
      context_.Read<api::EtcdCluster>(context_.cached, kube::resources::kEtcdClusters,
                                      {backup.meta.namespace_name, backup.spec.cluster_ref.name}));
  if (cluster && model::HasToolsOf(cluster->spec, model::kOriginRelease))
    return TRY(MakeSpec(backup, "")).image;
  return runner_.OperatorsImage(cluster.value_or(api::EtcdCluster()));
}

Result<Job> BackupJobs::Find(const api::EtcdBackup& backup, const std::string& name, bool is_over) {
  if (!is_over) return runner_.Find(backup.meta, name);
  return runner_.FindCached(backup.meta, name,
                            std::string(api::kLabelBackup) + "=" + backup.meta.name);
}

Result<Job> BackupJobs::StartVerification(const api::EtcdBackup& backup, const std::string& name,
                                          bool with_archive) {
  JobSpec spec = TRY(MakeSpec(backup, name));
  spec.command = {backup_contract::kVerifyCommand, backup.status.location};
  spec.scratch_bytes = backup_plan::ScratchBytes(backup);
  if (backup_plan::RequestedMode(backup) == api::VerifyMode::kChecksum) {
    spec.command.push_back(backup_contract::Argument(backup_contract::kChecksumOnlyFlag));
  }
  if (with_archive) {
    spec.command.push_back(backup_contract::Argument(backup_contract::kNewestFlag));
    spec.deadline = std::max(spec.deadline, kReplayDeadline);
    // What the archive adds is not known, so the space doubles while the pod runs out of it.
    const auto& last = backup.status.renewal;
    if (last && (last->reason == backup_plan::kReasonPodFailed ||
                 last->reason == backup_contract::kReasonDiskFull)) {
      spec.scratch_bytes <<= std::clamp(last->attempt, 0, 4);
    }
  }
  if (const auto& obstacle = backup.status.obstacle)
    spec.annotations[kAnnotationObstacle] = obstacle->reason;
  return runner_.Start(spec, backup.spec.store_ref.name);
}

Status BackupJobs::Verify(const api::EtcdBackup& backup, api::Time now, api::BackupStatus& status,
                          PendingWork& work) {
  const backup_plan::RestorableFacts facts = TRY(ReadRestorableFacts(context_.cached, backup));
  api::EtcdBackup next = backup;
  next.status = backup_plan::Reassess(backup, facts);
  next.status.observed_generation = status.observed_generation;
  next.status.conditions = status.conditions;

  const bool was_finished = backup_plan::IsVerificationFinished(next);
  const Job last = TRY(Find(next, backup_plan::VerificationPodName(next), was_finished));
  const auto verify = [&](const std::string& name) { return StartVerification(next, name, false); };
  const auto result =
      TRY(Advance({next, {}, "", now}, last, backup_plan::DecideVerification, verify, work));
  next.status.verification = result;
  const bool passed = !was_finished && result && result->phase == VerificationPhase::kPassed;
  if (passed && facts.store && !kube::Annotation(last.pod, kAnnotationObstacle).empty()) {
    next.status.stored_with = facts.settings;  // for example, the data has moved with the store
    next.status.obstacle.reset();
  }

  const Job renewal =
      TRY(Find(next, backup_plan::RenewalPodName(next), !backup_plan::IsRenewing(next)));
  const auto decide = [&](const backup_plan::RunInput& input) {
    return backup_plan::DecideRenewal(input, facts);
  };
  const auto renew = [&](const std::string& name) {
    return StartVerification(next, name, facts.with_archive);
  };
  status = TRY(Advance({next, {}, "", now}, renewal, decide, renew, work));
  SetVerified(status, backup.meta.generation, now);
  return {};
}

Status BackupJobs::Copy(const api::EtcdBackup& backup, api::Time now, api::BackupStatus& status,
                        PendingWork& work) {
  if (!backup.spec.copy_store_ref) return {};
  const kube::ObjectRef target{backup.meta.namespace_name, backup.spec.copy_store_ref->name};
  const auto start = [&](const std::string& name) -> Result<Job> {
    const auto unusable = [](const std::string& why) {
      return Job{JobBlocked{JobBlocked::Cause::kUnusableStore, why}};
    };
    const UsableStore from =
        TRY(FindStore(context_.live, context_.cached, {target.ns, backup.spec.store_ref.name}));
    if (!from.store || !from.problem.empty()) return unusable(from.problem);
    const UsableStore to = TRY(FindStore(context_.live, context_.cached, target));
    if (!to.store || !to.problem.empty()) return unusable(to.problem);
    if (from.store->spec.service_account_name != to.store->spec.service_account_name) {
      return unusable(
          "backups cannot be copied to EtcdBackupStore " + target.name +
          ": its service account differs from that of the first store; use the same one for both");
    }
    JobSpec spec = TRY(MakeSpec(backup, name));
    spec.command = {backup_contract::kCopyCommand, backup.status.location};
    spec.second_store = to.store->spec;
    return runner_.StartPod(spec.owner, MakeJobPod(spec, *from.store));
  };
  const auto ready_since = TRY(StoresReadySince(context_.cached, backup));
  Job last =
      TRY(Find(backup, backup_plan::CopyPodName(backup), backup_plan::IsCopyFinished(backup)));
  const api::CopyStatus copy = TRY(Advance({backup, {}, "", now, ready_since}, std::move(last),
                                           backup_plan::DecideCopy, start, work));
  status.copy = copy;
  status::Conditions conditions(std::move(status.conditions), backup.meta.generation, now);
  conditions.Set(
      "Copied",
      ConditionOfJob(copy.phase == BackupPhase::kCompleted, copy.phase == BackupPhase::kFailed),
      api::Word(copy.phase), copy.message);
  status.conditions = conditions.Take();
  return {};
}

void BackupJobs::Announce(const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const kube::Json object = api::ToJson(backup);
  if (const auto& after = status.verification) {
    const auto before = backup.status.verification.value_or(api::VerificationStatus{});
    if (after->phase != VerificationPhase::kPassed) {
      AnnounceFailure(context_.events, object, "Verify", "VerificationFailed",
                      "VerificationAttemptFailed", before, *after);
    } else if (before.phase != after->phase) {
      context_.events.Record(object, EventType::kNormal, "BackupVerified", "Verify",
                             after->message);
    }
  }
  if (const auto& after = status.renewal; after && after->phase != BackupPhase::kCompleted) {
    AnnounceFailure(context_.events, object, "Verify", "RenewalFailed", "VerificationAttemptFailed",
                    backup.status.renewal.value_or(api::RenewalStatus{}), *after);
  }
  if (const auto& after = status.copy; after && backup.spec.copy_store_ref) {
    const auto before = backup.status.copy.value_or(api::CopyStatus{});
    if (after->phase != BackupPhase::kCompleted) {
      AnnounceFailure(context_.events, object, "Copy", "CopyFailed", "CopyAttemptFailed", before,
                      *after);
    } else if (before.phase != after->phase) {
      context_.events.Record(
          object, EventType::kNormal, "BackupCopied", "Copy",
          "the backup was copied to EtcdBackupStore " + backup.spec.copy_store_ref->name);
    }
  }
}

}  // namespace quorate::op::controllers::backup
