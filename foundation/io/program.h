// RunProgram: runs a program to its end, and returns what it has printed.
//
//   RunProgram({.words = {"pass", "show", "backups/2027"}});
//
// The words reach the program as they are, because no shell reads them. The program has our
// environment, our standard error and our terminal, where it may ask a person; its standard input
// is empty.
//
// Errors: the text begins with the program's name, and never has its arguments or output. kNotFound
//   and kPermissionDenied when it cannot be started; kDeadlineExceeded; kResourceExhausted when it
//   prints too much; kAborted when it fails.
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
  std::vector<std::string> argv{};                 // the program, as PATH has it, and its arguments
  std::map<std::string, std::string> variables{};  // beside those of our environment
  std::chrono::milliseconds timeout = std::chrono::minutes(1);  // then it is killed
  std::size_t bytes_max = 4096;                                 // how much it may print
};

// REQUIRES: call.words has the program.
Result<std::string> RunProgram(const ProgramOptions& call);

}  // namespace quorate::io
