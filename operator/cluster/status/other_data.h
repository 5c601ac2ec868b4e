// WarnOfOtherData: the conditions EarlierClusterFound and OtherDataExists.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/conditions.h"

namespace quorate::op::status {

// `found_by_backup` is BackupSummary::earlier_cluster.
void WarnOfOtherData(const plan::View& view, const std::string& found_by_backup, Conditions& out);

}  // namespace quorate::op::status
