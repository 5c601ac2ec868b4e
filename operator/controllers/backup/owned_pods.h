// OwnedPods: finds, creates and deletes the pods of an EtcdBackup.
//
// A pod belongs to the backup only if the EtcdBackup is its owner. So a foreign pod with the same
// name is never read as a result, and never deleted (but see IsOrphanedPod).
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

// Annotations of an EtcdBackup that let pods work on the stored backup after its cluster is gone:
// their image, and their placement (fields of a pod spec, as JSON).
inline constexpr const char* kAnnotationImage = "quorate.dev/image";
inline constexpr const char* kAnnotationPlacement = "quorate.dev/placement";

// PendingWork: what the caller has to do after a step of a RetriedJob.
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
  // Returns an empty string if the pod exists now, and otherwise why it could not be created.
  Result<std::string> Create(const api::EtcdBackup& backup, const kube::Json& pod);
  Status Delete(const kube::Json& pod);

  // A request for a pod that works on the stored backup. It has the image and placement of the
  // cluster's members or, if the cluster is gone, those in the annotations.
  Result<BackupPodRequest> MakeStoredBackupRequest(const api::EtcdBackup& backup);

 private:
  kube::Client& live_;
  kube::Reader& cached_;
  runtime::EventRecorder& events_;
  const std::string default_repository_;
  const api::UserIds default_ids_;  // for clusters that set none
};

// Takes the next step of a RetriedJob whose last pod is `name` (empty if it has had none). `decide`
// returns a decision, given that pod and the reason why no new one can start. `create` returns that
// reason, or an empty string if the pod exists. `finished` is set to the pod that must be deleted
// once the status is written.
template <typename Decide, typename Create>
auto AdvanceJob(OwnedPods& pods, const api::EtcdBackup& backup, const std::string& name,
                const Decide& decide, const Create& create, std::optional<kube::Json>& finished)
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
  if (pod && (replaced || over) && !kube::IsDeleting(*pod)) finished = std::move(pod);
  return decision;
}

// Whether this is a pod of quoratectl without an owner, as Velero creates them again. Its arguments
// are out of date and it blocks the name, so it is deleted.
bool IsOrphanedPod(const kube::Json& pod);
// Deletes the pod with this UID. It is not an error if it is gone.
Status DeletePod(kube::Client& live, const kube::Json& pod);

// Whether the API server rejected a pod for a reason that the user must be told. Other errors may
// be temporary.
bool IsPodRefusal(const Error& error);

}  // namespace quorate::op::controllers::backup
