#include "foundation/base/json_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace quorate {
namespace {

TEST(JsonTextTest, BrokenTextIsReplacedNotThrown) {
  EXPECT_EQ(DumpJson(nlohmann::json("a\xff")), "\"a\xEF\xBF\xBD\"");
  EXPECT_EQ(DumpJson(nlohmann::ordered_json("a\xff")), "\"a\xEF\xBF\xBD\"");
}

TEST(JsonTextTest, InvalidJsonIsDiscarded) {
  EXPECT_TRUE(ParseJson("{\"a\":").is_discarded());
  EXPECT_TRUE(ParseJson("").is_discarded());
  EXPECT_EQ(ParseJson("{\"a\":1}")["a"], 1);
}

TEST(JsonTextTest, OrderedJsonKeepsTheOrderOfItsFields) {
  EXPECT_EQ(DumpJson(*ParseOrderedJson(R"({"b": 1, "a": 2})")), R"({"b":1,"a":2})");
  EXPECT_EQ(DumpJson(*ParseOrderedJson(R"({"b":1})"), 2), "{\n  \"b\": 1\n}");
}

TEST(JsonTextTest, TheErrorReportsThePosition) {
  const auto parsed = ParseOrderedJson("{\n\"a\" 1}");
  ASSERT_FALSE(parsed.ok());
  EXPECT_THAT(parsed.error().message, testing::HasSubstr("line 2, column 5"));
}

}  // namespace
}  // namespace quorate
