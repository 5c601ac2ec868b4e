#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/member_pod.h"
#include "operator/cluster/act/restore_job.h"
#include "operator/cluster/act/restricted.h"
#include "operator/cluster/act/server_arguments.h"
#include "operator/cluster/act/store_access.h"
#include "operator/cluster/act/store_pod.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/prng.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class PodTest : public testing::Test {
 protected:
  PodTest() {
    desired_.cluster.meta.name = "a";
    desired_.cluster.meta.namespace_name = "db";
    desired_.cluster.meta.uid = "u-1";
    desired_.cluster.spec.version = "0.1.0";
    desired_.cluster.spec.tls.mode = api::TlsMode::kNone;
    desired_.image = "quorate/quorate:0.1.0";
    desired_.revision = "0123456789";
  }

  Json Make(const plan::CreatePod& step, const std::optional<api::EtcdBackupStore>& store = {},
            const std::optional<api::EtcdBackupStore>& second = {}) {
    const Context context{client_,  cert_store_, connect_, clock_, random_, std::chrono::seconds(1),
                          desired_, observed_};
    return store ? MakeRestorePod(context, step, *store, second) : MakeMemberPod(context, step);
  }
  static plan::CreatePod Existing() {
    return {"a-x1y2z", plan::Start::kExisting, "a-x1y2z=http://a-x1y2z.a-peer.db.svc:2380",
            ClusterId{0xcafe}, "voter"};
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  pki::CertificateStore cert_store_{client_, clock_};
  Connector connect_;
  plan::Desired desired_;
  plan::Observed observed_;
};

TEST_F(PodTest, ServesUnderAStableNameWithItsOwnVolume) {
  const Json pod = Make(Existing());
  EXPECT_EQ(pod["spec"]["hostname"], "a-x1y2z");
  EXPECT_EQ(pod["spec"]["subdomain"], "a-peer");
  EXPECT_EQ(pod["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"], "a-x1y2z-data");
  EXPECT_EQ(pod["metadata"]["ownerReferences"][0]["uid"], "u-1");
  EXPECT_EQ(kube::Label(pod, api::kLabelRole), "voter");
  EXPECT_EQ(kube::Annotation(pod, api::kAnnotationStart), "existing");
}

TEST_F(PodTest, PassesThePodSecurityProfileRestricted) {
  desired_.cluster.spec.bootstrap.emplace().restore.emplace();
  observed_.restore = {.store_name = "s", .path = "db/a/u/1"};
  api::EtcdBackupStore store;
  store.spec.pvc.emplace(api::PvcStoreSpec{"backups", "x"});
  plan::CreatePod step = Existing();
  step.start = plan::Start::kRestore;
  const Json pod = Make(step, store);
  const Json& security = pod["spec"]["securityContext"];
  EXPECT_EQ(security["runAsNonRoot"], true);
  EXPECT_EQ(security["seccompProfile"]["type"], "RuntimeDefault");
  EXPECT_EQ(pod["spec"]["automountServiceAccountToken"], false);
  for (const Json& container :
       {pod["spec"]["containers"][0], Make(Existing())["spec"]["containers"][0]}) {
    EXPECT_EQ(container["securityContext"]["allowPrivilegeEscalation"], false);
    EXPECT_EQ(container["securityContext"]["readOnlyRootFilesystem"], true);
    EXPECT_EQ(container["securityContext"]["capabilities"]["drop"], Json::array({"ALL"}));
  }
  for (const Json& volume : pod["spec"]["volumes"]) EXPECT_FALSE(volume.contains("hostPath"));
}

// OpenShift gives each namespace its own range and refuses every pod that names another id.
TEST_F(PodTest, UserAndGroupCanBeLeftToThePlatform) {
  EXPECT_EQ(Make(Existing())["spec"]["securityContext"]["fsGroup"], 65532);
  desired_.user_ids = api::UserIds::kAssigned;
  const Json security = Make(Existing())["spec"]["securityContext"];
  for (const char* id : {"runAsUser", "runAsGroup", "fsGroup"}) EXPECT_FALSE(security.contains(id));
  EXPECT_EQ(security["runAsNonRoot"], true);
}

