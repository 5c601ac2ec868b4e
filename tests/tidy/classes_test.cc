// Limits the number of data members per class, to keep classes focused.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/tidy/sources.h"

namespace quorate::tidy {
namespace {

constexpr std::size_t kDataMembersMax = 25;

// Classes above the limit, with their current count. A count may only be lowered.
const std::map<std::string, std::size_t> kLargerClasses = {
    {"server/node::Driver", 30},
};

struct Class {
  std::string name;
  std::size_t data_members = 0;
  bool plain = true;  // a struct that has no functions but constant ones: options, a message, ...
};

bool IsMacro(std::string_view word) {
  return std::ranges::all_of(word, [](char c) { return (c >= 'A' && c <= 'Z') || c == '_'; });
}

// Splits code into tokens. A string or character literal becomes 0; comments and preprocessor lines
// are dropped.
std::vector<std::string_view> TokensOf(const std::vector<std::string>& lines) {
  std::vector<std::string_view> tokens;
  bool continued = false;
  for (const std::string& line : lines) {
    const std::string_view code = SplitComment(line).code;
    const bool preprocessor = continued || code.starts_with('#');
    continued = preprocessor && code.ends_with('\\');
    for (std::size_t i = 0; i < code.size() && !preprocessor;) {
      std::size_t end = i + 1;
      if (code[i] == '"' || code[i] == '\'') {
        while (end < code.size() && code[end] != code[i]) end += code[end] == '\\' ? 2U : 1U;
        tokens.emplace_back("0");
        ++end;
      } else if (IsWordChar(code[i])) {
        while (end < code.size() && (IsWordChar(code[end]) || code[end] == '\'')) ++end;
        tokens.push_back(code.substr(i, end - i));
      } else if (code[i] != ' ') {
        if (code.substr(i, 2) == "::" || code.substr(i, 2) == "->") ++end;
        tokens.push_back(code.substr(i, end - i));
      }
      i = end;
    }
  }
  return tokens;
}

// Finds the classes of formatted code. It knows no macros that declare members.
class ClassReader {
 public:
  explicit ClassReader(const std::vector<std::string>& lines) : tokens_(TokensOf(lines)) {
    while (at_ < tokens_.size()) ReadScope(nullptr);
  }
  const std::vector<Class>& classes() const { return classes_; }

 private:
  struct Statement {
    std::vector<std::string_view> words;  // without brackets and initial values
    std::size_t names = 1;                // int a, b;
    bool function = false;
    bool constant = false;  // the function
    bool value = false;     // behind "="

    bool Has(std::string_view word) const { return std::ranges::find(words, word) != words.end(); }
  };

  // Reads past the scope's closing brace. owner: the class that the scope belongs to, if any.
  void ReadScope(Class* owner) {
    Statement statement;
    for (; at_ < tokens_.size() && tokens_[at_] != "}"; ++at_) {
      const std::string_view token = tokens_[at_];
      const std::string_view last = statement.words.empty() ? "" : statement.words.back();
      if (token == ";") {
        Count(owner, statement);
        statement = {};
      } else if (token == ":" && (last == "public" || last == "protected" || last == "private")) {
        statement = {};
      } else if (token == "(") {
        // Not of an initial value, and not as in QUORATE_GUARDED_BY(mutex_).
        statement.function |= !statement.value && (statement.words.size() < 2 || !IsMacro(last));
        SkipBrackets();
      } else if (token == "[" || (token == "<" && !statement.value && last != "operator")) {
        SkipBrackets();
      } else if (token == "{") {
        ReadBraces(owner, statement);
      } else {
        statement.value |= token == "=" && !statement.Has("operator");
        statement.constant |= statement.function && token == "const";
        if (token == "," && !statement.function) ++statement.names;
        if (!statement.value) statement.words.push_back(token);
      }
    }
    ++at_;
  }

