// The API server accepts every name that the operator generates for a cluster with the longest
// name.
#include <gtest/gtest.h>

#include <string>

#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/restore_validate.h"
#include "operator/api/validate.h"
#include "operator/cluster/observe/planned_backup.h"
#include "operator/cluster/plan/approval.h"
#include "operator/kube/client.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::observe {
namespace {

const std::string kLongest(40, 'a');

template <typename Kind>
std::string NameErrorOf(const std::string& name) {
  Kind object;
  object.meta.name = name;
  for (const api::Violation& violation : api::Validate(object)) {
    if (violation.path == "metadata.name") return violation.message;
  }
  return "";
}

class GeneratedNamesTest : public testing::Test {
 protected:
  GeneratedNamesTest() {
    desired_.cluster.meta.name = kLongest;
    desired_.cluster.meta.namespace_name = "default";
    desired_.cluster.meta.uid = "u";
    desired_.revision = "0123456789";
    desired_.cluster.spec.update.backup_store_ref = api::LocalRef{"s"};
    desired_.cluster.spec.deletion.backup_store_ref = api::LocalRef{"s"};
    observed_.annotated_cluster_id = "1234";
    observed_.slots.emplace_back();
  }

  sim::Clock clock_;
  sim::KubeApi api_{clock_, 1};
  kube::Client reader_{api_, clock_, {}};
  plan::Desired desired_;
  plan::Observed observed_;
};

TEST_F(GeneratedNamesTest, TheRestoreAfterATotalLossHasAValidName) {
  auto& annotations = desired_.cluster.meta.annotations;
  observed_.loss.backups = {"nightly.1-20261224021500-k3j4h5n6"};
  annotations[std::string(api::kAnnotationRecover)] = observed_.loss.backups.front();
  annotations[std::string(api::kAnnotationApprove)] = "plan-0123abcd";
  const auto names = plan::ApprovedRestoreNames(plan::View(desired_, observed_, {}));
  ASSERT_EQ(names.size(), 2U);
  for (const std::string& name : names) EXPECT_EQ(NameErrorOf<api::EtcdRestore>(name), "") << name;
  EXPECT_NE(names[0], names[1]);
}

TEST_F(GeneratedNamesTest, TheBackupBeforeAnUpdateHasAValidName) {
  plan::PodFacts pod;
  pod.other_image = true;
  observed_.slots.front().pod = pod;
  const auto first = FindUpdateBackup(desired_, observed_, reader_, {});
  ASSERT_TRUE(first.ok()) << first.error().message;
  EXPECT_EQ(NameErrorOf<api::EtcdBackup>(first->name), "") << first->name;
  EXPECT_TRUE(first->name.starts_with(kLongest));
}

}  // namespace
}  // namespace quorate::op::observe
