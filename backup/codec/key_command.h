// RunKeyCommand: asks a program of the user for a key, such as the client of a key management
// service.
//
//   RunKeyCommand("pass show backups/{key}", "2027-01", std::chrono::minutes(1));
//
// The program prints the key. It learns the name of the key from {key}, which may stand anywhere in
// its arguments, and from the variable QUORATE_KEY_NAME.
//
// The command is divided into words as a shell does it, with '...', "..." and \, but no shell reads
// it: $, |, * and ; are characters like all others. Whoever needs them writes sh -c '...'.
//
// Names of keys come from manifests, and whoever can write to a store can write manifests. So only
// a name that is harmless as an argument, a path and a word of a shell reaches the program.
//
// Errors: kInvalidArgument for the command or the name; kFailedPrecondition when the program cannot
//   be started, fails or takes too long. The texts never contain its arguments or its output.
// Thread: any. It waits for the program.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::backup::codec {

Result<std::string> RunKeyCommand(std::string_view command, const std::string& name,
                                  std::chrono::milliseconds timeout);

Result<std::vector<std::string>> SplitCommand(std::string_view command);

}  // namespace quorate::backup::codec
