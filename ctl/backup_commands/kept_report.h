// Kept report: the report of a restore, stored in the member that it has created.
//
// The operator learns where a timeline forked only from this report, and a pod can be deleted
// before the operator has read it. With --skip-existing, the report therefore appears together with
// the member, and every later run repeats it.
//
// Thread: one.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::ctl::backup_commands {

// Stores the report in the member that is being built in this data directory.
Status KeepReport(io::Disk& disk, const std::string& data_directory, const std::string& report);

// The report of a run that found a member: the kept one if there is any, with "skipped" added.
Result<std::string> RepeatReport(io::Disk& disk, const std::string& data_directory);

}  // namespace quorate::ctl::backup_commands
