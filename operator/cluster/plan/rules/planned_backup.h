// AwaitBackup, AwaitFinalBackup: the backups that are taken before a change that could lose data.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

struct BackupFirst {
  std::string store;
  std::string member;             // empty if the change affects the whole cluster
  std::string why;                // describes the change
  std::vector<std::string> then;  // the steps after the backup
  std::optional<std::string> closes_for{};
};

// Starts the backup and waits for it. Returns nullopt if it has completed or none is due. If it has
// failed, the plan needs user action.
Verdict AwaitBackup(const View& view, const PlanMaker& plans, const PlannedBackup& backup,
                    const BackupFirst& change);

// The final backup of a cluster that is being deleted, hibernated or handed over.
// Until it completes, missing pods are recreated, because a backup needs a quorum. Returns nullopt
// if it has completed, none is configured, or the whole namespace is being deleted.
Verdict AwaitFinalBackup(const View& view, const PlanMaker& plans, const std::string& why,
                         const model::PlannedStop& stop);

}  // namespace quorate::op::plan
