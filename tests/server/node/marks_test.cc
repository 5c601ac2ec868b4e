// When the log is marked, and which configuration a mark gets.
#include "server/node/marks.h"

#include <gtest/gtest.h>

namespace quorate::server::node {
namespace {

raft::ConfState Voters(std::uint64_t count) {
  raft::ConfState state;
  for (std::uint64_t id = 1; id <= count; ++id) state.voters.push_back(MemberId{id});
  return state;
}

class MarksTest : public testing::Test {
 protected:
  // How many voters the configuration as of this index has; 0: it is not known.
  std::size_t VotersAt(std::uint64_t index) const {
    const raft::ConfState* state = marks_.ConfStateAt(LogIndex{index});
    return state == nullptr ? 0 : state->voters.size();
  }

  // The last mark is at 40, and the member starts with everything up to 50 applied.
  Marks marks_{{.entries = 1000, .log_bytes_max = 500}, LogIndex{40}, LogIndex{50}, Voters(1)};
};

TEST_F(MarksTest, AMarkIsDueByEntryCountAndSoonerOnANearlyFullDisk) {
  EXPECT_EQ(marks_.Due(false, false), LogIndex{1040});
  EXPECT_EQ(marks_.Due(false, true), LogIndex{140});
  EXPECT_EQ(marks_.Due(true, false), LogIndex{41});
  marks_.NoteMark(LogIndex{1050});
  EXPECT_EQ(marks_.Due(false, false), LogIndex{2050});
}

TEST_F(MarksTest, ANearlyFullDiskNeverMakesMarksRarer) {
  const Marks often({.entries = 10}, LogIndex{40}, LogIndex{50}, Voters(1));
  EXPECT_EQ(often.Due(false, true), LogIndex{50});
}

TEST_F(MarksTest, LargeEntriesAreMarkedHoweverFewTheyAre) {
  marks_.NoteApplied(500);
  EXPECT_EQ(marks_.Due(false, false), LogIndex{1040});
  marks_.NoteApplied(1);
  EXPECT_EQ(marks_.Due(false, false), LogIndex{41});
  marks_.NoteMark(LogIndex{60});
  EXPECT_EQ(marks_.Due(false, false), LogIndex{1060});
}

TEST_F(MarksTest, OneFlushIsStartedForEachMark) {
  EXPECT_TRUE(marks_.BeginFlush(LogIndex{55}));
  EXPECT_FALSE(marks_.BeginFlush(LogIndex{56}));
  EXPECT_EQ(marks_.Due(false, false), LogIndex{55}) << "the flush that has begun gets its mark";
  marks_.NoteMark(LogIndex{60});
  EXPECT_TRUE(marks_.BeginFlush(LogIndex{65}));
  marks_.NoteInstalled(LogIndex{70}, Voters(1));
  EXPECT_TRUE(marks_.BeginFlush(LogIndex{75}));
}

TEST_F(MarksTest, AMarkGetsTheConfigurationAsOfItsIndex) {
  marks_.NoteConfState(LogIndex{60}, Voters(2));
  marks_.NoteConfState(LogIndex{70}, Voters(3));
  EXPECT_EQ(VotersAt(49), 0U) << "it was before the start";
  EXPECT_EQ(VotersAt(59), 1U);
  EXPECT_EQ(VotersAt(60), 2U);
  EXPECT_EQ(VotersAt(99), 3U);
}

TEST_F(MarksTest, TheConfigurationOfTheLastMarkIsKeptForTheNextOne) {
  marks_.NoteConfState(LogIndex{60}, Voters(2));
  marks_.NoteConfState(LogIndex{70}, Voters(3));
  marks_.NoteMark(LogIndex{65});
  EXPECT_EQ(VotersAt(59), 0U) << "no mark will be so old";
  EXPECT_EQ(VotersAt(69), 2U);
  EXPECT_EQ(VotersAt(70), 3U);
}

TEST_F(MarksTest, AnInstalledSnapshotReplacesEveryConfiguration) {
  marks_.NoteConfState(LogIndex{60}, Voters(2));
  marks_.NoteInstalled(LogIndex{90}, Voters(5));
  EXPECT_EQ(VotersAt(89), 0U);
  EXPECT_EQ(VotersAt(90), 5U);
  EXPECT_EQ(marks_.Due(false, false), LogIndex{1090});
}

}  // namespace
}  // namespace quorate::server::node
