// Where the pods of backups may run, and what they carry.
#include <gtest/gtest.h>

#include <string>

#include "operator/controllers/backup/job_pod.h"

namespace quorate::op::controllers {
namespace {

using kube::Json;

TEST(BackupPodTest, RunsWhereTheMembersMayRun) {
  api::EtcdCluster cluster;
  cluster.spec.scheduling.priority_class_name = "high";
  cluster.spec.pod.spec.json = R"({"tolerations":[{"key":"db"}],"runtimeClassName":"kata",
      "affinity":{"nodeAffinity":{"n":1},"podAntiAffinity":{"p":1}},
      "containers":[{"name":"proxy"}],"volumes":[{"name":"keys"}]})";
  const Json placement = backup::PlacementOf(cluster, api::UserIds::kFixed);
  EXPECT_EQ(placement["priorityClassName"], "high");
  EXPECT_EQ(placement["tolerations"][0]["key"], "db");
  EXPECT_EQ(placement["runtimeClassName"], "kata");
  EXPECT_EQ(placement["affinity"], Json::parse(R"({"nodeAffinity":{"n":1}})"))
      << "it need not keep away from other members";
  EXPECT_FALSE(placement.contains("containers") || placement.contains("volumes"));
}

// A restored archiver wrote the older volumes' revision into its old folder, as the newest state.
TEST(BackupPodTest, VeleroSavesItOnlyIfItMountsTheStore) {
  const char* const label = "velero.io/exclude-from-backup";
  backup::JobSpec request;
  request.name = "x";
  api::EtcdBackupStore bucket;
  bucket.spec.s3.emplace().bucket = "b";
  EXPECT_EQ(kube::Label(backup::MakeJobPod(request, bucket), label), "true");
  api::EtcdBackupStore volume;
  volume.spec.pvc.emplace().claim_name = "backups";
  EXPECT_EQ(kube::Label(backup::MakeJobPod(request, volume), label), "");
}

TEST(BackupPodTest, TheStoresSettingsTakePrecedence) {
  api::EtcdCluster cluster;
  cluster.spec.scheduling.priority_class_name = "high";
  api::EtcdBackupStore store;
  store.spec.s3.emplace().bucket = "b";
  store.spec.pod.labels = {{"team", "db"}};
  store.spec.pod.spec.json = R"({"priorityClassName":"batch",
      "containers":[{"name":"quoratectl","env":[{"name":"TZ","value":"UTC"}]}]})";
  backup::JobSpec request;
  request.name = "x";
  request.placement = backup::PlacementOf(cluster, api::UserIds::kFixed);
  const Json pod = backup::MakeJobPod(request, store);
  EXPECT_EQ(pod["spec"]["priorityClassName"], "batch");
  EXPECT_EQ(pod["metadata"]["labels"]["team"], "db");
  ASSERT_EQ(pod["spec"]["containers"].size(), 1u);
  EXPECT_EQ(pod["spec"]["containers"][0]["env"].back()["name"], "TZ");
}

// An old key that is gone, or a key program that fails, must not stop a command that needs no key.
TEST(BackupPodTest, AsksOnlyForTheKeysThatItsCommandNeeds) {
  api::EtcdBackupStore store;
  store.spec.s3.emplace().bucket = "b";
  store.spec.encryption.emplace().key = "2027";
  store.spec.encryption->keys_from = api::KeyProgramSpec{"vault:1", {"vault"}, {"2026"}, ""};
  const auto asked = [&](const std::string& command) {
    backup::JobSpec request;
    request.command = {command};
    const Json pod = backup::MakeJobPod(request, store);
    return pod["spec"].value("initContainers", Json::array()).size();
  };
  EXPECT_EQ(asked("save"), 1u);
  EXPECT_EQ(asked("verify"), 2u);
  EXPECT_EQ(asked("put-back"), 2u);
  EXPECT_EQ(asked("copy"), 0u);
  EXPECT_EQ(asked("delete"), 0u);
}

TEST(BackupPodTest, ReportsWhyItsKeysCouldNotBeFetched) {
  Json pod = Json::parse(R"({"status":{"phase":"Pending",
      "containerStatuses":[{"name":"backup","state":{"waiting":{"reason":"PodInitializing"}}}],
      "initContainerStatuses":[{"name":"backup-key-1","state":{"running":{}}}]}})");
  EXPECT_EQ(std::get<backup::JobRunning>(backup::ReadJob(pod)).problem, "");
  Json& state = pod["status"]["initContainerStatuses"][0]["state"];
  state = Json::parse(R"({"waiting":{"reason":"ErrImagePull","message":"not found"}})");
  EXPECT_EQ(std::get<backup::JobRunning>(backup::ReadJob(pod)).problem,
            "backup-key-1: ErrImagePull: not found");
  state = Json::parse(R"({"terminated":{"exitCode":2,"message":"permission denied\n"}})");
  pod["status"]["phase"] = "Failed";
  EXPECT_EQ(std::get<backup::JobFailed>(backup::ReadJob(pod)).message,
            "backup-key-1 failed: permission denied");
}

TEST(BackupPodTest, TheProgramThatFetchesKeysGetsTheProxyToo) {
  api::EtcdBackupStore store;
  store.spec.pvc.emplace();
  store.spec.encryption.emplace().key = "2027";
  store.spec.encryption->keys_from = api::KeyProgramSpec{"vault:1", {"vault"}, {}, ""};
  store.spec.pod.spec.json = R"({"containers":[{"name":"quoratectl","env":[
      {"name":"HTTPS_PROXY","value":"http://proxy:3128"},{"name":"TZ","value":"UTC"}]}]})";
  const Json spec = backup::MakeJobPod({}, store)["spec"];
  const Json proxy{{"name", "HTTPS_PROXY"}, {"value", "http://proxy:3128"}};
  for (const char* list : {"initContainers", "containers"}) {
    const Json& variables = spec[list][0]["env"];
    EXPECT_EQ(std::count(variables.begin(), variables.end(), proxy), 1) << list;
  }
  EXPECT_EQ(spec["initContainers"][0]["env"].dump().find("TZ"), std::string::npos);
}

}  // namespace
}  // namespace quorate::op::controllers
