#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "ctl/cli/command_line.h"

namespace quorate::ctl::cli {
namespace {

using Rows = std::vector<std::pair<std::string, std::string>>;

std::string PathOf(const std::vector<const Command*>& path) {
  std::string text;
  for (const Command* command : path) text += (text.empty() ? "" : " ") + command->name;
  return text;
}

// ValueName: what the help shows after a flag's name; nothing for a switch.
struct ValueName {
  std::string operator()(const bool*) const { return ""; }
  std::string operator()(const std::string*) const { return " TEXT"; }
  std::string operator()(const std::chrono::nanoseconds*) const { return " DURATION"; }
  std::string operator()(const std::vector<std::string>*) const { return " LIST"; }
  template <typename Number>
  std::string operator()(const Number*) const {
    return " NUMBER";
  }
};

Rows RowsOf(const std::vector<Flag>& flags) {
  Rows rows;
  for (const Flag& flag : flags) {
    const std::string letter = flag.letter == 0 ? "    " : std::string("-") + flag.letter + ", ";
    rows.emplace_back(letter + "--" + flag.name + std::visit(ValueName(), flag.target), flag.help);
  }
  return rows;
}

// Adds the command, if it does something, and those below it.
void AddCommand(const Command& command, const std::string& before, Rows& rows) {
  const std::string name = before + command.name;
  const bool runs = command.run || command.name == kHelp;
  if (runs && !command.summary.empty()) rows.emplace_back(name, command.summary);
  for (const Command& below : command.commands) AddCommand(below, name + " ", rows);
}

std::string Table(const Rows& rows) {
  std::size_t width = 0;
  for (const auto& [name, meaning] : rows) width = std::max(width, name.size());
  std::string text;
  for (const auto& [name, meaning] : rows) {
    text += "  " + name;
    text.append(width + 2 - name.size(), ' ');
    text += meaning + "\n";
  }
  return text;
}

std::string Section(const std::string& title, const Rows& rows) {
  return rows.empty() ? "" : "\n" + title + ":\n" + Table(rows);
}

std::string CommandSections(const Command& parent) {
  const auto section = [&](const std::string& title, const std::string& group) {
    Rows rows;
    for (const Command& command : parent.commands) {
      if (command.group == group) AddCommand(command, "", rows);
    }
    return Section(title, rows);
  };
  std::string text = section("Commands", "");
  for (const std::string& group : parent.groups) text += section(group, group);
  return text;
}

}  // namespace

std::string DescribeFlags(const std::vector<Flag>& flags) {
  return Table(RowsOf(flags));
}

std::string Help(const std::vector<const Command*>& path) {
  const Command& command = *path.back();
  std::string usage = PathOf(path);
  if (!command.commands.empty()) usage += " COMMAND";
  if (!command.arguments.empty()) usage += " " + command.arguments;
  std::string text = command.summary + "\n\nUsage:\n  " + usage + " [flags]\n";
  text += CommandSections(command) + Section("Flags", RowsOf(command.flags));
  for (std::size_t above = path.size() - 1; above-- > 0;) {
    const std::string of = PathOf({path.begin(), path.begin() + static_cast<int>(above) + 1});
    text += Section("Flags of every " + of + " command", RowsOf(path[above]->flags));
  }
  if (!command.details.empty()) text += "\n" + command.details + "\n";
  return text;
}

}  // namespace quorate::ctl::cli
