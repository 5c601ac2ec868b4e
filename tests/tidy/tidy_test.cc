// The rules that neither the compiler nor the build checks: sizes, first lines, I/O and vendor
// headers. Runs as an ordinary test, so the rules need no second tool. A finding names file
// and line and the rule's reason.

#include <gtest/gtest.h>

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/root.h"
#include "tests/tidy/sources.h"

namespace quorate::tidy {
namespace {

constexpr std::size_t kLineWidthMax = 100;
constexpr std::size_t kFileLinesMax = 600;
constexpr std::size_t kHeaderLinesMax = 300;
constexpr std::size_t kFunctionLinesMax = 70;

TEST(TidyTest, ThereIsSomethingToCheck) {
  EXPECT_GT(Files().size(), 100U);
}

TEST(TidyTest, LinesFitThePage) {
  for (const File& file : Files()) {
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      EXPECT_LE(file.lines[i].size(), kLineWidthMax) << file.At(i);
    }
  }
}

TEST(TidyTest, FilesCanBeReadInASitting) {
  for (const File& file : Files()) {
    EXPECT_LE(file.lines.size(), file.IsHeader() ? kHeaderLinesMax : kFileLinesMax) << file.path;
  }
  for (const File& file : TestFiles()) EXPECT_LE(file.lines.size(), kFileLinesMax) << file.path;
}

TEST(TidyTest, HeadersBeginByNamingWhatTheyAre) {
  for (const File& file : Files()) {
    if (!file.IsHeader()) continue;
    ASSERT_FALSE(file.lines.empty()) << file.path;
    EXPECT_TRUE(file.lines[0].starts_with("// ")) << file.At(0) << ": say what the header is";
    EXPECT_NE(std::find(file.lines.begin(), file.lines.end(), "#pragma once"), file.lines.end())
        << file.path;
  }
}

// The number of lines of each function outside a class, by the index of its first line. After
// clang-format, only the first line of its signature and its closing brace are not indented.
std::map<std::size_t, std::size_t> FunctionLengths(const std::vector<std::string>& lines) {
  std::map<std::size_t, std::size_t> lengths;
  std::size_t first = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string& line = lines[i];
    if (line == "}") lengths[first] = i - first + 1;
    if (!line.empty() && line[0] != ' ' && line[0] != '#') first = i;
  }
  return lengths;
}

TEST(TidyTest, AWrappedSignatureCountsTowardsAFunctionsLength) {
  const std::vector<std::string> lines = {"struct Point {",
                                          "  int x;",
                                          "};",
                                          "int Add(int a,",
                                          "        int b) {",
                                          "",
                                          "  return a + b;",
                                          "}",
                                          "}  // namespace"};
  EXPECT_EQ(FunctionLengths(lines), (std::map<std::size_t, std::size_t>{{3, 5}}));
}

TEST(TidyTest, FunctionsFitAScreen) {
  for (const File& file : Files()) {
    for (const auto& [first, length] : FunctionLengths(file.lines)) {
      EXPECT_LE(length, kFunctionLinesMax) << file.At(first);
    }
  }
}

// The build checks which libraries include which (foundation/cmake/CheckIncludes.cmake). That works
// only for directories that define a library.
TEST(TidyTest, EveryFileBelongsToALibrary) {
  for (const File& file : Files()) {
    const auto lines = LinesOf(test::SourceRoot() + "/" + file.library + "/CMakeLists.txt");
    const auto defines = [](const std::string& line) {
      return line.starts_with("quorate_library(");
    };
    // The files of backup/legacy are compiled into the libraries that call them.
    EXPECT_TRUE(file.library == "foundation/proto" || file.library == "backup/legacy" ||
                std::ranges::any_of(lines, defines))
        << file.path;
  }
}

// Vendor header prefix -> the libraries whose .cc files may include it.
const std::map<std::string, std::set<std::string>> kVendorOwners = {
    {"rocksdb/", {"server/storage"}},
    {"nghttp2/", {"server/rpc", "server/discovery"}},
    {"boost/", {"foundation/net", "foundation/http", "server/rpc", "operator/kube"}},
    {"openssl/",
     {"foundation/tls", "server/rpc", "foundation/base", "server/auth", "operator/kube",
      "operator/pki", "backup/codec"}},
    {"crypt.h", {"server/auth"}},
    {"grpcpp/", {"foundation/etcdclient"}},
    {"cpprest/", {"operator/kube"}},
    {"spdlog/", {"foundation/base"}},
    {"curl/", {"backup/objectstore"}},
    {"pugixml", {"backup/objectstore"}},
    {"cctz/", {"operator/schedule"}},
    {"CLI/", {"operator/config"}},
    {"zstd", {"backup/codec"}},
    {"zlib.h", {"foundation/base", "server/process"}},
    {"yaml-cpp/", {"server/config", "operator/kube"}},
};

