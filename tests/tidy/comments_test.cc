// Comments may name only things that exist. This finds comments that still use a name after a
// rename.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "tests/support/root.h"
#include "tests/tidy/sources.h"

namespace quorate::tidy {
namespace {

namespace fs = std::filesystem;

// Names in a "Source:" paragraph, or after one of these words, are not checked.
constexpr std::string_view kOwners[] = {"Go's ",      "Kubernetes' ", "OpenSSL's ",
                                        "RocksDB's ", "etcd's ",      "gRPC's "};

// External names that look like ours.
const std::set<std::string_view> kNamesOfOthers = {
    "AddressSanitizer",
    "ChaCha",
    "CreateContainerConfigError",
    "PowerShell",
    "ValidateObjectMetaAccessorUpdate",
    "env/fs_posix.cc",
};

const std::set<std::string_view> kNamespacesOfOthers = {"boost", "grpc", "rocksdb", "std"};

bool IsUpper(char c) {
  return c >= 'A' && c <= 'Z';
}
bool IsLower(char c) {
  return c >= 'a' && c <= 'z';
}
bool IsDigit(char c) {
  return c >= '0' && c <= '9';
}
char ToLower(char c) {
  return IsUpper(c) ? static_cast<char>(c - 'A' + 'a') : c;
}

using Words = std::unordered_set<std::string_view>;

// Every identifier in the repository's code, and the files that declare it.
class Names {
 public:
  Names() {
    for (const auto* files : {&Files(), &TestFiles()}) {
      for (const File& file : *files) {
        // Its list of external names would make them count as ours.
        if (file.path != "tests/tidy/comments_test.cc") AddFile(file);
      }
    }
    for (const char* tree :
         {"foundation", "server", "backup", "operator", "ctl", "tests", "crds"}) {
      for (const auto& entry : fs::recursive_directory_iterator(test::SourceRoot() + "/" + tree)) {
        static const std::set<std::string> kRead = {".cmake", ".def", ".proto", ".yaml"};
        const fs::path& path = entry.path();
        if (!kRead.contains(path.extension()) && path.filename() != "CMakeLists.txt") continue;
        for (const std::string& line : others_.emplace_back(LinesOf(path))) {
          for (const std::string_view word : WordsOf(line)) generating_.insert(word);
        }
      }
    }
  }

  // As itself, as the value of an enum (InvalidArgument for kInvalidArgument), or in the plural.
  bool Has(std::string_view word) const {
    const auto is_there = [this](std::string_view name) {
      return words_.contains(name) || generating_.contains(name);
    };
    return is_there(word) || is_there("k" + std::string(word)) ||
           (word.ends_with('s') && is_there(word.substr(0, word.size() - 1)));
  }

  // Whether a file that declares the class or namespace `scope` has the word, or one from which
  // code is generated.
  bool Has(std::string_view scope, std::string_view word) const {
    if (generating_.contains(word)) return true;
    const auto found = declared_.find(scope);
    return found != declared_.end() &&
           std::ranges::any_of(found->second,
                               [word](const Words* words) { return words->contains(word); });
  }

  bool HasFile(std::string_view path) const {
    const std::string end = "/" + std::string(path);
    return std::ranges::any_of(paths_, [&end](const std::string& p) { return p.ends_with(end); });
  }

 private:
  void AddFile(const File& file) {
    static const std::set<std::string_view> kDeclare = {"class", "enum", "namespace", "struct",
                                                        "using"};
    paths_.push_back("/" + file.path.string());
    Words& words = files_.emplace_back();
    for (const std::string& line : file.lines) {
      bool declares = false;
      for (const std::string_view word : WordsOf(SplitComment(line).code)) {
        words.insert(word);
        words_.insert(word);
        if (declares) declared_[word].push_back(&words);
        declares |= kDeclare.contains(word);
      }
    }
  }

