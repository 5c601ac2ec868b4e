#include "operator/app/member_status.h"

#include <gtest/gtest.h>

namespace quorate::op::app {
namespace {

plan::Observed OneMember(const char* pod_uid, int restarts = 0) {
  plan::Observed observed;
  plan::Slot& slot = observed.slots.emplace_back();
  slot.pod.emplace();
  slot.pod->uid = pod_uid;
  slot.pod->restarts = restarts;
  slot.pod->endpoint = "http://10.0.0.1:2379";
  slot.server.emplace().leader = MemberId{1};
  return observed;
}

TEST(MemberStatusCacheTest, AContainerIsQueriedUntilItRespondsOnce) {
  std::vector<std::string> answers = {"", "0.1.0"};
  std::size_t asked = 0;
  MemberStatusCache versions([&](const std::vector<std::string>& urls) {
    return std::vector<MemberReport>(urls.size(), {answers.at(asked++), 7});
  });
  const auto look = [&](const char* pod, int restarts = 0) {
    plan::Observed observed = OneMember(pod, restarts);
    versions.Fill("cluster", observed);
    return observed.slots[0].server->version;
  };
  EXPECT_EQ(look("a"), "");
  EXPECT_EQ(look("a"), "");
  EXPECT_EQ(asked, 1U) << "a port that is blocked must not slow down every pass";
  for (int i = 0; i < 100; ++i) look("a");
  EXPECT_EQ(look("a"), "0.1.0");
  EXPECT_EQ(asked, 2U);
  answers.emplace_back("0.2.0");
  EXPECT_EQ(look("a", 1), "0.2.0") << "a container that restarted may have another image";
}

TEST(MemberStatusCacheTest, FreeSpaceIsQueriedInEveryPassWhileItIsLow) {
  std::vector<MemberReport> answers = {{"0.1.0", 7}, {"0.1.0", 8}, {"0.1.0", 9}, {"", {}}};
  std::size_t asked = 0;
  MemberStatusCache versions(
      [&](const std::vector<std::string>&) { return std::vector{answers.at(asked++)}; });
  const auto look = [&](std::vector<std::string> alarms) {
    plan::Observed observed = OneMember("a");
    observed.slots[0].server->alarms = std::move(alarms);
    versions.Fill("cluster", observed);
    EXPECT_EQ(observed.slots[0].server->version, "0.1.0");
    return observed.slots[0].server->disk_free_bytes;
  };
  EXPECT_EQ(look({}), std::nullopt);
  EXPECT_EQ(look({}), std::nullopt);
  EXPECT_EQ(asked, 1U);
  EXPECT_EQ(look({"NOSPACE"}), 8);
  EXPECT_EQ(look({"NOSPACE"}), 9);
  EXPECT_EQ(look({"NOSPACE"}), std::nullopt)
      << "the member does not respond, and is not queried for a while";
  EXPECT_EQ(look({"NOSPACE"}), std::nullopt);
  EXPECT_EQ(asked, 4U);
}

TEST(MemberStatusCacheTest, DisksArePolledPeriodicallyIfVolumesMayGrow) {
  std::int64_t asked = 0;
  MemberStatusCache versions([&](const std::vector<std::string>&) {
    return std::vector<MemberReport>{
        {.version = "0.1.0", .disk_free_bytes = ++asked, .disk_total_bytes = 9}};
  });
  const auto look = [&](bool disks) {
    plan::Observed observed = OneMember("a");
    versions.Fill("cluster", observed, disks);
    return observed.slots[0].server->disk_free_bytes;
  };
  EXPECT_EQ(look(true), 1);
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(look(true).has_value());
  EXPECT_GT(asked, 1);
  EXPECT_LT(asked, 5);
  EXPECT_EQ(look(false), std::nullopt);
}

// A cluster without quorum may be recovered from the member with the most recent log.
TEST(MemberStatusCacheTest, TheLogPositionOfALeaderlessMemberIsQueriedInEveryPass) {
  std::uint64_t index = 0;
  MemberStatusCache versions([&](const std::vector<std::string>&) {
    return std::vector<MemberReport>{
        {.version = "0.1.0", .server = {.log_term = Term{3}, .log_index = LogIndex{++index}}}};
  });
  const auto look = [&](MemberId leader) {
    plan::Observed observed = OneMember("a");
    observed.slots[0].server->leader = leader;
    versions.Fill("cluster", observed);
    return observed.slots[0].server->log_index.value;
  };
  EXPECT_EQ(look(MemberId{}), 1U);
  EXPECT_EQ(look(MemberId{}), 2U);
  EXPECT_EQ(look(MemberId{1}), 0U) << "nobody needs it";
  EXPECT_EQ(index, 2U);
}

// Without a quorum, a member that has restarted serves no client. It may be the one that has all
// the data that is left.
TEST(MemberStatusCacheTest, AMemberThatServesNoClientsWithoutAQuorumIsStillFound) {
  MemberStatusCache versions([&](const std::vector<std::string>& urls) {
    return std::vector<MemberReport>(
        urls.size(), {.version = "0.1.0", .server = {.id = MemberId{7}, .log_index = LogIndex{9}}});
  });
  plan::Observed observed = OneMember("a");
  observed.slots[0].server.reset();
  versions.Fill("cluster", observed);
  EXPECT_FALSE(observed.slots[0].server) << "a cluster that is being formed";
  observed.annotated_cluster_id = "c";
  versions.Fill("cluster", observed);
  ASSERT_TRUE(observed.slots[0].server);
  EXPECT_EQ(observed.slots[0].server->id, MemberId{7});
  observed.slots[0].server.reset();
  observed.members.emplace();
  versions.Fill("cluster", observed);
  EXPECT_FALSE(observed.slots[0].server) << "there is a quorum, and this one is just starting";
}

TEST(MemberStatusCacheTest, NoMemberIsQueriedWithoutAStatusClient) {
  MemberStatusCache versions({});
  plan::Observed observed = OneMember("a");
  versions.Fill("cluster", observed);
  EXPECT_EQ(observed.slots[0].server->version, "");
}

}  // namespace
}  // namespace quorate::op::app
