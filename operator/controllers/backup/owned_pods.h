// OwnedPods: the pods of one EtcdBackup: finds, creates and deletes them.
//
// A pod counts as the backup's own only if the EtcdBackup is its owner, so a stranger's pod with
// the same name is never taken for a result, and never deleted (but see IsOrphanedPod).
//
// Ownership: borrows everything.
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "operator/api/backup_kinds.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

// Annotations of an EtcdBackup, for work on the stored backup when its cluster may be gone: the
// image of its pods, and where these may run (fields of a pod's spec, as JSON).
inline constexpr const char* kAnnotationImage = "quorate.dev/image";
inline constexpr const char* kAnnotationPlacement = "quorate.dev/placement";

// PendingWork: the work that is left after a step of an errand
// (operator/backup_plan/retried_job.h).
struct PendingWork {
  std::optional<kube::Json> finished_pod;  // to be deleted once the status is written
  std::optional<api::Time> look_again;
};

class OwnedPods {
 public:
  OwnedPods(kube::Client& live, kube::Reader& cached, runtime::EventRecorder& events,
            std::string default_repository, api::UserIds default_ids);

  // The pod with this name, if it exists and belongs to the backup.
  Result<std::optional<kube::Json>> Find(const api::EtcdBackup& backup, const std::string& name);
  // Whether the cache knows a pod with this name. For pods that are almost always gone.
  Result<bool> MayExist(const api::EtcdBackup& backup, const std::string& name);
  // Empty: the pod exists. Otherwise a sentence that says who refused it, and why.
  Result<std::string> Create(const api::EtcdBackup& backup, const kube::Json& pod);
  Status Delete(const kube::Json& pod);

  // A request for a pod that works on the stored backup. The pod runs as the members of the cluster
  // do; if the cluster is gone, as the annotations say.
  Result<BackupPodRequest> MakeStoredBackupRequest(const api::EtcdBackup& backup);

 private:
  kube::Client& live_;
  kube::Reader& cached_;
  runtime::EventRecorder& events_;
  const std::string default_repository_;
  const api::UserIds default_ids_;  // for clusters that set none
};

// Takes the next step of an errand (operator/backup_plan/retried_job.h), whose last pod has this
// name ("": none). `decide` returns a decision for that pod and for the reason why no other one can
// start; `create` returns that reason, or "" if the pod exists. `spent`: the pod to delete once the
// status is written.
template <typename Decide, typename Create>
auto AdvanceJob(OwnedPods& pods, const api::EtcdBackup& backup, const std::string& name,
                const Decide& decide, const Create& create, std::optional<kube::Json>& spent)
    -> Result<decltype(decide(std::optional<backup_plan::RunPod>(), std::string()))> {
  std::optional<kube::Json> pod;
  if (!name.empty()) pod = TRY(pods.Find(backup, name));
  std::optional<backup_plan::RunPod> run;
  if (pod) run = ReadRunPod(*pod);
  auto decision = decide(run, std::string());
  if (decision.action == backup_plan::RunAction::kCreatePod) {
    const std::string blocked = TRY(create(decision.pod));
    if (!blocked.empty()) decision = decide(run, blocked);
  }
  const bool replaced =
      decision.action == backup_plan::RunAction::kCreatePod && decision.pod != name;
  const bool over = decision.action == backup_plan::RunAction::kDeletePod;
  if (pod && (replaced || over) && !kube::IsDeleting(*pod)) spent = std::move(pod);
  return decision;
}

// Whether this is a pod of quoratectl without an owner, as Velero creates them again. Its arguments
// are out of date and it blocks the name, so it is deleted.
bool IsOrphanedPod(const kube::Json& pod);
// Deletes this very pod. It is not an error if it is gone.
Status DeletePod(kube::Client& live, const kube::Json& pod);

// Whether the API server refused to create a pod, so that a person must hear the reason. Other
// errors may pass by themselves.
bool IsPodRefusal(const Error& error);

}  // namespace quorate::op::controllers::backup
