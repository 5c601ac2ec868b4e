// CommandLine: describes a program's commands and flags as data, and parses a command line by them.
//
//   Command put{.name = "put", .takes = "<key> [value]", .summary = "Puts the given key"};
//   put.flags = {{"prev-kv", &flags.prev_kv, "print what was there before"}};
//   put.words = &words;
//   const auto asked = ParseCommandLine(program, {"pu", "[a,b]", "--prev-kv", "--", "-v"});
//
// The words of the user reach the command byte for byte: a word is never split, unquoted or matched
// against files. Flags may stand before, between and after words, up to "--". If a flag is given
// twice, the last value counts; a list gets the values of both. A command may be shortened to any
// beginning of its name that no sibling shares.
//
// Errors: kInvalidArgument, with the text of etcd's tools and a hint at --help.
// Ownership: a Command borrows the variables for its flags and words; usually `run` owns them.
// Source: github.com/spf13/pflag 1.0.10 and cobra 1.10.2 (grammar and texts), as etcdctl 3.6 uses
// them.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "ctl/cli/exit.h"
#include "foundation/base/result.h"

namespace quorate::ctl::cli {

class Session;

// The variable for a flag's value; its type decides which values are allowed. Its content before
// parsing is the default.
using FlagTarget = std::variant<bool*, int*, std::int64_t*, std::uint64_t*, std::string*,
                                std::chrono::nanoseconds*, std::vector<std::string>*>;

struct Flag {
  std::string name{};  // without its dashes
  FlagTarget target{};
  std::string help{};
  char letter = 0;                     // 'w': also "-w"; 0: none
  std::vector<std::string> choices{};  // values that a shell offers; empty: names of files
};

struct Command {
  std::string name{};
  std::string arguments{};  // its words, as shown in the help: "<key> [range_end]"
  std::string summary{};    // one line
  std::string details{};
  std::vector<Flag> flags{};  // also valid for the commands below this one
  std::vector<Command> commands{};
  std::vector<std::string>* words = nullptr;
  // For the words after "--", if they are a program to run with its arguments. null: they are words
  // like the others.
  std::optional<std::vector<std::string>>* after_dashes = nullptr;
  // Empty: this is a group of commands, which only prints its help.
  std::function<Exit(Session&)> run{};
  // Whether the name must be written in full, because etcd's tool does not have this command.
  bool no_abbreviation = false;
  std::vector<std::string> groups{};   // headings in the help of the commands below, in order
  std::string group{};                 // the heading for this command: one of its parent's groups
  std::vector<std::string> choices{};  // first words that a shell offers; empty: names of files
};

// "help COMMAND" prints the help of COMMAND.
inline constexpr const char* kHelp = "help";

// Asked: the result of parsing. The values of flags and words are in the variables of the command.
struct ParsedCommandLine {
  std::vector<const Command*> path{};  // from the program to the command
  std::set<std::string> given{};       // names of the flags that the user has given
  bool help = false;
};

Result<ParsedCommandLine> ParseCommandLine(const Command& program,
                                           const std::vector<std::string>& words);

// Finds a command by its full name, or by a beginning that only one command has; nullptr: none.
const Command* FindCommand(const Command& parent, const std::string& typed);

// The flag that a word such as "--rev", "--rev=3" or "-w" names; nullptr: none.
const Flag* FlagNamedBy(const std::vector<const Command*>& path, std::string_view word);
// Whether the flag needs no value.
bool IsSwitch(const Flag& flag);

// Sets one flag from another source than the command line. Errors: kInvalidArgument when the text
// is not a valid value.
Status SetFlag(const Flag& flag, const std::string& text);

// The text of --help for the last command of `path`.
std::string Help(const std::vector<const Command*>& path);
// A line for each flag, with its meaning.
std::string DescribeFlags(const std::vector<Flag>& flags);

}  // namespace quorate::ctl::cli