  // Leaves at_ at the closing brace.
  void ReadBraces(Class* owner, Statement& statement) {
    static constexpr std::string_view kKinds[] = {"class", "struct", "union"};
    const auto kind = std::ranges::find_first_of(statement.words, kKinds);
    const bool declares = !statement.function && !statement.value && !statement.Has("enum");
    if (declares && kind != statement.words.end()) {
      Class found{.name = owner == nullptr ? "" : owner->name + "::", .plain = *kind == "struct"};
      for (auto word = kind + 1; word != statement.words.end() && *word != ":"; ++word) {
        if (*word != "final") found.name += *word;
      }
      ++at_;
      ReadScope(&found);
      --at_;
      classes_.push_back(found);
      statement.words = {"struct", "of this name"};
    } else if (declares && (statement.Has("namespace") || statement.Has("extern"))) {
      ++at_;
      ReadScope(nullptr);
      --at_;
      statement = {};
    } else {
      SkipBrackets();
      const std::string_view next = at_ + 1 < tokens_.size() ? tokens_[at_ + 1] : "";
      if (!statement.function || statement.value || next == "," || next == "{") return;
      Count(owner, statement);  // a function with its body needs no semicolon
      statement = {};
    }
  }

  // From an opening bracket to the one that closes it.
  void SkipBrackets() {
    const std::string_view open = tokens_[at_];
    const std::string_view close = open == "(" ? ")" : open == "[" ? "]" : open == "{" ? "}" : ">";
    for (++at_; at_ < tokens_.size() && tokens_[at_] != close; ++at_) {
      if (tokens_[at_] == open || (open == "<" && tokens_[at_] == "(")) SkipBrackets();
    }
  }

  static void Count(Class* owner, const Statement& statement) {
    static const std::set<std::string_view> kNoMembers = {
        "enum", "friend", "static", "static_assert", "template", "typedef", "using"};
    const std::vector<std::string_view>& words = statement.words;
    if (owner == nullptr || words.empty() || kNoMembers.contains(words.front())) return;
    if (words.size() == 2 && (words.front() == "class" || words.front() == "struct")) return;
    if (!statement.function) owner->data_members += statement.names;
    if (statement.function && !statement.constant) owner->plain = false;
  }

  const std::vector<std::string_view> tokens_;
  std::size_t at_ = 0;
  std::vector<Class> classes_;
};

TEST(ClassesTest, OnlyDataMembersAreCounted) {
  const std::vector<std::string> lines = {
      "namespace quorate {",
      "class Outer final : public Base<int> {",
      " public:",
      "  explicit Outer(int a, int b) : a_{a}, b_(b) { Run(); }",
      "  bool operator<(const Outer& other) const;",
      "  std::function<void(int, int)> on_end;  // one; (two)",
      " private:",
      "  struct Inner {",
      "    int first = Make(1, 2), second{3};",
      "    int Sum() const { return first + second; }",
      "  };",
      "  enum class Kind { kOne, kTwo };",
      "  static constexpr int kMax = 3;",
      "  std::map<int, std::string> names_ QUORATE_GUARDED_BY(mutex_);",
      "  Inner inner_ = {.first = 1};",
      "  int a_, b_;",
      "};",
      "}  // namespace quorate"};
  const ClassReader reader(lines);
  ASSERT_EQ(reader.classes().size(), 2U);
  const Class& inner = reader.classes()[0];
  EXPECT_EQ(inner.name, "Outer::Inner");
  EXPECT_EQ(inner.data_members, 2U);
  EXPECT_TRUE(inner.plain);
  const Class& outer = reader.classes()[1];
  EXPECT_EQ(outer.name, "Outer");
  EXPECT_EQ(outer.data_members, 5U);
  EXPECT_FALSE(outer.plain);
}

TEST(ClassesTest, HaveFewDataMembers) {
  std::set<std::string> larger;
  for (const File& file : Files()) {
    const ClassReader reader(file.lines);
    for (const Class& found : reader.classes()) {
      if (found.plain || found.data_members <= kDataMembersMax) continue;
      const std::string name = file.library + "::" + found.name;
      larger.insert(name);
      const auto known = kLargerClasses.find(name);
      EXPECT_EQ(found.data_members, known == kLargerClasses.end() ? kDataMembersMax : known->second)
          << name << " in " << file.path << ": divide a class that grows; for one that has shrunk, "
          << "lower its figure in kLargerClasses";
    }
  }
  for (const auto& [name, members] : kLargerClasses) {
    EXPECT_TRUE(larger.contains(name)) << name << " is small enough: take it off kLargerClasses";
  }
}

}  // namespace
}  // namespace quorate::tidy
