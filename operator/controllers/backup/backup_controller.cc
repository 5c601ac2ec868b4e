#include "operator/controllers/backup/backup_controller.h"

#include <algorithm>
#include <utility>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/check.h"
#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/backup_plan/verification.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/backup/backup_summary.h"
#include "operator/controllers/backup/restorable_facts.h"
#include "operator/controllers/backup/stored_manifests.h"
#include "operator/controllers/backup/usable_store.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/kstatus.h"
#include "operator/controllers/outcome_record.h"
#include "operator/controllers/phases.h"
#include "operator/model/encryption.h"
#include "operator/model/origin.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"
#include "operator/model/urls.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using api::BackupPhase;
using kube::Json;
using kube::ObjectRef;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::chrono::milliseconds kAtOnce{1};
constexpr std::chrono::hours kPodsGone{24};

Requeue Until(std::optional<api::Time> due, api::Time now) {
  if (!due) return {};
  return {std::max<std::chrono::milliseconds>(*due - now, kAtOnce)};
}

// Sets the condition that `kubectl wait` and status viewers look at.
void SetComplete(api::BackupStatus& status, std::int64_t generation, api::Time now) {
  status::Conditions conditions(std::move(status.conditions), generation, now);
  conditions.Set("Complete", status.phase == BackupPhase::kCompleted,
                 status.reason.empty() ? "Unknown" : status.reason, status.message);
  status.conditions = conditions.Take();
}

// The version of Quorate that the member runs; empty: not known.
std::string VersionOf(const api::EtcdCluster& cluster, const std::string& member) {
  const auto& members = cluster.status.members;
  const auto found = std::ranges::find(members, member, &api::MemberSummary::name);
  return found == members.end() ? "" : found->version;
}

// Why the cluster cannot be backed up now; empty: it can.
std::string TroubleOf(const api::EtcdCluster& cluster, const api::EtcdBackup& backup) {
  const std::string name = "EtcdCluster " + cluster.meta.name;
  // Until its last backup is complete, its members run on.
  const auto stop = model::PlannedStopOf(cluster);
  const bool runs = stop && stop->store && cluster.status.replicas > 0;
  if (cluster.spec.replicas == 0 && !runs) {
    return name + " is hibernated (spec.replicas is 0); scale it up to take a backup";
  }
  // While the cluster is being formed, its only pod is made again once, after the cluster id is
  // recorded.
  const bool forming = cluster.status.plan.operation == api::Operation::kBootstrap;
  if (cluster.status.cluster_id.empty() || forming) return name + " is not formed yet";
  // Its backup would give old data a new date. A stop or a restore must not wait for that decision.
  if (!stop && !backup.meta.annotations.contains(kAnnotationMadeFor) &&
      model::HoldsClients(model::HistoryOf(cluster)))
    return name + " has resumed on data that may be outdated, and does not serve yet";
  const auto& conditions = cluster.status.conditions;
  const auto it = std::ranges::find(conditions, "Available", &api::Condition::type);
  if (it != conditions.end() && it->status == api::ConditionStatus::kTrue) return {};
  const std::string why = it == conditions.end() ? "" : it->message;
  return name + " is not available" + (why.empty() ? "" : ": " + why);
}

// A new, empty cluster looks healthy, although its manifests were meant to bring back the old one.
void WarnOfEarlierCluster(runtime::EventRecorder& events, const api::EtcdCluster& cluster,
                          const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const std::string note = DescribeEarlierCluster(backup.spec, status);
  for (const Json& object : {api::ToJson(cluster), api::ToJson(backup)}) {
    events.Record(object, EventType::kWarning, "EarlierClusterFound", "Backup", note);
  }
}

// A safety backup that starts after its restore has gone on, or ended, could hold restored data.
Result<bool> IsTooLate(kube::Reader& reader, const api::EtcdBackup& backup) {
  const auto made_for = backup.meta.annotations.find(kAnnotationMadeFor);
  if (made_for == backup.meta.annotations.end() || backup.status.phase != BackupPhase::kPending)
    return false;
  for (const auto& object :
       TRY(reader.List(resources::kEtcdRestores, backup.meta.namespace_name, ""))) {
    if (kube::Uid(*object) != made_for->second) continue;
    const auto restore = api::FromJson<api::EtcdRestore>(*object);
    return restore.ok() &&
           (IsFinished(*restore) || restore->status.phase == api::RestorePhase::kRestoring);
  }
  return true;
}

}  // namespace

struct BackupController::Sources {
  std::optional<api::EtcdCluster> cluster;
  std::optional<api::EtcdBackupStore> store;
  api::StoreSettings settings;
  std::string missing;  // sentence; empty: cluster and store exist and can be used
};

