// Complete: what may follow on a command line, for the completion of shells.
//
// The scripts for the shells call "PROGRAM __complete WORD..." and get a line "CHOICE<tab>MEANING"
// for each choice, and a last line ":0" or ":4". After ":4" a shell does not offer names of files.
// This is also how scripts that etcd's tools have made ask, so they go on working.
//
// Source: github.com/spf13/cobra 1.10.2, completions.go (the protocol).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ctl/cli/command_line.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::cli {

struct Completion {
  struct Choice {
    std::string text{};
    std::string meaning{};
  };
  std::vector<Choice> choices{};
  bool files = false;  // the names of files are choices too
};

// words: without the program's own name. The last one is being typed; it may be empty.
Completion Complete(const Command& program, std::vector<std::string> words);

// If the words are a shell's question, answers it on session.out().
std::optional<Exit> HandleCompletionRequest(const Command& program,
                                            const std::vector<std::string>& words,
                                            Session& session);

// The command that prints the script for a shell.
Command CompletionCommand();

}  // namespace quorate::ctl::cli
