#include "foundation/base/json_nesting.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(JsonNestingTest, ThirtyTwoLevelsAreAllowed) {
  EXPECT_TRUE(CheckNesting(std::string(32, '[')).ok());
  EXPECT_EQ(CheckNesting(std::string(33, '[')).error().message,
            "json: nested deeper than 32 levels");
  EXPECT_FALSE(CheckNesting(R"({"a":)" + std::string(32, '[')).ok());
}

TEST(JsonNestingTest, BracketsInStringsDoNotCount) {
  EXPECT_TRUE(CheckNesting(R"({"a":"\"[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[["})").ok());
  EXPECT_TRUE(CheckNesting("[[]" + std::string(500, ' ') + ",[]]").ok());
}

}  // namespace
}  // namespace quorate
