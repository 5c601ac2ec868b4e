#include "operator/api/values.h"

#include <gtest/gtest.h>

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/model/urls.h"

namespace quorate::op::api {
namespace {

TEST(QuantityTest, ReadsBinaryDecimalAndMilliSuffixes) {
  EXPECT_EQ(Quantity{"8Gi"}.Units(), std::int64_t{8} << 30);
  EXPECT_EQ(Quantity{"1.5Ki"}.Units(), 1536);
  EXPECT_EQ(Quantity{"2G"}.Units(), 2000000000);
  EXPECT_EQ(Quantity{"100"}.Units(), 100);
  EXPECT_EQ(Quantity{"0"}.Units(), 0);
  EXPECT_EQ(Quantity{"100m"}.Units(), 1) << "a part of a unit rounds up";
}

TEST(QuantityTest, RefusesWhatIsNoQuantity) {
  for (const char* text : {"", "Gi", "8GB", "-1", "1e", "8 Gi", "9999999999Ei"}) {
    EXPECT_EQ(Quantity{text}.Units(), std::nullopt) << text;
  }
}

// Kubernetes' own page on quantities has this one.
TEST(QuantityTest, ReadsExponentsAndTellsThemFromExa) {
  EXPECT_EQ(Quantity{"129e6"}.Units(), 129000000);
  EXPECT_EQ(Quantity{"1.5E3"}.Units(), 1500);
  EXPECT_EQ(Quantity{"5e-1"}.Value(), (Amount{0, 500}));
  EXPECT_EQ(Quantity{"1E"}.Units(), 1000000000000000000);
  EXPECT_EQ(Quantity{"1e+-3"}.Units(), std::nullopt);
  EXPECT_EQ(Quantity{"1e99"}.Units(), std::nullopt);
}

// A manifest with "0.5" instead of 500m restarted every member.
TEST(QuantityTest, TheSameAmountIsTheSameHoweverItIsWritten) {
  for (const auto& [a, b] : std::vector<std::pair<const char*, const char*>>{{"500m", "0.5"},
                                                                             {"8Gi", "8192Mi"},
                                                                             {"1Gi", "1073741824"},
                                                                             {"2", "2000m"},
                                                                             {"1G", "1e9"}}) {
    EXPECT_TRUE(IsSameAmount({a}, {b})) << a << " " << b;
    EXPECT_EQ(CanonicalText({a}), CanonicalText({b}));
  }
  EXPECT_FALSE(IsSameAmount({"1G"}, {"1Gi"}));
  EXPECT_FALSE(IsSameAmount({"101m"}, {"100m"}));
  EXPECT_FALSE(IsSameAmount({""}, {"0"}));
}

TEST(QuantityTest, TheUsualWayToWriteAnAmountIsTheCanonicalOne) {
  for (const char* text :
       {"100m", "1500m", "1", "16", "64Mi", "256Mi", "1536Ki", "8Gi", "2Ti", "1G", "500M", "0"}) {
    EXPECT_EQ(CanonicalText({text}), text);
  }
  EXPECT_EQ(CanonicalText({"many"}), "many");
}

TEST(TimeTest, SurvivesTheWayThereAndBack) {
  for (const char* text :
       {"1970-01-01T00:00:00Z", "2024-02-29T23:59:59Z", "2026-11-21T07:30:00Z"}) {
    const auto time = ParseTime(text);
    ASSERT_TRUE(time) << text;
    EXPECT_EQ(FormatTime(*time), text);
  }
}

TEST(TimeTest, TakesOffsetsAndFractions) {
  EXPECT_EQ(ParseTime("2026-11-21T08:30:00.123456+01:00"), ParseTime("2026-11-21T07:30:00Z"));
  EXPECT_EQ(ParseTime("2026-11-21T00:30:00-07:00"), ParseTime("2026-11-21T07:30:00Z"));
}

TEST(TimeTest, APreciseTimeKeepsItsFraction) {
  for (const char* text :
       {"2026-11-21T07:30:00Z", "2026-11-21T07:30:00.334Z", "2026-11-21T07:30:00.000001Z"}) {
    const auto time = ParsePreciseTime(text);
    ASSERT_TRUE(time) << text;
    EXPECT_EQ(FormatPreciseTime(*time), text);
  }
  EXPECT_EQ(ParsePreciseTime("2026-11-21T08:30:00.250000999+01:00"),
            ParsePreciseTime("2026-11-21T07:30:00.25Z"));
}

TEST(TimeTest, RefusesImpossibleTimes) {
  for (const char* text : {"2026-02-29T00:00:00Z", "2026-11-21T24:00:00Z", "2026-11-21", "now",
                           "2026-11-21T07:30:00", "2026-11-21T07:30:00Zx"}) {
    EXPECT_EQ(ParseTime(text), std::nullopt) << text;
  }
}

TEST(DurationTest, ReadsAndWritesGosForm) {
  using std::chrono::minutes;
  EXPECT_EQ(ParseDuration("1h30m"), minutes(90));
  EXPECT_EQ(ParseDuration("100ms"), Duration(100));
  EXPECT_EQ(ParseDuration("1.5s"), Duration(1500));
  EXPECT_EQ(ParseDuration("0"), Duration(0));
  EXPECT_EQ(FormatDuration(minutes(90)), "1h30m");
  EXPECT_EQ(FormatDuration(Duration(1500)), "1s500ms");
  EXPECT_EQ(FormatDuration(Duration(0)), "0s");
  for (const char* text : {"", "5", "m", "5 m", "5d", "1..5s"}) {
    EXPECT_EQ(ParseDuration(text), std::nullopt) << text;
  }
}

TEST(DefaultsTest, ImageComesFromTheVersionUnlessTheSpecSpeaks) {
  ClusterSpec spec;
  spec.version = "0.1.0";
  EXPECT_EQ(ImageOf(spec, "quorate/quorate"), "quorate/quorate:0.1.0");
  spec.image.repository = "registry.example.com/q";
  spec.image.tag = "debug";
  EXPECT_EQ(ImageOf(spec, "quorate/quorate"), "registry.example.com/q:debug");
  spec.image.digest = "sha256:00";
  EXPECT_EQ(ImageOf(spec, "quorate/quorate"), "registry.example.com/q@sha256:00");
}

// Only a limit below the default request, and no pod could be made: "must be less than or equal to
// memory limit of 128Mi". For a pod Kubernetes then requests the limit.
TEST(DefaultsTest, ALimitBelowTheUsualRequestIsTheRequest) {
  ClusterSpec spec;
  spec.resources.limits = {{"memory", {"128Mi"}}, {"cpu", {"2"}}};
  EXPECT_EQ(RequestsOf(spec).at("memory").text, "128Mi");
  EXPECT_EQ(RequestsOf(spec).at("cpu").text, "100m");
  spec.resources.requests["memory"] = {"200Mi"};
  EXPECT_EQ(RequestsOf(spec).at("memory").text, "200Mi") << "what was asked for is not changed";
}

TEST(DefaultsTest, QuotaLeavesAFifthOfTheVolumeAndIsAtMostEightGibibytes) {
  ClusterSpec spec;
  spec.storage.size = {"1000"};
  EXPECT_EQ(QuotaBytesOf(spec), 800);
  spec.storage.size = {"100Gi"};
  EXPECT_EQ(QuotaBytesOf(spec), std::int64_t{8} << 30);
  spec.config.quota_backend = {"2Gi"};
  EXPECT_EQ(QuotaBytesOf(spec), std::int64_t{2} << 30);
}

TEST(NamesTest, MemberUrlsAreStableNamesUnderThePeerService) {
  EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.namespace_name = "db";
  EXPECT_EQ(model::PeerUrl(cluster, "a-x1y2z"), "https://a-x1y2z.a-peer.db.svc:2380");
  EXPECT_EQ(model::ClientUrl(cluster, "a-x1y2z"), "https://a-x1y2z.a-peer.db.svc:2379");
  EXPECT_EQ(model::ServiceUrl(cluster), "https://a-client.db.svc:2379");
  EXPECT_EQ(model::ClientUrlAt(cluster, "10.0.0.1"), "https://10.0.0.1:2379");
  EXPECT_EQ(model::ClientUrlAt(cluster, "fd00::1"), "https://[fd00::1]:2379");
  cluster.spec.tls.mode = TlsMode::kNone;
  EXPECT_EQ(model::ServiceUrl(cluster), "http://a-client.db.svc:2379");
}

}  // namespace
}  // namespace quorate::op::api
