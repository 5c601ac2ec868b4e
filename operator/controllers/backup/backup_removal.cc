#include "operator/controllers/backup/backup_removal.h"

#include <algorithm>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/backup_plan/run.h"
#include "operator/cluster/act/store_access.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/listing.h"
#include "operator/kube/finalizer.h"
#include "operator/kube/find_object.h"
#include "operator/model/backup_tracking.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

// An annotation of an EtcdBackup: the store's address, for when the store is gone.
constexpr const char* kAnnotationStore = "quorate.dev/store";
constexpr std::chrono::seconds kRemovalDeadline{300};
constexpr std::chrono::minutes kRemovalRetry{5};
constexpr std::chrono::seconds kRejectedRetry{30};
constexpr std::chrono::seconds kCopyDeletionWait{2};
constexpr const char* kRemovalHint =
    "; retrying. To leave the stored backup where it is, set spec.deletionPolicy to Retain. To "
    "give "
    "up until retention finds it again, remove the finalizer ";

// quoratectl 0.1.0 named its folders "<time>-<revision>", so two runs could share one. Later
// versions append random digits.
bool MayBeShared(const std::string& location) {
  const std::string_view name = std::string_view(location).substr(location.rfind('/') + 1);
  return std::ranges::count(name, '-') < 2;
}

}  // namespace

// The stores that hold the backup, or a part of it, and the pods that run the command there.
std::vector<BackupRemoval::Target> BackupRemoval::TargetsOf(const api::EtcdBackup& backup,
                                                            const std::string& command) {
  const std::string pod = backup.meta.name + "-" + command;
  std::vector<Target> targets = {{pod, backup.spec.store_ref.name, command}};
  if (backup.spec.copy_store_ref && backup.status.copy && backup.status.copy->attempt > 0) {
    targets.push_back({pod + "-copy", backup.spec.copy_store_ref->name, command});
  }
  return targets;
}

bool BackupRemoval::HasFinalizer(const api::EtcdBackup& backup) {
  const auto& all = backup.meta.finalizers;
  return std::ranges::find(all, api::kBackupFinalizer) != all.end();
}

Status BackupRemoval::AddFinalizer(const api::EtcdBackup& backup,
                                   const std::optional<api::EtcdBackupStore>& store,
                                   bool is_saving) {
  if (backup.spec.deletion_policy != api::Reclaim::kDelete) return {};
  Json annotations;
  if (is_saving) annotations[kAnnotationStoredPolicy] = "Delete";
  if (HasFinalizer(backup)) {
    // An operator of 0.6 may have started the first attempt.
    if (!is_saving || backup.meta.annotations.contains(kAnnotationStoredPolicy)) return {};
    TRY(context_.live.Patch(resources::kEtcdBackups, {backup.meta.namespace_name, backup.meta.name},
                            kube::PatchType::kMerge, {{"metadata", {{"annotations", annotations}}}},
                            {}));
    return {};
  }
  if (!TRY(IsClusterGone(backup))) {
    JobSpec spec = TRY(jobs_.MakeSpec(backup, ""));
    spec.placement.erase("priorityClassName");  // it may be gone by then
    annotations[kAnnotationImage] = spec.image;
    annotations[kAnnotationPlacement] = DumpJson(spec.placement);
  }
  if (store) annotations[kAnnotationStore] = act::AddressOf(store->spec);
  return kube::SetFinalizer(context_.live, resources::kEtcdBackups, backup.meta,
                            api::kBackupFinalizer, /*wanted=*/true, annotations);
}

bool BackupRemoval::NeedsKeepMarker(const api::EtcdBackup& backup) {
  return backup.spec.deletion_policy == api::Reclaim::kRetain && HasFinalizer(backup) &&
         !backup.status.location.empty() &&
         backup.meta.annotations.contains(kAnnotationStoredPolicy);
}

Result<Requeue> BackupRemoval::MarkAsKept(const api::EtcdBackup& backup) {
  return RunInStores(backup, backup_contract::kKeepCommand);
}

