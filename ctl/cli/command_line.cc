#include "ctl/cli/command_line.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "ctl/cli/numbers.h"
#include "ctl/output/text.h"
#include "foundation/base/strings.h"

namespace quorate::ctl::cli {
namespace {

using Path = std::vector<const Command*>;
using Words = std::vector<std::string>;

Error UsageError(std::string text) {
  return {Code::kInvalidArgument, std::move(text)};
}

std::string NameOf(const Path& path) {
  std::string name;
  for (const Command* command : path) name += (name.empty() ? "" : " ") + command->name;
  return name;
}

const Flag* FindFlag(const Path& path, std::string_view name) {
  for (const Command* command : path) {
    for (const Flag& flag : command->flags) {
      if (flag.name == name) return &flag;
    }
  }
  return nullptr;
}

const Flag* FindLetter(const Path& path, char letter) {
  for (const Command* command : path) {
    for (const Flag& flag : command->flags) {
      if (flag.letter == letter) return &flag;
    }
  }
  return nullptr;
}

// Whether the next word is the value of this flag. An unknown flag counts as one with a value,
// because it may belong to the command whose name comes later.
bool TakesNext(const Path& path, const std::string& word) {
  if (word.find('=') != std::string::npos) return false;
  if (!word.starts_with("--") && (word.size() != 2 || word[0] != '-')) return false;
  const Flag* const flag = FlagNamedBy(path, word);
  return flag == nullptr || !IsSwitch(*flag);
}

// The position of the first word that is neither a flag nor the value of one; words.size() when
// there is none.
std::size_t FirstPlainWord(const Path& path, const Words& words) {
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (words[at] == "--") break;
    if (words[at].starts_with('-')) {
      if (TakesNext(path, words[at])) ++at;
    } else if (!words[at].empty()) {
      return at;
    }
  }
  return words.size();
}

// The Levenshtein distance between two words.
std::size_t Distance(const std::string& one, const std::string& other) {
  std::vector<std::size_t> row(other.size() + 1);
  for (std::size_t i = 0; i < row.size(); ++i) row[i] = i;
  for (std::size_t i = 1; i <= one.size(); ++i) {
    std::size_t diagonal = std::exchange(row[0], i);
    for (std::size_t j = 1; j <= other.size(); ++j) {
      const std::size_t exchanged = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, exchanged});
    }
  }
  return row.back();
}

Error UnknownCommand(const Path& path, const std::string& typed) {
  std::string text =
      "unknown command " + output::Quote(typed) + " for " + output::Quote(NameOf(path)) + "\n";
  std::string meant;
  for (const Command& command : path.back()->commands) {
    const bool close = Distance(strings::ToLower(typed), command.name) <= 2;
    if (close || command.name.starts_with(strings::ToLower(typed)))
      meant += "\t" + command.name + "\n";
  }
  if (!meant.empty()) text += "\nDid you mean this?\n" + meant + "\n";
  return UsageError(text + "Run '" + NameOf(path) + " --help' for usage.");
}

Result<bool> ParseBool(const std::string& text) {
  static constexpr std::array<std::string_view, 6> kTrue = {"1", "t", "T", "TRUE", "true", "True"};
  static constexpr std::array<std::string_view, 6> kFalse = {"0",     "f",     "F",
                                                             "FALSE", "false", "False"};
  if (std::find(kTrue.begin(), kTrue.end(), text) != kTrue.end()) return true;
  if (std::find(kFalse.begin(), kFalse.end(), text) != kFalse.end()) return false;
  return UsageError("strconv.ParseBool: parsing " + output::Quote(text) + ": invalid syntax");
}

// Setter: parses a text into the variable of a flag.
struct Setter {
  const std::string& text;
  bool again;  // add to a list instead of replacing it

  Status operator()(bool* target) const {
    *target = TRY(ParseBool(text));
    return {};
  }
  Status operator()(int* target) const {
    *target = static_cast<int>(TRY(ParseInt(text, 0)));
    return {};
  }
  Status operator()(std::int64_t* target) const {
    *target = TRY(ParseInt(text, 0));
    return {};
  }
  Status operator()(std::uint64_t* target) const {
    *target = TRY(ParseUint(text, 0));
    return {};
  }
  Status operator()(std::string* target) const {
    *target = text;
    return {};
  }
  Status operator()(std::chrono::nanoseconds* target) const {
    *target = TRY(ParseDuration(text));
    return {};
  }
  Status operator()(std::vector<std::string>* target) const {
    if (!again) target->clear();
    if (text.empty()) return {};
    for (auto& one : strings::Split(text, ',')) target->push_back(std::move(one));
    return {};
  }
};

Status Set(const Flag& flag, const std::string& text, bool again) {
  const Status done = std::visit(Setter{text, again}, flag.target);
  if (done.ok()) return {};
  const std::string shown = (flag.letter == 0 ? "" : std::string("-") + flag.letter + ", ") + "--";
  return UsageError("invalid argument " + output::Quote(text) + " for \"" + shown + flag.name +
                    "\" flag: " + done.error().message);
}

// Reader: parses the flags and words of a command.
class Reader {
 public:
  explicit Reader(ParsedCommandLine& parsed) : parsed_(parsed) {}

