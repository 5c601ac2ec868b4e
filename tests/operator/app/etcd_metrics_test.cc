#include "operator/app/etcd_metrics.h"

#include <gtest/gtest.h>

namespace quorate::op::app {
namespace {

constexpr const char* kMetrics = R"(# TYPE etcd_server_id gauge
etcd_server_id{server_id="8e9e05c52164694d"} 1
# TYPE etcd_server_is_learner gauge
etcd_server_is_learner 0
# TYPE etcd_server_version gauge
etcd_server_version{server_version="3.6.14"} 1
etcd_debugging_mvcc_current_revision 2.000000008e+09
# TYPE etcd_network_peer_sent_failures_total counter
etcd_network_peer_sent_failures_total{To="5a2013e9f27e0522"} 2
etcd_network_peer_sent_failures_total{To="a07e36d880f3e322"} 2
)";

TEST(EtcdMetricsTest, IdentifyTheRunningMember) {
  const MemberReport answer = ReadEtcdMetrics(kMetrics);
  EXPECT_EQ(answer.version, "3.6.14");
  EXPECT_EQ(answer.server.id.value, 0x8e9e05c52164694d);
  EXPECT_FALSE(answer.server.learner);
  EXPECT_EQ(answer.server.revision, 2'000'000'008);
  EXPECT_EQ(answer.voters, (std::map<std::string, std::string>{{"5a2013e9f27e0522", ""},
                                                               {"a07e36d880f3e322", ""}}));
  EXPECT_EQ(ReadEtcdMetrics("404 page not found").version, "");
}

// Two of three members of etcd are lost. The third one has restarted, and serves no clients.
TEST(EtcdMetricsTest, AMemberWithoutQuorumDoesNotCountAsUnresponsive) {
  plan::Observed observed;
  observed.annotated_cluster_id = "cafe";
  plan::Slot& slot = observed.slots.emplace_back();
  slot.pod.emplace();
  slot.pod->server = api::ServerKind::kEtcd;
  slot.pod->endpoint = "http://10.0.0.1:2379";
  MemberStatusCache versions([](const std::vector<std::string>& urls) {
    return std::vector<MemberReport>(urls.size(), ReadEtcdMetrics(kMetrics));
  });
  versions.Fill("cluster", observed);
  ASSERT_TRUE(slot.server);
  EXPECT_EQ(slot.server->cluster_id, ClusterId{0xcafe});
  EXPECT_EQ(slot.server->log_index.value, 0U) << "how new its data is stays unknown";
}

}  // namespace
}  // namespace quorate::op::app
