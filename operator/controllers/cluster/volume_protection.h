// ProtectVolumes: gives existing PVCs of members the annotations that new ones get.
//
// They keep Argo CD from pruning the PVCs. This is no step of a plan, because it must also reach
// the PVCs of a cluster that is paused, invalid or deleted. A value that somebody else set stays.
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
