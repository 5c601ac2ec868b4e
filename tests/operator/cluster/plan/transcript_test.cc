// Plays tests/transcripts/plan/*.txt: a cluster in a few lines (scene.h), "----", and the plan that
// it must get. QUORATE_REWRITE=1 rewrites the expectations; read the difference before keeping it.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <string_view>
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

// These end without a person, or wait for an object that has its own alert.
constexpr auto kWaitsThatPageNobody = std::to_array<std::string_view>(
    {"waiting for: a maintenance window; the next one opens",
     "waiting for: the canary to stay ready", "waiting for: a turn in EtcdFleet",
     "whose maxUpdating of 0 blocks all updates", "waiting for: backup x-last to complete\n",
     "waiting for: backup x-update-r2 to complete\n",
     "to complete: EtcdBackupStore s3 does not exist; create it\n",
     "waiting for: the cluster to stay stable", "will move to another node; the new member",
     "waiting for: spec.paused to become false",
     "waiting for: spec.replicas to be raised above 0\n", " is a learner and is ",
     "was added to the member list and is starting"});

TEST(PlanTranscriptTest, EveryWaitFiresAnAlertUnlessItIsPlanned) {
  std::map<std::string_view, int> planned;
  int alerts = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(test::SourceRoot() + "/tests/transcripts/plan")) {
    for (const Case& one : ReadCases(entry.path().string())) {
      const std::string got = PlayScene(one.given);
      const auto has = [&](std::string_view text) { return got.find(text) != std::string::npos; };
      if (!has("waiting for: ") && !has("user action")) continue;
      const auto wait = std::ranges::find_if(kWaitsThatPageNobody, has);
      const bool pages = has("alert: ") && !has("alert: Approval");
      if (wait == kWaitsThatPageNobody.end()) {
        EXPECT_TRUE(has("alert: ")) << "nobody is told of:\n" << one.given << got;
      } else {
        EXPECT_FALSE(pages) << "planned work pages somebody:\n" << one.given << got;
        ++planned[*wait];
      }
      alerts += has("alert: ") ? 1 : 0;
    }
  }
  EXPECT_EQ(planned.size(), kWaitsThatPageNobody.size());
  EXPECT_GE(alerts, 120);
}

}  // namespace
}  // namespace quorate::op::plan
