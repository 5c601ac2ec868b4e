// FindRestoreCandidates: the backups that a cluster can be restored from if it has lost its data or
// quorum.
//
// Thread: any.
// Errors: those of the Reader.
#pragma once

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

// Reads nothing unless the cluster was bootstrapped, and has lost its quorum or every volume.
// REQUIRES: the slots, pods and volumes in `observed` are read.
Result<plan::RestoreCandidateFacts> FindRestoreCandidates(const plan::Desired& desired,
                                                          const plan::Observed& observed,
                                                          kube::Reader& reader);

}  // namespace quorate::op::observe
