// The two modes of a key restore: what their pods run, and what their plans say.
#include <gmock/gmock.h>

#include "operator/controllers/restore/restore_controller.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::HasSubstr;

class KeyModesTest : public BackupTest {
 protected:
  void Start(const std::string& mode, const std::string& version = "0.5.0",
             bool skip_leased = false) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"},
                [&](Json& cluster) { cluster["spec"]["version"] = version; });
    PutBackup("monday");
    Complete("monday");
    Json restore = Make(resources::kEtcdRestores, "back");
    restore["spec"] = Json::parse(R"({"clusterRef": {"name": "a"}, "keys": [{"prefix": "/"}],
        "source": {"backupRef": {"name": "monday"}}, "safetyBackup": {"policy": "Skip"}})");
    restore["spec"]["mode"] = mode;
    if (skip_leased) restore["spec"]["skipLeased"] = true;
    api_.Put(resources::kEtcdRestores, restore);
    Run(restores_, "back");
  }
  Json StatusAfter(const std::string& pod, const std::string& counts) {
    EndPod(pod, true,
           R"({"ok":true,"location":"default/a/u/20260101T000000Z-7","revision":7,
               "keys":{"plannedAt":90,)" +
               counts + "}}");
    Run(restores_, "back");
    return api_.Peek(resources::kEtcdRestores, {"default", "back"})["status"];
  }
  std::string Image(const std::string& pod) {
    return api_.Peek(resources::kPods, {"default", pod})["spec"]["containers"][0].value("image",
                                                                                        "");
  }

  restore::RestoreController restores_{
      Context{client_, client_, clock_, events_, "registry/quorate"}};
};

TEST_F(KeyModesTest, BothPodsOfMissingKeysHaveTheFlagAndAnImageThatKnowsIt) {
  Start("MissingKeys", "0.4.0");
  EXPECT_THAT(CommandOf("back-compare"), HasSubstr("--only-missing"));
  EXPECT_NE(Image("back-compare"), "registry/quorate:0.4.0");
  Json status = StatusAfter("back-compare", R"("created":199)");
  EXPECT_EQ(status["choices"][0]["discardedRevisions"], 0);
  api_.Mutate(resources::kEtcdRestores, {"default", "back"}, [&](Json& restore) {
    restore["metadata"]["annotations"]["quorate.dev/approve"] = status["planID"];
  });
  Run(restores_, "back");
  EXPECT_THAT(CommandOf("back-put-back"), HasSubstr("--only-missing"));
  EXPECT_NE(Image("back-put-back"), "registry/quorate:0.4.0");
  EXPECT_EQ(StatusAfter("back-put-back", R"("created":199)")["phase"], "Completed");
}

TEST_F(KeyModesTest, MissingKeysDoesNotUseTheImageOfADowngradedCluster) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& cluster) { cluster["spec"]["image"]["tag"] = "0.4.0"; });
  Start("MissingKeys");
  EXPECT_NE(Image("back-compare"), "registry/quorate:0.4.0");
}

// The plan had its 57 deletions in mid-paragraph, and its choice said that it discards nothing.
TEST_F(KeyModesTest, APlanBeginsWithTheWritesThatItLoses) {
  Start("Keys", "0.4.0");
  EXPECT_THAT(CommandOf("back-compare"), testing::Not(HasSubstr("--only-missing")));
  EXPECT_EQ(Image("back-compare"), "registry/quorate:0.4.0");
  Json status = StatusAfter("back-compare", R"("created":199,"changed":2,"deleted":57)");
  EXPECT_THAT(kube::Text(status, "/plan"),
              testing::StartsWith(
                  "Later writes will be lost: this restore deletes 57 keys and overwrites 2."));
  EXPECT_FALSE(status["choices"][0].contains("discardedRevisions"));
}

// A restore brought back a lock that its owner had released, and the plan did not say so.
TEST_F(KeyModesTest, APlanCountsTheLeasedKeysThatComeBack) {
  Start("MissingKeys", "0.6.0");
  EXPECT_THAT(CommandOf("back-compare"), testing::Not(HasSubstr("--skip-leased")));
  Json status = StatusAfter("back-compare", R"("created":9,"createdWithLease":2)");
  EXPECT_EQ(status["keys"]["createdWithLease"], 2);
  EXPECT_THAT(kube::Text(status, "/plan"), HasSubstr("Keys with a live lease come back (2)"));
}

TEST_F(KeyModesTest, AnOlderImageIsNotTakenToRestoreNoLeasedKeys) {
  Start("MissingKeys");
  EXPECT_EQ(Image("back-compare"), "registry/quorate:0.5.0");
  Json status = StatusAfter("back-compare", R"("created":9)");
  EXPECT_FALSE(status["keys"].contains("createdWithLease"));
  EXPECT_THAT(kube::Text(status, "/plan"), HasSubstr("an older image or CRD does not count them"));
}

TEST_F(KeyModesTest, SkipLeasedRunsAnImageThatKnowsTheFlag) {
  Start("MissingKeys", "0.5.0", /*skip_leased=*/true);
  EXPECT_THAT(CommandOf("back-compare"), HasSubstr("--skip-leased"));
  EXPECT_NE(Image("back-compare"), "registry/quorate:0.5.0");
  Json status = StatusAfter("back-compare", R"("created":7,"createdWithLease":0,"leased":2)");
  EXPECT_EQ(status["keys"]["createdWithLease"], 0);  // tells the plugin that the field was read
  EXPECT_THAT(kube::Text(status, "/plan"), testing::Not(HasSubstr("come back")));
}

TEST_F(KeyModesTest, KeysWithExpiredLeasesAreNotReportedAsPresent) {
  Start("MissingKeys");
  EXPECT_EQ(StatusAfter("back-compare", R"("leased":3)")["message"],
            "no key was restored; 3 are skipped because they have leases");
}

}  // namespace
}  // namespace quorate::op::controllers
