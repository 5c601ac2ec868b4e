// Every status that the whole operator writes during planned work, from its start to its end.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "foundation/tls/certificate.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/status/conditions.h"
#include "operator/kube/secret.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using api::OperationType;
using kube::Json;
using status::IsTrue;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
namespace resources = kube::resources;

const Json kClusterRef = {{"name", "a"}};

class OperationStatusTest : public testing::TestWithParam<int> {
 protected:
  OperationStatusTest() {
    // Members accept TLS and plaintext on one port, and read a changed Secret at once.
    scene_.amend_answer = [this](MemberReport& answer) {
      answer.server.serves_both = true;
      answer.callers.emplace();
      const Json secret = scene_.Get(resources::kSecrets, api::MembersSecretName("a"));
      if (secret.is_null()) return;
      answer.certificates = {Fingerprints(secret, "server.crt").front(),
                             Fingerprints(secret, "peer.crt").front(),
                             Fingerprints(secret, "ca.crt")};
      std::ranges::sort(answer.certificates.peer_cas);
      answer.certificates.client_cas = answer.certificates.peer_cas;
    };
  }

  static std::vector<std::string> Fingerprints(const Json& secret, const std::string& key) {
    const auto certificates = tls::ReadCertificateFacts({key, kube::SecretValue(secret, key)});
    std::vector<std::string> fingerprints;
    for (const auto& one : certificates.value()) fingerprints.push_back(one.fingerprint);
    return fingerprints;
  }

  static int Members() { return GetParam(); }

  void Create(const Json& more = Json::object()) {
    Json spec = {{"replicas", Members()}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}};
    spec.update(more);
    scene_.Put(resources::kEtcdClusters, "a", spec);
  }

  void Start(const Json& more = Json::object()) {
    Create(more);
    ASSERT_TRUE(scene_.Until([this] { return IsIdle(); })) << scene_.Diagnostics();
    scene_.Pass(15);
    Record();
  }

  // From now on every status is kept, and only later events count.
  void Record() {
    written_.clear();
    for (const std::string& name : scene_.Names(resources::kEvents)) old_events_.insert(name);
    scene_.faults().ends = [this](const ExternalCall& call) {
      // The first write of a re-created EtcdCluster only copies its history from the annotations.
      if (call.site == "PATCH etcdclusters/status" && !Status().conditions.empty())
        written_.push_back(Status());
      return false;
    };
  }

  api::ClusterStatus Status() const {
    const Json cluster = scene_.Cluster();
    return cluster.is_null() ? api::ClusterStatus()
                             : api::FromJson<api::EtcdCluster>(cluster).value().status;
  }

  bool IsIdle() const {
    const api::ClusterStatus status = Status();
    return IsTrue(status.conditions, "Ready") && !status.operation;
  }

  void Change(const Json& patch) {
    scene_.ChangeSpec([&](Json& spec) { spec.merge_patch(patch); });
  }

  void RunTask(const std::string& kind, const Json& how) {
    scene_.Put(resources::kEtcdTasks, "t", {{"clusterRef", kClusterRef}, {kind, how}});
  }

  std::vector<std::string> Warnings() const {
    std::vector<std::string> reasons;
    for (const Json& event : scene_.api.All(resources::kEvents, "default")) {
      if (event["type"] != "Warning" || old_events_.contains(kube::Name(event))) continue;
      reasons.push_back(kube::Text(event, "/reason"));
    }
    return reasons;
  }

  std::string History() const {
    std::string text;
    for (const api::ClusterStatus& status : written_) {
      text += status.ready + " " + status.summary + " [" +
              std::string(api::Word(status.plan.operation)) + " " + status.plan.step + "] " +
              status.message + "\n";
    }
    return text;
  }

  static void ExpectNoFault(const api::ClusterStatus& status) {
    for (const char* type : {"Degraded", "QuorumLost", "Stalled"}) {
      EXPECT_FALSE(IsTrue(status.conditions, type)) << type << " in " << status.message;
    }
    for (const api::MemberSummary& member : status.members) {
      EXPECT_NE(member.phase, api::MemberPhase::kUnhealthy) << status.message;
      EXPECT_NE(member.phase, api::MemberPhase::kGone);
    }
  }

  // Waits for the operation to begin and to end. In between, every status must show it, with a
  // progress that never goes back, and nothing may look like a failure.
  void ExpectOneOperation(OperationType type, const std::string& phase) {
    const auto has_operation = [](const api::ClusterStatus& one) {
      return one.operation.has_value();
    };
    const bool ended =
        scene_.Until([&] { return std::ranges::any_of(written_, has_operation) && IsIdle(); }, 900);
    scene_.Pass(5);
    SCOPED_TRACE(History());
    ASSERT_TRUE(ended);
    const auto first = std::ranges::find_if(written_, has_operation);
    const auto end = std::find_if_not(first, written_.end(), has_operation);
    for (auto status = written_.begin(); status != written_.end() && !HasFailure(); ++status) {
      ExpectNoFault(*status);
      if (status < first || status >= end) {
        EXPECT_FALSE(status->operation) << "a second operation";
        EXPECT_TRUE(IsTrue(status->conditions, "Ready")) << status->message;
        continue;
      }
      const api::OperationStatus& operation = status->operation.value();
      EXPECT_EQ(api::Word(operation.type), api::Word(type));
      EXPECT_EQ(operation.start_time, first->operation.value().start_time);
      EXPECT_LE(operation.done, operation.total);
      if (status != first) {
        EXPECT_GE(operation.done, (status - 1)->operation.value().done) << status->message;
      }
      EXPECT_THAT(status->summary, HasSubstr(phase + ":" + std::to_string(operation.done)));
      if (IsTrue(status->conditions, "Progressing")) {
        EXPECT_EQ(status->phase, phase);
        EXPECT_TRUE(status->message.starts_with(operation.message)) << status->message;
        if (phase == "Forming" || phase == "ScalingUp" || phase == "Rolling") {
          EXPECT_THAT(status->message.substr(operation.message.size()),
                      testing::AnyOf("", "; enabling authentication"));
        }
      } else {
        EXPECT_EQ(status->phase, "Ready") << "it waits between two phases";
      }
    }
    EXPECT_THAT(Warnings(), IsEmpty());
  }

  bool HasShown(const std::string& text) const { return History().find(text) != std::string::npos; }

  Scene scene_;
  std::vector<api::ClusterStatus> written_;
  std::set<std::string> old_events_;
};

