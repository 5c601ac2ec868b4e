// EtcdBackup: how a run comes about; EtcdBackupStore: what it says of itself.
#include "operator/controllers/backup/backup_summary.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

TEST_F(BackupTest, ARunIsAPodThatTellsItsResult) {
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Running");
  const Json pod = api_.Peek(resources::kPods, {"default", "b-1"});
  ASSERT_FALSE(pod.is_null());
  EXPECT_EQ(kube::Text(pod, "/spec/containers/0/image"), "registry/quorate:3.6.0");
  const std::string command = CommandOf("b-1");
  for (const char* word : {"\"save\"", "--store=s3://bucket/p", "--s3-endpoint=http://minio:9000",
                           "--s3-region=us-east-1", "--termination-log=/dev/termination-log"}) {
    EXPECT_NE(command.find(word), std::string::npos) << word << " in " << command;
  }
  EXPECT_NE(command.find("--cluster-uid=" + cluster_uid_), std::string::npos);
  EXPECT_EQ(pod.dump().find("hush"), std::string::npos) << "secrets are referred to, not copied";
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Completed");
  EXPECT_EQ(kube::Number(Backup("b"), "/status/revision"), 7);
  EXPECT_EQ(Of("b", "location"), "default/a/u/20260101T000000Z-7");
  EXPECT_EQ(Of("b", "conditions/0/status"), "True");
  EXPECT_TRUE(Names(resources::kPods).empty()) << "its pod is not left lying about";
}

// Until the revision had caught up, every backup was refused.
TEST_F(BackupTest, ABackupAfterARecoveryMayHaveALowerRevision) {
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(CommandOf("b-1").find("--recovered-at"), std::string::npos);
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/recovered-at"] = "2026-01-01T00:00:00Z";
  });
  PutBackup("c");
  Run(backups_, "c");
  const std::string command = CommandOf("c-1");
  EXPECT_NE(command.find("--recovered-at=2026-01-01T00:00:00Z"), std::string::npos) << command;
}

// serverVersion is etcd's, and nobody could tell from it which spec.version a restore needs.
TEST_F(BackupTest, TheVersionOfQuorateStandsBesideThatOfEtcd) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["status"]["members"] = Json::array(
        {{{"name", "a-0"}, {"version", "0.2.0"}}, {{"name", "a-1"}, {"version", "0.1.0"}}});
  });
  PutBackup("b");
  Complete("b");
  EXPECT_EQ(Of("b", "serverVersion"), "3.6.0");
  EXPECT_EQ(Of("b", "quorateVersion"), "0.1.0");
  api_.Delete(resources::kEtcdClusters, {"default", "a"});
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "quorateVersion"), "0.1.0") << "it is kept";
}

TEST_F(BackupTest, PodsObeyTheRestrictedStandard) {
  PutBackup("b");
  Run(backups_, "b");
  const Json pod = api_.Peek(resources::kPods, {"default", "b-1"});
  EXPECT_TRUE(kube::Flag(pod, "/spec/securityContext/runAsNonRoot"));
  EXPECT_EQ(kube::Text(pod, "/spec/securityContext/seccompProfile/type"), "RuntimeDefault");
  const Json container = pod["spec"]["containers"][0];
  EXPECT_FALSE(container["securityContext"]["allowPrivilegeEscalation"].get<bool>());
  EXPECT_TRUE(container["securityContext"]["readOnlyRootFilesystem"].get<bool>());
  EXPECT_EQ(container["securityContext"]["capabilities"]["drop"], Json::array({"ALL"}));
  EXPECT_EQ(pod["spec"]["automountServiceAccountToken"], false);
}

TEST_F(BackupTest, AFailedAttemptIsTriedAgainAndThenGivenUp) {
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", false, R"({"reason":"StoreUnreachable","message":"minio: no route"})");
  const auto wait = Run(backups_, "b");
  ASSERT_TRUE(wait);
  EXPECT_EQ(*wait, std::chrono::seconds(10));
  EXPECT_EQ(Of("b", "reason"), "StoreUnreachable");
  clock_.Advance(*wait);
  Run(backups_, "b");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-2"});
  EndPod("b-2", false, "out of memory");
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Failed");
  EXPECT_EQ(Of("b", "message"), "out of memory");
  EXPECT_EQ(Run(backups_, "b"), std::nullopt);
}

// The pause counted from the end of the container, so it never ended for one that had not run.
TEST_F(BackupTest, APodThatWasEvictedBeforeItRanIsRetried) {
  PutBackup("b");
  Run(backups_, "b");
  api_.Mutate(resources::kPods, {"default", "b-1"}, [](Json& pod) {
    pod["status"] = {{"phase", "Failed"}, {"reason", "Evicted"}, {"message", "disk"}};
  });
  clock_.Advance(std::chrono::seconds(10));
  Run(backups_, "b");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-2"});
}

