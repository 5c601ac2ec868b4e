// Which objects the whole operator exports as waiting for a person. The planner's own waits are in
// tests/operator/cluster/plan/transcript_test.cc, and the alerts in tests/neighbours/alerts.yaml.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <regex>

#include "foundation/base/strings.h"
#include "operator/controllers/wait_reporter.h"
#include "tests/operator/app/scene.h"
#include "tests/support/root.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::Contains;
using ::testing::IsEmpty;
namespace resources = kube::resources;

class WaitingTest : public testing::Test {
 protected:
  void SetUp() override {
    scene_.Apply(3);
    ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  }
  // "KIND NAME REASON" for each series.
  std::vector<std::string> Waits() const {
    const std::regex series(
        R"re(quorate_operator_waiting\{kind="(\w+)",name="(.*)",namespace=".*",reason="(\w+)"\} 1)re");
    std::vector<std::string> waits;
    for (const std::string& line : strings::Split(scene_.Metrics(), '\n')) {
      std::smatch match;
      if (line.starts_with("quorate_operator_waiting") && std::regex_match(line, match, series))
        waits.push_back(match.format("$1 $2 $3"));
    }
    return waits;
  }
  void ExpectNoWaitFor(int seconds) {
    for (; seconds > 0; --seconds) {
      scene_.Second();
      ASSERT_THAT(Waits(), IsEmpty()) << scene_.Diagnostics();
    }
  }

  Scene scene_;
  const Json on_a_ = {{"name", "a"}};
};

TEST_F(WaitingTest, PlannedWorkAndHibernationWaitForNobody) {
  scene_.Apply(5);
  ExpectNoWaitFor(100);
  scene_.ChangeSpec([](Json& spec) { spec["resources"]["requests"]["cpu"] = "300m"; });
  ExpectNoWaitFor(200);
  scene_.Apply(0);
  ExpectNoWaitFor(300);
}

TEST_F(WaitingTest, AnInvalidSpecIsExportedAsStalled) {
  scene_.ChangeSpec([](Json& spec) { spec["storage"]["size"] = "large"; });
  scene_.Pass(5);
  EXPECT_THAT(Waits(),
              Contains(testing::AnyOf("EtcdCluster a Stalled", "EtcdCluster a InvalidSpec")));
}

TEST_F(WaitingTest, EachKindIsExportedWhileItWaitsAndNotAfterItsDeletion) {
  const Json missing = {{"name", "missing"}};
  const std::vector<std::tuple<kube::Resource, Json, std::string>> cases = {
      {resources::kEtcdBackups, {{"clusterRef", on_a_}, {"storeRef", missing}}, "Pending"},
      {resources::kEtcdBackupSchedules,
       {{"clusterRef", missing}, {"storeRef", missing}, {"schedule", "0 0 * * *"}},
       "ClusterMissing"},
      {resources::kEtcdBackupStores,
       {{"s3", {{"bucket", "bucket"}, {"credentialsSecretRef", missing}}}},
       "CredentialsMissing"},
      {resources::kEtcdRestores, {{"clusterRef", missing}, {"undo", true}}, "Pending"},
      {resources::kEtcdTasks, {{"clusterRef", missing}, {"restart", Json::object()}}, "Pending"},
      {resources::kEtcdUsers, {{"clusterRef", missing}}, "ClusterNotFound"},
      {resources::kEtcdRoles, {{"clusterRef", missing}}, "ClusterNotFound"}};
  for (const auto& [resource, spec, reason] : cases) {
    scene_.Put(resource, "x", spec);
    scene_.Pass(15);
    EXPECT_THAT(Waits(), Contains(std::string(resource.kind) + " x " + reason))
        << scene_.Get(resource, "x").dump();
    scene_.api.Remove(resource, {"default", "x"});
    scene_.Pass(2);
    EXPECT_THAT(Waits(), IsEmpty());
  }
}

// The reference is checked against the controllers' sources, so a new reason fails here until it
// is reported, or listed below.
TEST(WaitingReasonsTest, EveryReasonOfTheReferenceIsReportedOrKnownToNeedNobody) {
  const std::set<std::string> good = {"Kept",     "AuthenticationOff", "AllClustersReady",
                                      "NoRunYet", "LastRunCompleted",  "ClusterSleeps"};
  // The clusters have their own alerts. A fleet or a selector may be waiting on purpose.
  const std::set<std::string> left_to_others = {
      "ClusterNotAvailable", "Paused",   "Updating",           "UpdatesHeld", "ClustersNotReady",
      "DefaultsNotTaken",    "RunWaits", "VerificationFailed", "NoClusters"};
  const std::map<std::string, kube::Resource> sections = {
      {"EtcdBackupSchedule", resources::kEtcdBackupSchedules},
      {"EtcdBackupStore", resources::kEtcdBackupStores},
      {"EtcdUser and EtcdRole", resources::kEtcdUsers},
      {"EtcdFleet", resources::kEtcdFleets}};
  Scene scene;
  std::ifstream reference(test::SourceRoot() + "/docs/generator/conditions.toml");
  const std::regex title(R"re(title = "(.*)")re");
  const std::regex reason(R"re((\w+) = \["(Ready|Healthy|Reachable|Writable)[" ].*)re");
  std::string section;
  int reported = 0;
  for (std::string line; std::getline(reference, line);) {
    std::smatch match;
    if (std::regex_match(line, match, title)) section = match[1];
    if (!sections.contains(section) || !std::regex_match(line, match, reason) ||
        good.contains(match[1]))
      continue;
    const std::string type = match[2] == "Healthy" ? "Healthy" : "Ready";
    Json object = kube::MakeObject(sections.at(section), {"default", "x"});
    object["status"]["conditions"] = {{{"type", type}, {"status", "False"}, {"reason", match[1]}}};
    const bool waits =
        controllers::FindObjectWait(scene.cached(), sections.at(section), object).has_value();
    EXPECT_NE(waits, left_to_others.contains(match[1])) << section << " " << line;
    reported += waits ? 1 : 0;
  }
  EXPECT_GE(reported, 20);
}

}  // namespace
}  // namespace quorate::op::app
