// When the member has the database rewrite its files without being asked.
#include "server/apply/reclamation.h"

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

class SizedBackend final : public storage::MemoryBackend {
 public:
  SizedBackend() : MemoryBackend(std::make_shared<storage::MemoryStorage>()) {}
  void Reclaim() override { ++reclaims; }
  std::uint64_t disk_bytes() const override { return bytes; }

  std::uint64_t bytes = 0;
  int reclaims = 0;
};

TEST(ReclamationTest, FilesMuchLargerThanTheDatabaseAreRewrittenOncePerCompaction) {
  constexpr std::uint64_t kGibibyte = std::uint64_t{1} << 30U;
  Machine machine;
  SizedBackend backend;
  Quota quota(-1);
  quota.SetUsed(2 * kGibibyte);
  Reclamation reclamation(backend, machine.store(), quota);

  backend.bytes = 3 * kGibibyte;
  EXPECT_FALSE(reclamation.Step());
  EXPECT_EQ(backend.reclaims, 0);

  backend.bytes = 4 * kGibibyte;
  EXPECT_TRUE(reclamation.Step());
  EXPECT_FALSE(reclamation.Step());
  EXPECT_EQ(backend.reclaims, 1);
}

}  // namespace
}  // namespace quorate::server::apply
