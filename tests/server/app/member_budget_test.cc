// How the limits of the process are read, and what the database gets of them.
#include "server/boot/member_budget.h"

#include <gtest/gtest.h>

#include "foundation/io/real_disk.h"
#include "server/process/resource_limits.h"
#include "tests/peers/process.h"

namespace quorate::server::boot {
namespace {

constexpr std::uint64_t kBudgetMebibyte = std::uint64_t{1} << 20U;

std::uint64_t CacheMebibytes(std::uint64_t flag, std::optional<std::uint64_t> limit) {
  const MemberBudget budget = MakeMemberBudget(flag, limit, 1024);
  EXPECT_GE(budget.block_cache_bytes, kBudgetMebibyte);  // the database refuses less
  return (budget.block_cache_bytes + budget.record_cache_bytes) / kBudgetMebibyte;
}

TEST(MemberBudgetTest, TheCachesTakeAnEighthOfTheMemoryLimit) {
  EXPECT_EQ(CacheMebibytes(0, 128 * kBudgetMebibyte), 16U);
  EXPECT_EQ(CacheMebibytes(0, 2048 * kBudgetMebibyte), 256U);
  EXPECT_EQ(CacheMebibytes(0, std::nullopt), 128U);
}

TEST(MemberBudgetTest, TheFlagOverridesTheLimitWithinTheValidRange) {
  EXPECT_EQ(CacheMebibytes(500 * kBudgetMebibyte, 128 * kBudgetMebibyte), 500U);
  EXPECT_EQ(CacheMebibytes(1, std::nullopt), 4U);
  EXPECT_EQ(CacheMebibytes(UINT64_MAX, std::nullopt), kBudgetMebibyte);
}

TEST(MemberBudgetTest, AllSharesTogetherAreLessThanTheLimit) {
  for (std::uint64_t limit = 64 * kBudgetMebibyte; limit < UINT32_MAX; limit *= 2) {
    const MemberBudget budget = MakeMemberBudget(0, limit, 1024);
    std::uint64_t bytes = budget.block_cache_bytes + budget.record_cache_bytes +
                          (6 * budget.write_buffer_bytes) + budget.log_bytes;
    for (const auto& [name, pool] : budget.clients.pools()) bytes += pool->capacity();
    EXPECT_LE(bytes, limit / 10 * 9);
    EXPECT_LT(bytes + budget.log_bytes, limit) << "while a snapshot is sent";
    const std::uint64_t overflow =
        (budget.clients.open_calls->capacity() / 2) + budget.clients.write_responses->capacity();
    EXPECT_LE(bytes + overflow, limit / 100 * 108) << "the ceiling that overload.md states";
    EXPECT_GE(budget.write_buffer_bytes, kBudgetMebibyte);  // the database refuses less
  }
}

TEST(MemberBudgetTest, AllFilesStayOpenOnlyUnderAHighLimit) {
  EXPECT_GT(MakeMemberBudget(0, std::nullopt, 4096).open_files_max, 0);
  EXPECT_EQ(MakeMemberBudget(0, std::nullopt, 65536).open_files_max, 0);
  EXPECT_GE(65536 - ConnectionFiles(65536), 16384U);
}

TEST(MemberBudgetTest, ConnectionsLeaveEnoughDescriptorsForTwoDatabases) {
  for (const std::uint64_t limit : {256U, 1024U, 16383U}) {
    const int database = MakeMemberBudget(0, std::nullopt, limit).open_files_max;
    EXPECT_LE(ConnectionFiles(limit) + 2 * static_cast<std::uint64_t>(database) + 150, limit);
  }
  EXPECT_EQ(ConnectionFiles(150), 0U);
  EXPECT_EQ(ConnectionFiles(151), 1U);
}

class MemoryLimitTest : public testing::Test {
 protected:
  void Write(const std::string& path, std::string_view text) {
    io::RealDisk disk;
    ASSERT_TRUE(disk.MakeDirectories(io::ParentOf(root_.path() + path)).ok());
    ASSERT_TRUE(io::WriteFile(disk, root_.path() + path, AsBytes(text)).ok());
  }
  std::optional<std::uint64_t> Limit() const { return process::ReadMemoryLimit(root_.path()); }