Result<Requeue> BackupRemoval::Finalize(api::EtcdBackup backup) {
  if (!HasFinalizer(backup)) return Requeue{};
  if (backup.status.location.empty() && !backup.status.pod_name.empty()) {
    // The run may have succeeded, although nobody has read its report yet.
    const Job run = TRY(runner_.Find(backup.meta, backup.status.pod_name));
    // The garbage collector may be deleting the pod already.
    const auto report = backup_plan::ReportOf(ReadJob(run.pod));
    if (report) backup.status.location = report->location;
  }
  if (NeedsKeepMarker(backup)) return MarkAsKept(backup);
  const bool wanted = backup.spec.deletion_policy == api::Reclaim::kDelete;
  if (!wanted || backup.status.location.empty()) {
    TRY(RemoveFinalizer(backup));
    return Requeue{};
  }
  if (!backup.status.location.starts_with(backup.meta.namespace_name + "/")) {
    // The EtcdBackup was copied from another namespace, where the original may still name it.
    context_.events.Record(api::ToJson(backup), EventType::kNormal, "StoredBackupKept", "Delete",
                           "the stored backup at " + backup.status.location +
                               " was taken in another namespace, so it is kept");
    TRY(RemoveFinalizer(backup));
    return Requeue{};
  }
  if (TRY(IsCopying(backup))) return Requeue{kCopyDeletionWait};
  const Target first = TargetsOf(backup, backup_contract::kDeleteCommand).front();
  const bool begun = TRY(runner_.Find(backup.meta, first.pod)).exists();
  if (!begun && TRY(IsCrdBeingDeleted(backup))) {
    const auto address = backup.meta.annotations.find(kAnnotationStore);
    RecordLeftBehind(backup,
                     {std::nullopt, address == backup.meta.annotations.end() ? "" : address->second,
                      "the EtcdBackup CRD is being deleted, not just this backup"});
    TRY(RemoveFinalizer(backup));
    return Requeue{};
  }
  if (!begun && TRY(KeepUnlessExpired(backup))) return Requeue{};
  const std::string duplicate = begun ? "" : TRY(FindDuplicate(backup));
  if (!duplicate.empty()) {
    context_.events.Record(api::ToJson(backup), EventType::kNormal, "StoredBackupKept", "Delete",
                           "EtcdBackup " + duplicate + " refers to the same stored backup at " +
                               backup.status.location + ", so it is kept");
    TRY(RemoveFinalizer(backup));
    return Requeue{};
  }
  return RunInStores(backup, backup_contract::kDeleteCommand);
}

Result<bool> BackupRemoval::KeepUnlessExpired(const api::EtcdBackup& backup) {
  const Json object = api::ToJson(backup);
  if (kube::Annotation(object, kAnnotationExpired) == "true") return false;
  const std::string& name = backup.spec.cluster_ref.name;
  const auto found = TRY(kube::FindObject(context_.live, resources::kEtcdClusters,
                                          {backup.meta.namespace_name, name}));
  const bool is_protected =
      found && model::ProtectsBackups(TRY(api::FromJson<api::EtcdCluster>(*found)));
  if (!is_protected && !backup.meta.annotations.contains(kAnnotationEarlierCluster)) return false;
  TRY(RemoveFinalizer(backup));
  const std::string kept = "the stored backup at " + backup.status.location + " is kept, because ";
  const std::string hint = std::string("; to delete it, annotate its EtcdBackup with ") +
                           kAnnotationExpired + "=true first";
  if (!is_protected) {
    context_.events.Record(object, EventType::kNormal, "StoredBackupKept", "Delete",
                           kept + "an earlier cluster has taken it" + hint);
    return true;
  }
  context_.events.Record(*found, EventType::kWarning, "StoredBackupKept", "Delete",
                         kept + "EtcdCluster " + name + " has deletionProtection" + hint);
  // If the object is not created now, TrackingController finds the backup.
  if (backup.status.phase != api::BackupPhase::kCompleted) return true;
  const auto created = CreateRecord(context_.live, MakeRecord(backup));
  if (!created.ok() && kube::ReasonOf(created.error()) != kube::Reason::kNamespaceTerminating)
    return created.error();
  return true;
}

Result<Requeue> BackupRemoval::RunInStores(const api::EtcdBackup& backup,
                                           const std::string& command) {
  const std::vector<Target> targets = TargetsOf(backup, command);
  std::vector<Outcome> outcomes;
  outcomes.reserve(targets.size());
  for (const Target& target : targets) outcomes.push_back(TRY(RemoveFrom(backup, target)));
  Requeue wait;
  for (const Outcome& outcome : outcomes) {
    if (outcome.wait && (!wait.after || *outcome.wait < *wait.after)) wait.after = outcome.wait;
  }
  if (wait.after) return wait;
  for (const Outcome& outcome : outcomes) {
    if (outcome.why_kept.empty()) continue;
    if (command == backup_contract::kDeleteCommand) {
      RecordLeftBehind(backup, outcome);
    } else if (!backup.meta.deleted) {
      return Requeue{kRemovalRetry};  // the store may come back
    } else {
      RecordNotRemoved(backup, outcome.why_kept);
    }
  }
  TRY(RemoveFinalizer(backup));
  // The garbage collector takes the pods of a deleted object.
  for (const Target& target : backup.meta.deleted ? std::vector<Target>() : targets) {
    const Job job = TRY(runner_.Find(backup.meta, target.pod));
    TRY(runner_.Delete(job));
  }
  return Requeue{};
}

