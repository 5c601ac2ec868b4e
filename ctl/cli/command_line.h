// CommandLine: describes a program's commands and flags as data, and parses command lines.
//
//   Command put{.name = "put", .arguments = "<key> [value]", .summary = "Puts the given key"};
//   put.flags = {{"prev-kv", &flags.prev_kv, "print the previous key-value pair"}};
//   put.words = &words;
//   const auto parsed = ParseCommandLine(program, {"pu", "[a,b]", "--prev-kv", "--", "-v"});
//
// Arguments ("words") reach the command byte for byte: they are never split, unquoted or globbed.
// Flags may appear before, between and after them, up to "--". If a flag is repeated, the last
// value wins, and a list collects all values. A command may be abbreviated to any unambiguous
// prefix.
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
  std::string arguments{};  // as shown in the help: "<key> [range_end]"
  std::string summary{};    // one line
  std::string details{};
  std::vector<Flag> flags{};  // also valid for the commands below this one
  std::vector<Command> commands{};
  std::vector<std::string>* words = nullptr;
  // Receives the words after "--" if they are a program to run with its arguments. null: they are
  // ordinary arguments.
  std::optional<std::vector<std::string>>* after_dashes = nullptr;
  // Empty: this is a group of commands, which only prints its help.
  std::function<Exit(Session&)> run{};
  // Set for commands that etcd's tool does not have, so that they do not make its abbreviations
  // ambiguous.
  bool no_abbreviation = false;
  std::vector<std::string> groups{};   // headings in the help of the commands below, in order
  std::string group{};                 // the heading for this command: one of its parent's groups
  std::vector<std::string> choices{};  // first words that a shell offers; empty: names of files
  std::string alias{};                 // an earlier name; only that one can be abbreviated
};

// "help COMMAND" prints the help of COMMAND.
inline constexpr const char* kHelp = "help";

// ParsedCommandLine: the result of parsing. Flag values and arguments are stored in the command's
// variables.
struct ParsedCommandLine {
  std::vector<const Command*> path{};  // from the program to the command
  std::set<std::string> given{};       // names of the flags that the user has given
  bool help = false;
};

Result<ParsedCommandLine> ParseCommandLine(const Command& program,
                                           const std::vector<std::string>& words);

// Finds a command by its full name or by an unambiguous prefix; nullptr: none.
const Command* FindCommand(const Command& parent, const std::string& typed);

// The flag that a word such as "--rev", "--rev=3" or "-w" names; nullptr: none.
const Flag* FlagNamedBy(const std::vector<const Command*>& path, std::string_view word);
// Whether the flag needs no value.
bool IsSwitch(const Flag& flag);

// Sets one flag from a source other than the command line. Errors: kInvalidArgument if the text is
// not a valid value.
Status SetFlag(const Flag& flag, const std::string& text);

// The text of --help for the last command of `path`.
std::string Help(const std::vector<const Command*>& path);
// A line for each flag, with its meaning.
std::string DescribeFlags(const std::vector<Flag>& flags);

}  // namespace quorate::ctl::cli
