// Sources: the repository's C++ files, line by line, for the tests that check them.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::tidy {

struct File {
  std::filesystem::path path;  // from the root
  std::string library;         // its directory
  std::vector<std::string> lines;

  bool IsHeader() const { return path.extension() == ".h"; }
  std::string At(std::size_t line) const { return path.string() + ":" + std::to_string(line + 1); }
};

std::vector<std::string> LinesOf(const std::filesystem::path& path);

// Every production source file.
const std::vector<File>& Files();

// Every source file of the tests.
const std::vector<File>& TestFiles();

struct Line {
  std::string_view code;
  std::string_view comment;  // without its "//"
};

Line SplitComment(std::string_view line);

bool IsWordChar(char c);  // of a name in C++

std::vector<std::string_view> WordsOf(std::string_view text);

}  // namespace quorate::tidy
