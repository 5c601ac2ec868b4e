#include "backup/codec/key_command.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "foundation/base/replace.h"
#include "foundation/io/program.h"

namespace quorate::backup::codec {
namespace {

constexpr std::size_t kKeyOutputBytesMax = 1024;
constexpr std::string_view kBlanksBetweenWords = " \t\r\n";

bool IsPlainCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

bool IsHarmlessName(std::string_view name) {
  return !name.empty() && IsPlainCharacter(name[0]) && std::ranges::all_of(name, [](char c) {
    return IsPlainCharacter(c) || c == '.' || c == '-';
  });
}

}  // namespace

Result<std::string> RunKeyCommand(std::string_view command, const std::string& name,
                                  std::chrono::milliseconds timeout) {
  if (!IsHarmlessName(name)) {
    return failure::BadArguments(
        "\"" + name +
        "\" is not a valid key name for --encryption-key-command: use letters, "
        "digits, dots, hyphens and underscores");
  }
  io::ProgramOptions call{.argv = TRY(SplitCommand(command)),
                          .variables = {{backup_contract::kKeyNameVariable, name}},
                          .timeout = timeout,
                          .bytes_max = kKeyOutputBytesMax};
  for (std::string& word : call.argv)
    word = ReplaceAll(std::move(word), backup_contract::kKeyPlaceholder, name);
  auto output = io::RunProgram(call);
  if (output.ok()) return output;
  return failure::KeyMissing("--encryption-key-command has no key \"" + name + "\": " +
                             output.error().message + "; see the command's standard error");
}

Result<std::vector<std::string>> SplitCommand(std::string_view command) {
  std::vector<std::string> argv;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < command.size(); ++i) {
    char c = command[i];
    if (quote == 0 && kBlanksBetweenWords.find(c) != std::string_view::npos) {
      in_word = false;
      continue;
    }
    if (!in_word) argv.emplace_back();
    in_word = true;
    if (c == quote) {
      quote = 0;
      continue;
    }
    if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
      continue;
    }
    const char next = i + 1 < command.size() ? command[i + 1] : '\0';
    const bool escapes = quote == 0 || (quote == '"' && (next == '"' || next == '\\'));
    if (c == '\\' && escapes && next != '\0') c = command[++i];
    argv.back() += c;
  }
  if (quote != 0 || argv.empty() || argv[0].empty()) {
    return failure::BadArguments(quote != 0 ? "--encryption-key-command: a quote is not closed"
                                            : "--encryption-key-command names no program");
  }
  return argv;
}

}  // namespace quorate::backup::codec