// Deletes the pod that is copying the backup, which would otherwise complete the copy after the
// removal.
Result<bool> BackupRemoval::IsCopying(const api::EtcdBackup& backup) {
  if (backup_plan::IsCopyFinished(backup)) return false;
  const Job copy = TRY(runner_.Find(backup.meta, backup_plan::CopyPodName(backup)));
  TRY(runner_.Delete(copy));
  return copy.exists();
}

// A folder must stay as long as another EtcdBackup uses it. Two runs of quoratectl 0.1.0 that began
// in the same second share one, and a backup tool may restore an object beside its record.
Result<std::string> BackupRemoval::FindDuplicate(const api::EtcdBackup& backup) {
  const std::string& ns = backup.meta.namespace_name;
  const auto all =
      TRY(MayBeShared(backup.status.location)
              ? context_.live.List(resources::kEtcdBackups, ns, "")
              : context_.cached.ListByField(resources::kEtcdBackups, ns, kClusterRefField,
                                            backup.spec.cluster_ref.name));
  for (const kube::ObjectPtr& other : all) {
    if (kube::Uid(*other) == backup.meta.uid || kube::IsDeleting(*other)) continue;
    if (LocationOf(*other) == backup.status.location &&
        kube::Text(*other, "/spec/storeRef/name") == backup.spec.store_ref.name) {
      return kube::Name(*other);
    }
  }
  return std::string();
}

Result<BackupRemoval::Outcome> BackupRemoval::RemoveFrom(const api::EtcdBackup& backup,
                                                         const Target& target) {
  const Job job = TRY(runner_.Find(backup.meta, target.pod));
  if (!job.exists()) return Start(backup, target);
  const JobState state = ReadJob(job.pod);  // also of a pod that the garbage collector is deleting
  if (std::holds_alternative<JobSucceeded>(state)) return Outcome{};
  const auto* failed = std::get_if<JobFailed>(&state);
  if (failed == nullptr) return Outcome{kRemovalDeadline, "", ""};
  RecordNotRemoved(backup, failed->message);
  const api::Time now = context_.Now();
  const api::Time again = failed->finished.value_or(now) + kRemovalRetry;
  if (now < again) return Outcome{again - now, "", ""};
  TRY(runner_.Delete(job));
  return Outcome{std::chrono::seconds(1), "", ""};
}

// While a CRD is being deleted, the API server refuses every create before it asks quotas and
// policies: with 405 or, in newer versions, with 403. The name is taken, so the dry run fails in
// any case. An answer that proves nothing is an error, so that the backup stays.
Result<bool> BackupRemoval::IsCrdBeingDeleted(const api::EtcdBackup& backup) {
  api::EtcdBackup same;
  same.meta.name = backup.meta.name;
  same.meta.namespace_name = backup.meta.namespace_name;
  same.spec = backup.spec;
  const auto asked =
      context_.live.Create(resources::kEtcdBackups, api::ToJson(same), {.dry_run = true});
  if (asked.ok()) return false;
  const kube::Reason reason = kube::ReasonOf(asked.error());
  const auto says = [&](std::string_view text) {
    return asked.error().message.find(text) != std::string::npos;
  };
  if (reason == kube::Reason::kMethodNotAllowed ||
      says("custom resource definition is terminating"))
    return true;
  // Authorization runs before the API server looks at the CRD.
  if (says("cannot create resource")) return asked.error();
  if (reason == kube::Reason::kAlreadyExists || reason == kube::Reason::kForbidden ||
      reason == kube::Reason::kInvalid || reason == kube::Reason::kNamespaceTerminating)
    return false;
  return asked.error();
}

Result<bool> BackupRemoval::IsClusterGone(const api::EtcdBackup& backup) {
  const auto cluster =
      TRY(kube::FindObject(context_.live, resources::kEtcdClusters,
                           {backup.meta.namespace_name, backup.spec.cluster_ref.name}));
  const std::string& uid = backup.status.cluster_uid;  // "": not known
  return !cluster || (!uid.empty() && kube::Uid(*cluster) != uid);
}

