#include "ctl/cli/completion.h"

#include <algorithm>
#include <memory>
#include <ostream>
#include <utility>

#include "ctl/cli/completion_scripts.h"
#include "ctl/output/text.h"

namespace quorate::ctl::cli {
namespace {

using Path = std::vector<const Command*>;
using Words = std::vector<std::string>;

constexpr const char* kCompleteCommand = "__complete";
constexpr const char* kCompleteNoDescCommand = "__completeNoDesc";  // omits the descriptions

// CursorContext: the parser state after the words that precede the cursor.
struct CursorContext {
  Path path{};
  const Flag* flag = nullptr;  // the next word is its value
  std::size_t words = 0;       // words of the command itself
  bool dashes = false;         // "--" was typed, so no flag can follow
};

CursorContext FindCursorContext(const Command& program, const Words& words) {
  CursorContext cursor{.path = {&program}};
  for (const std::string& word : words) {
    if (std::exchange(cursor.flag, nullptr) != nullptr) continue;
    if (word == "--") {
      cursor.dashes = true;
    } else if (!cursor.dashes && word.size() > 1 && word[0] == '-') {
      const Flag* const flag = FlagNamedBy(cursor.path, word);
      const bool needs_value = flag != nullptr && !IsSwitch(*flag);
      if (needs_value && word.find('=') == std::string::npos) cursor.flag = flag;
    } else {
      const Command* const next = FindCommand(*cursor.path.back(), word);
      if (next == nullptr) {
        ++cursor.words;
      } else if (next->name != kHelp) {
        cursor.path.push_back(next);
      }
    }
  }
  return cursor;
}

Completion ValuesOf(const std::vector<std::string>& choices, const std::string& typed) {
  Completion completion{.files = choices.empty()};
  for (const std::string& choice : choices) {
    if (choice.starts_with(typed)) completion.choices.push_back({choice});
  }
  return completion;
}

Completion FlagsOf(const Path& path, const std::string& typed) {
  Completion completion;
  for (const Command* command : path) {
    for (const Flag& flag : command->flags) {
      const std::string name = "--" + flag.name;
      if (name.starts_with(typed)) completion.choices.push_back({name, flag.help});
    }
  }
  return completion;
}

Completion CommandsOf(const Command& parent, const std::string& typed) {
  Completion completion;
  for (const Command& command : parent.commands) {
    if (command.name.starts_with(typed)) {
      completion.choices.push_back({command.name, command.summary});
    }
  }
  std::sort(completion.choices.begin(), completion.choices.end(),
            [](const auto& a, const auto& b) { return a.text < b.text; });
  return completion;
}

Exit PrintScript(Session& session, const Words& words) {
  if (words.size() != 1) {
    return Exit::Fail(kExitError, "accepts 1 arg(s), received " + std::to_string(words.size()));
  }
  const auto script = CompletionScript(words[0], session.program());
  if (!script.has_value()) {
    return Exit::Fail(kExitError, "invalid argument " + output::Quote(words[0]) + " for " +
                                      output::Quote(session.program() + " completion"));
  }
  return session.Show(*script);
}

}  // namespace

Completion Complete(const Command& program, Words words) {
  std::string typed;
  if (!words.empty()) {
    typed = std::move(words.back());
    words.pop_back();
  }
  if (typed == " ") typed.clear();  // PowerShell cannot pass an empty word
  const CursorContext cursor = FindCursorContext(program, words);
  if (cursor.flag != nullptr) return ValuesOf(cursor.flag->choices, typed);
  if (!cursor.dashes && typed.starts_with('-')) {
    const std::size_t equals = typed.find('=');
    if (equals == std::string::npos) return FlagsOf(cursor.path, typed);
    const Flag* const flag = FlagNamedBy(cursor.path, typed);
    return ValuesOf(flag == nullptr ? Words() : flag->choices, typed.substr(equals + 1));
  }
  const Command& command = *cursor.path.back();
  if (!command.commands.empty()) {
    return cursor.words == 0 ? CommandsOf(command, typed) : Completion();
  }
  return ValuesOf(cursor.words == 0 ? command.choices : Words(), typed);
}

std::optional<Exit> HandleCompletionRequest(const Command& program, const Words& words,
                                            Session& session) {
  const auto request = std::find_if(words.begin(), words.end(),
                                    [](const auto& word) { return !word.starts_with('-'); });
  if (request == words.end()) return std::nullopt;
  const bool brief = *request == kCompleteNoDescCommand;
  if (!brief && *request != kCompleteCommand) return std::nullopt;
  Words rest(words.begin(), request);
  rest.insert(rest.end(), request + 1, words.end());
  const Completion completion = Complete(program, std::move(rest));
  std::string answer;
  for (const auto& [text, meaning] : completion.choices) {
    answer += text;
    if (!brief && !meaning.empty()) answer.append("\t").append(meaning);
    answer += '\n';
  }
  session.err() << "Completion ended with directive: ShellCompDirective"
                << (completion.files ? "Default" : "NoFileComp") << "\n";
  return session.Show(answer + (completion.files ? ":0\n" : ":4\n"));
}

Command CompletionCommand() {
  auto words = std::make_shared<Words>();
  Command completion{.name = "completion",
                     .arguments = "[bash|zsh|fish|powershell]",
                     .summary = "Generate completion script",
                     .words = words.get()};
  completion.choices = {"bash", "zsh", "fish", "powershell"};
  completion.details =
      "For this shell only:\n\n"
      "  source <(etcdctl completion bash)      (in zsh: completion zsh)\n"
      "  etcdctl completion fish | source\n"
      "  etcdctl completion powershell | Out-String | Invoke-Expression\n\n"
      "For every new shell, save the output where your shell looks for it:\n\n"
      "  etcdctl completion bash > /etc/bash_completion.d/etcdctl\n"
      "  etcdctl completion zsh > \"${fpath[1]}/_etcdctl\"\n"
      "  etcdctl completion fish > ~/.config/fish/completions/etcdctl.fish\n"
      "  etcdctl completion powershell >> $PROFILE\n\n"
      "The script is for the name under which this program was called.";
  completion.run = [words](Session& s) { return PrintScript(s, *words); };
  return completion;
}

}  // namespace quorate::ctl::cli
