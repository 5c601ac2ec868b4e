// The sources of a target are compiled as one file (foundation/cmake/QuorateJoined.cmake). If two
// of them have a function of the same name, a call can silently reach the other source's overload.

#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/root.h"
#include "tests/tidy/sources.h"

namespace quorate::tidy {
namespace {

// The functions that a source defines in its anonymous namespaces.
std::set<std::string> OwnFunctions(const std::vector<std::string>& lines) {
  std::set<std::string> names;
  bool inside = false;
  for (const std::string& line : lines) {
    if (line == "namespace {" || line == "}  // namespace") inside = line.back() == '{';
    const std::size_t open = SplitComment(line).code.find_first_of("(={");
    if (!inside || open == std::string::npos || line[open] != '(') continue;
    if (!IsWordChar(line.front()) && line.front() != '[') continue;
    const std::string_view head = std::string_view(line).substr(0, open);
    const auto words = WordsOf(head);
    if (words.size() < 2 || !head.ends_with(words.back())) continue;
    const char before = head[head.size() - words.back().size() - 1];
    if (before != '<') names.emplace(words.back());  // not the type in std::function<Type(
  }
  return names;
}

TEST(JoinedTest, FindsTheFunctionsOfAnonymousNamespaces) {
  const std::set<std::string> names =
      OwnFunctions({"int Shared();", "namespace {", "[[noreturn]] void Fail(int code) {",
                    "  return Other(code);", "const int kOne = Make(1);", "TEST(A, B) {",
                    "}  // namespace", "int Shared() {"});
  EXPECT_EQ(names, std::set<std::string>{"Fail"});
}

TEST(JoinedTest, SourcesOfATargetNameTheirFunctionsDifferently) {
  constexpr std::string_view kMark = "// ";  // each include line ends with the source's path
  std::error_code none;                      // a preset that joins nothing has no such folder
  for (const auto& joined : std::filesystem::directory_iterator(test::Program("../joined"), none)) {
    std::map<std::string, std::string> owners;
    for (const std::string& line : LinesOf(joined.path())) {
      const std::size_t mark = line.find(kMark);
      if (mark == std::string::npos) continue;
      const std::string source = line.substr(mark + kMark.size());
      for (const std::string& name : OwnFunctions(LinesOf(test::SourceRoot() + "/" + source))) {
        const auto [owner, is_first] = owners.emplace(name, source);
        EXPECT_TRUE(is_first) << name << " is in " << owner->second << " and in " << source
                              << "; share it in a header, or rename one";
      }
    }
  }
}

}  // namespace
}  // namespace quorate::tidy
