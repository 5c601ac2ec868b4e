// FindComeback: the backups that a cluster can be restored from if it has lost its data or quorum.
//
// Thread: any.
// Errors: those of the Reader.
#pragma once

#include "kube/reader.h"
#include "plan/desired.h"
#include "plan/observed.h"

namespace quorate::observe {

// Reads nothing unless the cluster was formed, and has lost its quorum or every volume.
// REQUIRES: the slots, pods and volumes in `observed` are read.
Result<plan::ComebackFacts> FindComeback(const plan::Desired& desired,
                                         const plan::Observed& observed, kube::Reader& reader);

}  // namespace quorate::observe
