// The whole operator, with objects that are created, reverted and deleted as Helm does it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/access/accounts.h"
#include "operator/controllers/auth/account_removal.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/kube/secret.h"
#include "operator/pki/kept_accounts.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
namespace resources = kube::resources;

class HelmReleaseTest : public testing::Test {
 protected:
  void Install(const std::vector<std::string>& users, const Json& values = Json::object()) {
    Json spec = {{"replicas", 1},
                 {"version", "0.1.0"},
                 {"auth", {{"enabled", true}}},
                 {"storage", {{"size", "1Gi"}}},
                 {"bootstrap", {{"adoptIfPresent", true}}}};
    spec.merge_patch(values);
    scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
    scene_.Put(resources::kEtcdClusters, "a", spec);
    for (const std::string& user : users) AddUser(user);
    Settle();
  }
  void AddUser(const std::string& name) {
    scene_.Put(
        resources::kEtcdRoles, name,
        {{"clusterRef", {{"name", "a"}}}, {"permissions", {{{"type", "Read"}, {"prefix", "/"}}}}});
    scene_.Put(resources::kEtcdUsers, name, {{"clusterRef", {{"name", "a"}}}, {"roles", {name}}});
  }
  void Upgrade(const Json& values) {
    scene_.ChangeSpec([&](Json& spec) { spec.merge_patch(values); });
    Settle();
  }
  void Settle() {
    scene_.Pass(40);
    EXPECT_TRUE(scene_.Until([&] { return scene_.Condition("Ready") == "True"; }))
        << scene_.Diagnostics();
  }
  void Uninstall() {
    const auto kinds = {resources::kEtcdBackupStores, resources::kEtcdClusters,
                        resources::kEtcdRoles, resources::kEtcdUsers};
    for (const kube::Resource& kind : kinds) {
      for (const std::string& name : scene_.Names(kind)) scene_.api.Delete(kind, {"default", name});
    }
    for (const kube::Resource& kind : kinds) {
      EXPECT_TRUE(scene_.Until([&] { return scene_.Names(kind).empty(); })) << scene_.Diagnostics();
    }
    scene_.Pass(5);
  }
  std::string Password(const std::string& user, const std::string& key = "password") const {
    return kube::SecretValue(scene_.Get(resources::kSecrets, user + "-connection"), key);
  }
  std::vector<std::string> AccountsInEtcd(access::AccountKind kind = access::AccountKind::kUser) {
    const auto etcd = scene_.etcd.Connect({"https://a-client.default.svc:2379"}, "root");
    auto names = access::Accounts(*etcd).List(kind).value();
    std::erase(names, "root");
    return names;
  }
  Json MemberPod() const {
    return scene_.Get(resources::kPods, scene_.Names(resources::kEtcdMembers).at(0));
  }
  std::string Conditions() const { return scene_.Cluster()["status"]["conditions"].dump(); }
  // The objects whose label "team" has another value.
  std::vector<std::string> NotOfTeam(const std::string& team) const {
    std::vector<std::string> names;
    for (const kube::Resource& kind :
         {resources::kPods, resources::kPersistentVolumeClaims, resources::kServices,
          resources::kSecrets, resources::kEtcdMembers, resources::kPodDisruptionBudgets}) {
      for (const Json& object : scene_.api.All(kind, "default")) {
        if (kube::Label(object, "team") != team) names.push_back(kube::Name(object));
      }
    }
    return names;
  }

  Scene scene_;
};

TEST_F(HelmReleaseTest, AReinstallKeepsDeclaredPasswordsAndRemovesOtherAccounts) {
  Install({"app", "late", "old"});
  const std::string app = Password("app");
  const std::string late = Password("late");
  const std::string old = Password("old");
  const auto ids = scene_.Ids();
  Uninstall();
  ASSERT_NE(Password("app"), app);
  scene_.StartOperator();
  Install({"app"});
  EXPECT_EQ(scene_.Ids(), ids);
  EXPECT_EQ(Password("app"), app);
  EXPECT_THAT(AccountsInEtcd(), ElementsAre("app"));
  EXPECT_THAT(AccountsInEtcd(access::AccountKind::kRole), ElementsAre("app"));
  AddUser("late");
  Settle();
  EXPECT_EQ(Password("late"), late);
  scene_.clock().Advance(std::chrono::hours(2));
  AddUser("old");
  Settle();
  EXPECT_THAT(Password("old"), testing::Not(testing::AnyOf(old, "")));
}

