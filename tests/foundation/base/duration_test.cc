#include "foundation/base/duration.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

using std::chrono::hours;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::nanoseconds;
using std::chrono::seconds;

TEST(DurationTest, ReadsNumbersWithUnits) {
  EXPECT_EQ(*ParseDuration("5s"), seconds(5));
  EXPECT_EQ(*ParseDuration("1.5h"), minutes(90));
  EXPECT_EQ(*ParseDuration("0"), nanoseconds(0));
  EXPECT_EQ(*ParseDuration("0s"), nanoseconds(0));
  EXPECT_EQ(*ParseDuration(".5s"), milliseconds(500));
  EXPECT_EQ(*ParseDuration("5.s"), seconds(5));
  EXPECT_EQ(*ParseDuration("1ms2us3ns"), nanoseconds(1'002'003));
}

// The flags of the server and of the operator, the fields of custom resources and the flags of
// quoratectl each had a parser of their own. The following texts had different values in them.
TEST(DurationTest, ReadsWhatSomeProgramsRefusedBefore) {
  EXPECT_EQ(*ParseDuration("1m30s"), seconds(90));         // not a flag of the operator
  EXPECT_EQ(*ParseDuration("1.5s"), milliseconds(1500));   // the same
  EXPECT_EQ(*ParseDuration("5\u00b5s"), microseconds(5));  // the same; with the micro sign
  EXPECT_EQ(*ParseDuration("5\u03bcs"), microseconds(5));  // only the server; with a Greek mu
  EXPECT_EQ(*ParseDuration("2562047h"), std::chrono::hours(2562047));  // not the server
}

TEST(DurationTest, IsExactToTheNanosecond) {
  EXPECT_EQ(*ParseDuration("1.001s"), nanoseconds(1'001'000'000));  // the server: 1 ns less
  EXPECT_EQ(*ParseDuration("1.0000000019s"), nanoseconds(1'000'000'001));
  EXPECT_EQ(*ParseDuration("0.9ns"), nanoseconds(0));  // quoratectl: 1 ns
  EXPECT_EQ(*ParseDuration("0.000000000001h"), nanoseconds(3));
  EXPECT_EQ(*ParseDuration("0.33333333333333333333h"), nanoseconds(1'199'999'999'999));
  EXPECT_EQ(*ParseDuration("2562047h47m16.854775807s"), nanoseconds::max());
  EXPECT_EQ(*ParseDuration("9223372036854775807ns"), nanoseconds::max());
}

TEST(DurationTest, RejectsInvalidDurations) {
  for (const char* text : {"", "5", "s", ".s", ".", "5 s", " 5s", "5s ", "5x", "5d", "1..5s",
                           "1.2.3s", "1e3s", "0x1s", "00", "1m30", "5S"}) {
    EXPECT_EQ(ParseDuration(text).error().message,
              "expected a duration such as 300ms, 10s, 1m30s or 2h")
        << text;
  }
}

// The server used to parse "nans" as the smallest 64-bit integer.
TEST(DurationTest, RejectsSignsAndWordsThatCParsesAsNumbers) {
  for (const char* text : {"-5s", "+5s", "-0", "-", "nans", "nan", "infs", "inf"}) {
    EXPECT_FALSE(ParseDuration(text).ok()) << text;
  }
}

// More than 292 years became a negative time, found by the fuzzer.
TEST(DurationTest, RefusesMoreThan64BitsOfNanoseconds) {
  for (const char* text :
       {"9223372036854775808ns", "2562047h47m16.854775808s", "2562048h", "711111111111m",
        "99999999999999999999s", "18446744073709551617ns", "300000h300000000h"}) {
    EXPECT_EQ(ParseDuration(text).error().message, "the duration is too long (292 years at most)")
        << text;
  }
}

TEST(DurationTest, PrintsAsGoDoes) {
  EXPECT_EQ(FormatDuration(nanoseconds(0)), "0s");
  EXPECT_EQ(FormatDuration(nanoseconds(7)), "7ns");
  EXPECT_EQ(FormatDuration(nanoseconds(1500)), "1.5µs");
  EXPECT_EQ(FormatDuration(nanoseconds(3926744)), "3.926744ms");
  EXPECT_EQ(FormatDuration(nanoseconds(5000580622)), "5.000580622s");
  EXPECT_EQ(FormatDuration(seconds(62) + milliseconds(500)), "1m2.5s");
  EXPECT_EQ(FormatDuration(hours(2)), "2h0m0s");
  EXPECT_EQ(FormatDuration(-milliseconds(1500)), "-1.5s");
  EXPECT_EQ(FormatDuration(nanoseconds::min()), "-2562047h47m16.854775808s");
}

}  // namespace
}  // namespace quorate
