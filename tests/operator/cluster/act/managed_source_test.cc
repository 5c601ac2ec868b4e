// spec.bootstrap.migrateFrom does not make the operator act on another EtcdCluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"
#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
namespace resources = kube::resources;

// With the annotation, the cluster counts as having joined its source already.
TEST(ManagedSourceTest, AClusterThatIsAnnotatedWithTheIdOfAnotherOneDoesNotJoinIt) {
  OperatedCluster theirs(1);
  ASSERT_TRUE(theirs.Converge());
  const Connector connect = [&](etcdclient::Options options) {
    return Result<std::unique_ptr<etcdclient::Client>>(
        theirs.etcd.Connect(std::move(options.endpoints)));
  };
  OperatedCluster ours(2, 1, api::TlsMode::kNone, connect);
  ours.api.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "shop"}));
  for (const kube::Resource& resource : {resources::kEtcdClusters, resources::kEtcdMembers}) {
    for (const Json& object : theirs.api.All(resource, "db")) {
      const kube::ObjectRef ref{"shop", kube::Name(object)};
      ours.api.Put(resource, kube::MakeObject(resource, ref));
      ours.api.Mutate(resource, ref, [&](Json& copy) {
        copy["spec"] = object["spec"];
        copy["status"] = object["status"];
      });
    }
  }
  const Json source = theirs.Status();
  ours.ChangeSpec([&](Json& spec) {
    spec["bootstrap"]["migrateFrom"]["endpoints"] = source["endpoints"]["members"];
    spec["repair"]["foreignMembers"] = "Remove";
  });
  for (int i = 0; i < 10; ++i) ours.Pass();
  ours.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [&](Json& cluster) {
    cluster["metadata"]["annotations"][api::kAnnotationClusterId] = source["clusterID"];
  });
  for (int i = 0; i < 60; ++i) ours.Pass();
  EXPECT_THAT(ours.steps, testing::Each(testing::Not(testing::StartsWith("Member"))));
  EXPECT_THAT(ours.MemberNames(), testing::IsEmpty());
  EXPECT_THAT(kube::Text(ours.Status(), "/message"), HasSubstr("another EtcdCluster"));
  EXPECT_THAT(ours.Status().dump(), testing::Not(HasSubstr(theirs.MemberNames()[0])));
}

}  // namespace
}  // namespace quorate::op::act