TEST_F(PodTest, ALimitBelowTheUsualRequestIsTheRequest) {
  desired_.cluster.spec.resources.limits = {{"memory", {"128Mi"}}};
  const Json resources = Make(Existing())["spec"]["containers"][0]["resources"];
  EXPECT_EQ(resources["requests"]["memory"], "128Mi");
  EXPECT_EQ(resources["requests"]["cpu"], "100m");
}

// The restore waited for ever when the first store was lost.
TEST_F(PodTest, ARestoreMayReadTheCopyInTheSecondStore) {
  observed_.restore = {.store_name = "s", .path = "db/a/u/1"};
  api::EtcdBackupStore store;
  store.spec.s3.emplace().bucket = "backups";
  api::EtcdBackupStore far;
  far.spec.s3.emplace().bucket = "far";
  far.spec.s3->credentials_secret_ref = api::LocalRef{"far-credentials"};
  plan::CreatePod step = Existing();
  step.start = plan::Start::kRestore;
  const auto variable = [&](const std::string& name) {
    const Json pod = Make(step, store, far);
    for (const Json& one : pod["spec"]["containers"][0]["env"]) {
      if (one["name"] == name) return one;
    }
    return Json();
  };
  EXPECT_THAT(variable("QUORATE_SECOND_STORE")["value"].get<std::string>(),
              HasSubstr("--to=s3://far"));
  EXPECT_EQ(variable("QUORATE_TO_AWS_ACCESS_KEY_ID")["valueFrom"]["secretKeyRef"]["optional"], true)
      << "a missing Secret must not keep the first store from being read";
  const auto later =
      std::chrono::floor<std::chrono::seconds>(clock_.WallNow()) + std::chrono::minutes(5);
  EXPECT_EQ(variable("QUORATE_SECOND_STORE_AFTER")["value"], api::FormatTime(later));
  store.status.conditions = {{"Ready", api::ConditionStatus::kFalse, 0, api::Time{}, "Down", ""}};
  EXPECT_EQ(variable("QUORATE_SECOND_STORE_AFTER")["value"], "1970-01-01T00:05:00Z");
}

TEST_F(PodTest, ARestoreFetchesIntoTheMembersOwnVolumeUnderANewIdentity) {
  observed_.restore = {.store_name = "s", .path = "db/a/u/20261121T030000Z-7"};
  api::EtcdBackupStore store;
  store.spec.s3.emplace().bucket = "backups";
  plan::CreatePod step = Existing();
  step.start = plan::Start::kRestore;
  const Json restore = Make(step, store)["spec"]["containers"][0];
  EXPECT_THAT(
      restore["command"].get<std::vector<std::string>>(),
      ElementsAre("/usr/local/bin/quoratectl", "backup", "restore", "db/a/u/20261121T030000Z-7",
                  "--skip-existing", "--bump-revision=1000000000", "--mark-compacted",
                  "--data-dir=/var/lib/quorate/data", "--name=a-x1y2z",
                  "--initial-cluster=a-x1y2z=http://a-x1y2z.a-peer.db.svc:2380",
                  "--initial-advertise-peer-urls=http://a-x1y2z.a-peer.db.svc:2380",
                  "--initial-cluster-token=u-1", "--store=s3://backups", "--s3-region=us-east-1",
                  "--termination-log=/dev/termination-log"));
  EXPECT_EQ(restore["volumeMounts"].back()["name"], "data");
}

class RestorePodTest : public PodTest {
 protected:
  RestorePodTest() {
    observed_.restore = {.store_name = "s", .path = "db/a/u/1"};
    store_.spec.s3.emplace().bucket = "backups";
    desired_.cluster.spec.pod.labels = {{"team", "shop"}};
    desired_.cluster.spec.pod.spec.json = R"({"serviceAccountName": "orders-db",
        "nodeSelector": {"pool": "db"}, "securityContext": {"runAsUser": 1001},
        "initContainers": [{"name": "agent", "restartPolicy": "Always"},
            {"name": "chown", "volumeMounts": [{"name": "data", "mountPath": "/d"}]}]})";
  }
  Json RestorePod() {
    plan::CreatePod step = Existing();
    step.start = plan::Start::kRestore;
    return Make(step, store_);
  }

  api::EtcdBackupStore store_;
};