TEST_P(OperationStatusTest, Creation) {
  Record();
  Create();
  ExpectOneOperation(OperationType::kCreate, "Forming");
}

TEST_P(OperationStatusTest, CreationWithTlsAndAuthentication) {
  Record();
  Create({{"tls", {{"mode", "SelfSigned"}}}, {"auth", {{"enabled", true}}}});
  ExpectOneOperation(OperationType::kCreate, "Forming");
}

TEST_P(OperationStatusTest, ScalingUpAndDown) {
  Start();
  scene_.Apply(Members() + 2);
  ExpectOneOperation(OperationType::kScaleUp, "ScalingUp");
  Record();
  scene_.Apply(Members());
  ExpectOneOperation(OperationType::kScaleDown, "ScalingDown");
  EXPECT_TRUE(HasShown("Scaling down: 1 of 2 members removed")) << History();
}

TEST_P(OperationStatusTest, RollingUpdate) {
  Start();
  Change({{"version", "0.1.1"}});
  ExpectOneOperation(OperationType::kUpdate, "Rolling");
  for (int done = 0; done < Members(); ++done) {
    EXPECT_TRUE(HasShown("Rolling update: " + std::to_string(done) + " of " +
                         std::to_string(Members()) + " members updated"))
        << History();
  }
}

// The pass after a step reads from the caches, which may not have the step's status yet.
TEST_P(OperationStatusTest, RollingUpdateWithLaggingCaches) {
  Start();
  Change({{"version", "0.1.1"}});
  scene_.faults().ends = [this, record = scene_.faults().ends](const ExternalCall& call) {
    if (call.site == "DELETE pods") scene_.api.HoldWatches(true);
    return record(call);
  };
  for (int i = 0; i < 4 * Members(); ++i) {
    scene_.Pass(12);
    scene_.api.HoldWatches(false);
  }
  ExpectOneOperation(OperationType::kUpdate, "Rolling");
}

TEST_P(OperationStatusTest, VolumeExpansion) {
  Json storage_class = kube::MakeObject(resources::kStorageClasses, {"", "elastic"});
  storage_class["allowVolumeExpansion"] = true;
  scene_.api.Put(resources::kStorageClasses, storage_class);
  Start({{"storage", {{"storageClassName", "elastic"}}}});
  Change({{"storage", {{"size", "16Gi"}}}});
  ExpectOneOperation(OperationType::kGrowVolumes, "Growing");
}

TEST_P(OperationStatusTest, AnotherStorageClass) {
  Start();
  Change({{"storage", {{"storageClassName", "fast"}}}});
  ExpectOneOperation(OperationType::kReplace, "Moving");
}

