// ReadWithoutEcho: asks a person for a line that must not appear on the screen.
//
// The prompt goes to `out`, and the line comes from standard input, as in etcdctl. So a script can
// pipe a password in. If a signal ends the program meanwhile, the terminal shows what is typed
// again.
//
// Thread: one.
#pragma once

#include <istream>
#include <ostream>
#include <string>

namespace quorate {

// Returns the line without blanks around it. in: reads standard input.
std::string ReadWithoutEcho(std::istream& in, std::ostream& out, const std::string& prompt);

}  // namespace quorate
