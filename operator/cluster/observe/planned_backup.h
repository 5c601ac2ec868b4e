// FindUpdateBackup, FindLastBackup: the EtcdBackups that the operator creates automatically, before
// members get another image or new volumes, and before a cluster is deleted or hibernated.
//
// Their names are derived from the cluster's name, so starting one twice creates only one. If an
// older backup has the name, the next one gets a number: "a-update-0123456789-2".
//
// Thread: any.
// Errors: those of the Reader.
#pragma once

#include <optional>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

// REQUIRES: the pods and volumes in `observed` are read.
Result<plan::PlannedBackup> FindUpdateBackup(const plan::Desired& desired,
                                             const plan::Observed& observed, kube::Reader& reader,
                                             plan::Time now);

// The backup of status.update.pendingBackup, if it still has not started and is no longer the one
// that the update waits for. REQUIRES: observed.update_backup is read.
Result<std::optional<plan::UnneededBackup>> FindUnneededBackup(const plan::Desired& desired,
                                                               const plan::Observed& observed,
                                                               kube::Reader& reader);

// REQUIRES: the pods in `observed` are read.
Result<plan::PlannedBackup> FindLastBackup(const plan::Desired& desired,
                                           const plan::Observed& observed, kube::Reader& reader,
                                           plan::Time now);

}  // namespace quorate::op::observe