TEST_P(OperationStatusTest, RestartTask) {
  Start();
  RunTask("restart", Json::object());
  ExpectOneOperation(OperationType::kRestart, "Restarting");
}

TEST_P(OperationStatusTest, RestartTaskShowsNeitherAPendingUpdateNorAnOutage) {
  Start({{"update", {{"policy", "Manual"}}}});
  Change({{"version", "0.1.1"}});
  scene_.Pass(15);
  Record();
  RunTask("restart", Json::object());
  std::string messages;
  ASSERT_TRUE(scene_.Until(
      [&] {
        const Json task = scene_.Get(resources::kEtcdTasks, "t");
        messages += kube::Text(task, "/status/conditions/0/message") + "\n";
        return kube::Text(task, "/status/phase") == "Succeeded";
      },
      900))
      << messages;
  for (const api::ClusterStatus& status : written_) {
    if (status.phase == "Restarting") messages += status.message + "\n";
  }
  EXPECT_THAT(messages, HasSubstr("Rolling restart"));
  EXPECT_THAT(messages, testing::Not(HasSubstr("approv")));
  EXPECT_THAT(messages, testing::Not(HasSubstr("no member")));
}

TEST_P(OperationStatusTest, ReplaceTask) {
  Start();
  RunTask("replace", {{"member", Status().leader}});
  ExpectOneOperation(OperationType::kReplace, "Moving");
}

TEST_P(OperationStatusTest, HibernationAndWaking) {
  Start();
  scene_.Apply(0);
  ExpectOneOperation(OperationType::kHibernate, "Hibernating");
  for (const api::MemberSummary& member : Status().members) {
    EXPECT_EQ(member.phase, std::nullopt);
    EXPECT_EQ(member.reason, "it is stopped for hibernation");
  }
  scene_.Pass(400);  // longer than a planned restart may take
  Record();
  scene_.Apply(Members());
  ExpectOneOperation(OperationType::kWake, "Waking");
}

TEST_P(OperationStatusTest, DeletionAndAdoption) {
  Start();
  scene_.api.Delete(resources::kEtcdClusters, Scene::kRef);
  ASSERT_TRUE(scene_.Until([this] { return scene_.Cluster().is_null(); }));
  for (const api::ClusterStatus& status : written_) ExpectNoFault(status);
  EXPECT_THAT(Warnings(), IsEmpty());
  Record();
  Create({{"bootstrap", {{"adopt", true}}}});
  ExpectOneOperation(OperationType::kAdopt, "Adopting");
}

// As Argo CD or Velero re-create it: with its annotations, but without UID and status.
TEST_P(OperationStatusTest, RecreationOfTheEtcdCluster) {
  Start();
  const Json saved = scene_.Cluster();
  scene_.api.Delete(resources::kEtcdClusters, Scene::kRef);
  ASSERT_TRUE(scene_.Until([this] { return scene_.Cluster().is_null(); }));
  Record();
  Json cluster = kube::MakeObject(resources::kEtcdClusters, Scene::kRef);
  cluster["metadata"]["annotations"] = saved["metadata"]["annotations"];
  cluster["spec"] = saved["spec"];
  scene_.api.Put(resources::kEtcdClusters, cluster);
  ExpectOneOperation(OperationType::kAdopt, "Adopting");
}

TEST_P(OperationStatusTest, RestoreAndUndo) {
  Start();
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", kClusterRef}, {"storeRef", {{"name", "s"}}}});
  const auto restore = [this](const std::string& name, Json spec) {
    spec["clusterRef"] = kClusterRef;
    scene_.Put(resources::kEtcdRestores, name, spec);
    ASSERT_TRUE(scene_.Until([&] {
      return kube::Text(scene_.Get(resources::kEtcdRestores, name), "/status/phase") ==
             "AwaitingApproval";
    })) << scene_.Diagnostics();
    Record();
    scene_.api.Mutate(resources::kEtcdRestores, {"default", name}, [](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/approve"] = "a";
    });
    ExpectOneOperation(OperationType::kRestore, "Restoring");
  };
  scene_.Pass(10);
  restore("back", {{"source", {{"backupRef", {{"name", "b"}}}}}});
  restore("undo", {{"undo", true}});
}

TEST_P(OperationStatusTest, CaRotation) {
  Start({{"tls", {{"mode", "SelfSigned"}, {"caOverlap", "2m"}}}});
  Change({{"tls", {{"caGeneration", 2}}}});
  ExpectOneOperation(OperationType::kRotateCa, "RotatingCA");
  for (const api::ClusterStatus& status : written_) {
    EXPECT_TRUE(IsTrue(status.conditions, "Ready")) << status.message;
  }
}

