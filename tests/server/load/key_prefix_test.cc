#include "server/load/key_prefix.h"

#include <gmock/gmock.h>

#include <map>

#include "server/load/prefix_breakdown.h"

namespace quorate::server::load {
namespace {

using testing::ElementsAre;

// Each key has one revision of the given size. Returns "prefix=bytes" for each row.
std::vector<std::string> Largest(const std::map<std::string, std::uint64_t>& keys,
                                 std::uint32_t limit, const std::string& prefix = "") {
  quoratepb::KeySpaceRequest request;
  request.set_limit(limit);
  request.set_prefix(prefix);
  PrefixBreakdown breakdown(request);
  for (const auto& [key, bytes] : keys) breakdown.Add(key, {.bytes = bytes, .keys = 1});
  const quoratepb::KeySpaceResponse response = std::move(breakdown).Finish();
  std::vector<std::string> rows;
  for (const auto& row : response.prefixes()) {
    rows.push_back(row.prefix() + "=" + std::to_string(row.bytes()));
  }
  rows.push_back("other=" + std::to_string(response.other().bytes()));
  return rows;
}

TEST(KeyPrefixTest, RecognisesKubernetesResources) {
  EXPECT_EQ(KubernetesResourceOf("/registry/pods/default/web"), "pods");
  EXPECT_EQ(KubernetesResourceOf("/registry/minions/n1.example.com"), "nodes");
  EXPECT_EQ(KubernetesResourceOf("/registry/services/specs/default/web"), "services");
  EXPECT_EQ(KubernetesResourceOf("/registry/cert-manager.io/issuers/"), "issuers.cert-manager.io");
  EXPECT_EQ(KubernetesResourceOf("/kubernetes.io/secrets/a/b"), "secrets");
  EXPECT_EQ(KubernetesResourceOf("/registry/health"), "");
  EXPECT_EQ(KubernetesResourceOf("/apisix/routes/1"), "");
}

TEST(KeyPrefixTest, AllPagesOfAListHaveOneName) {
  EXPECT_EQ(NameOfRange("/pods/", "/pods0"), "/pods/*");
  EXPECT_EQ(NameOfRange("/pods/default/web", "/pods0"), "/pods/*");
  EXPECT_EQ(NameOfRange("a", "c"), "a..c");
  EXPECT_EQ(NameOfRange(std::string(1, '\0'), std::string(1, '\0')), "*");
}

TEST(PrefixBreakdownTest, SumsPrefixesWhoseKeysAreNotAdjacent) {
  EXPECT_THAT(Largest({{"/a", 1},
                       {"/b/a", 2},
                       {"/b/c/1", 4},
                       {"/b/d", 8},
                       {"/c", 16},
                       {"a", 32},
                       {"b/1", 64},
                       {"c", 128}},
                      4),
              ElementsAre("=160", "b/=64", "/=17", "/b/=10", "other=4"));
}

TEST(PrefixBreakdownTest, ManySmallPrefixesCountAsTheirSegment) {
  std::map<std::string, std::uint64_t> keys = {{"/config/app/a", 50}};
  for (int i = 0; i < 100; ++i) keys["/users/" + std::to_string(i) + "/name"] = 1;
  EXPECT_THAT(Largest(keys, 5), ElementsAre("/users/=100", "/config/app/=50", "other=0"));
}

TEST(PrefixBreakdownTest, BelowAPrefixItShowsTheNextSegmentOrTheKey) {
  const std::map<std::string, std::uint64_t> keys = {{"/p/a/1", 1}, {"/p/a/2/x", 2}, {"/p/b", 4}};
  for (const char* prefix : {"/p/", "/p"}) {
    EXPECT_THAT(Largest(keys, 5, prefix), ElementsAre("/p/b=4", "/p/a/=3", "other=0"));
  }
}

TEST(PrefixBreakdownTest, DeletionsAndReplacedRevisionsAreOld) {
  KeyUsage usage;
  usage.AddRevision(1, false);
  usage.AddRevision(2, true);
  EXPECT_THAT(usage, testing::FieldsAre(3, 0, 2, 3));
  usage.AddRevision(4, false);
  usage.AddRevision(8, false);
  EXPECT_THAT(usage, testing::FieldsAre(15, 1, 3, 7));
}

}  // namespace
}  // namespace quorate::server::load
