// RunKeyCommand: gets a key from a user-supplied command, such as a KMS client.
//
//   RunKeyCommand("pass show backups/{key}", "2027-01", std::chrono::minutes(1));
//
// The command prints the key. It receives the key's name through {key}, which may appear anywhere
// in its arguments, and in the variable QUORATE_KEY_NAME.
//
// The command is split into words with shell quoting rules ('...', "..." and \), but no shell runs
// it: $, |, * and ; are ordinary characters. Use sh -c '...' to get a shell.
//
// Key names come from manifests, which anyone with write access to the store can forge. So a name
// is only passed to the command if it is safe as an argument, as a path and as a shell word.
//
// Errors: kInvalidArgument for the command or the name; kFailedPrecondition if the command cannot
//   be started, fails or times out. Messages never contain its arguments or its output.
// Thread: any. It blocks until the command exits.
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
