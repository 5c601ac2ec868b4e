#include "tests/ctl/commands/masks.h"

#include <regex>
#include <sstream>
#include <utility>
#include <vector>

namespace quorate::test {

std::string Masked(std::string text) {
  static const std::vector<std::pair<std::regex, std::string>> kMasks = {
      {std::regex("[0-9.]+(ms|µs|s)\\b"), "TIME"},
      {std::regex("\\b[0-9a-f]{15,16}\\b|\\b[0-9]{17,}\\b"), "ID"},
      {std::regex("(\"(TTL|ttl)\" ?: ?)[0-9]+"), "$1TIME"},
      {std::regex("remaining\\([0-9]+s?\\)"), "remaining(TIME)"},
      {std::regex("(\"?[dD][bB]Size(InUse)?\" ?: ?)[0-9]+"), "$1SIZE"},
      {std::regex("[0-9.]+ [kM]B, [0-9.]+ [kM]B, [0-9]+%"), "SIZES"},
      {std::regex("\\| +[0-9.]+ [kM]B \\| +[0-9.]+ [kM]B \\| +[0-9]+% \\|"), "| SIZES |"},
  };
  for (const auto& [pattern, replacement] : kMasks) {
    text = std::regex_replace(text, pattern, replacement);
  }
  // The column widths of a table depend on the masked values.
  if (!text.starts_with("+-") || text.find("TIME") == std::string::npos) return text;
  text = std::regex_replace(text, std::regex(" +"), " ");
  return std::regex_replace(text, std::regex("-+"), "-");
}

std::string ErrorLines(const std::string& text) {
  static const std::regex kLog("^(\\{|[0-9]{4}-[0-9]{2}-[0-9]{2}T[^\t]*\t).*");
  std::istringstream in(text);
  std::string out;
  std::string last;
  bool usage = false;  // up to the next error
  for (std::string line; std::getline(in, line);) {
    // etcdutl writes these messages to its log instead.
    if (line.starts_with("Restored ") || line.starts_with("Defragmented ")) continue;
    if (line.starts_with("Storage version ") || line.starts_with("added member ")) continue;
    if (line.starts_with("stty: ")) continue;  // etcdctl runs stty to prompt for a password
    usage = (usage && !line.starts_with("Error: ")) || line.starts_with("Usage:");
    if (usage || line.empty() || line.starts_with("Run '") || std::regex_match(line, kLog))
      continue;
    // etcdutl prints flag errors twice.
    if (line.starts_with("Error: ") && line == last) continue;
    out += line + "\n";
    last = line;
  }
  return out;
}

}  // namespace quorate::test
