#include "tests/tidy/sources.h"

#include <cctype>
#include <fstream>
#include <initializer_list>

#include "tests/support/root.h"

namespace quorate::tidy {
namespace {

namespace fs = std::filesystem;

std::vector<File> Collect(std::initializer_list<const char*> trees) {
  std::vector<File> found;
  const fs::path root = test::SourceRoot();
  for (const char* tree : trees) {
    for (const auto& entry : fs::recursive_directory_iterator(root / tree)) {
      const std::string extension = entry.path().extension();
      if (extension != ".h" && extension != ".cc") continue;
      const fs::path path = fs::relative(entry.path(), root);
      const fs::path folder = path.parent_path();
      found.push_back({path, folder.filename() == "rules" ? folder.parent_path() : folder,
                       LinesOf(entry.path())});
    }
  }
  return found;
}

}  // namespace

std::vector<std::string> LinesOf(const fs::path& path) {
  std::ifstream in(path);
  std::vector<std::string> lines;
  for (std::string text; std::getline(in, text);) lines.push_back(text);
  return lines;
}

const std::vector<File>& Files() {
  static const std::vector<File> files =
      Collect({"foundation", "server", "backup", "operator", "ctl"});
  return files;
}

const std::vector<File>& TestFiles() {
  static const std::vector<File> files = Collect({"tests"});
  return files;
}

Line SplitComment(std::string_view line) {
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    const char before = i == 0 ? ' ' : line[i - 1];
    if (quote != 0) {
      if (c == '\\') {
        ++i;
      } else if (c == quote) {
        quote = 0;
      }
    } else if (c == '"' || (c == '\'' && !IsWordChar(before))) {  // not the ' of 10'000
      quote = c;
    } else if (c == '/' && before != ':' && line.substr(i, 2) == "//") {  // not a URL's
      return {line.substr(0, i), line.substr(i + 2)};
    }
  }
  return {line, {}};
}

bool IsWordChar(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

std::vector<std::string_view> WordsOf(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t begin = i;
    while (i < text.size() && IsWordChar(text[i])) ++i;
    if (i > begin) words.push_back(text.substr(begin, i - begin));
  }
  return words;
}

}  // namespace quorate::tidy
