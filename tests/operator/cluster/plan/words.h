// Words, Split, Number: the words of one line, each a name, or name=value where a value in quotes
// may have spaces.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace quorate::op::plan {

using Words = std::vector<std::pair<std::string, std::string>>;

inline Words Split(const std::string& line) {
  Words words;
  std::size_t at = 0;
  while (at < line.size()) {
    if (line[at] == ' ') {
      ++at;
      continue;
    }
    std::size_t end = at;
    bool quoted = false;
    while (end < line.size() && (quoted || line[end] != ' ')) quoted ^= line[end++] == '"';
    std::string word = line.substr(at, end - at);
    at = end;
    std::string value;
    if (const auto equals = word.find('='); equals != std::string::npos) {
      value = word.substr(equals + 1);
      word.resize(equals);
      std::erase(value, '"');
    }
    words.emplace_back(word, value);
  }
  return words;
}

inline int Number(const std::string& text) {
  return std::stoi(text);
}

}  // namespace quorate::op::plan
