// Commands: the commands that only quoratectl has.
#pragma once

#include "ctl/cli/command_line.h"

namespace quorate::ctl::backup_commands {

cli::Command BackupCommands();
cli::Command VerifyCommand();

}  // namespace quorate::ctl::backup_commands
