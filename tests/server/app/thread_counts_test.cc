#include "server/process/thread_counts.h"

#include <gtest/gtest.h>

#include <cstdlib>

namespace quorate::server::process {
namespace {

Result<std::size_t> NetworkThreadsWith(const char* variable, std::size_t cpus) {
  setenv("QUORATE_NETWORK_THREADS", variable, 1);
  Result<std::size_t> count = CountNetworkThreads(cpus);
  unsetenv("QUORATE_NETWORK_THREADS");
  return count;
}

TEST(ThreadCountsTest, BothPoolsFollowTheCpusUpToACeiling) {
  EXPECT_EQ(NetworkThreadsWith("", 1).value(), 1U);
  EXPECT_EQ(NetworkThreadsWith("", 6).value(), 3U);
  EXPECT_EQ(NetworkThreadsWith("", 192).value(), 8U);
  EXPECT_EQ(CountReaderCpus(6), 6U);
  EXPECT_EQ(CountReaderCpus(192), 16U);
}

TEST(ThreadCountsTest, TheVariableSetsTheNetworkThreads) {
  EXPECT_EQ(NetworkThreadsWith("12", 1).value(), 12U);
  for (const char* invalid : {"0", "-1", "65", "4x", "many", "99999999999999999999"}) {
    EXPECT_FALSE(NetworkThreadsWith(invalid, 2).ok()) << invalid;
  }
}

}  // namespace
}  // namespace quorate::server::process
