// Exit: how this process ends when it cannot go on, so that a program can tell why.
//
// The exit code is the class of the reason; server/README.md lists the codes. The reason itself is
// in the log and, as one JSON line, in /dev/termination-log when that file exists, where a kubelet
// reads it:
//   {"exit":12,"class":"wrong cluster or member id","message":"..."}
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/exit_code.h"
#include "server/guard/exit_reason.h"

namespace quorate::server::process {

std::string_view ToString(ExitCode code);

// Logs the ending, writes the termination line, and returns the number to exit with.
int Report(const guard::ExitReason& ending);

}  // namespace quorate::server::process