TEST_F(RestorePodTest, ReachesTheStoreAsItsTestDidAndRunsWhereTheMemberWill) {
  store_.spec.service_account_name = "backup";
  store_.spec.pod.labels = {{"azure.workload.identity/use", "true"}};
  store_.spec.pod.annotations = {{"sidecar.istio.io/inject", "false"}};
  store_.spec.pod.spec.json = R"({"hostAliases": [{"ip": "10.0.0.9"}],
      "nodeSelector": {"pool": "batch"},
      "containers": [{"name": "quoratectl", "env": [{"name": "AWS_PROFILE", "value": "x"}]}]})";
  observed_.restore.is_store_reached = true;
  JobSpec job{.owner = api::ToJson(desired_.cluster),
              .placement = PlacementOf(desired_.cluster, api::UserIds::kFixed),
              .command = {"verify"}};
  RunAsMember(desired_.spec(), job);
  Json test = MakeJobPod(job, store_);
  Json restore = RestorePod();
  Json member = Make(Existing());
  EXPECT_EQ(restore["spec"]["serviceAccountName"], "backup");
  for (const char* field : {"serviceAccountName", "hostAliases", "nodeSelector", "securityContext"})
    EXPECT_EQ(restore["spec"][field], test["spec"][field]) << field;
  for (const char* map : {"/metadata/labels", "/metadata/annotations"})
    EXPECT_THAT(kube::TextMap(restore, map), testing::IsSupersetOf(kube::TextMap(test, map)));
  EXPECT_THAT(restore["spec"]["containers"][0]["env"].dump(), HasSubstr("AWS_PROFILE"));
  for (const char* field : {"nodeSelector", "affinity", "securityContext"})
    EXPECT_EQ(restore["spec"][field], member["spec"][field]) << field;
  ASSERT_EQ(restore["spec"]["initContainers"].size(), 1u);
  EXPECT_EQ(restore["spec"]["initContainers"][0]["name"], "chown");
  EXPECT_EQ(kube::Label(restore, "team"), "");
}

TEST_F(RestorePodTest, HasTheMembersPriority) {
  store_.spec.pod.spec.json = R"({"priorityClassName": "batch"})";
  EXPECT_FALSE(RestorePod()["spec"].contains("priorityClassName"));
  desired_.cluster.spec.scheduling.priority_class_name = "high";
  EXPECT_EQ(RestorePod()["spec"]["priorityClassName"], "high");
}

TEST_F(RestorePodTest, RunsAsTheUserOfTheMembersContainer) {
  desired_.cluster.spec.pod.spec.json =
      R"({"containers": [{"name": "server", "securityContext": {"runAsUser": 1001}}]})";
  JobSpec job{.owner = api::ToJson(desired_.cluster),
              .placement = PlacementOf(desired_.cluster, api::UserIds::kFixed),
              .command = {"verify"}};
  RunAsMember(desired_.spec(), job);
  const Json wanted = Make(Existing())["spec"]["containers"][0]["securityContext"];
  EXPECT_EQ(wanted["runAsUser"], 1001);
  EXPECT_EQ(RestorePod()["spec"]["containers"][0]["securityContext"], wanted);
  EXPECT_EQ(MakeJobPod(job, store_)["spec"]["containers"][0]["securityContext"], wanted);
}

TEST_F(RestorePodTest, HasAnyFieldOfTheMemberAndNoneThatPlacesTheStoresPods) {
  desired_.cluster.spec.pod.spec.json = R"({"hostUsers": false, "os": {"name": "linux"}})";
  store_.spec.pod.spec.json = R"({"schedulingGates": [{"name": "batch"}], "hostUsers": true})";
  const Json spec = RestorePod()["spec"];
  EXPECT_EQ(spec.at("hostUsers"), false);
  EXPECT_TRUE(spec.contains("os"));
  EXPECT_FALSE(spec.contains("schedulingGates"));
}

TEST_F(RestorePodTest, HasTheMembersLabelsBesideTheAccountOfAnUntestedStore) {
  store_.spec.service_account_name = "backup";
  EXPECT_EQ(RestorePod()["spec"]["serviceAccountName"], "backup");
  EXPECT_EQ(kube::Label(RestorePod(), "team"), "shop");
}