TEST_F(BackupTest, ALostPodIsMadeAgain) {
  PutBackup("b");
  Run(backups_, "b");
  api_.Remove(resources::kPods, {"default", "b-1"});
  Run(backups_, "b");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-1"});
}

TEST_F(BackupTest, WhatIsMissingIsNamedAndWaitedFor) {
  api_.Remove(resources::kEtcdBackupStores, {"default", "s"});
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Pending");
  EXPECT_EQ(Of("b", "message"), "EtcdBackupStore s does not exist; create it");
  clock_.Advance(std::chrono::minutes(11));
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Failed");
}

// The store was known to lack its Secret, and the backup's pod stood at CreateContainerConfigError.
TEST_F(BackupTest, AMissingCredentialIsSaidBeforeAnyPodIsMade) {
  api_.Remove(resources::kSecrets, {"default", "keys"});
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "message"), "Secret keys does not exist; create it with key AWS_ACCESS_KEY_ID");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST_F(BackupTest, AStrangersPodIsNotTakenForOurs) {
  Json pod = Make(resources::kPods, "b-1");
  pod["spec"]["containers"] = Json::array();
  api_.Put(resources::kPods, pod);
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Pending");
  EXPECT_EQ(Of("b", "message"),
            "pod b-1 already exists and does not belong to this EtcdBackup; delete it");
}

// Under a quota on limits the backup said Running for hours, and there was no pod.
TEST_F(BackupTest, ARefusedPodIsSaidAndWaitedFor) {
  RefusePods(true);
  PutBackup("b");
  const auto wait = Run(backups_, "b");
  EXPECT_EQ(wait, std::chrono::seconds(30));
  EXPECT_EQ(Phase("b"), "Pending");
  EXPECT_EQ(Of("b", "message"),
            "the API server rejected the backup pod: create pods default/b-1: injected");
  EXPECT_EQ(NotesOf("PodRefused"), Of("b", "message") + "\n");
  RefusePods(false);
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Running");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-1"});

  PutBackup("c");
  RefusePods(true);
  Run(backups_, "c");
  clock_.Advance(std::chrono::minutes(11));
  Run(backups_, "c");
  EXPECT_EQ(Phase("c"), "Failed");
  EXPECT_NE(Of("c", "message").find("injected"), std::string::npos) << "the cause is kept";
}

TEST_F(BackupTest, ARefusedSecondAttemptIsWaitedForToo) {
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", false, R"({"reason":"StoreUnreachable","message":"minio: no route"})");
  RefusePods(true);
  clock_.Advance(std::chrono::seconds(20));
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Pending");
  RefusePods(false);
  Run(backups_, "b");
  EXPECT_EQ(Phase("b"), "Running");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-2"});
}

// Applied together with a new cluster, a backup failed while the cluster's first pod was remade.
TEST_F(BackupTest, ABackupWaitsUntilItsClusterIsAvailable) {
  SetClusterAvailable(false);
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "message"), "EtcdCluster a is not available");
  SetClusterAvailable(true);
  const auto set = [this](const char* pointer, const Json& value) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"},
                [&](Json& object) { object[Json::json_pointer(pointer)] = value; });
    Run(backups_, "b");
  };
  set("/status/plan", {{"operation", "Bootstrap"}});
  EXPECT_EQ(Of("b", "message"), "EtcdCluster a is not formed yet");
  set("/spec/replicas", 0);
  EXPECT_EQ(Of("b", "message"),
            "EtcdCluster a is hibernated (spec.replicas is 0); scale it up to take a backup");
  EXPECT_TRUE(Names(resources::kPods).empty());
  set("/status/plan", {{"operation", "None"}});
  set("/spec/replicas", 3);
  EXPECT_EQ(Phase("b"), "Running");
}

