// ServeListing: lists the backups of a store on request, for `kubectl quorate backups`.
//
// Only a pod has the store's credentials, workload identity and volume. So the client sets the
// annotation quorate.dev/list on the EtcdBackupStore to a new value. The operator starts a pod that
// has the same annotation and prints `quoratectl backup catalog` to its log. The client reads the
// log and removes the annotation, and the operator deletes the pod. If the client is gone, the
// operator removes the annotation itself.
//
// Thread: several workers, never two for one store.
// Errors: those of Kubernetes, including the refusal of the pod.
#pragma once

#include <functional>

#include "operator/api/etcd_backup_store.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

inline constexpr const char* kAnnotationList = "quorate.dev/list";

// Returns whether a request is still open. `where` gives the image and the placement of the pod.
Result<bool> ServeListing(kube::Client& live, kube::Reader& cached,
                          const api::EtcdBackupStore& store,
                          const std::function<Result<BackupPodRequest>()>& where, api::Time now);

}  // namespace quorate::op::controllers::backup
