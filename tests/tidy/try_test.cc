// TRY returns from the middle of an expression. g++ 12 then neither frees the memory of an
// unfinished new-expression nor destroys the members of a partly initialized aggregate. So TRY must
// not follow `new`, or the first element of a braced initializer: assign it to a local first.

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "tests/tidy/sources.h"

namespace quorate::tidy {
namespace {

// The code of a file, without comments and without the contents of literals.
std::string CodeWithoutLiterals(const std::vector<std::string>& lines) {
  std::string code;
  for (const std::string& line : lines) {
    char quote = 0;
    bool escaped = false;
    for (const char c : SplitComment(line).code) {
      if (quote == 0) {
        if (c == '"' || (c == '\'' && (code.empty() || !IsWordChar(code.back())))) quote = c;
        code += c;
      } else if (c == quote && !escaped) {
        quote = 0;
      }
      escaped = c == '\\' && !escaped;
    }
    code += '\n';
  }
  return code;
}

// Whether a brace after this code opens a block. clang-format puts a space before a block, and
// before an initializer only after an operator, a comma or `return`.
bool OpensBlock(std::string_view before) {
  const std::string_view text = before.substr(0, before.find_last_not_of(" \n") + 1);
  if (text.empty()) return true;
  if (text.size() == before.size() || text.ends_with("return")) return false;
  return std::string_view("=,(").find(text.back()) == std::string_view::npos;
}

struct Bracket {
  bool is_block = false;
  bool is_initializer = false;
  bool unfinished = false;  // an object is under construction here
};

bool IsInsideConstruction(const std::vector<Bracket>& open) {
  for (auto bracket = open.rbegin(); bracket != open.rend(); ++bracket) {
    if (bracket->unfinished) return true;
    if (bracket->is_block) break;
  }
  return false;
}

// The zero-based lines that have a TRY which would leak.
std::vector<std::size_t> LeakingTries(const std::vector<std::string>& lines) {
  const std::string text = CodeWithoutLiterals(lines);
  const std::string_view code = text;
  std::vector<Bracket> open = {{.is_block = true}};
  std::vector<std::size_t> found;
  std::size_t line = 0;
  for (std::size_t i = 0; i < code.size(); ++i) {
    const char c = code[i];
    const bool starts_word = i == 0 || !IsWordChar(code[i - 1]);
    if (c == '\n') {
      ++line;
    } else if (c == '(' || c == '{') {
      const bool is_block = c == '{' && OpensBlock(code.substr(0, i));
      open.push_back({.is_block = is_block, .is_initializer = c == '{' && !is_block});
    } else if ((c == ')' || c == '}') && open.size() > 1) {
      open.pop_back();
    } else if (c == ';') {
      open.back().unfinished = false;
    } else if ((c == ',' && open.back().is_initializer) ||
               (starts_word && code.substr(i, 4) == "new ")) {
      open.back().unfinished = true;
    } else if (starts_word && code.substr(i, 4) == "TRY(" && IsInsideConstruction(open)) {
      found.push_back(line);
    }
  }
  return found;
}

TEST(TryTest, TheCheckFindsOnlyTheLeakingForms) {
  for (const char* bad : {"return Pair{name, TRY(Read())};", "return {name, Size(TRY(Read()))};",
                          "Use({.a = a, .b = TRY(Read())});", "Own(new Server(TRY(Load())));"}) {
    EXPECT_EQ(LeakingTries({bad}).size(), 1U) << bad;
  }
  for (const char* good : {"return Pair{TRY(Read()), name};", "Use(Pair{a, b}, TRY(Read()));",
                           "Own(new Server); TRY(Load());", "Job job{name, [] { TRY(Run()); }};",
                           "if (a) { int b, c; TRY(Run()); }", "Use(\"{a, \", TRY(Read()));"}) {
    EXPECT_TRUE(LeakingTries({good}).empty()) << good;
  }
}

TEST(TryTest, TryNeverInterruptsTheConstructionOfAnObject) {
  for (const File& file : Files()) {
    for (const std::size_t line : LeakingTries(file.lines)) {
      ADD_FAILURE() << file.At(line) << ": this TRY leaks on failure; assign it to a local first";
    }
  }
}

}  // namespace
}  // namespace quorate::tidy
