#include "server/config/flag_values.h"

#include <gtest/gtest.h>

namespace quorate::server::config {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;

TEST(FlagValuesTest, ReadsGosDurations) {
  EXPECT_EQ(*ParseDuration("300ms"), nanoseconds(milliseconds(300)));
  EXPECT_EQ(*ParseDuration("1m30s"), nanoseconds(seconds(90)));
  EXPECT_EQ(*ParseDuration("1.5h"), nanoseconds(seconds(5400)));
  EXPECT_EQ(*ParseDuration("0"), nanoseconds(0));
  EXPECT_EQ(*ParseDuration("7ns"), nanoseconds(7));
  EXPECT_EQ(*ParseDuration("-5s"), -nanoseconds(seconds(5)));
  EXPECT_EQ(*ParseDuration("+.5s"), nanoseconds(milliseconds(500)));
  EXPECT_EQ(*ParseDuration("3\u00b5s"), nanoseconds(3000));
}

TEST(FlagValuesTest, RefusesGarbageDurations) {
  for (const char* text : {"", "5", "s", "-", "infs", "nans", "0x1s", "5 s", "5x", "1e3s",
                           "300000h300000000h", "nan"}) {
    EXPECT_FALSE(ParseDuration(text).ok()) << text;
  }
}

TEST(FlagValuesTest, ReadsNumbersInGosBases) {
  EXPECT_EQ(*ParseUnsigned("1_000_000"), 1'000'000U);
  EXPECT_EQ(*ParseUnsigned("0x1F"), 31U);
  EXPECT_EQ(*ParseUnsigned("0b11"), 3U);
  EXPECT_EQ(*ParseUnsigned("0o17"), 15U);
  EXPECT_EQ(*ParseUnsigned("017"), 15U);
  EXPECT_EQ(*ParseUnsigned("0"), 0U);
  EXPECT_EQ(*ParseSigned("+8_0"), 80);
  for (const char* text : {"_1", "1_", "1__0", "08", "0x", "0b2", "1e3", " 1"}) {
    EXPECT_FALSE(ParseUnsigned(text).ok()) << text;
  }
}

TEST(FlagValuesTest, RefusesNumbersThatDoNotFit) {
  EXPECT_FALSE(ParseUnsigned("-1").ok());
  EXPECT_FALSE(ParseUnsigned("18446744073709551616").ok());
  EXPECT_FALSE(ParseUnsigned("1x").ok());
  EXPECT_FALSE(ParseSigned("").ok());
  EXPECT_EQ(*ParseSigned("-1"), -1);
}

}  // namespace
}  // namespace quorate::server::config
