#include "server/config/validate.h"

#include <gmock/gmock.h>

namespace quorate::server::config {
namespace {

std::string ErrorOf(Options options) {
  const Status status = Complete(options);
  return status.ok() ? "ok" : status.error().message;
}

TEST(ValidateTest, TheDefaultsStartASingleMember) {
  Options options;
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.data_dir, "default.etcd");
  EXPECT_EQ(options.wal_dir, "default.etcd/member/wal");
  EXPECT_EQ(options.initial_cluster, "default=http://localhost:2380");
}

TEST(ValidateTest, HoldsTheTimesToEtcdsRules) {
  Options options;
  options.election_timeout = std::chrono::milliseconds(400);
  EXPECT_EQ(ErrorOf(options),
            "--election-timeout[400ms] should be at least as 5 times as "
            "--heartbeat-interval[100ms]");
  options.election_timeout = std::chrono::milliseconds(50001);
  EXPECT_EQ(ErrorOf(options),
            "--election-timeout[50001ms] is too long, and should be set less than 50000ms");
  options.heartbeat_interval = std::chrono::milliseconds(0);
  EXPECT_EQ(ErrorOf(options), "--heartbeat-interval must be >0 (set to 0ms)");
}

TEST(ValidateTest, ListeningElsewhereNeedsAnAdvertisedUrl) {
  Options options;
  options.listen_client_urls = {"http://0.0.0.0:2379"};
  options.set_flags = {"listen-client-urls"};
  EXPECT_EQ(ErrorOf(options),
            "--advertise-client-urls is required when --listen-client-urls is set explicitly");
  options.from_file = true;
  EXPECT_EQ(ErrorOf(options), "ok") << "etcd asks for it on the command line alone";
}

// Other members were told http://localhost:2380, and never reached this one.
TEST(ValidateTest, AMemberThatListensEverywhereAdvertisesTheHost) {
  Options options;
  options.name = "a";
  options.listen_peer_urls = {"http://0.0.0.0:2381"};
  options.listen_client_urls = {"http://0.0.0.0:2378"};
  ASSERT_TRUE(Complete(options, "10.0.0.7").ok());
  EXPECT_EQ(options.initial_cluster, "a=http://10.0.0.7:2381");
  EXPECT_THAT(options.advertise_client_urls, testing::ElementsAre("http://10.0.0.7:2378"));

  Options secure = options;
  secure.client_tls.cert_file = "/c.crt";
  secure.client_tls.key_file = "/c.key";
  secure.listen_client_urls = {"https://0.0.0.0:2378"};
  secure.advertise_client_urls = Options().advertise_client_urls;
  ASSERT_TRUE(Complete(secure, "10.0.0.7").ok());
  EXPECT_THAT(secure.advertise_client_urls, testing::ElementsAre("https://10.0.0.7:2378"));

  Options named;
  named.listen_peer_urls = {"http://0.0.0.0:2380"};
  named.initial_cluster = "default=http://localhost:2380";
  ASSERT_TRUE(Complete(named, "10.0.0.7").ok());
  EXPECT_THAT(named.initial_advertise_peer_urls, testing::ElementsAre("http://localhost:2380"))
      << "the cluster names localhost, and means it";

  Options local;
  ASSERT_TRUE(Complete(local, "10.0.0.7").ok());
  EXPECT_EQ(local.initial_cluster, "default=http://localhost:2380");
}

TEST(ValidateTest, ZerosThatMeanTheDefaultToEtcdMeanItHere) {
  Options options;
  options.snapshot_count = 0;
  options.compaction_batch_limit = 0;
  options.watch_progress_notify_interval = std::chrono::nanoseconds(0);
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.snapshot_count, 10000U);
  EXPECT_EQ(options.compaction_batch_limit, 1000U);
  EXPECT_EQ(options.watch_progress_notify_interval, std::chrono::minutes(10));
  options.watch_progress_notify_interval = std::chrono::milliseconds(1);
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.watch_progress_notify_interval, std::chrono::milliseconds(100));
}

TEST(ValidateTest, ADiscoveryTakesThePlaceOfTheInitialCluster) {
  Options options;
  options.discovery.domain = "example.com";
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.initial_cluster, "");
  options.initial_cluster = "default=http://localhost:2380";
  constexpr const char* kOneOnly =
      "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", "
      "\"discovery\", \"discovery-endpoints\" or \"discovery-srv\"";
  EXPECT_EQ(ErrorOf(options), kOneOnly);
  options.initial_cluster.clear();
  options.discovery.url = "http://x/t";
  EXPECT_EQ(ErrorOf(options), kOneOnly);
}

TEST(ValidateTest, TheFlagsOfADiscoveryBelongTogether) {
  Options options;
  options.discovery.token = "t";
  EXPECT_EQ(ErrorOf(options), "both --discovery-token and --discovery-endpoints must be set");
  options.discovery.endpoints = {"", "a:1"};
  EXPECT_EQ(ErrorOf(options), "--discovery-endpoints must not contain empty endpoints");
  options.discovery.endpoints = {"a:1"};
  options.discovery.request_timeout = {};
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.discovery.request_timeout, std::chrono::seconds(5)) << "0 is the default";
  options.discovery.proxy = "p:1";
  EXPECT_THAT(ErrorOf(options), testing::StartsWith("both v2 discovery settings (discovery, "));
  options.discovery = {};
  options.discovery.fall_back_to_proxy = true;
  EXPECT_EQ(ErrorOf(options),
            "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");

  Options only_a_name;
  only_a_name.discovery.service_name = "blue";
  ASSERT_TRUE(Complete(only_a_name).ok()) << "a member that has data starts";
  EXPECT_THAT(only_a_name.refused_when_new, testing::HasSubstr("without --discovery-srv"));
}

TEST(ValidateTest, AFolderIsTheSameWithASlash) {
  Options options;
  options.data_dir = "/d//";
  options.wal_dir = "/w/";
  ASSERT_TRUE(Complete(options).ok());
  EXPECT_EQ(options.data_dir, "/d");
  EXPECT_EQ(options.wal_dir, "/w");
}

TEST(ValidateTest, ListenersAreAddressesNotNames) {
  Options options;
  options.listen_peer_urls = {"http://example.com:2380"};
  EXPECT_THAT(ErrorOf(options),
              testing::HasSubstr("expected IP in URL for binding (http://example.com:2380)"));
  options.listen_peer_urls = {"http://1.2.3:2380"};
  EXPECT_NE(ErrorOf(options), "ok");
  options.listen_peer_urls = {"http://[::1]:2380"};
  EXPECT_EQ(ErrorOf(options), "ok");
  options.listen_client_urls = {"https://example.com:2379"};
  EXPECT_THAT(ErrorOf(options), testing::HasSubstr("expected IP in URL for binding"));
}

TEST(ValidateTest, GrpcAndHttpNeedDifferentAddresses) {
  Options options;
  options.listen_client_urls = {"http://127.0.0.1:2379"};
  options.listen_client_http_urls = {"http://127.0.0.1:2379"};
  EXPECT_EQ(ErrorOf(options),
            "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url "
            "http://127.0.0.1:2379");
}

}  // namespace
}  // namespace quorate::server::config
