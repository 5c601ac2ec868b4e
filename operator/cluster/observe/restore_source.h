// FindRestoreSource: finds the backup that the cluster begins with, or that it is to return to.
//
// Thread: any.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

// The backup that `named` means, in this namespace. If something is missing, RestoreSource::problem
// says so for the user. An Error means that the API server did not answer.
Result<plan::RestoreSource> FindRestoreSource(const api::RestoreSpec& named, const std::string& ns,
                                              kube::Reader& reader);
// The same for the backup that the cluster begins with or has to return to; nothing if it has none.
Result<plan::RestoreSource> FindRestoreSource(const plan::Desired& desired, kube::Reader& reader);

}  // namespace quorate::op::observe
