#include "foundation/base/rfc3339.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(Rfc3339Test, ReadsOffsetsAndFractionsAndWritesUtc) {
  const UtcTime time = ParseRfc3339("9999-03-01t01:30:07.1234569+02:00").value_or(UtcTime());
  EXPECT_EQ(FormatRfc3339(time), "9999-02-28T23:30:07Z");
  EXPECT_EQ(FormatRfc3339(time, 3), "9999-02-28T23:30:07.123Z");
  EXPECT_EQ(FormatRfc3339(time, 6), "9999-02-28T23:30:07.123456Z");
  for (const char* bad : {"", "2026-02-30T00:00:00Z", "2026-01-01T24:00:00Z", "2026-01-01T00:00:00",
                          "2026-01-01T00:00:00.Z", "2026-01-01T00:00:00+24:00"}) {
    EXPECT_FALSE(ParseRfc3339(bad)) << bad;
  }
}

}  // namespace
}  // namespace quorate
