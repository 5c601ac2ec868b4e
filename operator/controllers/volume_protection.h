// ProtectVolumes: gives existing PVCs of members the annotations that new ones get.
//
// They keep Argo CD from pruning the PVCs. This is no step of a plan, because it must also reach
// the PVCs of a cluster that is paused, invalid or deleted. A value that somebody else set stays.
//
// Thread: any.
#pragma once

#include "base/result.h"
#include "kube/client.h"
#include "kube/reader.h"

namespace quorate::controllers {

// `cluster` need not exist. Errors: the first request that failed.
Status ProtectVolumes(kube::Client& live, kube::Reader& cached, const kube::ObjectRef& cluster);

}  // namespace quorate::controllers