TEST_F(HelmReleaseTest, AUserThatIsDeletedAloneLosesItsPasswordAlsoDuringHibernation) {
  Install({"app", "other"});
  const std::string leaked = Password("app");
  scene_.api.Delete(resources::kEtcdUsers, {"default", "app"});
  scene_.Pass(5);
  scene_.Apply(0);
  scene_.Pass(60);
  scene_.api.Delete(resources::kEtcdUsers, {"default", "other"});
  scene_.Pass(5);
  EXPECT_THAT(scene_.Names(resources::kEtcdUsers), IsEmpty());
  scene_.Put(resources::kEtcdUsers, "app", {{"clusterRef", {{"name", "a"}}}});
  Upgrade({{"replicas", 1}});
  EXPECT_THAT(AccountsInEtcd(), ElementsAre("app"));
  EXPECT_NE(Password("app"), leaked);
}

TEST_F(HelmReleaseTest, AUserStaysUntilItsRemovalIsRecordedWithTheClustersLabels) {
  Install({"app"}, {{"inheritedMetadata", {{"labels", {{"team", "a"}}}}}});
  scene_.api.SetAdmission([](const kube::Resource& kind, const Json& /*object*/) {
    return kind == resources::kSecrets ? "exceeded quota" : "";
  });
  scene_.api.Remove(resources::kSecrets, {"default", "a-kept-accounts"});
  scene_.api.Delete(resources::kEtcdClusters, {"default", "a"});
  scene_.api.Delete(resources::kEtcdUsers, {"default", "app"});
  scene_.Pass(60);
  ASSERT_THAT(scene_.Names(resources::kEtcdClusters), IsEmpty());
  EXPECT_THAT(scene_.Get(resources::kEtcdUsers, "app").dump(), HasSubstr("exceeded quota"));
  scene_.api.SetAdmission(nullptr);
  Uninstall();
  EXPECT_THAT(NotOfTeam("a"), IsEmpty());
  Install({});
  EXPECT_THAT(AccountsInEtcd(), IsEmpty());
}

TEST_F(HelmReleaseTest, AMigrationRemovesNoAccountThatAnEarlierClusterHasDeleted) {
  Install({});
  kube::Client client(scene_.api, scene_.clock(), {});
  const auto etcd = scene_.etcd.Connect({"https://a-client.default.svc:2379"}, "root");
  access::Accounts accounts(*etcd);
  ASSERT_TRUE(accounts.EnsureUser({.name = "app", .roles = {}, .password = "p"}, true).ok());
  auto cluster = controllers::ReadCluster(client, scene_.Cluster()).value();
  cluster.spec.bootstrap.emplace().migrate_from.emplace();
  const auto after_removal_by = [&](const std::string& identity) {
    const auto note = [&](pki::KeptAccounts& kept) {
      kept.users_to_remove = {"app"};
      kept.removals_of = identity;
    };
    EXPECT_TRUE(pki::EditKeptAccounts(client, cluster, note).ok());
    EXPECT_TRUE(controllers::auth::FinishRemovals(client, cluster, accounts, {}).ok());
    EXPECT_FALSE(pki::ReadKeptAccounts(client, cluster)->has_removals());
    return AccountsInEtcd();
  };
  EXPECT_THAT(after_removal_by("earlier"), ElementsAre("app"));
  EXPECT_THAT(after_removal_by(cluster.meta.uid), IsEmpty());
}

TEST_F(HelmReleaseTest, NoSecretOutlivesTheVolumes) {
  Install({"app"}, {{"storage", {{"reclaim", {{"onDelete", "Delete"}}}}}});
  Uninstall();
  EXPECT_THAT(scene_.Names(resources::kSecrets), IsEmpty());
}

