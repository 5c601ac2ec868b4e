#include "foundation/base/quantity.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(ParseQuantityTest, ReadsSuffixesAndExponents) {
  EXPECT_EQ(ParseQuantity("1.5Ki"), 1536);
  EXPECT_EQ(ParseQuantity(".5k"), 500);
  EXPECT_EQ(ParseQuantity("5."), 5);
  EXPECT_EQ(ParseQuantity("129e6"), 129e6L);
  EXPECT_EQ(ParseQuantity("1E"), 1e18L);
  for (const char* bad : {"", ".", "Mi", "1.2.3", "-1", "1e", "1e+-2", "1 Mi", "4Ei", "nan"}) {
    EXPECT_FALSE(ParseQuantity(bad)) << bad;
  }
}

}  // namespace
}  // namespace quorate
