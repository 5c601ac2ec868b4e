#include "foundation/base/strings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::strings {
namespace {

using ::testing::ElementsAre;

TEST(StringsTest, SplitKeepsEmptyPartsSoThatJoinRestoresTheText) {
  EXPECT_THAT(Split("", ','), ElementsAre(""));
  EXPECT_THAT(Split(",a,,b", ','), ElementsAre("", "a", "", "b"));
  for (const char* text : {"", ",", ",a", "a,,b,"}) EXPECT_EQ(Join(Split(text, ','), ","), text);
}

TEST(StringsTest, TrimRemovesOnlyFromTheEnds) {
  EXPECT_EQ(Trim(" \ta b\r\n"), "a b");
  EXPECT_EQ(Trim(" \n"), "");
  EXPECT_EQ(Trim("//a/b/", "/"), "a/b");
}

TEST(StringsTest, OnlyAsciiLettersChangeTheirCase) {
  EXPECT_EQ(ToLower("@AZ[\xc3\x84"), "@az[\xc3\x84");
  EXPECT_EQ(ToUpper("`az{\xc3\xa4"), "`AZ{\xc3\xa4");
}

}  // namespace
}  // namespace quorate::strings