TEST_P(OperationStatusTest, TlsSwitch) {
  Start();
  Change({{"tls", {{"mode", "SelfSigned"}, {"plaintextClients", "Refuse"}}}});
  ExpectOneOperation(OperationType::kSwitchTls, "ChangingEncryption");
}

TEST_P(OperationStatusTest, AnUpdateThatWaitsForApprovalShowsInTheSummary) {
  Start({{"update", {{"policy", "Manual"}}}});
  Change({{"version", "0.1.1"}});
  scene_.Pass(3);
  EXPECT_EQ(Status().summary, "Ready,UpdateWaits");
  EXPECT_EQ(Status().plan.wait_reason, api::WaitReason::kUpdateApproval);
}

TEST_P(OperationStatusTest, AMemberThatCrashesWithTheNewVersionIsAFault) {
  Start();
  scene_.etcd.broken_version = "0.1.1";
  Change({{"version", "0.1.1"}});
  ASSERT_TRUE(scene_.Until([this] { return scene_.Condition("Degraded") == "True"; }, 30))
      << History();
  EXPECT_EQ(scene_.Condition("QuorumLost"), Members() == 1 ? "True" : "False");
  EXPECT_THAT(Warnings(), Contains("Degraded"));
}

TEST_P(OperationStatusTest, AFailureDuringARollingUpdateIsAFault) {
  Start();
  Change({{"version", "0.1.1"}});
  ASSERT_TRUE(scene_.Until(
      [this] { return !Status().operation.value_or(api::OperationStatus()).member.empty(); }));
  const auto members = Status().members;
  const std::string restarting = Status().operation.value().member;
  const std::string victim =
      members.front().name == restarting ? members.back().name : members.front().name;
  scene_.nodes.LoseVolume({"default", victim + "-data"});
  ASSERT_TRUE(scene_.Until([this] { return scene_.Condition("Degraded") == "True"; }, 15))
      << History();
  const api::ClusterStatus degraded = Status();
  EXPECT_THAT(status::FindCondition(degraded.conditions, "Degraded")->message, HasSubstr(victim));
  EXPECT_THAT(Warnings(), Contains("Degraded"));
}

TEST_P(OperationStatusTest, ADeletedPodIsAFaultAndEveryFaultHasAMessage) {
  Start();
  scene_.api.Delete(resources::kPods, {"default", Status().leader});
  scene_.Pass(30);
  EXPECT_THAT(Warnings(), Contains("NotReady"));
  for (const api::ClusterStatus& status : written_) {
    EXPECT_FALSE(status.operation) << History();
    EXPECT_TRUE(status.phase == "Ready" || !status.message.empty()) << History();
    if (status.phase == "Recovering" || status.phase == "Repairing") {
      EXPECT_THAT(status.message, testing::StartsWith(status.phase + ": "));
    }
  }
}

TEST_P(OperationStatusTest, AReplacementIsRepairingUntilTheClusterIsReady) {
  Start();
  const std::string leader = Status().leader;
  scene_.api.Delete(resources::kPersistentVolumeClaims, {"default", api::VolumeName(leader)});
  if (Members() > 1) scene_.api.Delete(resources::kPods, {"default", leader});
  scene_.Pass(120);
  std::vector<std::string> phases;
  for (const api::ClusterStatus& status : written_) {
    if (phases.empty() ? status.phase == "Repairing" : status.phase != phases.back())
      phases.push_back(status.phase);
  }
  EXPECT_THAT(phases, testing::ElementsAre("Repairing", "Ready")) << History();
}

TEST_P(OperationStatusTest, TheBackupMetricGoesWithTheLastBackup) {
  Start();
  const auto is_exported = [this] {
    return scene_.Metrics().find("condition=\"BackupHealthy\"") != std::string::npos;
  };
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", kClusterRef}, {"storeRef", {{"name", "s"}}}});
  ASSERT_TRUE(scene_.Until([this] { return scene_.Condition("BackupHealthy") == "True"; }));
  EXPECT_TRUE(is_exported());
  scene_.api.Delete(resources::kEtcdBackups, {"default", "b"});
  ASSERT_TRUE(scene_.Until([this] { return scene_.Condition("BackupHealthy").empty(); }));
  EXPECT_FALSE(is_exported()) << "0 would raise the alert QuorateBackupFailed";
  EXPECT_THAT(Warnings(), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Members, OperationStatusTest, testing::Values(1, 3),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace quorate::op::app