TEST_F(RestorePodTest, HasTheGroupsOfBothTheMemberAndTheStore) {
  desired_.cluster.spec.pod.spec.json = R"({"securityContext": {"supplementalGroups": [1, 2]}})";
  store_.spec.pod.spec.json = R"({"securityContext": {"supplementalGroups": [2, 3]}})";
  EXPECT_EQ(RestorePod()["spec"]["securityContext"]["supplementalGroups"], Json({1, 2, 3}));
}

TEST_F(RestorePodTest, HasTheMembersSettingsUntilAStoreWithoutItsOwnIsKnownToWork) {
  EXPECT_EQ(RestorePod()["spec"]["serviceAccountName"], "orders-db");
  EXPECT_EQ(RestorePod()["spec"]["initContainers"].size(), 2u);
  EXPECT_EQ(kube::Label(RestorePod(), "team"), "shop");
  observed_.restore.is_store_reached = true;
  EXPECT_FALSE(RestorePod()["spec"].contains("serviceAccountName"));
}

TEST_F(PodTest, LivenessNeverAsksForQuorumAndReadinessDoes) {
  const Json pod = Make(Existing());
  const Json& server = pod["spec"]["containers"][0];
  EXPECT_EQ(server["livenessProbe"]["httpGet"]["path"], "/livez");
  EXPECT_EQ(server["startupProbe"]["httpGet"]["path"], "/livez");
  EXPECT_EQ(server["readinessProbe"]["httpGet"]["path"], "/readyz");
  EXPECT_EQ(server["readinessProbe"]["httpGet"]["port"], 2381);
}

TEST_F(PodTest, TheServerIsToldEverythingInEtcdsFlags) {
  EXPECT_THAT(ServerArguments(desired_, Existing()),
              ElementsAre("--name=a-x1y2z", "--data-dir=/var/lib/quorate/data",
                          "--listen-client-urls=http://0.0.0.0:2379",
                          "--advertise-client-urls=http://a-x1y2z.a-peer.db.svc:2379",
                          "--listen-peer-urls=http://0.0.0.0:2380",
                          "--initial-advertise-peer-urls=http://a-x1y2z.a-peer.db.svc:2380",
                          "--listen-metrics-urls=http://0.0.0.0:2381",
                          "--initial-cluster=a-x1y2z=http://a-x1y2z.a-peer.db.svc:2380",
                          "--initial-cluster-state=existing", "--initial-cluster-token=u-1",
                          "--quota-backend-bytes=6871947672", "--snapshot-count=10000",
                          "--heartbeat-interval=100", "--election-timeout=1000",
                          "--max-request-bytes=1572864", "--log-level=info",
                          "--quorate-forbid-bootstrap=true", "--quorate-expected-cluster-id=cafe"));
}

TEST_F(PodTest, AnEncryptedMemberReadsItsCertificatesFromASecret) {
  desired_.cluster.spec.tls.mode = api::TlsMode::kSelfSigned;
  const Json spec = Make(Existing())["spec"];
  const Json& server = spec["containers"][0];
  const auto args = server["args"].get<std::vector<std::string>>();
  for (const char* flag :
       {"--listen-client-urls=https://0.0.0.0:2379", "--listen-metrics-urls=http://0.0.0.0:2381",
        "--cert-file=/etc/quorate/tls/server.crt", "--client-cert-auth=true",
        "--peer-key-file=/etc/quorate/tls/peer.key", "--peer-client-cert-auth=true",
        "--peer-cert-allowed-hostname=a-x1y2z.a-peer.db.svc"}) {
    EXPECT_THAT(args, Contains(std::string(flag)));
  }
  EXPECT_EQ(spec["volumes"][2]["secret"]["secretName"], "a-tls");
  const std::string files = spec["volumes"][2]["secret"]["items"].dump();
  EXPECT_THAT(files, HasSubstr("server.key"));
  EXPECT_THAT(files, Not(HasSubstr("operator"))) << "a member is no administrator";
}