  Status Read(const Words& words) {
    const Command& command = *parsed_.path.back();
    Words plain;
    for (next_ = 0; next_ < words.size();) {
      const std::string& word = words[next_++];
      if (word == "--") {
        const auto rest = words.begin() + static_cast<std::ptrdiff_t>(next_);
        if (command.after_dashes != nullptr) {
          command.after_dashes->emplace(rest, words.end());
        } else {
          plain.insert(plain.end(), rest, words.end());
        }
        break;
      }
      if (word.size() < 2 || word[0] != '-') {
        plain.push_back(word);
      } else {
        TRY(word[1] == '-' ? TakeLong(word, words) : TakeLetters(word.substr(1), words));
      }
    }
    if (command.words != nullptr) *command.words = std::move(plain);
    return {};
  }

 private:
  Status Take(const Flag& flag, const std::string& text) {
    const bool again = !parsed_.given.insert(flag.name).second;
    return Set(flag, text, again);
  }

  Status TakeLong(const std::string& word, const Words& words) {
    const std::size_t equals = word.find('=', 2);
    const std::string name = word.substr(2, equals == std::string::npos ? equals : equals - 2);
    if (name.empty() || name[0] == '-') return UsageError("bad flag syntax: " + word);
    const Flag* flag = FindFlag(parsed_.path, name);
    if (flag == nullptr && name == kHelp) {
      parsed_.help = true;
      return {};
    }
    if (flag == nullptr) return UsageError("unknown flag: --" + name);
    if (equals != std::string::npos) return Take(*flag, word.substr(equals + 1));
    if (IsSwitch(*flag)) return Take(*flag, "true");
    if (next_ == words.size()) return UsageError("flag needs an argument: --" + name);
    return Take(*flag, words[next_++]);
  }

  // Parses short flags: "iw=json", "iwjson", or "iw" with the value in the next word.
  Status TakeLetters(const std::string& letters, const Words& words) {
    for (std::size_t at = 0; at < letters.size(); ++at) {
      const Flag* flag = FindLetter(parsed_.path, letters[at]);
      const std::string rest = letters.substr(at + 1);
      const std::string where = "'" + letters.substr(at, 1) + "' in -" + letters.substr(at);
      if (flag == nullptr && letters[at] == 'h') {
        parsed_.help = true;
        return {};
      }
      if (flag == nullptr) return UsageError("unknown shorthand flag: " + where);
      if (rest.size() > 1 && rest[0] == '=') return Take(*flag, rest.substr(1));
      if (IsSwitch(*flag)) {
        TRY(Take(*flag, "true"));
        continue;
      }
      if (!rest.empty()) return Take(*flag, rest);
      if (next_ == words.size()) return UsageError("flag needs an argument: " + where);
      return Take(*flag, words[next_++]);
    }
    return {};
  }

  ParsedCommandLine& parsed_;
  std::size_t next_ = 0;  // the word to read next
};

}  // namespace

Result<ParsedCommandLine> ParseCommandLine(const Command& program,
                                           const std::vector<std::string>& words) {
  ParsedCommandLine parsed{.path = {&program}};
  Words rest = words;
  std::optional<Error> unknown;
  while (!parsed.path.back()->commands.empty()) {
    const std::size_t at = FirstPlainWord(parsed.path, rest);
    if (at == rest.size()) break;
    const Command* next = FindCommand(*parsed.path.back(), rest[at]);
    if (next == nullptr) {
      unknown = UnknownCommand(parsed.path, rest[at]);
      break;
    }
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(at));
    if (next->name == kHelp) {
      parsed.help = true;
    } else {
      parsed.path.push_back(next);
    }
  }
  if (unknown.has_value() && (parsed.help || parsed.path.size() == 1)) return *unknown;
  if (parsed.help) return parsed;
  const Status read = Reader(parsed).Read(rest);
  if (!read.ok()) {
    return UsageError(read.error().message + "\nRun '" + NameOf(parsed.path) +
                      " --help' for usage.");
  }
  // Report a wrong flag of the group before the unknown command, because the flag may have taken
  // the command's name as its value.
  if (unknown.has_value() && !parsed.help) return *unknown;
  parsed.help = parsed.help || !parsed.path.back()->run;
  return parsed;
}

const Command* FindCommand(const Command& parent, const std::string& typed) {
  const Command* found = nullptr;
  int beginnings = 0;
  for (const Command& command : parent.commands) {
    if (command.name == typed) return &command;
    const std::string& name = command.alias.empty() ? command.name : command.alias;
    if (name == typed) return &command;
    if (command.no_abbreviation || !name.starts_with(typed)) continue;
    found = &command;
    ++beginnings;
  }
  return beginnings == 1 ? found : nullptr;
}

const Flag* FlagNamedBy(const Path& path, std::string_view word) {
  const std::string_view name = word.substr(0, word.find('='));
  if (name.starts_with("--")) return FindFlag(path, name.substr(2));
  return name.size() == 2 && name[0] == '-' ? FindLetter(path, name[1]) : nullptr;
}

bool IsSwitch(const Flag& flag) {
  return std::holds_alternative<bool*>(flag.target);
}

Status SetFlag(const Flag& flag, const std::string& text) {
  return Set(flag, text, false);
}

}  // namespace quorate::ctl::cli
