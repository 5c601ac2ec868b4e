// Plays tests/transcripts/plan/*.txt: a cluster in a few lines (scene.h), "----", and the plan that
// it must get. QUORATE_REWRITE=1 rewrites the expectations; read the difference before keeping it.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "tests/operator/cluster/plan/scene.h"
#include "tests/support/root.h"

namespace quorate::op::plan {
namespace {

struct Case {
  std::string given;  // comments and commands, as written
  std::string expected;
};

std::vector<Case> ReadCases(const std::string& path) {
  std::ifstream file(path);
  std::vector<Case> cases;
  bool expecting = false;
  for (std::string line; std::getline(file, line);) {
    if (cases.empty() || (expecting && line.starts_with("#"))) {
      cases.emplace_back();
      expecting = false;
    }
    if (line == "----") {
      expecting = true;
    } else if (!expecting) {
      cases.back().given += line + "\n";
    } else if (!line.empty()) {
      cases.back().expected += line + "\n";
    }
  }
  return cases;
}

void PlayFile(const std::string& path) {
  const bool rewrite = std::getenv("QUORATE_REWRITE") != nullptr;
  std::string text;
  for (const Case& one : ReadCases(path)) {
    const std::string got = PlayScene(one.given);
    EXPECT_TRUE(rewrite || got == one.expected) << path << ":\n" << one.given << "got:\n" << got;
    text += (text.empty() ? "" : "\n") + one.given + "----\n" + got;
  }
  if (rewrite) std::ofstream(path) << text;
}

TEST(PlanTranscriptTest, EveryRuleSaysWhatItsTranscriptShows) {
  int files = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(test::SourceRoot() + "/tests/transcripts/plan")) {
    PlayFile(entry.path().string());
    ++files;
  }
  EXPECT_GE(files, 13);
}

}  // namespace
}  // namespace quorate::op::plan
