// Commands: the commands that only quoratectl has.
#pragma once

#include "commands/command_line.h"

namespace quorate::commands {

Command BackupCommands();
Command VerifyCommand();

}  // namespace quorate::commands
