// ExpireBackup: deletes an EtcdBackup on behalf of retention.
//
// It marks the object first, so that BackupRemoval can tell this deletion from a user's.
//
// Errors: kAborted if the object has changed since it was read.
// Thread: any.
#pragma once

#include "operator/api/backup_kinds.h"
#include "operator/controllers/backup/backup_removal.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

inline Status ExpireBackup(kube::Client& live, const api::EtcdBackup& backup) {
  const kube::ObjectRef ref{backup.meta.namespace_name, backup.meta.name};
  kube::DeleteOptions options{.uid = backup.meta.uid,
                              .resource_version = backup.meta.resource_version};
  if (BackupRemoval::HasFinalizer(backup)) {
    kube::Json patch;
    patch["metadata"]["resourceVersion"] = backup.meta.resource_version;
    patch["metadata"]["annotations"][kAnnotationExpired] = "true";
    const auto marked =
        live.Patch(kube::resources::kEtcdBackups, ref, kube::PatchType::kMerge, patch, {});
    if (!marked.ok()) return kube::IsNotFound(marked.error()) ? Status() : marked.error();
    options.resource_version = kube::ResourceVersion(*marked);
  }
  const Status deleted = live.Delete(kube::resources::kEtcdBackups, ref, options);
  return deleted.ok() || kube::IsNotFound(deleted.error()) ? Status() : deleted;
}

}  // namespace quorate::op::controllers::backup
