// The valid versions for each spec.server, and the valid changes.
#include <gtest/gtest.h>

#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

EtcdCluster Running(ServerKind server, const char* version) {
  EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.spec.server = server;
  cluster.spec.version = version;
  cluster.status.cluster_id = "cafe";
  cluster.status.current_version = cluster.status.newest_version = version;
  return cluster;
}

bool MayBecome(const EtcdCluster& before, ServerKind server, const char* version) {
  EtcdCluster after = before;
  after.spec.server = server;
  after.spec.version = version;
  return Validate(after).empty() && ValidateChange(before, after).empty();
}

TEST(ServerValidateTest, EtcdUpgradesAndDowngradesByOneMinorVersion) {
  const EtcdCluster cluster = Running(ServerKind::kEtcd, "3.6.5");
  for (const char* version : {"3.5.16", "3.6.4", "3.6.6", "3.7.1"}) {
    EXPECT_TRUE(MayBecome(cluster, ServerKind::kEtcd, version)) << version;
  }
  for (const char* version : {"3.4.9", "3.8.0", "0.1.0", "4.0.0"}) {
    EXPECT_FALSE(MayBecome(cluster, ServerKind::kEtcd, version)) << version;
  }
}

// Briefly setting the version to 3.6 must not allow a jump from 3.5 to 3.7.
TEST(ServerValidateTest, TheStepIsMeasuredFromTheRunningVersion) {
  EtcdCluster cluster = Running(ServerKind::kEtcd, "3.5.16");
  cluster.spec.version = "3.6.5";
  EXPECT_FALSE(MayBecome(cluster, ServerKind::kEtcd, "3.7.1"));
  EXPECT_TRUE(MayBecome(cluster, ServerKind::kEtcd, "3.5.16"));
}

TEST(ServerValidateTest, AnotherServerNeedsAVersionThatCanJoin) {
  const EtcdCluster quorate = Running(ServerKind::kQuorate, "0.1.0");
  EXPECT_TRUE(MayBecome(quorate, ServerKind::kEtcd, "3.6.5"));
  EXPECT_TRUE(MayBecome(quorate, ServerKind::kEtcd, "3.7.1"));
  EXPECT_FALSE(MayBecome(quorate, ServerKind::kEtcd, "3.5.16"));
  EtcdCluster etcd = Running(ServerKind::kEtcd, "3.5.16");
  EXPECT_TRUE(MayBecome(etcd, ServerKind::kQuorate, "0.1.0"));
  EXPECT_FALSE(MayBecome(etcd, ServerKind::kQuorate, "3.5.16")) << "no version of Quorate";

  etcd.spec.server = ServerKind::kQuorate;
  etcd.spec.version = "0.1.0";
  EXPECT_FALSE(MayBecome(etcd, ServerKind::kEtcd, "3.5.16"));
  etcd.status.members = {{.name = "a-1", .version = "0.1.0"}, {.name = "a-2", .version = "3.5.16"}};
  EXPECT_TRUE(MayBecome(etcd, ServerKind::kEtcd, "3.5.16")) << "one is left that runs it";
}

}  // namespace
}  // namespace quorate::op::api