  Words words_;
  Words generating_;                             // of .proto files, tables, and the like,
  std::deque<std::vector<std::string>> others_;  // and their lines
  std::unordered_map<std::string_view, std::vector<const Words*>> declared_;
  std::deque<Words> files_;
  std::vector<std::string> paths_;
};

// A word or path in a comment, with its context.
struct Mention {
  std::string_view text;
  std::string_view scope;  // what "::" joins it to
  bool called = false;     // with "()"
  bool of_others = false;
};

std::vector<Mention> MentionsIn(std::string_view comment) {
  std::vector<Mention> mentions;
  for (std::size_t i = 0; i < comment.size(); ++i) {
    if (!IsWordChar(comment[i]) || IsDigit(comment[i])) continue;
    const std::size_t begin = i;
    while (i < comment.size() &&
           (IsWordChar(comment[i]) || comment[i] == '.' || comment[i] == '/')) {
      ++i;
    }
    Mention mention;
    mention.text = comment.substr(begin, i - begin);
    while (mention.text.ends_with('.') || mention.text.ends_with('/')) {
      mention.text.remove_suffix(1);
    }
    const std::string_view before = comment.substr(0, begin);
    if (!mentions.empty() && before.ends_with(std::string(mentions.back().text) + "::")) {
      mention.scope = mentions.back().text;
    }
    mention.called = comment.substr(begin + mention.text.size()).starts_with("()");
    mention.of_others =
        kNamesOfOthers.contains(mention.text) || kNamespacesOfOthers.contains(mention.scope) ||
        std::ranges::any_of(kOwners, [before](auto owner) { return before.ends_with(owner); });
    mentions.push_back(mention);
  }
  return mentions;
}

// Whether only code is written like this, as lines_, kHeaderLinesMax and LogIndex are. Other words
// with underscores are left out, for they may be variables of an example.
bool LooksLikeCode(std::string_view word) {
  if (word.ends_with('_') && IsLower(word[0])) return true;
  if (word.size() > 1 && word[0] == 'k' && IsUpper(word[1])) return true;
  for (std::size_t i = 1; IsUpper(word[0]) && i + 1 < word.size(); ++i) {
    if (!IsUpper(word[i - 1]) && IsUpper(word[i]) && IsLower(word[i + 1])) return true;
  }
  return false;
}

// A header's first line may call the header by its path, without slashes and underscores.
bool IsTitle(std::string_view word, const File& file) {
  std::string path = fs::path(file.path).replace_extension().string();
  std::erase_if(path, [](char c) { return c == '/' || c == '_'; });
  return path.size() >= word.size() &&
         std::ranges::equal(path.substr(path.size() - word.size()), word, {}, {}, ToLower);
}

bool Exists(const Mention& mention, const File& file, const Names& names) {
  if (mention.of_others) return true;
  if (mention.text.ends_with(".h") || mention.text.ends_with(".cc")) {
    return names.HasFile(mention.text);
  }
  if (mention.text.find_first_of("./") != std::string_view::npos) return true;
  if (!mention.scope.empty()) return names.Has(mention.scope, mention.text);
  return !(mention.called || LooksLikeCode(mention.text)) || names.Has(mention.text) ||
         IsTitle(mention.text, file);
}

// The comments of a file, without the paragraphs that cite external sources.
std::vector<std::pair<std::size_t, std::string_view>> CommentsOf(const File& file) {
  std::vector<std::pair<std::size_t, std::string_view>> comments;
  bool source = false;
  for (std::size_t i = 0; i < file.lines.size(); ++i) {
    const std::string_view comment = SplitComment(file.lines[i]).comment;
    const std::string_view label = comment.substr(0, comment.find(':'));
    const bool labelled = label.size() > 1 && label.size() < comment.size() && IsUpper(label[1]) &&
                          label.find(' ', 1) == std::string_view::npos;
    source = label == " Source" || (source && !comment.empty() && !labelled);
    if (!source && !comment.empty()) comments.emplace_back(i, comment);
  }
  return comments;
}

void Check(const File& file, const Names& names) {
  for (const auto& [line, comment] : CommentsOf(file)) {
    for (const Mention& mention : MentionsIn(comment)) {
      const std::string scope = mention.scope.empty() ? "" : std::string(mention.scope) + "::";
      EXPECT_TRUE(Exists(mention, file, names))
          << file.At(line) << ": no code has " << scope << mention.text
          << "; correct the comment, or say whose name it is, as in \"etcd's Name\"";
    }
  }
}

TEST(CommentsTest, NameOnlyWhatExists) {
  const Names names;
  for (const File& file : Files()) Check(file, names);
  for (const File& file : TestFiles()) Check(file, names);
}

}  // namespace
}  // namespace quorate::tidy
