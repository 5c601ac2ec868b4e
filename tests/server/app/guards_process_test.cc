// What a runbook forbids, the server refuses by itself: in etcd's words, with a typed exit, and
// without damage.

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(GuardsTest, TheClusteringGuidesMistakesEndInItsWords) {
  Members members({"a", "b"});
  EXPECT_EQ(members.Run("a", {"b"}), kBadConfiguration);
  EXPECT_THAT(members.Log("a"),
              HasSubstr("couldn't find local name \\\"a\\\" in the initial cluster configuration"));
  EXPECT_EQ(members.Run("a", {"a", "b"}, {"--initial-advertise-peer-urls=http://127.0.0.1:9"}),
            kBadConfiguration);
  EXPECT_THAT(members.Log("a"), HasSubstr("but missing from --initial-advertise-peer-urls"));
  EXPECT_FALSE(std::filesystem::exists(members.DataDirectory("a") + "/member/wal"));
}

TEST(GuardsTest, JoiningACountsItsMembers) {
  Members members({"a", "b"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  EXPECT_EQ(members.Run("b", {"a", "b"}, {"--initial-cluster-state=existing"}), kBadConfiguration);
  EXPECT_THAT(members.Log("b"), HasSubstr("member count is unequal"));
}

TEST(GuardsTest, JoiningWithStateNewMakesAnotherClusterThatTheFirstRefuses) {
  Members members({"a", "b"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const auto client = members.Connect({"a"});
  ASSERT_EQ(Put(*client, "k", "v"), "");
  members.Start("b", {"a", "b"});
  EXPECT_TRUE(WaitFor([&] {
    return members.Log("b").find("cluster ID mismatch") != std::string::npos;
  })) << members.Log("b");
  EXPECT_EQ(Get(*client, "k"), "v");
  EXPECT_EQ(client->MemberList(true)->members_size(), 1);
}

TEST(GuardsTest, AReadOnlyMemberAnswersReadsAndRefusesWrites) {
  Members members({"a"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  ASSERT_EQ(Put(*members.Connect({"a"}), "k", "v"), "");
  members.Kill("a");
  members.Start("a", {"a"}, {"--quorate-read-only"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const auto client = members.Connect({"a"});
  EXPECT_THAT(Put(*client, "k", "w"), HasSubstr("this cluster is read-only"));
  EXPECT_EQ(Get(*client, "k"), "v");
  EXPECT_THAT(members.Http("a", "/quorate/status"), HasSubstr("\"readOnly\":true"));
}

TEST(GuardsTest, ALostVolumeIsNotBootstrappedAgain) {
  Members members({"a", "b", "c"});
  members.StartAll();
  for (const char* name : {"a", "b", "c"})
    ASSERT_TRUE(members.AwaitHealthy(name)) << members.Log(name);
  members.Kill("c");
  members.LoseData("c");
  EXPECT_EQ(members.Run("c", {"a", "b", "c"}), 1);
  EXPECT_THAT(members.Log("c"), HasSubstr("has already been bootstrapped"));
}

// Whoever founded a cluster alone has nobody to ask: it began a second one under the old ids, and
// answered with an empty store.
TEST(GuardsTest, ALoneFoundersLostVolumeIsNotBootstrappedAgain) {
  Members members({"a", "b"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  ASSERT_TRUE(members.Connect({"a"})->MemberAdd({members.PeerUrl("b")}, false).ok());
  members.Start("b", {"a", "b"}, {"--initial-cluster-state=existing"});
  ASSERT_TRUE(members.AwaitHealthy("b")) << members.Log("b");
  members.Kill("a");
  members.LoseData("a");
  const std::size_t founded = members.Log("a").size();
  EXPECT_EQ(members.Run("a", {"a"}), kDataRolledBack);
  const std::string log = members.Log("a").substr(founded);
  EXPECT_THAT(log, HasSubstr("its only voter, has never heard of it"));
  EXPECT_THAT(log, Not(HasSubstr("became leader")));
}

TEST(GuardsTest, ARemovedMemberStopsAndStaysStopped) {
  Members members({"a", "b"});
  members.StartAll();
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  ASSERT_TRUE(members.AwaitHealthy("b")) << members.Log("b");
  const auto client = members.Connect({"a"});
  const auto list = client->MemberList(true);
  ASSERT_TRUE(list.ok());
  // Refused until both have been connected for five seconds: the strict rules.
  for (const auto& member : list->members()) {
    if (member.name() != "b") continue;
    EXPECT_TRUE(WaitFor([&] { return client->MemberRemove(MemberId{member.id()}).ok(); },
                        std::chrono::seconds(20)));
  }
  EXPECT_EQ(members.AwaitEnd("b"), kRemoved) << members.Log("b");
  EXPECT_EQ(members.Run("b", {"a", "b"}), kRemoved) << members.Log("b");
  EXPECT_THAT(members.Log("b"), HasSubstr("permanently removed from the cluster"));
  // If it led, a write that the other had just passed on to it is lost with it, as in etcd.
  EXPECT_TRUE(
      WaitFor([&] { return Put(*client, "after", "1").empty(); }, std::chrono::seconds(20)));
}

TEST(GuardsTest, TheExpectedClusterIsTheOnlyOneServed) {
  Members members({"a"});
  EXPECT_EQ(members.Run("a", {"a"}, {"--quorate-expected-cluster-id=1"}), kWrongIdentity);
  EXPECT_FALSE(std::filesystem::exists(members.DataDirectory("a") + "/member/wal"));
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  members.Kill("a");
  EXPECT_EQ(members.Run("a", {"a"}, {"--quorate-expected-cluster-id=1"}), kWrongIdentity);
  EXPECT_THAT(members.Log("a"), HasSubstr("not to the expected 1"));
}

TEST(GuardsTest, AnotherMembersDirectoryIsRefused) {
  Members members({"a", "b"});
  members.StartAll();
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  ASSERT_TRUE(members.AwaitHealthy("b")) << members.Log("b");
  members.Terminate("a");
  members.Terminate("b");
  EXPECT_EQ(members.Run("a", {"a", "b"}, {"--data-dir=" + members.DataDirectory("b")}),
            kWrongIdentity);
  EXPECT_THAT(members.Log("a"), HasSubstr("mount that member's own volume"));
}

TEST(GuardsTest, BootstrapCanBeForbidden) {
  Members members({"a"});
  EXPECT_EQ(members.Run("a", {"a"}, {"--quorate-forbid-bootstrap"}), kBootstrapForbidden);
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  members.Kill("a");
  members.Start("a", {"a"}, {"--quorate-forbid-bootstrap"});
  EXPECT_TRUE(members.AwaitHealthy("a")) << "it has data: nothing is formed";
}

TEST(GuardsTest, OneProcessADirectory) {
  Members members({"a", "b"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  EXPECT_EQ(members.Run("b", {"b"}, {"--data-dir=" + members.DataDirectory("a")}), 1);
  EXPECT_THAT(members.Log("b"), HasSubstr("waiting for the data directory"));
  EXPECT_THAT(members.Log("b"), HasSubstr("is in use by another process"));
}

// A pod that is deleted by force has a successor while its server still serves on. That successor
// ended twice, and Kubernetes started it only 20 s after the directory had become free.
TEST(GuardsTest, AMemberWithAShutdownDelayWaitsForItsPredecessor) {
  Members members({"a", "b"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const std::vector<std::string> flags = {"--name=a", "--data-dir=" + members.DataDirectory("a"),
                                          "--initial-cluster=a=" + members.PeerUrl("b"),
                                          "--quorate-shutdown-delay=1m"};
  const auto waits = [&] {
    return members.Log("b").find("waiting for the data directory") != std::string::npos;
  };
  members.Start("b", {"b"}, flags);
  ASSERT_TRUE(WaitFor(waits)) << members.Log("b");
  EXPECT_EQ(members.Terminate("b"), 128 + 15) << "a signal ends the wait at once";

  members.Start("b", {"b"}, flags);
  EXPECT_EQ(members.Terminate("a"), 128 + 15);
  EXPECT_TRUE(members.AwaitHealthy("b")) << members.Log("b");
}

TEST(GuardsTest, DamageInTheMiddleOfTheLogStopsTheMember) {
  Members members({"a"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const auto client = members.Connect({"a"});
  for (int i = 0; i < 20; ++i)
    ASSERT_EQ(Put(*client, "k" + std::to_string(i), std::string(200, 'v')), "");
  members.Kill("a");
  const std::string log =
      members.DataDirectory("a") + "/member/wal/0000000000000000-0000000000000000.wal";
  {
    std::fstream file(log, std::ios::in | std::ios::out | std::ios::binary);
    // A byte of a value, because damage to a record's framing is reported as a malformed record.
    std::string head(4096, '\0');
    file.read(head.data(), static_cast<std::streamsize>(head.size()));
    const std::size_t value = head.find(std::string(100, 'v'), 2000);
    ASSERT_NE(value, std::string::npos);
    file.seekp(static_cast<std::streamoff>(value));
    file.put('\xee');
  }
  EXPECT_EQ(members.Run("a", {"a"}), kDataUnusable);
  EXPECT_THAT(members.Log("a"), HasSubstr("crc mismatch"));
}

TEST(GuardsTest, AnInterruptedRestoreIsNotANewMember) {
  for (const std::string leftover : {"/backup.fetched", "/member.restoring"}) {
    Members members({"a"});
    std::filesystem::create_directories(members.DataDirectory("a") + leftover);
    EXPECT_EQ(members.Run("a", {"a"}), kDataUnusable);
    EXPECT_THAT(members.Log("a"), HasSubstr("has not finished; run it again"));
    EXPECT_FALSE(std::filesystem::exists(members.DataDirectory("a") + "/member"))
        << "the next restore would refuse the directory";
  }
}

TEST(GuardsTest, AStoreWithoutItsLogIsNotANewMember) {
  Members members({"a"});
  members.Start("a", {"a"});
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  members.Kill("a");
  std::filesystem::remove_all(members.DataDirectory("a") + "/member/wal");
  EXPECT_EQ(members.Run("a", {"a"}), kDataUnusable);
  EXPECT_THAT(members.Log("a"), HasSubstr("but no log in"));
}

}  // namespace
}  // namespace quorate::test
