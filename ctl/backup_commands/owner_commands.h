// The commands with which the operator keeps its EtcdBackups and a store in step:
// `quoratectl backup untracked` and `quoratectl backup keep`.
//
// Thread: one.
#pragma once

#include <memory>

#include "ctl/backup_commands/backup_run.h"

namespace quorate::ctl::backup_commands {

cli::Command UntrackedCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command KeepCommand(const std::shared_ptr<BackupFlags>& flags);

}  // namespace quorate::ctl::backup_commands
