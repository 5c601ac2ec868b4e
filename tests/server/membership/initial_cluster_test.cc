#include "server/membership/initial_cluster.h"

#include <gmock/gmock.h>

namespace quorate::server::membership {
namespace {

constexpr const char* kText = "a=http://1.1.1.1:2380,b=http://2.2.2.2:2380";

std::string CheckText(const std::string& text, const std::string& name,
                      std::vector<std::string> advertised) {
  const auto cluster = ParseInitialCluster(text);
  if (!cluster.ok()) return cluster.error().message;
  const Status status = CheckInitialCluster(*cluster, text, name, advertised);
  return status.ok() ? "ok" : status.error().message;
}

TEST(InitialClusterTest, ANameMayHaveSeveralUrls) {
  const auto cluster = ParseInitialCluster("a=http://b:2,a=http://a:1");
  ASSERT_TRUE(cluster.ok());
  EXPECT_THAT(cluster->at("a"), testing::ElementsAre("http://a:1", "http://b:2"));
}

TEST(InitialClusterTest, TheErrorsOfTheClusteringGuide) {
  EXPECT_EQ(CheckText(kText, "a", {"http://1.1.1.1:2380"}), "ok");
  EXPECT_EQ(CheckText(kText, "c", {"http://1.1.1.1:2380"}),
            "couldn't find local name \"c\" in the initial cluster configuration");
  EXPECT_EQ(CheckText(kText, "a", {"http://9.9.9.9:2380"}),
            "--initial-cluster has a=http://1.1.1.1:2380 but missing from "
            "--initial-advertise-peer-urls=http://9.9.9.9:2380");
  EXPECT_EQ(CheckText(kText, "a", {"http://1.1.1.1:2380", "http://9.9.9.9:2380"}),
            std::string("--initial-advertise-peer-urls has http://9.9.9.9:2380 but missing from "
                        "--initial-cluster=") +
                kText);
  EXPECT_THAT(CheckText("a=http://1.1.1.1:1,b=http://1.1.1.1:1", "a", {"http://1.1.1.1:1"}),
              testing::HasSubstr("has duplicate url"));
}

TEST(InitialClusterTest, RefusesGarbage) {
  for (const char* text :
       {"", "a", "=http://a:1", "a=", "a=b", "a=ftp://x:1", "a=http://x", "a=http://x:1/path",
        "a=http://x:99999", "a=http://:1", ",", "a=http://::1:2380"}) {
    EXPECT_FALSE(ParseInitialCluster(text).ok()) << text;
  }
}

TEST(InitialClusterTest, CommasAtTheEndAndBlanksMeanNothing) {
  const auto cluster = ParseInitialCluster(" a=http://a:1,\n b=HTTP://b:1 ,,");
  ASSERT_TRUE(cluster.ok()) << cluster.error().message;
  EXPECT_THAT(*cluster,
              testing::ElementsAre(testing::Pair("a", testing::ElementsAre("http://a:1")),
                                   testing::Pair("b", testing::ElementsAre("http://b:1"))));
  EXPECT_THAT(*ParseUrls(" http://b:1 ,\thttp://a:1\n"),
              testing::ElementsAre("http://a:1", "http://b:1"));
  EXPECT_THAT(*ParseUrls("http://:2379"), testing::ElementsAre("http://:2379"))
      << "a listener takes every interface";
  EXPECT_FALSE(CheckUrl("http://:2379").ok()) << "a member has an address";
}

std::vector<std::string> Hosts(const std::string& host) {
  if (host == "m1.example") return {"10.0.0.1", "fd00::1"};
  if (host == "m2.example") return {"10.0.0.2"};
  return host.find_first_not_of("0123456789.") == std::string::npos ? std::vector{host}
                                                                    : std::vector<std::string>();
}

// The start was refused when one flag had the name and the other the address.
TEST(InitialClusterTest, ANameEqualsItsAddress) {
  const auto check = [](const std::string& text, const std::string& advertised) {
    const Status status =
        CheckInitialCluster(*ParseInitialCluster(text), text, "a", {advertised}, Hosts);
    return status.ok() ? "ok" : status.error().message;
  };
  EXPECT_EQ(check("a=http://m1.example:2380", "http://10.0.0.1:2380"), "ok");
  EXPECT_EQ(check("a=http://10.0.0.1:2380", "http://m1.example:2380"), "ok");
  EXPECT_THAT(check("a=http://m1.example:2380", "http://10.0.0.2:2380"),
              testing::StartsWith("--initial-cluster has a=http://m1.example:2380"));
  EXPECT_NE(check("a=http://m1.example:2380", "http://10.0.0.1:2381"), "ok") << "another port";
  EXPECT_NE(check("a=http://unknown.example:2380", "http://10.0.0.1:2380"), "ok");

  const std::vector<Member> local =
      MakeMembers(*ParseInitialCluster("a=http://m1.example:2380,b=http://m2.example:2380"), "t");
  const std::vector<Member> running = {{.id = MemberId{5}, .peer_urls = {"http://10.0.0.2:2380"}},
                                       {.id = MemberId{9}, .peer_urls = {"http://10.0.0.1:2380"}}};
  EXPECT_FALSE(MatchExisting(local, running).ok());
  const auto matched = MatchExisting(local, running, Hosts);
  ASSERT_TRUE(matched.ok()) << matched.error().message;
  for (const Member& m : *matched) EXPECT_EQ(m.id, m.name == "a" ? MemberId{9} : MemberId{5});
}

TEST(InitialClusterTest, WhoJoinsNeedNotAdvertiseAnything) {
  const auto cluster = ParseInitialCluster(kText);
  EXPECT_TRUE(CheckJoining(*cluster, kText, "b").ok());
  EXPECT_FALSE(CheckJoining(*cluster, kText, "c").ok());
}

TEST(InitialClusterTest, JoiningTakesTheRunningClustersIds) {
  const std::vector<Member> local = MakeMembers(*ParseInitialCluster(kText), "t");
  std::vector<Member> running = {{.id = MemberId{5}, .peer_urls = {"http://2.2.2.2:2380"}},
                                 {.id = MemberId{9}, .peer_urls = {"http://1.1.1.1:2380"}}};
  auto matched = MatchExisting(local, running);
  ASSERT_TRUE(matched.ok());
  for (const Member& m : *matched) EXPECT_EQ(m.id, m.name == "a" ? MemberId{9} : MemberId{5});

  running.pop_back();
  EXPECT_EQ(MatchExisting(local, running).error().message, "member count is unequal");
  running.push_back({.id = MemberId{9}, .peer_urls = {"http://3.3.3.3:2380"}});
  EXPECT_THAT(MatchExisting(local, running).error().message,
              testing::HasSubstr("no match found for existing member"));
}

}  // namespace
}  // namespace quorate::server::membership
