// The writes that the cluster controller makes outside its plan.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
namespace resources = kube::resources;

TEST(UpkeepTest, ARefusedDeletionGuardIsInTheStatusAndHoldsUpNothing) {
  OperatedCluster cluster(1, 1);
  cluster.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [](Json& object) {
    object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "Helm";
    object["spec"]["deletionProtection"] = true;
  });
  cluster.api.SetAdmission([](const kube::Resource& /*kind*/, const Json& object) {
    return kube::Name(object) == "a.deletion-protection" ? "exceeded quota" : "";
  });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(cluster.Status()["conditions"].dump(),
              testing::AllOf(HasSubstr("SpecPartlyIgnored"), HasSubstr("spec.deletionProtection"),
                             HasSubstr("exceeded quota")));
  cluster.api.SetAdmission(nullptr);
  cluster.Pass();
  EXPECT_THAT(cluster.Status()["conditions"].dump(), testing::Not(HasSubstr("SpecPartlyIgnored")));
  // Kyverno's policies for budgets fail on one without these.
  const Json guard =
      cluster.api.Peek(resources::kPodDisruptionBudgets, {"db", "a.deletion-protection"});
  EXPECT_FALSE(kube::TextMap(guard, "/spec/selector/matchLabels").empty());
}

// The store used to be unprotected until its own controller happened to look at it again.
TEST(UpkeepTest, TheStoreOfTheFinalBackupIsProtectedAsSoonAsTheSpecNamesIt) {
  OperatedCluster cluster(1, 1);
  Json store = kube::MakeObject(resources::kEtcdBackupStores, {"db", "s"});
  store["spec"]["pvc"]["claimName"] = "backups";
  cluster.api.Put(resources::kEtcdBackupStores, store);
  cluster.ChangeSpec([](Json& spec) { spec["deletion"]["backupStoreRef"]["name"] = "s"; });
  cluster.Pass();
  EXPECT_EQ(kube::Text(cluster.api.Peek(resources::kEtcdBackupStores, {"db", "s"}),
                       "/metadata/finalizers/0"),
            "quorate.dev/final-backup");
}

}  // namespace
}  // namespace quorate::op::act
