// All disks of a busy cluster go back at once, each to another time. Writes are lost then, and
// members may stop, but a member that answers a linearizable read has every later write.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include "foundation/base/log.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct DiskCopy {
  server::membership::Member member;
  std::shared_ptr<const Directory> directory;
};

// The oldest copy comes first. With some seeds, a new term begins between two copies.
std::vector<DiskCopy> CopyDisks(const Plan& plan) {
  Cluster cluster(plan, "", false);
  Prng random(plan.seed);
  std::vector<DiskCopy> copies;
  Time at = seconds(2);
  for (int i = 0; i < plan.voters; ++i) {
    at += milliseconds(100 + random.Below(3000));
    cluster.world().At(at, [&] {
      const Member& member = *cluster.Pick(copies.size());
      copies.push_back({member.self(), member.CopyDirectory()});
      Member* leader = cluster.Leader();
      if (leader != nullptr && random.Chance(300)) leader->Crash(End::kProcess, milliseconds(50));
    });
  }
  EXPECT_EQ(cluster.Run().value_or(""), "");
  return copies;
}

class OldDisksTest : public testing::Test {
 protected:
  OldDisksTest() { log::SetLevel(log::Level::kError); }

  // heard: whether the members answer each other's check at the start, which etcd does not.
  void StartInOrder(Plan plan, const std::vector<DiskCopy>& copies,
                    const std::vector<std::size_t>& order, bool heard) {
    acknowledged_ = LeaseId{};
    plan.seed += 1000;  // or the members would repeat the request IDs in their logs
    Cluster cluster(plan, "", false);
    cluster.world().IgnoreViolations();
    std::set<MemberId> ids;
    for (const DiskCopy& copy : copies) ids.insert(copy.member.id);
    for (const DiskCopy& copy : copies) cluster.Add(copy.member, {}, ids);
    for (const std::size_t next : order) {
      cluster.Find(copies[next].member.id)->BootFrom(*copies[next].directory, heard);
      for (int step = 0; step < 200; ++step) {
        for (Member* member : cluster.Present()) {
          if (member->up()) Read(*member);
          if (member->up() && step % 20 == 0) Write(*member);
        }
        cluster.world().RunUntil(cluster.world().now() + milliseconds(20));
      }
    }
    for (const Member* member : cluster.Present()) {
      if (member->why().find("contradicts") != std::string::npos) ++contradicted_;
    }
  }

  void Write(Member& member) {
    etcdserverpb::LeaseGrantRequest grant;
    grant.set_id(--last_lease_);
    grant.set_ttl(3600);
    const std::uint64_t id = member.driver().NextRequestId();
    member.driver().Propose(id,
                            server::apply::MakeRequest(server::apply::RequestField::kLeaseGrant,
                                                       grant.SerializeAsString(), id),
                            [this, lease = LeaseId{grant.id()}](const Result<std::string>& answer) {
                              if (answer.ok()) acknowledged_ = lease;
                            });
  }

  void Read(Member& member) {
    if (acknowledged_ == LeaseId{}) return;
    member.driver().Read(server::node::Consistency::kLinearizable,
                         [this, &member, lease = acknowledged_](const Status& confirmed) {
                           if (!confirmed.ok()) return;
                           const auto leases = member.machine().lessor().List();
                           ++(std::ranges::count(leases, lease) == 1 ? right_reads_ : wrong_reads_);
                         });
  }

  std::int64_t last_lease_ = INT64_MAX;
  LeaseId acknowledged_;
  int right_reads_ = 0;
  int wrong_reads_ = 0;
  int contradicted_ = 0;
};

TEST_F(OldDisksTest, NoMemberServesAWrongReadInAnyStartOrder) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Plan plan;
    plan.seed = seed;
    plan.think = milliseconds(50);
    plan.faults_until = seconds(12);
    plan.snapshot_count = seed % 2 == 0 ? 100 : 100'000;  // the second never flushes
    const std::vector<DiskCopy> copies = CopyDisks(plan);
    std::vector<std::size_t> order(copies.size());
    std::iota(order.begin(), order.end(), 0U);
    do {
      for (const bool heard : {false, true}) StartInOrder(plan, copies, order, heard);
      ASSERT_EQ(wrong_reads_, 0) << "seed " << seed << ", order " << testing::PrintToString(order);
    } while (std::ranges::next_permutation(order).found);
  }
  EXPECT_GT(right_reads_, 1000);
  EXPECT_GT(contradicted_, 20);
}

}  // namespace
}  // namespace quorate::sim::cluster