TEST_F(HelmReleaseTest, ASuppliedPasswordIsCopiedOnlyToTheRequestedKey) {
  Json secret = kube::MakeObject(resources::kSecrets, {"default", "own"});
  secret["data"]["p"] = "c2VjcmV0";
  scene_.api.Put(resources::kSecrets, secret);
  scene_.Put(resources::kEtcdUsers, "app",
             {{"clusterRef", {{"name", "a"}}},
              {"passwordSecretRef", {{"name", "own"}, {"key", "p"}}},
              {"connectionSecret", {{"keys", {{"ETCD_PASSWORD", "password"}}}}}});
  Install({});
  EXPECT_EQ(Password("app"), "");
  scene_.Apply(0);
  scene_.Pass(400);
  EXPECT_EQ(Password("app", "ETCD_PASSWORD"), "secret");
}

TEST_F(HelmReleaseTest, TheStoreAndTheUsersStayForTheFinalBackup) {
  Install({"app"}, {{"deletion", {{"backupStoreRef", {{"name", "s"}}}}}});
  std::string jobs;
  scene_.nodes.run_job = [&, run = scene_.nodes.run_job](const Json& pod) {
    jobs += pod.dump();
    return run(pod);
  };
  Uninstall();
  EXPECT_THAT(jobs, testing::AllOf(HasSubstr("EtcdUser"), HasSubstr("EtcdRole")));
  EXPECT_EQ(kube::Text(scene_.Get(resources::kEtcdBackups, "a-last"), "/status/phase"),
            "Completed");
}

TEST_F(HelmReleaseTest, ARollbackAndAReinstallKeepTheGrownSize) {
  Install({});
  Upgrade({{"storage", {{"size", "2Gi"}}}});
  const Json pod = MemberPod();
  Upgrade({{"storage", {{"size", "1Gi"}}}});
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
  EXPECT_THAT(Conditions(), HasSubstr("spec.storage.size: stays 2Gi"));
  Uninstall();
  scene_.after_each_second = [&] {
    for (const Json& any : scene_.api.All(resources::kPods, "default")) {
      EXPECT_THAT(any.dump(), HasSubstr("--quota-backend-bytes=1717986912"));
    }
  };
  Install({});
  EXPECT_THAT(Conditions(), HasSubstr("spec.storage.size: stays 2Gi"));
  Upgrade({{"storage", {{"size", "2Gi"}}}});
  EXPECT_EQ(scene_.Condition("SpecPartlyIgnored"), "");
}

TEST_F(HelmReleaseTest, AVolumeThatWasExpandedByHandRestartsNoMember) {
  Install({});
  const Json pod = MemberPod();
  scene_.api.Mutate(resources::kPersistentVolumeClaims,
                    {"default", scene_.Names(resources::kPersistentVolumeClaims).at(0)},
                    [](Json& claim) { claim["spec"]["resources"]["requests"]["storage"] = "3Gi"; });
  Settle();
  EXPECT_EQ(kube::Text(scene_.Cluster(), "/status/volumeSize"), "3Gi");
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
}

TEST_F(HelmReleaseTest, ARollbackAndAReinstallKeepTheMinorVersionAndTheCompaction) {
  scene_.amend_answer = [](MemberReport& report) {
    if (!report.version.empty()) report.version = report.server.version = "0.2.0";
  };
  Install({}, {{"version", "0.2.0"}});
  Upgrade({{"version", "0.1.0"}, {"image", {{"tag", "old"}}}, {"config", {{"maxTxnOps", 500}}}});
  EXPECT_EQ(kube::Text(MemberPod(), "/spec/containers/0/image"), "quorate:0.2.0");
  EXPECT_THAT(MemberPod().dump(), HasSubstr("--max-txn-ops=500"));
  EXPECT_THAT(Conditions(), HasSubstr("spec.version: stays 0.2.0"));
  Uninstall();
  scene_.after_each_second = [&] {
    for (const Json& pod : scene_.api.All(resources::kPods, "default")) {
      EXPECT_THAT(pod.dump(), testing::AllOf(HasSubstr("quorate:0.2.0"),
                                             HasSubstr("--auto-compaction-retention=24h")));
    }
  };
  Install({});
}

