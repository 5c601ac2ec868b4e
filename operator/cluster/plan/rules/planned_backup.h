// AwaitBackup, AwaitFinalBackup: the backups that come before a change which could cost data.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

struct BackupFirst {
  std::string store;
  std::string member;             // "": the change is about the whole cluster
  std::string why;                // sentence about the change
  std::vector<std::string> then;  // the steps after the backup
};

// Makes the backup and waits for it; nullopt: it is complete, or none was found to be due. If it
// has failed, the wait is hopeless.
Verdict AwaitBackup(const View& view, const PlanMaker& plans, const PlannedBackup& backup,
                    const BackupFirst& change);

// The last backup of a cluster that ends or is going to sleep (spec.deletion.backupStoreRef). Until
// it is complete, pods that are missing come back, because a backup needs a quorum. nullopt: it is
// complete, none is asked for, or the namespace is being deleted with everything in it.
Verdict AwaitFinalBackup(const View& view, const PlanMaker& plans, const std::string& why);

}  // namespace quorate::op::plan
