#include "tests/bench/kube_workload.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

namespace quorate::bench {
namespace {

// The share of the 8-byte strings in `text` that occur earlier in it or in `known`. A compressor
// replaces those by references.
double RepeatedShare(std::string_view known, std::string_view text) {
  std::set<std::string_view> seen;
  for (std::size_t at = 0; at + 8 <= known.size(); ++at) seen.insert(known.substr(at, 8));
  double repeated = 0;
  for (std::size_t at = 0; at + 8 <= text.size(); ++at) {
    if (!seen.insert(text.substr(at, 8)).second) ++repeated;
  }
  return repeated / static_cast<double>(text.size());
}

TEST(KubeWorkloadTest, TheSeedDecidesKeysValuesAndRequests) {
  KubeWorkload first({.seed = 7});
  KubeWorkload same({.seed = 7});
  KubeWorkload other({.seed = 8});
  EXPECT_EQ(first.Key(Resource::kPod, 3), same.Key(Resource::kPod, 3));
  EXPECT_NE(first.Key(Resource::kPod, 3), other.Key(Resource::kPod, 3));
  EXPECT_EQ(first.Value(Resource::kPod, 3, 1), same.Value(Resource::kPod, 3, 1));
  EXPECT_NE(first.Value(Resource::kPod, 3, 1), other.Value(Resource::kPod, 3, 1));
  for (int i = 0; i < 100; ++i) {
    const KubeRequest request = first.Next();
    EXPECT_EQ(request, same.Next());
    EXPECT_NE(request, other.Next());
  }
}

TEST(KubeWorkloadTest, PodsHaveDistinctKeysAndFillTheirNamespaces) {
  const KubeWorkload workload({.pods = 2000, .pods_per_namespace = 500});
  std::map<std::string, std::set<std::string>> namespaces;
  for (std::uint64_t pod = 0; pod < 2000; ++pod) {
    const std::string prefix = workload.NamespacePrefix(Resource::kPod, pod);
    const std::string key = workload.Key(Resource::kPod, pod);
    ASSERT_TRUE(key.starts_with(prefix) && key.starts_with("/registry/pods/")) << key;
    namespaces[prefix].insert(key);
  }
  EXPECT_EQ(namespaces.size(), 4U);
  for (const auto& [prefix, keys] : namespaces) EXPECT_EQ(keys.size(), 500U) << prefix;
}

TEST(KubeWorkloadTest, AValueHasItsSizeAndItsStamp) {
  const KubeWorkload workload({.pod_bytes = 3000, .event_bytes = 32, .unique_percent = 100});
  EXPECT_EQ(workload.Value(Resource::kPod, 9999999, 5).size(), 3000U);
  EXPECT_EQ(workload.Value(Resource::kNodeLease, 1, 5).size(), 500U);
  EXPECT_EQ(workload.Value(Resource::kEvent, 1, 5).size(), 32U);
  EXPECT_EQ(KubeWorkload::StampOf(workload.Value(Resource::kEvent, 1, 1ULL << 40U)), 1ULL << 40U);
  EXPECT_EQ(KubeWorkload::StampOf("short"), 0U);
}

TEST(KubeWorkloadTest, APodIsPartlyCompressibleAndAnUpdateChangesLittle) {
  const KubeWorkload workload({});
  const std::string pod = workload.Value(Resource::kPod, 1, 1);
  EXPECT_GT(RepeatedShare("", pod), 0.3);
  EXPECT_LT(RepeatedShare("", pod), 0.7);
  const double unchanged = RepeatedShare(pod, workload.Value(Resource::kPod, 1, 2));
  EXPECT_GT(unchanged, 0.9);
  EXPECT_LT(unchanged, 0.99);
}

TEST(KubeWorkloadTest, TheMixIsInOrderAndHasTheGivenRatesAndShares) {
  KubeWorkload workload({.pods = 100, .nodes = 10, .lists_per_second = 0});
  std::map<KubeRequest::Kind, int> kinds;
  std::map<Resource, int> writes;
  std::chrono::nanoseconds last{0};
  for (auto next = workload.Next(); next.due < std::chrono::seconds(40); next = workload.Next()) {
    ASSERT_GE(next.due, last);
    last = next.due;
    ++kinds[next.kind];
    if (next.kind == KubeRequest::kWrite) ++writes[next.resource];
    if (next.resource == Resource::kEvent || next.change != KubeRequest::kUpdate) continue;
    ASSERT_LT(next.number, next.resource == Resource::kPod ? 100U : 10U);
  }
  EXPECT_EQ(kinds[KubeRequest::kWrite], 12000);
  EXPECT_EQ(kinds[KubeRequest::kGet], 3000);
  EXPECT_EQ(kinds[KubeRequest::kList], 0);
  EXPECT_EQ(kinds[KubeRequest::kKeyList], 2);
  EXPECT_NEAR(writes[Resource::kPod], 4800, 200);
  EXPECT_NEAR(writes[Resource::kNodeLease], 4200, 200);
  EXPECT_NEAR(writes[Resource::kEvent], 3000, 200);
}

TEST(KubeWorkloadTest, AQuarterOfThePodWritesCreateOrDeleteShortLivedPods) {
  KubeWorkload workload({.pods = 100});
  std::set<std::uint64_t> existing;
  int churn = 0;
  for (auto next = workload.Next(); next.due < std::chrono::seconds(40); next = workload.Next()) {
    if (next.resource != Resource::kPod || next.change == KubeRequest::kUpdate) continue;
    ++churn;
    ASSERT_GE(next.number, 100U);
    if (next.change == KubeRequest::kCreate) {
      ASSERT_TRUE(existing.insert(next.number).second);
    } else {
      ASSERT_EQ(existing.erase(next.number), 1U);
    }
    ASSERT_LE(existing.size(), 50U);
  }
  EXPECT_NEAR(churn, 1200, 100);
}

}  // namespace
}  // namespace quorate::bench