void BackupRemoval::RecordNotRemoved(const api::EtcdBackup& backup, const std::string& why) {
  if (backup.spec.deletion_policy == api::Reclaim::kRetain) {
    return context_.events.Record(
        api::ToJson(backup), EventType::kWarning, "PolicyNotStored", "Backup",
        "the store does not know the policy Retain, so retention may "
        "delete this backup once its EtcdBackup is gone: " +
            why + ". To give up, remove the finalizer " + std::string(api::kBackupFinalizer));
  }
  context_.events.Record(api::ToJson(backup), EventType::kWarning, "BackupNotRemoved", "Delete",
                         why + kRemovalHint + std::string(api::kBackupFinalizer));
}

Result<BackupRemoval::Outcome> BackupRemoval::Start(const api::EtcdBackup& backup,
                                                    const Target& target) {
  const std::string& ns = backup.meta.namespace_name;
  // Read from the API server, because a missing store ends all attempts.
  const auto object = context_.live.Get(resources::kEtcdBackupStores, {ns, target.store});
  if (!object.ok() && kube::IsNotFound(object.error())) {
    // Without the store the backup cannot be deleted, and the EtcdBackup must not stay forever.
    const auto address = backup.meta.annotations.find(kAnnotationStore);
    const bool known =
        address != backup.meta.annotations.end() && target.store == backup.spec.store_ref.name;
    return Outcome{std::nullopt, known ? address->second : "",
                   "EtcdBackupStore " + target.store + " no longer exists"};
  }
  if (!object.ok()) return object.error();
  const auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
  JobSpec spec = TRY(jobs_.MakeSpec(backup, target.pod));
  spec.command = {target.command, backup.status.location};
  if (target.command == backup_contract::kKeepCommand) spec.image = TRY(jobs_.CurrentImage(backup));
  spec.deadline = kRemovalDeadline;
  // This object may be an older copy of one whose policy has changed since.
  if (backup.meta.annotations.contains(kAnnotationStoredPolicy))
    spec.environment[backup_contract::kSpareKeptVariable] = "true";
  // The archive is deleted with the last backup.
  if (TRY(IsClusterGone(backup))) spec.environment[backup_contract::kClusterGoneVariable] = "true";
  const Job job = TRY(runner_.StartPod(spec.owner, MakeJobPod(spec, store)));
  const auto* blocked = job.As<JobBlocked>();
  if (blocked == nullptr) return Outcome{kRemovalDeadline, "", ""};
  if (blocked->cause == JobBlocked::Cause::kNamespaceDeleted) {
    return Outcome{std::nullopt, act::AddressOf(store.spec),
                   "its namespace is being deleted, so no pod can run there"};
  }
  if (blocked->cause != JobBlocked::Cause::kTerminating) RecordNotRemoved(backup, blocked->message);
  return Outcome{kRejectedRetry, "", ""};
}

// The operator can no longer delete the stored backup, so events say where it remains.
void BackupRemoval::RecordLeftBehind(const api::EtcdBackup& backup, const Outcome& outcome) {
  const std::string& location = backup.status.location;
  const std::string target = outcome.store.empty() ? location : outcome.store + "/" + location;
  log::Warn("left a stored backup behind",
            {{"backup", kube::ToString({backup.meta.namespace_name, backup.meta.name})},
             {"location", target},
             {"reason", outcome.why_kept}});
  const std::string note = "the stored backup at " + target +
                           " was not deleted: " + outcome.why_kept +
                           "; it can still be restored, or deleted with quoratectl backup delete";
  context_.events.Record(api::ToJson(backup), EventType::kWarning, "BackupLeftBehind", "Delete",
                         note);
  // A namespace that is being deleted accepts no events; events about the namespace itself are kept
  // in namespace default.
  const Json ns = kube::MakeObject(resources::kNamespaces, {"", backup.meta.namespace_name});
  context_.events.Record(ns, EventType::kWarning, "BackupLeftBehind", "Delete",
                         "EtcdBackup " + backup.meta.name + ": " + note);
}

Status BackupRemoval::RemoveFinalizer(const api::EtcdBackup& backup) {
  return kube::SetFinalizer(context_.live, resources::kEtcdBackups, backup.meta,
                            api::kBackupFinalizer,
                            /*wanted=*/false, {{kAnnotationStoredPolicy, nullptr}});
}

}  // namespace quorate::op::controllers::backup
