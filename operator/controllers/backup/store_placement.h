// PreferArchiverNode: places a short job beside the archiver if their store is a PVC, because a
// ReadWriteOnce PVC can be attached only to the node of the pod that is using it.
//
// Thread: any.
#pragma once

#include <string>

#include "operator/controllers/backup/job_pod.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

Result<bool> IsStoreOnPvc(kube::Reader& cached, const kube::ObjectRef& store);
Status PreferArchiverNode(kube::Reader& cached, const api::EtcdCluster& cluster,
                          const std::string& store, JobSpec& job);

}  // namespace quorate::op::controllers::backup
