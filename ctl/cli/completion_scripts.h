// CompletionScript: the script that lets a shell ask for completions (ctl/cli/completion.h).
#pragma once

#include <optional>
#include <string>

namespace quorate::ctl::cli {

// shell: "bash", "zsh", "fish" or "powershell"; nullopt for any other. program: the name that users
// type.
std::optional<std::string> CompletionScript(const std::string& shell, const std::string& program);

}  // namespace quorate::ctl::cli