Result<Requeue> BackupController::Reconcile(const ObjectRef& ref) {
  if (TRY(IsAtRest(ref))) return Requeue{};
  // Read from the API server, because the status records the attempts, and an old one would repeat
  // them.
  auto backup = TRY(context_.Read<api::EtcdBackup>(context_.live, resources::kEtcdBackups, ref));
  if (!backup) return Requeue{};
  if (TRY(RestoreOutcome(context_.live, context_.events, resources::kEtcdBackups,
                         api::ToJson(*backup)))) {
    return Requeue{kAtOnce};
  }
  if (backup->meta.deleted) return removal_.Finalize(*std::move(backup));
  if (BackupRemoval::NeedsKeepMarker(*backup)) {
    const Requeue marking = TRY(removal_.MarkAsKept(*backup));
    if (!marking.after) return Requeue{kAtOnce};
    const Requeue running = TRY(Run(*backup));
    return Requeue{std::min(*marking.after, running.after.value_or(*marking.after))};
  }
  if (!TRY(IsTooLate(context_.cached, *backup))) return Run(*backup);
  const Status deleted = context_.live.Delete(
      resources::kEtcdBackups, ref,
      {.uid = backup->meta.uid, .resource_version = backup->meta.resource_version});
  if (!deleted.ok() && !kube::IsNotFound(deleted.error())) return deleted.error();
  return Requeue{};
}

Result<bool> BackupController::IsAtRest(const ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(context_.cached, resources::kEtcdBackups, ref));
  if (!object) return false;
  const auto backup = api::FromJson<api::EtcdBackup>(*object);
  if (!backup.ok() || backup->meta.deleted || BackupRemoval::NeedsKeepMarker(*backup)) return false;
  const api::BackupStatus& status = backup->status;
  // The pods of a run that ended long ago are gone.
  const bool is_old =
      status.completion_time && context_.Now() > *status.completion_time + kPodsGone;
  const bool claimed = backup->spec.deletion_policy != api::Reclaim::kDelete ||
                       status.location.empty() || BackupRemoval::HasFinalizer(*backup);
  if (!is_old || !claimed || status.observed_generation != backup->meta.generation) return false;
  if (!IsOutcomeRecorded(api::ToJson(*backup))) return false;
  if (status.phase == BackupPhase::kFailed) return true;
  if (!backup_plan::IsVerificationFinished(*backup) || !backup_plan::IsCopyFinished(*backup))
    return false;
  const auto facts = TRY(ReadRestorableFacts(context_.cached, *backup));
  return status.phase == BackupPhase::kCompleted && !facts.renew_after &&
         !backup_plan::IsRenewing(*backup) && backup_plan::Reassess(*backup, facts) == status;
}

Result<Requeue> BackupController::Run(const api::EtcdBackup& backup) {
  backup_plan::RunInput input;
  input.now = context_.Now();
  const auto violations = api::Validate(backup);
  const bool over =
      backup.status.phase == BackupPhase::kCompleted || backup.status.phase == BackupPhase::kFailed;
  Sources sources;
  if (!violations.empty()) {
    input.blocked = api::Describe(violations);
  } else if (!over) {
    sources = TRY(FindSources(backup));
    input.blocked = sources.missing;
  } else if (!backup.status.location.empty() && !BackupRemoval::HasFinalizer(backup) &&
             backup.spec.deletion_policy == api::Reclaim::kDelete) {
    sources = TRY(FindSources(backup));
    TRY(removal_.AddFinalizer(backup, sources.store, /*is_saving=*/false));
  }
  input.backup = backup;
  bool started = false;
  const auto start = [&](const std::string& name) {
    started = true;
    return StartSave(backup, sources, name);
  };
  PendingWork work;
  Job last = TRY(jobs_.Find(backup, backup.status.pod_name, over));
  api::BackupStatus status =
      TRY(BackupJobs::Advance(input, std::move(last), backup_plan::DecideRun, start, work));
  if (started && sources.cluster) {
    status.stored_with = sources.settings;
    status.cluster_uid = sources.cluster->meta.uid;
    status.timeline = model::CurrentTimelineId(*sources.cluster);
  }
  if (!over && status.phase == BackupPhase::kCompleted && sources.cluster) {
    status.quorate_version = VersionOf(*sources.cluster, status.member);
  }
  SetComplete(status, backup.meta.generation, input.now);
  if (backup.status.phase == BackupPhase::kCompleted && violations.empty()) {
    TRY(jobs_.Verify(backup, input.now, status, work));
    TRY(jobs_.Copy(backup, input.now, status, work));
  }
  TRY(WriteStatus(backup, status));
  if (!over && !status.earlier_cluster_backup.empty() && sources.cluster) {
    WarnOfEarlierCluster(context_.events, *sources.cluster, backup, status);
  }
  for (const Job& job : work.finished) TRY(runner_.Delete(job));
  return Until(work.look_again, input.now);
}

