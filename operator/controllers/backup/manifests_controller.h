// ManifestsController: stores a cluster's manifests again whenever its approved spec changes, so
// that a rebuild does not combine the newest data with the spec of the last backup. The same pod
// records in the folder's origin that the cluster has reopened, or has given up another copy.
//
// A short pod writes them to each store that has the cluster's archive or recent backups. An
// annotation of the cluster records which spec each store has. Other objects trigger nothing,
// because a tool that deletes a release may delete its users and schedules first. Nor does an
// upgrade of the operator: the spec that it finds is only recorded, and the next backup stores it.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/controllers/backup/job_runner.h"
#include "operator/controllers/backup/pod_pacer.h"
#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::backup {

// As a label of the pod, the cluster's name. As an annotation of the cluster, a JSON object with a
// digest for each store; and of the pod, its entry for that object.
inline constexpr const char* kLabelStoresManifests = "quorate.dev/stored-manifests";

class ManifestsController : public runtime::Reconciler {
 public:
  explicit ManifestsController(const Context& context)
      : context_(context), runner_(context), started_(context.clock.WallNow()) {}

  // `ref` names an EtcdCluster.
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  Status Start(const api::EtcdCluster& cluster, const api::BackupSpec& stores,
               const std::string& folder, const std::string& digest);
  // Records the result and deletes the pod, once it has ended.
  Status Finish(const kube::Json& cluster, const Job& job);
  Status Record(const kube::Json& cluster, const std::map<std::string, std::string>& digests);
  void Warn(const kube::Json& cluster, const std::string& store, const std::string& cause);

  const Context context_;
  JobRunner runner_;
  const std::chrono::system_clock::time_point started_;
  PodPacer pacer_;  // by digest
};

}  // namespace quorate::op::controllers::backup
