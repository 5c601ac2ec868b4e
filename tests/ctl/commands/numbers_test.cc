#include "ctl/cli/numbers.h"

#include <gtest/gtest.h>

namespace quorate::ctl {
namespace {

TEST(NumbersTest, BaseZeroIsDetectedFromThePrefix) {
  EXPECT_EQ(cli::ParseInt("0x1f", 0).value(), 31);
  EXPECT_EQ(cli::ParseInt("-0b11", 0).value(), -3);
  EXPECT_EQ(cli::ParseInt("017", 0).value(), 15);
  EXPECT_EQ(cli::ParseInt("1_000", 0).value(), 1000);
  EXPECT_EQ(cli::ParseInt("0", 0).value(), 0);
  for (const char* bad : {"", "-", "0x", "08", "1__0", "_1", "1_", "1 ", " 1", "+-1", "1e3"}) {
    EXPECT_FALSE(cli::ParseInt(bad, 0).ok()) << bad;
  }
}

TEST(NumbersTest, AcceptsExactlyThe64BitRange) {
  EXPECT_EQ(cli::ParseInt("-9223372036854775808", 10).value(), INT64_MIN);
  EXPECT_EQ(cli::ParseInt("7fffffffffffffff", 16).value(), INT64_MAX);
  EXPECT_EQ(cli::ParseUint("ffffffffffffffff", 16).value(), UINT64_MAX);
  EXPECT_EQ(cli::ParseInt("9223372036854775808", 10).error().message,
            "strconv.ParseInt: parsing \"9223372036854775808\": value out of range");
  EXPECT_EQ(cli::ParseUint("-1", 10).error().message,
            "strconv.ParseUint: parsing \"-1\": invalid syntax");
}

TEST(NumbersTest, DurationErrorsMatchGo) {
  EXPECT_EQ(cli::ParseDuration("-1m30s").value(), -std::chrono::seconds(90));
  EXPECT_EQ(cli::ParseDuration("5").error().message, "time: missing unit in duration \"5\"");
  EXPECT_EQ(cli::ParseDuration("5x").error().message,
            "time: unknown unit \"x\" in duration \"5x\"");
  EXPECT_EQ(cli::ParseDuration("x").error().message, "time: invalid duration \"x\"");
  EXPECT_EQ(cli::ParseDuration("").error().message, "time: invalid duration \"\"");
}

}  // namespace
}  // namespace quorate::ctl
