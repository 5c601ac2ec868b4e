// RunProgram: runs a program until it exits, and returns its standard output.
//
//   RunProgram({.argv = {"pass", "show", "backups/2027"}});
//
// The arguments are passed unchanged, without a shell. The program inherits our environment,
// standard error and terminal, so it can prompt the user. Its standard input is empty.
//
// Errors: the message begins with the program's name, and never contains its arguments or output.
//   kNotFound and kPermissionDenied when it cannot be started; kDeadlineExceeded;
//   kResourceExhausted when it prints too much; kAborted when it fails.
// Thread: any. It waits for the program.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::io {

struct ProgramOptions {
  std::vector<std::string> argv{};  // the program (looked up in PATH) and its arguments
  std::map<std::string, std::string> variables{};               // added to our environment
  std::chrono::milliseconds timeout = std::chrono::minutes(1);  // then it is killed
  std::size_t bytes_max = 4096;                                 // limit on its output
};

// REQUIRES: call.words has the program.
Result<std::string> RunProgram(const ProgramOptions& call);

}  // namespace quorate::io
