// What keeps a new cluster from starting with the wrong data, from the facts to the plan.
#include "operator/controllers/cluster/data_source.h"

#include <gmock/gmock.h>

#include "operator/cluster/plan/plan.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::HasSubstr;

// The fixture has the EtcdCluster "a" with the cluster ID abc.
class DataSourceTest : public BackupTest {
 protected:
  DataSourceTest() {
    desired_.cluster.meta.name = "new";
    desired_.cluster.meta.namespace_name = "default";
    desired_.cluster.meta.uid = "u-new";
    desired_.cluster.spec.version = "3.6.0";
    desired_.cluster.spec.tls.mode = api::TlsMode::kNone;
    desired_.cluster.spec.bootstrap.emplace();
    observed_.has_finalizer = observed_.peer_service = observed_.client_service = true;
  }

  // spec.bootstrap.migrateFrom points to a healthy etcd of one member.
  void MigrateFrom(ClusterId id) {
    desired_.cluster.spec.bootstrap->migrate_from.emplace().endpoints = {"http://old:2379"};
    const MemberId member{1};
    observed_.members = {plan::ListedMember{member, "m0", {"http://old:2380"}, {}}};
    observed_.outside.cluster_id = id;
    observed_.outside.servers = {plan::OutsideServer{
        "http://old:2379", "3.6.0", {.id = member, .cluster_id = id, .leader = member}}};
  }

  plan::Plan NextPlan() {
    const auto facts = cluster::FindDataSourceFacts(client_, desired_, observed_);
    EXPECT_TRUE(facts.ok());
    if (facts.ok()) observed_.data_source = *facts;
    return plan::MakePlan(desired_, observed_, {});
  }

  // The name of the next step; "" if the plan waits.
  std::string NextStepName() {
    const plan::Plan next = NextPlan();
    return next.step() ? plan::NameOf(*next.step()) : "";
  }

  plan::Desired desired_;
  plan::Observed observed_;
};

// An older CRD prunes migrateFrom. An empty cluster must not take the place of the data.
TEST_F(DataSourceTest, APrunedMigrateFromBootstrapsNoEmptyCluster) {
  EXPECT_EQ(NextStepName(), "CreateSlot") << "an empty bootstrap says nothing";
  desired_.cluster.meta.annotations["kubectl.kubernetes.io/last-applied-configuration"] =
      R"({"spec":{"bootstrap":{"migrateFrom":{"endpoints":["http://old:2379"]}}}})";
  const plan::Plan blocked = NextPlan();
  EXPECT_FALSE(blocked.step());
  EXPECT_THAT(blocked.reason, HasSubstr("CustomResourceDefinitions are older"));
  observed_.has_finalizer = false;
  EXPECT_EQ(NextStepName(), "AddFinalizer") << "only the first member waits";
}

TEST_F(DataSourceTest, AClusterDoesNotMigrateFromAnotherEtcdCluster) {
  MigrateFrom(ClusterId{0xabc});
  const plan::Plan blocked = NextPlan();
  EXPECT_FALSE(blocked.step());
  EXPECT_THAT(blocked.reason, HasSubstr("points to EtcdCluster a in namespace default"));
  EXPECT_THAT(blocked.waiting_for, HasSubstr("spec.bootstrap.restore"));
  MigrateFrom(ClusterId{0xdef});
  EXPECT_EQ(NextStepName(), "LatchClusterId");
}

}  // namespace
}  // namespace quorate::op::controllers