TEST(TidyTest, VendorHeadersStayWithTheirOwners) {
  constexpr std::string_view kInclude = "#include <";
  for (const File& file : Files()) {
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      const std::string& line = file.lines[i];
      if (!line.starts_with(kInclude)) continue;
      const std::string header = line.substr(kInclude.size(), line.find('>') - kInclude.size());
      for (const auto& [prefix, owners] : kVendorOwners) {
        if (!header.starts_with(prefix)) continue;
        EXPECT_TRUE(owners.contains(file.library))
            << file.At(i) << ": " << header << " belongs to other libraries";
      }
    }
  }
}

// Libraries that implement the I/O interfaces or put programs together, and what runs several
// things side by side: controllers, typed watches, manual RocksDB compactions, and backups or
// archives whose store is slow.
bool TouchesTheWorld(const File& file) {
  const std::string path = file.path.string();
  if (path == "operator/runtime/control_loops.cc" || path == "ctl/etcd_commands/watch_command.cc" ||
      path == "ctl/etcd_commands/endpoint_commands.cc" ||
      path.starts_with("server/storage/reclaimer.") ||
      path.starts_with("backup/codec/read_ahead.") ||
      path.starts_with("backup/codec/pipeline_stage.") ||
      path.starts_with("backup/archive/store_pool.") ||
      path.starts_with("backup/archive/archive_copier.")) {
    return true;
  }
  static const std::set<std::string> kLibraries = {
      "foundation/io", "foundation/net", "foundation/tls",   "foundation/etcdclient",
      "server/rpc",    "server/process", "server/listeners", "server/app",
      "operator/kube", "operator/app",   "ctl/app"};
  return kLibraries.contains(file.library);
}

// Whether the text has one of the names, other than as part of a longer word. std::regex takes many
// seconds for all lines.
bool MentionsAny(std::string_view text, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
      const std::size_t end = at + name.size();
      if (at > 0 && IsWordChar(text[at - 1]) && IsWordChar(name.front())) continue;
      if (end == text.size() || !IsWordChar(text[end]) || !IsWordChar(name.back())) return true;
    }
  }
  return false;
}

TEST(TidyTest, FindsOnlyWholeNames) {
  EXPECT_TRUE(MentionsAny("std::threads, std::thread", {"other", "std::thread"}));
  EXPECT_TRUE(MentionsAny("posix::open(path)", {"::open("}));
  EXPECT_FALSE(MentionsAny("name-XXXXXX", {"XXX"}));
}

TEST(TidyTest, OnlyDoorsTouchTheWorld) {
  const std::initializer_list<std::string_view> banned = {
      "steady_clock::now", "system_clock::now", "std::rand",     "random_device",
      "sleep_for",         "std::thread",       "std::jthread",  "::socket(",
      "::open(",           "std::fstream",      "std::ifstream", "std::ofstream"};
  for (const File& file : Files()) {
    if (TouchesTheWorld(file)) continue;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      const std::string code(SplitComment(file.lines[i]).code);
      EXPECT_FALSE(MentionsAny(code, banned)) << file.At(i) << ": " << file.lines[i];
    }
  }
}

TEST(TidyTest, ThePlannerReadsTheClusterStatusOnlyThroughItsMemory) {
  for (const File& file : Files()) {
    const std::string path = file.path.string();
    if (!path.starts_with("operator/cluster/plan/") || path.ends_with("/memory.h")) continue;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      const std::string_view code = SplitComment(file.lines[i]).code;
      EXPECT_FALSE(MentionsAny(code, {"cluster.status", "cluster->status", "ClusterStatus"}))
          << file.At(i) << ": use MemoryOf()";
    }
  }
}

TEST(TidyTest, PromisesAreKeptOrNumbered) {
  for (const File& file : Files()) {
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      EXPECT_FALSE(MentionsAny(file.lines[i], {"TODO", "FIXME", "XXX"})) << file.At(i);
    }
  }
}

}  // namespace
}  // namespace quorate::tidy
