#include "operator/model/former_members.h"

#include <gtest/gtest.h>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::api {
namespace {

EtcdCluster ClusterWith(const std::string& record) {
  EtcdCluster cluster;
  cluster.meta.annotations[std::string(model::kAnnotationFormerMembers)] = record;
  return cluster;
}

TEST(FormerMembersTest, TheRecordIsReadAsItWasWritten) {
  model::FormerMembers former;
  former.voters = 3;
  former.volumes = {{"uid-1", "a-x1", true}, {"", "a-x2", false}};
  former.since = Time(std::chrono::seconds(1'800'000'000));
  former.undone = true;
  former.returning = {{"uid-3", "a-x3", true}};
  EXPECT_EQ(model::FormerMembersOf(ClusterWith(model::RecordOfFormerMembers(former))), former);
}

TEST(FormerMembersTest, NoMemberMayRunOnAVolumeOnRecord) {
  const model::FormerMembers former{.voters = 2,
                                    .volumes = {{"uid-1", "a-x1", true}, {"", "a-x2", false}}};
  EXPECT_TRUE(former.Has("uid-1"));
  EXPECT_FALSE(former.Has("uid-2"));
  EXPECT_FALSE(former.Has("")) << "a claim that is gone is no claim";
}

// Anybody can write annotations.
TEST(FormerMembersTest, ADamagedRecordCountsAsNone) {
  for (const char* record : {"", "3", "{", R"({"voters":"three"})", R"({"voters":3,"volumes":[7]})",
                             R"({"voters":3,"returning":{"uid":"x"}})"}) {
    EXPECT_EQ(model::FormerMembersOf(ClusterWith(record)).voters, 0) << record;
  }
  EXPECT_EQ(model::FormerMembersOf(EtcdCluster()), model::FormerMembers());
}

}  // namespace
}  // namespace quorate::op::api