// While a cluster moves in, members whose certificates have other names are peers too.
TEST_F(PodTest, AcceptsTheCertificatesOfTheMembersThatItJoins) {
  desired_.cluster.spec.tls.mode = api::TlsMode::kSecrets;
  plan::CreatePod step = Existing();
  step.initial_cluster =
      "a-k2=https://a-k2.a-peer.db.svc:2380,a-x1y2z=https://a-x1y2z.a-peer.db.svc:2380,"
      "m0=https://m0.old.svc:2380,m1=https://[fd00::1]:2380";
  EXPECT_THAT(ServerArguments(desired_, step),
              Contains("--peer-cert-allowed-hostname=a-x1y2z.a-peer.db.svc,m0.old.svc,fd00::1"));
}

TEST_F(PodTest, CompactionIsLeftToClientsUnlessTheSpecSaysOtherwise) {
  desired_.cluster.spec.config.auto_compaction = {api::CompactionMode::kRevision, "10000"};
  const auto args = ServerArguments(desired_, Existing());
  EXPECT_THAT(args, ::testing::Contains("--auto-compaction-mode=revision"));
  EXPECT_THAT(args, ::testing::Contains("--auto-compaction-retention=10000"));
}

TEST_F(PodTest, OnlyTheSeedOfANewClusterMayFormOne) {
  plan::CreatePod seed = Existing();
  seed.start = plan::Start::kNew;
  seed.cluster_id = {};
  EXPECT_THAT(ServerArguments(desired_, seed), Contains("--initial-cluster-state=new"));
  EXPECT_THAT(ServerArguments(desired_, seed), Not(Contains("--quorate-forbid-bootstrap=true")));
  seed.start = plan::Start::kRestored;
  EXPECT_THAT(ServerArguments(desired_, seed), Contains("--quorate-forbid-bootstrap=true"));
  EXPECT_THAT(ServerArguments(desired_, seed), Contains("--initial-cluster-state=existing"));
}

