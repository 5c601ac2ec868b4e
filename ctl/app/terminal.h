// ReadWithoutEcho: reads a line, such as a password, without showing it on the terminal.
//
// The prompt goes to `out`, and the line comes from standard input, as in etcdctl, so a script can
// pipe a password in. If a signal terminates the program meanwhile, echo is turned back on.
//
// Thread: one.
#pragma once

#include <istream>
#include <optional>
#include <ostream>
#include <string>

#include "ctl/output/format.h"

namespace quorate {

// Returns the line without surrounding whitespace. `in` must read standard input.
std::string ReadWithoutEcho(std::istream& in, std::ostream& out, const std::string& prompt);

// nullopt if stdout is not a terminal.
std::optional<ctl::output::Screen> ScreenOfStdout();

}  // namespace quorate