TEST_F(HelmReleaseTest, TheVolumesOfAnEarlierInstallationsRestoreDoNotBlockTheNext) {
  for (const std::string name : {"first", "second"}) {
    Install({}, {{"auth", nullptr}});
    scene_.Put(resources::kEtcdBackups, name,
               {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
    scene_.Pass(20);
    scene_.Put(resources::kEtcdRestores, name,
               {{"clusterRef", {{"name", "a"}}}, {"source", {{"backupRef", {{"name", name}}}}}});
    scene_.Pass(30);
    scene_.api.Mutate(resources::kEtcdRestores, {"default", name}, [](Json& restore) {
      restore["metadata"]["annotations"]["quorate.dev/approve"] = "a";
    });
    Settle();
    ASSERT_EQ(kube::Text(scene_.Get(resources::kEtcdRestores, name), "/status/phase"), "Completed")
        << scene_.Diagnostics();
    Uninstall();
  }
  EXPECT_EQ(scene_.Names(resources::kPersistentVolumeClaims).size(), 3U);
}

TEST_F(HelmReleaseTest, AQuotaThatWouldRejectEveryWriteStopsNoMember) {
  Install({});
  const Json pod = MemberPod();
  scene_.ChangeSpec([](Json& spec) { spec["config"]["quotaBackend"] = 2; });
  scene_.Pass(60);
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
  EXPECT_THAT(Conditions(), HasSubstr("the new quota is 2 bytes"));
}

TEST_F(HelmReleaseTest, InheritedLabelsReachEveryObjectWithoutARestart) {
  const auto labels = [](const Json& team) {
    return Json{{"inheritedMetadata", {{"labels", {{"team", team}, {"tier", "inherited"}}}}}};
  };
  Json values = labels("a");
  values["replicas"] = 3;
  values["pod"]["labels"]["tier"] = "own";
  values["archive"]["storeRef"]["name"] = "s";
  Install({"app"}, values);
  const Json pod = MemberPod();
  EXPECT_THAT(NotOfTeam("a"), IsEmpty());
  Upgrade(labels("b"));
  EXPECT_THAT(NotOfTeam("b"), IsEmpty());
  Upgrade({{"inheritedMetadata", nullptr}});
  EXPECT_THAT(NotOfTeam(""), IsEmpty());
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
  EXPECT_EQ(kube::Label(MemberPod(), "tier"), "own");
}

class InheritedAnnotationsTest : public HelmReleaseTest {
 protected:
  void InstallAnnotated() {
    Install({"app"}, {{"inheritedMetadata", {{"annotations", annotations_}}}});
  }
  void RequireContact() {
    scene_.api.SetAdmission([](const kube::Resource& kind, const Json& object) {
      return kind == resources::kSecrets && kube::Annotation(object, "contact").empty()
                 ? "no contact"
                 : "";
    });
  }
  void AnnotateAsRelease04() {
    scene_.StopOperator();
    for (const kube::Resource& kind :
         {resources::kPods, resources::kPersistentVolumeClaims, resources::kServices,
          resources::kSecrets, resources::kEtcdMembers, resources::kPodDisruptionBudgets}) {
      for (const std::string& name : scene_.Names(kind)) {
        scene_.api.Mutate(kind, {"default", name}, [&](Json& object) {
          object["metadata"]["annotations"].update(annotations_);
          object["metadata"]["annotations"]["quorate.dev/inherited"] =
              Json{{"annotations", annotations_}}.dump();
        });
      }
    }
    ASSERT_EQ(SecretsWith("reflect"), scene_.Names(resources::kSecrets));
    scene_.StartOperator();
    Settle();
  }
  std::vector<std::string> SecretsWith(const std::string& key) const {
    auto names = scene_.Names(resources::kSecrets);
    std::erase_if(names, [&](const std::string& name) {
      return kube::Annotation(scene_.Get(resources::kSecrets, name), key).empty();
    });
    return names;
  }

  const Json annotations_ = {{"contact", "ops"}, {"reflect", "true"}};
};

TEST_F(InheritedAnnotationsTest, TheyStayOffInternalSecretsAndAreRemovedFromThem) {
  InstallAnnotated();
  const Json pod = MemberPod();
  EXPECT_THAT(SecretsWith("reflect"), ElementsAre("a-connection", "app-connection"));
  AnnotateAsRelease04();
  EXPECT_THAT(SecretsWith("reflect"), ElementsAre("a-connection", "app-connection"));
  EXPECT_EQ(SecretsWith("contact"), SecretsWith("reflect"));
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
}

TEST_F(InheritedAnnotationsTest, InternalSecretsGetOnlyThoseThatAdmissionRequires) {
  RequireContact();
  InstallAnnotated();
  EXPECT_THAT(SecretsWith("reflect"), ElementsAre("a-connection", "app-connection"));
  AnnotateAsRelease04();
  EXPECT_THAT(SecretsWith("reflect"), ElementsAre("a-connection", "app-connection"));
  EXPECT_EQ(SecretsWith("contact"), scene_.Names(resources::kSecrets));
}

TEST_F(HelmReleaseTest, ASecondDisruptionBudgetOnTheMembersIsReported) {
  Install({}, {{"replicas", 3}, {"inheritedMetadata", {{"labels", {{"app", "shop"}}}}}});
  scene_.Put(resources::kPodDisruptionBudgets, "shop", {{"minAvailable", 1}});
  const auto is_reported = [&](const char* selector) {
    scene_.api.Mutate(resources::kPodDisruptionBudgets, {"default", "shop"},
                      [&](Json& budget) { budget["spec"]["selector"] = Json::parse(selector); });
    scene_.Pass(15);
    return scene_.Condition("DrainHeld") == "True";
  };
  EXPECT_TRUE(is_reported("{}"));
  EXPECT_FALSE(is_reported("null"));
  EXPECT_FALSE(is_reported(R"({"matchLabels":{"app":"other"}})"));
  EXPECT_TRUE(is_reported(R"({"matchExpressions":[{"key":"app","operator":"Exists"}]})"));
  EXPECT_FALSE(
      is_reported(R"({"matchExpressions":[{"key":"app","operator":"NotIn","values":["shop"]}]})"));
  EXPECT_TRUE(is_reported(R"({"matchLabels":{"app":"shop"}})"));
  EXPECT_THAT(Conditions(), HasSubstr("the selector of shop"));
  Upgrade({{"disruption", {{"pdb", false}}}});
  EXPECT_EQ(scene_.Condition("DrainHeld"), "");
}

// kubectl replace also drops the annotation that records the policy.
TEST_F(HelmReleaseTest, ReplacingTheClusterDeletesItsNetworkPolicy) {
  Install({});
  for (const bool restarts : {false, true}) {
    Upgrade({{"networkPolicy", {{"enabled", true}}}});
    ASSERT_THAT(scene_.Names(resources::kNetworkPolicies), ElementsAre("a"));
    scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef, [](Json& cluster) {
      cluster["metadata"].erase("annotations");
      cluster["spec"].erase("networkPolicy");
    });
    if (restarts) scene_.StartOperator();
    Settle();
    EXPECT_THAT(scene_.Names(resources::kNetworkPolicies), IsEmpty());
  }
  scene_.Put(resources::kNetworkPolicies, "a", Json::object());
  scene_.StartOperator();
  Settle();
  EXPECT_THAT(scene_.Names(resources::kNetworkPolicies), ElementsAre("a")) << "it is not ours";
}

TEST_F(HelmReleaseTest, ReplacingTheClusterLocksNoPlaintextClientOut) {
  scene_.amend_answer = [](MemberReport& report) { report.server.serves_both = true; };
  Install({}, {{"auth", nullptr}, {"tls", {{"mode", "None"}}}});
  Upgrade({{"tls", {{"mode", "SelfSigned"}, {"plaintextClients", "Allow"}}}});
  const auto phase = [&] { return kube::Text(scene_.Cluster(), "/status/encryption/phase"); };
  ASSERT_TRUE(scene_.Until([&] { return phase() == "PreferTLS"; })) << scene_.Diagnostics();
  Settle();
  const Json pod = MemberPod();
  scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                    [](Json& cluster) { cluster["metadata"].erase("annotations"); });
  Settle();
  EXPECT_EQ(phase(), "PreferTLS");
  EXPECT_EQ(kube::Uid(MemberPod()), kube::Uid(pod));
}

}  // namespace
}  // namespace quorate::op::app
