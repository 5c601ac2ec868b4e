// BackupRemoval: deletes the stored backup when an EtcdBackup with deletionPolicy Delete is
// deleted.
//
// AddFinalizer() runs before anything is stored. The finalizer keeps the deleted EtcdBackup until a
// pod has deleted the stored backup. The attempts stop only if the namespace or the store is gone;
// events then say what was left behind, and where. If the EtcdBackup CRD itself is being deleted,
// nobody has asked to delete any particular backup, so all stored backups are kept.
//
// Only retention deletes the backups of a protected cluster, and those that a cluster has
// inherited. After any other deletion the stored backup stays, and a protected cluster gets the
// object back.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/backup_jobs.h"
#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::backup {

// "true" on an EtcdBackup that retention is deleting.
inline constexpr const char* kAnnotationExpired = "quorate.dev/expired";

class BackupRemoval {
 public:
  BackupRemoval(const Context& context, JobRunner& runner, BackupJobs& jobs)
      : context_(context), runner_(runner), jobs_(jobs) {}

  static bool HasFinalizer(const api::EtcdBackup& backup);
  // Adds the finalizer, and the annotations that the removal needs when the cluster and the store
  // may be gone. Does nothing with another deletionPolicy. `is_saving`: a manifest will record it.
  Status AddFinalizer(const api::EtcdBackup& backup,
                      const std::optional<api::EtcdBackupStore>& store, bool is_saving);
  // Whether the policy has changed to Retain, and the stores have yet to learn that.
  static bool NeedsKeepMarker(const api::EtcdBackup& backup);
  // Tells them, and then removes the finalizer.
  Result<runtime::Requeue> MarkAsKept(const api::EtcdBackup& backup);
  // Deletes the stored backup and its copy, and then removes the finalizer. If nothing was stored,
  // it removes the finalizer at once. REQUIRES: the EtcdBackup is being deleted.
  Result<runtime::Requeue> Finalize(api::EtcdBackup backup);

 private:
  struct Target {
    std::string pod;
    std::string store;    // name of the EtcdBackupStore
    std::string command;  // `delete` or `keep`
  };
  // The progress of the removal from one store.
  struct Outcome {
    std::optional<std::chrono::milliseconds> wait;  // nullopt: it has finished
    std::string store;                              // its address; empty: not known
    std::string why_kept;                           // sentence; empty: the backup is deleted
  };

  static std::vector<Target> TargetsOf(const api::EtcdBackup& backup, const std::string& command);
  // Returns false if the stored backup may be deleted.
  Result<bool> KeepUnlessExpired(const api::EtcdBackup& backup);
  // Runs the command in each store, and then removes the finalizer.
  Result<runtime::Requeue> RunInStores(const api::EtcdBackup& backup, const std::string& command);
  Result<bool> IsCopying(const api::EtcdBackup& backup);
  // The name of another EtcdBackup for the same stored backup; empty: none.
  Result<std::string> FindDuplicate(const api::EtcdBackup& backup);
  // Whether the CRD is being deleted (kubectl delete crd), and every EtcdBackup with it.
  Result<bool> IsCrdBeingDeleted(const api::EtcdBackup& backup);
  // Whether the cluster of the backup does not exist any more.
  Result<bool> IsClusterGone(const api::EtcdBackup& backup);
  Result<Outcome> RemoveFrom(const api::EtcdBackup& backup, const Target& target);
  Result<Outcome> Start(const api::EtcdBackup& backup, const Target& target);
  void RecordNotRemoved(const api::EtcdBackup& backup, const std::string& why);
  void RecordLeftBehind(const api::EtcdBackup& backup, const Outcome& outcome);
  Status RemoveFinalizer(const api::EtcdBackup& backup);

  const Context context_;
  JobRunner& runner_;
  BackupJobs& jobs_;
};

}  // namespace quorate::op::controllers::backup
