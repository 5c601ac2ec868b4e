// Commands: the commands for Quorate's Diagnostics service, which etcd does not have.
#pragma once

#include "ctl/cli/command_line.h"

namespace quorate::ctl::diagnostic_commands {

cli::Command TopCommand();
cli::Command LogLevelCommand();
cli::Command QuotaCommands();

}  // namespace quorate::ctl::diagnostic_commands
