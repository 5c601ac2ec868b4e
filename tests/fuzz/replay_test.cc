// Every target meets every input of its corpus: what fuzzing found once is never found again.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>

#include "tests/fuzz/target.h"
#include "tests/support/root.h"

namespace quorate::fuzz {
namespace {

// Decodes the percent-encoding that corpus.py writes.
std::string PercentDecoded(const std::string& text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); i += text[i] == '%' ? 3U : 1U) {
    bytes +=
        text[i] == '%' ? static_cast<char>(std::stoi(text.substr(i + 1, 2), nullptr, 16)) : text[i];
  }
  return bytes;
}

TEST(FuzzCorpusTest, DecodesEveryKindOfByte) {
  EXPECT_EQ(PercentDecoded("a%00%0D%0A%20%2541%FF"), std::string("a\0\r\n %41\xff", 9));
}

class FuzzReplayTest : public testing::TestWithParam<Target> {};

TEST_P(FuzzReplayTest, SurvivesItsCorpus) {
  const Target target = GetParam();
  std::ifstream corpus(test::SourceRoot() + "/tests/fuzz/corpus/" + std::string(target.name) +
                       ".txt");
  target.run({});
  int inputs = 0;
  for (std::string line; corpus >> line; ++inputs) {
    const std::size_t equals = line.find('=');
    ASSERT_NE(equals, std::string::npos) << "expected NAME=BYTES: " << line;
    SCOPED_TRACE(line.substr(0, equals));
    target.run(PercentDecoded(line.substr(equals + 1)));
  }
  EXPECT_GT(inputs, 0) << "a target without a corpus starts from nothing each time";
}

std::vector<Target> Sorted() {
  std::vector<Target> targets = Targets();
  std::sort(targets.begin(), targets.end(),
            [](const Target& a, const Target& b) { return a.name < b.name; });
  return targets;
}

INSTANTIATE_TEST_SUITE_P(Targets, FuzzReplayTest, testing::ValuesIn(Sorted()),
                         [](const auto& param) { return std::string(param.param.name); });

}  // namespace
}  // namespace quorate::fuzz