TEST_F(PodTest, MembersAvoidEachOthersNodesAndZonesAsTheSpecSays) {
  Json pod = Make(Existing());
  const Json& spread = pod["spec"]["topologySpreadConstraints"][0];
  EXPECT_EQ(spread["topologyKey"], "topology.kubernetes.io/zone");
  EXPECT_EQ(spread["whenUnsatisfiable"], "ScheduleAnyway") << "two zones may have to do";
  EXPECT_EQ(
      pod["spec"]["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
         [0]["podAffinityTerm"]["topologyKey"],
      "kubernetes.io/hostname");
  desired_.cluster.spec.scheduling.anti_affinity = api::AntiAffinity::kRequired;
  pod = Make(Existing());
  EXPECT_TRUE(pod["spec"]["affinity"]["podAntiAffinity"].contains(
      "requiredDuringSchedulingIgnoredDuringExecution"));
  desired_.cluster.spec.scheduling.anti_affinity = api::AntiAffinity::kNone;
  pod = Make(Existing());
  EXPECT_FALSE(pod["spec"].contains("affinity"));
  EXPECT_FALSE(pod["spec"].contains("topologySpreadConstraints"));
}

TEST_F(PodTest, OnlyPreferredAntiAffinityIgnoresTheReplacedMember) {
  api::EtcdMember& member = observed_.slots.emplace_back().object;
  member.meta.name = "a-x1y2z";
  member.spec.reason = api::SlotReason::kReplace;
  member.spec.replaces = "a-old";
  const auto anti_affinity = [this] {
    return Make(Existing())["spec"]["affinity"].at("podAntiAffinity").dump();
  };
  EXPECT_THAT(anti_affinity(), ::testing::HasSubstr("a-old"));
  desired_.cluster.spec.scheduling.anti_affinity = api::AntiAffinity::kRequired;
  EXPECT_THAT(anti_affinity(), Not(::testing::HasSubstr("a-old")));
}

TEST_F(PodTest, TheUsersLabelsNeverHideOurs) {
  desired_.cluster.spec.pod.labels = {{"team", "blue"}, {"quorate.dev/role", "boss"}};
  const Json pod = Make(Existing());
  EXPECT_EQ(kube::Label(pod, "team"), "blue");
  EXPECT_EQ(kube::Label(pod, api::kLabelRole), "voter");
}

TEST(StoreAccessTest, SecretsReachThePodByReferenceNeverByArgument) {
  api::BackupStoreSpec store;
  store.s3.emplace();
  store.s3->bucket = "b";
  store.s3->prefix = "p/q";
  store.s3->endpoint = "https://minio:9000";
  store.s3->credentials_secret_ref = api::LocalRef{"keys"};
  store.s3->ca_bundle_secret_ref = api::SecretKeyRef{"ca", "tls.crt"};
  EXPECT_THAT(StoreArguments(store), ElementsAre("--store=s3://b/p/q", "--s3-region=us-east-1",
                                                 "--s3-endpoint=https://minio:9000",
                                                 "--s3-ca=/etc/quorate/store-ca/ca.crt"));
  Json spec = Json::object();
  Json container = Json::object();
  AddStoreAccess(store, spec, container);
  EXPECT_EQ(container["env"][0]["valueFrom"]["secretKeyRef"]["name"], "keys");
  EXPECT_EQ(spec["volumes"][0]["secret"]["items"][0]["key"], "tls.crt");
}

TEST(StoreAccessTest, ATokenIsOptionalAndNoSecretMeansAnonymous) {
  api::BackupStoreSpec store;
  store.s3.emplace();
  store.s3->credentials_secret_ref = api::LocalRef{"keys"};
  Json spec = Json::object();
  Json container = Json::object();
  AddStoreAccess(store, spec, container);
  const Json token = container["env"][2];
  EXPECT_EQ(token["name"], "AWS_SESSION_TOKEN");
  EXPECT_EQ(token["valueFrom"]["secretKeyRef"]["optional"], true);
  store.s3->credentials_secret_ref.reset();
  container = Json::object();
  AddStoreAccess(store, spec, container);
  EXPECT_EQ(container["env"], Json::array({{{"name", "QUORATE_S3_ANONYMOUS"}, {"value", "true"}}}));
}

TEST(StoreAccessTest, SlashesAtTheEndsMeanNothing) {
  api::BackupStoreSpec store;
  store.s3.emplace();
  store.s3->bucket = "b";
  store.s3->prefix = "/prod/etcd/";
  store.s3->endpoint = "http://minio:9000/";
  EXPECT_THAT(StoreArguments(store),
              ElementsAre("--store=s3://b/prod/etcd", "--s3-region=us-east-1",
                          "--s3-endpoint=http://minio:9000"));
  store.s3->prefix = "/";
  EXPECT_EQ(AddressOf(store), "s3://b");
  store.s3.reset();
  store.pvc.emplace(api::PvcStoreSpec{"claim", "/deep/"});
  EXPECT_THAT(StoreArguments(store), ElementsAre("--store=dir:///backup/deep"));
}

TEST(StoreAccessTest, WithoutASecretPodsHaveTheirServiceAccountsIdentity) {
  api::BackupStoreSpec store;
  store.s3.emplace().bucket = "b";
  store.service_account_name = "backup";
  Json spec = Json::object();
  Json container = Json::object();
  AddStoreAccess(store, spec, container);
  EXPECT_EQ(spec["serviceAccountName"], "backup");
  EXPECT_FALSE(container.contains("env")) << "anonymous, or with keys";
  store.s3.reset();
  store.azure = api::AzureSpec{"acc", "c", "p", "", {}, "client", "tenant"};
  AddStoreAccess(store, spec, container);
  EXPECT_THAT(StoreArguments(store), ElementsAre("--store=azure://acc/c/p"));
  EXPECT_EQ(container["env"][2]["value"], "/var/run/secrets/quorate/store/token");
  EXPECT_EQ(spec["volumes"][0]["projected"]["sources"][0]["serviceAccountToken"]["audience"],
            "api://AzureADTokenExchange");
}

TEST(StoreAccessTest, HowBackupsAreStoredIsSaidOnlyWhereTheStoreSaysIt) {
  api::BackupStoreSpec store;
  api::S3Spec& s3 = store.s3.emplace();
  s3.bucket = "b";
  s3.addressing = api::S3Addressing::kVirtual;
  s3.fips = true;
  s3.server_side_encryption = {api::S3Encryption::kKms, "k"};
  store.encryption = api::BackupEncryptionSpec{{"keys"}, "2026", /*allow_unencrypted=*/true};
  store.upload_limit = {"1Mi"};
  store.compression_level = 9;
  EXPECT_THAT(
      StoreArguments(store),
      ElementsAre("--store=s3://b", "--s3-region=us-east-1", "--s3-addressing=virtual", "--s3-fips",
                  "--s3-sse=aws:kms", "--s3-sse-kms-key-id=k",
                  "--encryption-keys=/etc/quorate/backup-keys", "--encryption-key=2026",
                  "--allow-unencrypted", "--upload-limit=1048576", "--compression-level=9"));
  Json spec = Json::object();
  Json container = Json::object();
  AddStoreAccess(store, spec, container);
  EXPECT_EQ(spec["volumes"][0]["secret"]["secretName"], "keys");
}

api::BackupStoreSpec StoreWithKeyProgram() {
  api::BackupStoreSpec store;
  store.s3.emplace().bucket = "b";
  store.s3->credentials_secret_ref = api::LocalRef{"aws"};
  store.encryption.emplace().key = "2027";
  store.encryption->keys_from =
      api::KeyProgramSpec{"vault:1", {"vault", "kv", "-field={key}"}, {"2026", "2027"}, "vault"};
  return store;
}

TEST(StoreAccessTest, AProgramPrintsEachKeyIntoMemory) {
  Json spec = Json::object();
  Json container{{"resources", {{"limits", {{"cpu", "1"}}}}}};
  AddStoreAccess(StoreWithKeyProgram(), spec, container);
  ASSERT_EQ(spec["initContainers"].size(), 2u) << "one for each key, and none twice";
  const Json& old = spec["initContainers"][1];
  EXPECT_EQ(old["image"], "vault:1");
  EXPECT_EQ(old["command"], (Json{"sh", "-c", "exec \"$@\" >\"$0\"",
                                  "/etc/quorate/backup-keys/2026", "vault", "kv", "-field=2026"}));
  EXPECT_EQ(old["env"].back(), (Json{{"name", "QUORATE_KEY_NAME"}, {"value", "2026"}}));
  EXPECT_EQ(old["env"][1]["name"], "AWS_ACCESS_KEY_ID") << "as quoratectl has it";
  EXPECT_EQ(old["resources"], container["resources"]);
  EXPECT_EQ(old["securityContext"], RestrictedContainer());
  for (const Json& volume : spec["volumes"]) {
    const bool in_memory = kube::Text(volume, "/emptyDir/medium") == "Memory";
    EXPECT_TRUE(in_memory || volume.contains("projected")) << volume;
  }
  const Json keys{{"name", "backup-keys"}, {"mountPath", "/etc/quorate/backup-keys"}};
  EXPECT_EQ(old["volumeMounts"][0], keys);
  EXPECT_EQ(old["volumeMounts"].back()["mountPath"], "/var/run/secrets/quorate/keys");
  ASSERT_EQ(container["volumeMounts"].size(), 1u);
  EXPECT_EQ(container["volumeMounts"][0]["name"], "backup-keys");
  EXPECT_EQ(container["volumeMounts"][0]["readOnly"], true);
}

TEST_F(PodTest, ARestoreWaitsForTheKeysOfAProgram) {
  observed_.restore = {.store_name = "s", .path = "db/a/u/1"};
  api::EtcdBackupStore store;
  store.spec = StoreWithKeyProgram();
  plan::CreatePod step = Existing();
  step.start = plan::Start::kRestore;
  const Json spec = Make(step, store)["spec"];
  std::vector<std::string> names;
  for (const Json& container : spec["initContainers"]) names.push_back(container["name"]);
  EXPECT_THAT(names, ElementsAre("backup-key-1", "backup-key-2"));
}

TEST(StoreAccessTest, AVolumeStoreIsAFolder) {
  api::BackupStoreSpec store;
  store.pvc.emplace(api::PvcStoreSpec{"claim", "deep/down"});
  EXPECT_THAT(StoreArguments(store), ElementsAre("--store=dir:///backup/deep/down"));
}

}  // namespace
}  // namespace quorate::op::act