TEST_F(BackupTest, ItsPodRunsWhereMembersMayAndPassesQuotas) {
  const Json toleration{{"key", "dedicated"}, {"operator", "Exists"}};
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
    object["spec"]["scheduling"] = {{"nodeSelector", {{"disk", "fast"}}},
                                    {"tolerations", Json::array({toleration})},
                                    {"priorityClassName", "databases"}};
    object["spec"]["image"] = {{"pullSecrets", Json::array({{{"name", "mirror"}}})}};
  });
  PutBackup("b");
  Run(backups_, "b");
  Json spec = api_.Peek(resources::kPods, {"default", "b-1"})["spec"];
  EXPECT_EQ(spec["nodeSelector"]["disk"], "fast");
  EXPECT_EQ(spec["tolerations"], Json::array({toleration}));
  EXPECT_EQ(spec["priorityClassName"], "databases");
  EXPECT_EQ(spec["imagePullSecrets"][0]["name"], "mirror");
  for (const char* part : {"requests", "limits"}) {
    for (const char* resource : {"cpu", "memory"}) {
      EXPECT_TRUE(spec["containers"][0]["resources"][part].contains(resource)) << part << resource;
    }
  }
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  api_.Remove(resources::kEtcdClusters, {"default", "a"});
  api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [](Json& object) {
    object["spec"]["resources"]["limits"] = {{"cpu", "200m"}};
  });
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  spec = api_.Peek(resources::kPods, {"default", "b-delete"})["spec"];
  EXPECT_EQ(spec["tolerations"], Json::array({toleration})) << "also when the cluster is gone";
  EXPECT_FALSE(spec.contains("priorityClassName")) << "the class may be gone as well";
  EXPECT_EQ(spec["containers"][0]["resources"], (Json{{"limits", {{"cpu", "200m"}}}}));
}

TEST_F(BackupTest, StoppedAfterAnyWriteItStillMakesOneBackup) {
  for (std::size_t stop = 1; stop <= 6; ++stop) {
    const std::string name = "b" + std::to_string(stop);
    PutBackup(name);
    const auto run_and_die = [&] {
      api_.StopAfterWrites(stop);
      static_cast<void>(backups_.Reconcile({"default", name}));
      api_.Resume();
      Run(backups_, name);
    };
    run_and_die();
    EXPECT_EQ(Phase(name), "Running") << stop;
    EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{name + "-1"}) << stop;
    EndPod(name + "-1", true, kDone);
    run_and_die();
    EXPECT_EQ(Phase(name), "Completed") << stop;
    EXPECT_TRUE(Names(resources::kPods).empty()) << stop;
  }
}

TEST_F(BackupTest, AStoreSaysHowItsLastRunWent) {
  const auto reachable = [this] {
    EXPECT_TRUE(stores_.Reconcile({"default", "s"}).ok());
    const Json store = api_.Peek(resources::kEtcdBackupStores, {"default", "s"});
    return kube::Text(store, "/status/conditions/0/status") + " " +
           kube::Text(store, "/status/conditions/0/reason");
  };
  EXPECT_EQ(reachable(), "Unknown NeverUsed");
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", false, R"({"reason":"AccessDenied","message":"403"})");
  Run(backups_, "b");
  EXPECT_EQ(reachable(), "False AccessDenied");
  clock_.Advance(std::chrono::minutes(1));
  Run(backups_, "b");
  EndPod("b-2", true, kDone);
  Run(backups_, "b");
  EXPECT_EQ(reachable(), "True Used");
  const auto writes = api_.writes().size();
  EXPECT_EQ(reachable(), "True Used");
  EXPECT_EQ(api_.writes().size(), writes) << "nothing new, nothing written";
  api_.Remove(resources::kSecrets, {"default", "keys"});
  EXPECT_EQ(reachable(), "False CredentialsMissing");
}

// `kubectl get` and `kubectl wait` look for Ready, which was never written.
TEST_F(BackupTest, AStoreIsReadyUntilSomethingSpeaksAgainstIt) {
  const auto ready = [this] {
    EXPECT_TRUE(stores_.Reconcile({"default", "s"}).ok());
    const Json store = api_.Peek(resources::kEtcdBackupStores, {"default", "s"});
    for (const Json& condition : store["status"]["conditions"]) {
      if (condition["type"] == "Ready") return condition["status"].get<std::string>();
    }
    return std::string();
  };
  EXPECT_EQ(ready(), "True");
  api_.Remove(resources::kSecrets, {"default", "keys"});
  EXPECT_EQ(ready(), "False");
}

// A new cluster under an old name was told that its backup had failed.
TEST(BackupSummaryTest, BackupsOfAnEarlierClusterDoNotCount) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.uid = "new";
  cluster.meta.created = api::Time(std::chrono::seconds(100));
  api::EtcdBackup failed;
  failed.spec.cluster_ref.name = "a";
  failed.status.phase = api::BackupPhase::kFailed;
  failed.status.completion_time = api::Time(std::chrono::seconds(50));
  EXPECT_FALSE(backup::SummarizeCluster({failed}, cluster, false).wanted) << "it never began";
  failed.status.completion_time = api::Time(std::chrono::seconds(150));
  EXPECT_NE(backup::SummarizeCluster({failed}, cluster, false).problem, "");
  failed.status.cluster_uid = "old";
  EXPECT_EQ(backup::SummarizeCluster({failed}, cluster, true).problem, "");
}

}  // namespace
}  // namespace quorate::op::controllers