Result<BackupController::Sources> BackupController::FindSources(const api::EtcdBackup& backup) {
  Sources sources;
  const std::string& ns = backup.meta.namespace_name;
  const std::string& name = backup.spec.cluster_ref.name;
  const auto cluster = context_.cached.Get(resources::kEtcdClusters, {ns, name});
  if (!cluster.ok() && !kube::IsNotFound(cluster.error())) return cluster.error();
  if (cluster.ok()) {
    sources.cluster = TRY(ReadCluster(context_.cached, *cluster));
    sources.missing = TroubleOf(*sources.cluster, backup);
  } else {
    sources.missing = "EtcdCluster " + name + " does not exist; create it";
  }
  UsableStore found =
      TRY(FindStore(context_.live, context_.cached, {ns, backup.spec.store_ref.name}));
  sources.store = std::move(found.store);
  sources.settings = std::move(found.settings);
  // A person has to mend the store. The cluster may become ready by itself.
  if (!found.save_problem.empty()) sources.missing = std::move(found.save_problem);
  return sources;
}

Result<Job> BackupController::StartSave(const api::EtcdBackup& backup, const Sources& sources,
                                        const std::string& name) {
  CHECK(sources.cluster && sources.store);
  const api::EtcdCluster& cluster = *sources.cluster;
  TRY(removal_.AddFinalizer(backup, sources.store, /*is_saving=*/true));
  JobSpec request = TRY(jobs_.MakeSpec(backup, name));
  std::string endpoints;
  for (const std::string& url : cluster.status.endpoints.members) {
    endpoints += (endpoints.empty() ? "" : ",") + url;
  }
  if (endpoints.empty()) {
    endpoints = model::ServiceUrl(cluster);
  }
  request.command = {
      contract::kSaveCommand, contract::Argument(contract::kEndpointsFlag, endpoints),
      contract::Argument(contract::kClusterNamespaceFlag, cluster.meta.namespace_name),
      contract::Argument(contract::kClusterNameFlag, cluster.meta.name),
      contract::Argument(contract::kClusterUidFlag, cluster.meta.uid)};
  if (const auto recovered = model::HistoryOf(cluster).recovered_at) {
    request.command.push_back(
        contract::Argument(contract::kRecoveredAtFlag, api::FormatTime(*recovered)));
  }
  request.connects_to = cluster;
  AddTimelines(cluster, request);
  request.environment[contract::kOwnerVariable] = FormatOwner(OwnerOf(backup));
  const StoredManifests manifests = TRY(MakeStoredManifests(context_.cached, cluster, backup.spec));
  request.environment[contract::kManifestsVariable] = manifests.list;
  if (manifests.left_out > 0) {
    context_.events.Record(
        request.owner, EventType::kWarning, "ManifestsIncomplete", "Backup",
        std::to_string(manifests.left_out) +
            " manifests exceed the size limit and are not stored with the backup; keep "
            "them elsewhere");
  }
  const std::string returns_to = kube::Annotation(request.owner, kAnnotationReturnsTo);
  if (!returns_to.empty()) request.environment[contract::kReturnsToVariable] = returns_to;
  // The stop may have been cancelled since the backup was created.
  const auto stop = model::PlannedStopOf(cluster);
  if (stop && stop->purpose == kube::Annotation(request.owner, model::kAnnotationClosesFor)) {
    request.environment[contract::kFinalVariable] = "true";
    if (!stop->handover.empty()) request.environment[contract::kHandoverVariable] = stop->handover;
  }
  return runner_.StartPod(request.owner, MakeJobPod(request, *sources.store));
}

Status BackupController::WriteStatus(const api::EtcdBackup& backup,
                                     const api::BackupStatus& status) {
  api::EtcdBackup told = backup;
  told.status = status;
  SetKstatus(told);
  if (TRY(context_.WriteStatus(resources::kEtcdBackups, told, backup.status)))
    Announce(backup, status);
  if (status.phase != BackupPhase::kCompleted && status.phase != BackupPhase::kFailed) return {};
  return RecordOutcome(context_.live, resources::kEtcdBackups, api::ToJson(told));
}

// Records events for the changes that a person may want to know.
void BackupController::Announce(const api::EtcdBackup& backup, const api::BackupStatus& status) {
  const api::BackupStatus& before = backup.status;
  jobs_.Announce(backup, status);
  const Json object = api::ToJson(backup);
  const auto tell = [&](EventType type, const char* reason, const std::string& note) {
    context_.events.Record(object, type, reason, "Backup", note);
  };
  const bool again = status.attempt > 1 && status.attempt != before.attempt;
  if (status.phase == BackupPhase::kCompleted && before.phase != status.phase) {
    tell(EventType::kNormal, "BackupCompleted",
         "revision " + std::to_string(status.revision) + " is stored at " + status.location);
  } else if (status.phase == BackupPhase::kFailed && before.phase != status.phase) {
    tell(EventType::kWarning, "BackupFailed", status.reason + ": " + status.message);
  } else if (again || (status.phase == BackupPhase::kRunning && before.phase != status.phase)) {
    tell(EventType::kNormal, "BackupStarted",
         "attempt " + std::to_string(status.attempt) + " is running in pod " + status.pod_name);
  } else if (status.reason != before.reason && status.phase == BackupPhase::kRunning) {
    tell(EventType::kWarning, "BackupAttemptFailed", status.reason + ": " + status.message);
  }
}

}  // namespace quorate::op::controllers::backup