  const test::ScratchDirectory root_;
};

TEST_F(MemoryLimitTest, ThereIsNoneWithoutCgroups) {
  EXPECT_EQ(Limit(), std::nullopt);
}

TEST_F(MemoryLimitTest, ReadsCgroupV2InAContainer) {
  Write("/proc/self/cgroup", "0::/\n");
  Write("/sys/fs/cgroup/memory.max", "536870912\n");
  EXPECT_EQ(Limit(), 536870912U);
  Write("/sys/fs/cgroup/memory.max", "max\n");
  EXPECT_EQ(Limit(), std::nullopt);
}

TEST_F(MemoryLimitTest, ALargeLimitOfAParentCgroupIsLikeNone) {
  Write("/proc/self/cgroup", "0::/kubepods/pod:1\n");
  Write("/sys/fs/cgroup/kubepods/memory.max", "68719476736\n");
  Write("/sys/fs/cgroup/kubepods/pod:1/memory.max", "max\n");
  EXPECT_EQ(Limit(), std::nullopt);
  Write("/sys/fs/cgroup/kubepods/pod:1/memory.max", "1000\n");
  EXPECT_EQ(Limit(), 1000U);
}

TEST_F(MemoryLimitTest, ReadsCgroupV1WhosePathTheContainerDoesNotSee) {
  Write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/\n");
  Write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n");
  EXPECT_EQ(Limit(), 536870912U);
  Write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  EXPECT_EQ(Limit(), std::nullopt);
}

TEST_F(MemoryLimitTest, TakesTheLeastLimitOnThePath) {
  Write("/proc/self/cgroup", "0::/a/b/c\n");
  Write("/sys/fs/cgroup/a/memory.max", "1000\n");
  Write("/sys/fs/cgroup/a/b/memory.max", "2000\n");
  Write("/sys/fs/cgroup/a/b/c/memory.max", "max\n");
  EXPECT_EQ(Limit(), 1000U);
  Write("/proc/self/cgroup", "4:memory:/a/b\n0::/\n");
  Write("/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "8000000000\n");
  Write("/sys/fs/cgroup/memory/a/b/memory.limit_in_bytes", "9000000000\n");
  EXPECT_EQ(Limit(), 8000000000U);
}

using CpuLimitTest = MemoryLimitTest;

TEST_F(CpuLimitTest, ReadsCgroupV2AndRoundsUp) {
  Write("/proc/self/cgroup", "0::/\n");
  Write("/sys/fs/cgroup/cpu.max", "150000 100000\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), 2U);
  Write("/sys/fs/cgroup/cpu.max", "max 100000\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), std::nullopt);
}

TEST_F(CpuLimitTest, TakesTheLeastLimitOnThePath) {
  Write("/proc/self/cgroup", "0::/a/b\n");
  Write("/sys/fs/cgroup/a/cpu.max", "300000 100000\n");
  Write("/sys/fs/cgroup/a/b/cpu.max", "800000 100000\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), 3U);
  Write("/proc/self/cgroup", "2:cpu:/a/b\n");
  Write("/sys/fs/cgroup/cpu/a/cpu.cfs_period_us", "50000\n");
  Write("/sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "100000\n");
  Write("/sys/fs/cgroup/cpu/a/b/cpu.cfs_quota_us", "-1\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), 2U);
}

TEST_F(CpuLimitTest, ReadsCgroupV1) {
  Write("/proc/self/cgroup", "3:cpuset:/other\n2:cpu,cpuacct:/pod\n0::/\n");
  Write("/sys/fs/cgroup/cpu/pod/cpu.cfs_period_us", "50000\n");
  Write("/sys/fs/cgroup/cpu/pod/cpu.cfs_quota_us", "200000\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), 4U);
  Write("/sys/fs/cgroup/cpu/pod/cpu.cfs_quota_us", "-1\n");
  EXPECT_EQ(process::ReadCpuLimit(root_.path()), std::nullopt);
}

}  // namespace
}  // namespace quorate::server::boot
