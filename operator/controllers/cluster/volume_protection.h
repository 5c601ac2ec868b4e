// ProtectVolumes: gives existing PVCs of members the annotations that new ones get.
//
// The annotations keep Argo CD from pruning the PVCs. This is not a plan step, because it must also
// reach the PVCs of a cluster that is paused, invalid or deleted. A value that another client has
// set is kept.
//
// Thread: any.
#pragma once

#include "foundation/base/result.h"
#include "operator/kube/client.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::cluster {

// `cluster` need not exist. Errors: the first request that failed.
Status ProtectVolumes(kube::Client& live, kube::Reader& cached, const kube::ObjectRef& cluster);

}  // namespace quorate::op::controllers::cluster
