// SetKstatus: derives the conditions Reconciling and Stalled from an object's other conditions.
//
// Flux, Helm 4 and other users of the kstatus library take an object as failed if Stalled is True,
// as in progress if Reconciling is True or Ready is False, and otherwise as done. So an object is
// Stalled only if it has failed for good or needs a change from its user. Both conditions are
// absent unless they are True.
//
// Thread: pure functions.
#pragma once

#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_restore.h"

namespace quorate::op::controllers {

// A backup is in progress until it has passed the verification that its spec asks for.
void SetKstatus(api::EtcdBackup& backup);
void SetKstatus(api::EtcdRestoreStatus& status);
// A schedule does not fail when one of its backups does.
void SetKstatus(api::BackupScheduleStatus& status);
// For an object with the condition Ready. While `verifying`, Ready describes an earlier spec.
void SetKstatusFromReady(std::vector<api::Condition>& conditions, bool verifying = false);

}  // namespace quorate::op::controllers
