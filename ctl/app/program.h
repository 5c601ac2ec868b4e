// Program: parses the whole command line of etcdctl, etcdutl or quoratectl, and runs the command.
#pragma once

#include <string>
#include <vector>

#include "ctl/cli/exit.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::app {

// words: without the program's own name. The session's program() decides which commands exist.
cli::Exit RunProgram(cli::Session& session, const std::vector<std::string>& words);

}  // namespace quorate::ctl::app
