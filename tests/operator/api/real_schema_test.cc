// A real API server enforces the rules of crds/ when an object is applied, before any operator sees
// it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <memory>
#include <string>
#include <utility>

#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "operator/kube/client.h"
#include "operator/kube/rest_client.h"
#include "tests/peers/kube_apiserver.h"
#include "tests/peers/process.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::op::api {
namespace {

using kube::Json;
using ::testing::AllOf;
using ::testing::HasSubstr;
namespace resources = kube::resources;

// One API server for all tests of this process; starting it takes seconds.
class RealSchemaTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    ASSERT_FALSE(test::Part("kube-apiserver").empty()) << "run deploy/local/parts.sh first";
    server_ = std::make_unique<test::KubeApiServer>();
    ASSERT_TRUE(server_->AwaitReady()) << server_->Log();
    kube::ConnectionConfig config;
    config.server = server_->url();
    config.ca.file = server_->ca_file();
    config.token.inline_text = server_->token();
    http_ = kube::RestClient::Create(config, clock_, disk_).value();
    client_ = std::make_unique<kube::Client>(*http_, clock_, kube::Client::Options{});
    const auto applied = test::RunCommand({test::Part("kubectl"), "--server=" + server_->url(),
                                           "--token=" + server_->token(),
                                           "--certificate-authority=" + server_->ca_file(), "apply",
                                           "--server-side", "-f", test::SourceRoot() + "/crds"});
    ASSERT_EQ(applied.exit, 0) << applied.err;
    for (const kube::Resource& kind :
         {resources::kEtcdClusters, resources::kEtcdBackups, resources::kEtcdBackupSchedules}) {
      ASSERT_TRUE(test::WaitFor([&] { return client_->ListAll(kind, "", {}).ok(); }));
    }
  }
  static void TearDownTestSuite() {
    client_.reset();
    http_.reset();
    server_.reset();
  }

  static Json Cluster(const Json& spec) {
    static int made = 0;
    Json object =
        kube::MakeObject(resources::kEtcdClusters, {"default", "c" + std::to_string(++made)});
    object["spec"] = {{"version", "0.1.0"}, {"tls", {{"mode", "None"}}}};
    object["spec"].merge_patch(spec);
    return object;
  }
  // Returns the server's error for a new cluster with these spec fields, or "" if it is accepted.
  static std::string Create(const Json& spec) {
    const auto made = client_->Create(resources::kEtcdClusters, Cluster(spec));
    return made.ok() ? "" : made.error().message;
  }
  // Creates a bootstrapped cluster with this status, and returns its name.
  static std::string Formed(const Json& spec, Json status = Json::object()) {
    const Json object = Cluster(spec);
    const auto made = client_->Create(resources::kEtcdClusters, object);
    EXPECT_TRUE(made.ok()) << made.error().message;
    status["clusterID"] = "cafe";
    kube::PatchOptions options;
    options.subresource = "status";
    const auto told = client_->Patch(resources::kEtcdClusters, kube::RefOf(object),
                                     kube::PatchType::kMerge, {{"status", status}}, options);
    EXPECT_TRUE(told.ok()) << told.error().message;
    return kube::Name(object);
  }
  static std::string Change(const std::string& name, const Json& spec) {
    const auto changed = client_->Patch(resources::kEtcdClusters, {"default", name},
                                        kube::PatchType::kMerge, {{"spec", spec}}, {});
    return changed.ok() ? "" : changed.error().message;
  }

  inline static io::RealClock clock_;
  inline static io::RealDisk disk_;
  inline static std::unique_ptr<test::KubeApiServer> server_;
  inline static std::unique_ptr<kube::RestClient> http_;
  inline static std::unique_ptr<kube::Client> client_;
};

TEST_F(RealSchemaTest, AVersionThatNoMemberHasRunCanBeReverted) {
  const std::string typo = Formed({{"version", "0.1.0"}}, {{"newestVersion", "0.1.0"}});
  EXPECT_EQ(Change(typo, {{"version", "0.2.0"}}), "");
  EXPECT_EQ(Change(typo, {{"version", "0.1.0"}}), "");
  EXPECT_THAT(Change(typo, {{"version", "0.3.0"}}),
              AllOf(HasSubstr("spec.version"), HasSubstr("upgrade in steps")));
  const std::string ran = Formed({{"version", "0.2.0"}}, {{"newestVersion", "0.2.0"}});
  EXPECT_THAT(Change(ran, {{"version", "0.1.0"}}), HasSubstr("that a member has run"));
  EXPECT_EQ(Change(ran, {{"version", "0.2.7"}}), "");
  const std::string unknown = Formed({{"version", "0.2.0"}});
  EXPECT_THAT(Change(unknown, {{"version", "0.1.0"}}), HasSubstr("that a member has run"));
  EXPECT_EQ(Change(unknown, {{"version", "0.3.0"}}), "");
}

TEST_F(RealSchemaTest, AnEarlierSpecIsAcceptedIfTheOperatorKeepsWhatItCannotUndo) {
  const Json reached = {{"version", "0.4.0"}, {"storageSize", "8Gi"}, {"restoreSource", "b"}};
  const std::string name =
      Formed({{"version", "0.4.0"}}, {{"newestVersion", "0.4.0"}, {"reached", reached}});
  EXPECT_EQ(Change(name, {{"version", "0.2.0"}, {"storage", {{"size", "1Gi"}}}}), "");
  EXPECT_EQ(Change(name, {{"version", "0.4.0"}}), "");
  const auto restore = [&](const char* backup) {
    return Change(name, {{"bootstrap", {{"restore", {{"backupRef", {{"name", backup}}}}}}}});
  };
  EXPECT_THAT(restore("other"), HasSubstr("cannot be added"));
  EXPECT_EQ(restore("b"), "");
  EXPECT_EQ(Change(name, {{"pod", {{"labels", {{"app.kubernetes.io/part-of", "shop"}}}}}}), "");
}

TEST_F(RealSchemaTest, ARollbackFromNewestToTheOriginalSourceIsAccepted) {
  const auto source = [](const char* path, const Json& newest) {
    return Json{
        {"bootstrap",
         {{"restore", {{"storeRef", {{"name", "s"}}}, {"path", path}, {"newest", newest}}}}}};
  };
  const Json original = source("db/a/latest", nullptr);
  const std::string name = Formed(original, {{"reached", {{"restoreSource", "db/a/latest"}}}});
  EXPECT_EQ(Change(name, source("db/a", true)), "");
  EXPECT_THAT(Change(name, source("db/b/latest", nullptr)), HasSubstr("cannot be added"));
  EXPECT_EQ(Change(name, original), "");
  EXPECT_THAT(Change(name, {{"bootstrap", {{"restore", {{"revision", 7}}}}}}),
              HasSubstr("cannot be added"));
}

TEST_F(RealSchemaTest, APrefixQuotaWithAMistypedUnitIsRefused) {
  const auto create = [](const Json& limit) {
    const Json prefix = {{"prefix", "/a/"}, {"limit", limit}};
    return Create({{"version", "0.4.0"}, {"quotas", {{"prefixes", Json::array({prefix})}}}});
  };
  for (const Json& limit : Json::array({0, "0", 1000, "1000", "1k", "400M", "1.5Gi", "1e9"}))
    EXPECT_EQ(create(limit), "") << limit;
  for (const Json& limit : Json::array({400, "400", "400m", "0.5", -1}))
    EXPECT_THAT(create(limit), HasSubstr("write megabytes as 400M")) << limit;
}

TEST_F(RealSchemaTest, AnyVersionAndStorageAreAcceptedBeforeBootstrap) {
  const Json cluster = Cluster({{"version", "3.6.14"}});
  ASSERT_TRUE(client_->Create(resources::kEtcdClusters, cluster).ok());
  const Json right = {{"version", "0.1.0"},
                      {"storage", {{"size", "1Gi"}, {"storageClassName", "x"}}}};
  EXPECT_EQ(Change(kube::Name(cluster), right), "");
}

TEST_F(RealSchemaTest, OnceTheClusterWasFormedVolumesMayGrowAndNotShrink) {
  const std::string name = Formed({{"storage", {{"size", "8Gi"}}}});
  EXPECT_EQ(Change(name, {{"storage", {{"size", "8192Mi"}}}}), "");
  EXPECT_EQ(Change(name, {{"storage", {{"size", 8589934592}}}}), "");
  EXPECT_THAT(Change(name, {{"storage", {{"size", "7Gi"}}}}),
              AllOf(HasSubstr("spec.storage.size"), HasSubstr("cannot be less than")));
  EXPECT_EQ(Change(name, {{"storage", {{"size", "9Gi"}, {"storageClassName", "fast"}}}}), "");
  const std::string mistyped = Formed({{"storage", {{"size", "900Gi"}}}}, {{"volumeSize", "8Gi"}});
  EXPECT_EQ(Change(mistyped, {{"storage", {{"size", "9Gi"}}}}), "");
}

TEST_F(RealSchemaTest, AutomaticallyExpandedVolumesBlockNoEdit) {
  const Json grows = {{"storage", {{"size", "8Gi"}, {"autoGrow", {{"limit", "64Gi"}}}}}};
  const std::string name = Formed(grows, {{"volumeSize", "18Gi"}});
  EXPECT_EQ(Change(name, {{"storage", {{"size", "10Gi"}}}}), "");
  EXPECT_EQ(Change(name, {{"config", {{"quotaBackend", "60Gi"}}}}), "");
  EXPECT_THAT(Change(name, {{"config", {{"quotaBackend", "65Gi"}}}}), HasSubstr("quotaBackend"));
  EXPECT_THAT(Change(name, {{"storage", {{"size", "64Gi"}}}}), HasSubstr("autoGrow.limit"));
  EXPECT_EQ(Change(name, {{"config", {{"autoCompaction", {{"retention", "0"}}}}}}), "");
}

TEST_F(RealSchemaTest, InvalidPodSettingsAreRejectedOnApply) {
  EXPECT_THAT(Create({{"pod", {{"labels", {{"probe", "/metrics"}}}}}}),
              HasSubstr("pod labels must"));
  EXPECT_THAT(Create({{"pod", {{"annotations", {{"two words", "x"}}}}}}),
              HasSubstr("pod annotations must"));
  EXPECT_THAT(Create({{"services", {{"client", {{"labels", {{"a", "/b"}}}}}}}}),
              HasSubstr("service labels must"));
  EXPECT_THAT(Create({{"services", {{"client", {{"annotations", {{"a b", ""}}}}}}}}),
              HasSubstr("service annotations must"));
  EXPECT_THAT(Create({{"scheduling", {{"nodeSelector", {{"disk", "/ssd"}}}}}}),
              HasSubstr("nodeSelector must"));
  EXPECT_THAT(Create({{"resources", {{"requests", {{"cpu", 2}}}, {"limits", {{"cpu", "500m"}}}}}}),
              HasSubstr("requests must not exceed"));
  EXPECT_THAT(Create({{"image", {{"repository", "quorate.dev/quorate:0.1.0"}}}}),
              HasSubstr("image.tag"));
  const Json good = {{"pod",
                      {{"labels", {{"team", ""}, {"example.com/tier", "a_b.c-1"}}},
                       {"annotations", {{"Example.com/Any", "any text: /metrics"}}}}},
                     {"image", {{"repository", "localhost:5000/quorate"}}},
                     {"resources", {{"limits", {{"memory", "128Mi"}, {"cpu", "50m"}}}}}};
  EXPECT_EQ(Create(good), "") << "a limit below the default request is the request";
}

TEST_F(RealSchemaTest, QuantitiesMayBeNumbersAndExponents) {
  EXPECT_EQ(Create({{"storage", {{"size", 1073741824}}},
                    {"config", {{"quotaBackend", 536870912}, {"maxRequestBytes", 1048576}}},
                    {"resources", {{"requests", {{"cpu", 1}, {"memory", "129e6"}}}}}}),
            "");
  EXPECT_THAT(Create({{"storage", {{"size", 1024}}}}), HasSubstr("at least 64Mi"));
  EXPECT_THAT(Create({{"storage", {{"size", "1Gi"}}}, {"config", {{"quotaBackend", "2Gi"}}}}),
              HasSubstr("must not exceed storage.size"));
  EXPECT_THAT(Create({{"config", {{"maxRequestBytes", 1}}}}), HasSubstr("between 1Ki and 10Mi"));
}

// The YAML blocks of a page, as one file.
std::string ManifestsOf(const std::string& page) {
  std::ifstream file(test::SourceRoot() + "/" + page);
  std::string manifests;
  bool inside = false;
  for (std::string line; std::getline(file, line);) {
    if (line == "```yaml") manifests += "---\n";
    if (inside && line != "```") manifests += line + "\n";
    if (line.starts_with("```")) inside = line == "```yaml";
  }
  return manifests;
}

TEST_F(RealSchemaTest, TheStoresInTheManualAreAccepted) {
  const auto applied = test::RunCommand(
      {test::Part("kubectl"), "--server=" + server_->url(), "--token=" + server_->token(),
       "--certificate-authority=" + server_->ca_file(), "apply", "--server-side", "-f", "-"},
      ManifestsOf("docs/backup/storage-backends.md") + ManifestsOf("docs/backup/encryption.md"));
  EXPECT_EQ(applied.exit, 0) << applied.err;
  EXPECT_EQ(client_->List(resources::kEtcdBackupStores, "default", "")->size(), 8U);
}

TEST_F(RealSchemaTest, AStoreThatNoPodCouldUseIsRefused) {
  const Json s3 = {{"bucket", "backups"}};
  const auto create = [&](Json spec) {
    Json store = kube::MakeObject(resources::kEtcdBackupStores, {"default", "refused"});
    store["spec"] = std::move(spec);
    const auto made = client_->Create(resources::kEtcdBackupStores, store);
    return made.ok() ? "" : made.error().message;
  };
  const auto with = [&](const Json& more) {
    Json spec = {{"s3", s3}};
    spec.merge_patch(more);
    return create(spec);
  };
  EXPECT_THAT(with({{"pvc", {{"claimName", "c"}}}}), HasSubstr("exactly one of s3, gcs, azure"));
  EXPECT_THAT(create(Json::object()), HasSubstr("exactly one of s3, gcs, azure"));
  EXPECT_THAT(with({{"s3", {{"endpoint", "https://minio"}, {"dualStack", true}}}}),
              HasSubstr("cannot be combined with a custom endpoint"));
  EXPECT_THAT(with({{"s3", {{"serverSideEncryption", {{"kmsKeyID", "k"}}}}}}),
              HasSubstr("kmsKeyID needs the algorithm"));
  EXPECT_THAT(create({{"azure", {{"account", "acc"}, {"container", "etcd"}, {"clientID", "c"}}}}),
              HasSubstr("requires both clientID and tenantID"));
  EXPECT_THAT(create({{"gcs", {{"bucket", "backups"}, {"tokenAudience", "a"}}}}),
              HasSubstr("tokenAudience needs credentialsSecretRef"));
  EXPECT_THAT(create({{"pvc", {{"claimName", "c"}}}, {"instanceMetadata", true}}),
              HasSubstr("instanceMetadata applies only to s3 and gcs"));
}

TEST_F(RealSchemaTest, AutoCompactionTakesATimeOrANumberOfRevisions) {
  const auto answer = [](const Json& compaction) {
    return Create({{"config", {{"autoCompaction", compaction}}}});
  };
  EXPECT_EQ(answer({{"retention", "1h30m"}}), "");
  EXPECT_EQ(answer({{"mode", "revision"}, {"retention", "10000"}}), "");
  EXPECT_THAT(answer({{"retention", "30d"}}), HasSubstr("a duration such as 1h30m"));
  EXPECT_THAT(answer({{"mode", "revision"}, {"retention", "1h"}}), HasSubstr("a number such as"));
}

TEST_F(RealSchemaTest, ATaskHasExactlyOneActionAndIsImmutable) {
  ASSERT_TRUE(test::WaitFor([] { return client_->ListAll(resources::kEtcdTasks, "", {}).ok(); }));
  int made = 0;
  const auto create = [&made](Json spec) {
    Json task = kube::MakeObject(resources::kEtcdTasks, {"default", "t" + std::to_string(++made)});
    spec["clusterRef"]["name"] = "a";
    task["spec"] = std::move(spec);
    const auto done = client_->Create(resources::kEtcdTasks, task);
    return done.ok() ? "" : done.error().message;
  };
  EXPECT_EQ(create({{"restart", Json::object()}}), "");
  EXPECT_EQ(create({{"defragment", Json::object()}, {"dryRun", true}, {"deadline", "1h"}}), "");
  EXPECT_EQ(create({{"compact", {{"keep", "1h"}}}, {"ttlAfterFinished", "10m"}}), "");
  EXPECT_THAT(create(Json::object()), HasSubstr("a task needs exactly one operation"));
  EXPECT_THAT(create({{"restart", Json::object()}, {"recoverQuorum", Json::object()}}),
              HasSubstr("a task needs exactly one operation"));
  EXPECT_THAT(create({{"compact", {{"keep", "169h"}}}}), HasSubstr("between 0s and 168h"));
  const auto changed = client_->Patch(resources::kEtcdTasks, {"default", "t1"},
                                      kube::PatchType::kMerge, {{"spec", {{"dryRun", true}}}}, {});
  ASSERT_FALSE(changed.ok());
  EXPECT_THAT(changed.error().message, HasSubstr("a task cannot be changed"));
}

// The operator has no check of its own for these edits.
TEST_F(RealSchemaTest, NoObjectCanBeMovedToAnotherCluster) {
  const auto edit = [](const kube::Resource& kind, const Json& spec, const Json& change) {
    EXPECT_TRUE(test::WaitFor([&] { return client_->ListAll(kind, "", {}).ok(); }));
    Json object = kube::MakeObject(kind, {"default", "moved"});
    object["spec"] = spec;
    const auto made = client_->Create(kind, object);
    EXPECT_TRUE(made.ok()) << made.error().message;
    const auto changed =
        client_->Patch(kind, kube::RefOf(object), kube::PatchType::kMerge, {{"spec", change}}, {});
    return changed.ok() ? "" : changed.error().message;
  };
  const Json in_a = {{"clusterRef", {{"name", "a"}}}};
  const Json in_b = {{"clusterRef", {{"name", "b"}}}};
  Json backup = in_a;
  backup["storeRef"]["name"] = "s";
  Json restore = in_a;
  restore["undo"] = true;
  const Json member = {{"clusterName", "a"},
                       {"clusterUID", "u"},
                       {"joinMode", "Seed"},
                       {"reason", "Bootstrap"},
                       {"storageSize", "1Gi"}};
  const auto is_refused = HasSubstr("cannot be changed");
  EXPECT_THAT(edit(resources::kEtcdUsers, in_a, in_b), is_refused);
  EXPECT_THAT(edit(resources::kEtcdRoles, in_a, in_b), is_refused);
  EXPECT_THAT(edit(resources::kEtcdBackups, backup, in_b), is_refused);
  EXPECT_THAT(edit(resources::kEtcdRestores, restore, in_b), is_refused);
  EXPECT_THAT(edit(resources::kEtcdMembers, member, {{"clusterName", "b"}}), is_refused);
}

TEST_F(RealSchemaTest, RepairsCanBeDisabledWithAnUnquotedValue) {
  EXPECT_EQ(Create({{"repair", {{"policy", "Manual"}}}}), "");
  EXPECT_EQ(Create({{"repair", {{"policy", "Off"}}}}), "");
}

// The error used to be "type conversion error from 'string' to 'google.protobuf.Duration'".
TEST_F(RealSchemaTest, ADurationInDaysIsRejectedWithAdvice) {
  for (const char* field : {"gracePeriod", "nodeLossAfter"}) {
    const std::string answer = Create({{"repair", {{field, "1d"}}}});
    EXPECT_THAT(answer, HasSubstr("a day is 24h"));
    EXPECT_EQ(answer.find("conversion"), std::string::npos) << answer;
  }
  Json backup = kube::MakeObject(resources::kEtcdBackups, {"default", "b"});
  backup["spec"] = {
      {"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}, {"deadline", "30d"}};
  Json schedule = kube::MakeObject(resources::kEtcdBackupSchedules, {"default", "s"});
  schedule["spec"] = {{"clusterRef", {{"name", "a"}}},
                      {"storeRef", {{"name", "s"}}},
                      {"schedule", "@daily"},
                      {"retention", {{"maxAge", "30d"}}}};
  const auto long_run = client_->Create(resources::kEtcdBackups, backup);
  ASSERT_FALSE(long_run.ok());
  EXPECT_THAT(long_run.error().message, HasSubstr("deadline must be between 10s and 24h"));
  EXPECT_EQ(long_run.error().message.find("conversion"), std::string::npos);
  const auto long_keep = client_->Create(resources::kEtcdBackupSchedules, schedule);
  ASSERT_FALSE(long_keep.ok());
  EXPECT_THAT(long_keep.error().message, HasSubstr("30 days are 720h"));
  EXPECT_EQ(long_keep.error().message.find("conversion"), std::string::npos);
  const std::string both =
      Create({{"config", {{"electionTimeout", "x"}, {"heartbeatInterval", "y"}}}});
  EXPECT_EQ(both.find("conversion"), std::string::npos) << both;
}

TEST_F(RealSchemaTest, AScheduleNamesOneClusterOrSelectsMany) {
  int made = 0;
  const auto answer = [&](const Json& spec) {
    Json schedule = kube::MakeObject(resources::kEtcdBackupSchedules,
                                     {"default", "fleet" + std::to_string(++made)});
    schedule["spec"] = {{"storeRef", {{"name", "s"}}}, {"schedule", "@daily"}};
    schedule["spec"].update(spec);
    const auto created = client_->Create(resources::kEtcdBackupSchedules, schedule);
    return created.ok() ? "" : created.error().message;
  };
  const Json one = {{"name", "a"}};
  const Json many = {{"matchLabels", {{"tier", "gold"}}}};
  EXPECT_EQ(answer({{"clusterRef", one}}), "");
  EXPECT_EQ(answer({{"clusterSelector", many},
                    {"jitter", "30m"},
                    {"verification", Json::object()},
                    {"retention", {{"yearly", 5}, {"maxTotalSize", "50Gi"}}}}),
            "");
  EXPECT_THAT(answer({{"clusterRef", one}, {"clusterSelector", many}}), HasSubstr("set either"));
  EXPECT_THAT(answer(Json::object()), HasSubstr("set either"));
  EXPECT_THAT(answer({{"clusterRef", one}, {"jitter", "1d"}}), HasSubstr("at most 24h"));
  EXPECT_THAT(answer({{"clusterRef", one}, {"copyStoreRef", {{"name", "s"}}}}),
              HasSubstr("a different store"));
}

TEST_F(RealSchemaTest, AnExistingBackupMayBeVerifiedAndCopied) {
  Json backup = kube::MakeObject(resources::kEtcdBackups, {"default", "later"});
  backup["spec"] = {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}};
  ASSERT_TRUE(client_->Create(resources::kEtcdBackups, backup).ok());
  const auto change = [](const Json& spec) {
    const auto changed = client_->Patch(resources::kEtcdBackups, {"default", "later"},
                                        kube::PatchType::kMerge, {{"spec", spec}}, {});
    return changed.ok() ? "" : changed.error().message;
  };
  EXPECT_EQ(change({{"verify", "Restore"}}), "");
  EXPECT_EQ(change({{"copyStoreRef", {{"name", "far"}}}}), "");
  EXPECT_THAT(change({{"copyStoreRef", {{"name", "elsewhere"}}}}), HasSubstr("not changed"));
  EXPECT_THAT(change({{"copyStoreRef", nullptr}}), HasSubstr("not changed"));
  EXPECT_THAT(change({{"storeRef", {{"name", "elsewhere"}}}}),
              HasSubstr("create a new EtcdBackup"));
}

// The format date-time admits these spellings, but the status of such an EtcdRestore could not be
// written, so it stayed Pending without a message.
TEST_F(RealSchemaTest, AnUnsupportedRestoreTimeIsRejectedOnApply) {
  ASSERT_TRUE(
      test::WaitFor([&] { return client_->ListAll(resources::kEtcdRestores, "", {}).ok(); }));
  const auto with = [](const char* time) {
    Json restore = kube::MakeObject(resources::kEtcdRestores, {"default", "back"});
    restore["spec"] = {{"clusterRef", {{"name", "a"}}},
                       {"source", {{"backupRef", {{"name", "monday"}}}, {"time", time}}}};
    const auto created = client_->Create(resources::kEtcdRestores, restore, {.dry_run = true});
    return created.ok() ? "" : created.error().message;
  };
  EXPECT_EQ(with("2026-12-26T09:24:45.334+01:00"), "");
  EXPECT_THAT(with("2026-12-26t09:24:45z"), HasSubstr("spec.source.time"));
  EXPECT_THAT(with("2026-12-26T09:24:45,5Z"), HasSubstr("spec.source.time"));
}

TEST_F(RealSchemaTest, InvalidMemberFlagsAreRejectedOnApply) {
  const auto with = [](const char* flag, const char* value) {
    return Create({{"config", {{"extraArgs", {{flag, value}}}}}});
  };
  EXPECT_EQ(with("corrupt-check-time", "10m"), "");
  EXPECT_THAT(with("corupt-check-time", "10m"),
              HasSubstr("config.extraArgs accepts only server flags"));
  EXPECT_THAT(with("data-dir", "/x"), HasSubstr("config.extraArgs accepts only server flags"));
}

TEST_F(RealSchemaTest, EmbeddedPodAndClusterSpecsArePreserved) {
  const Json piece = {{"affinity", nullptr}, {"containers", {{{"name", "x"}, {"any", 1}}}}};
  const auto cluster =
      client_->Create(resources::kEtcdClusters, Cluster({{"pod", {{"spec", {{"a", {1, "b"}}}}}}}));
  ASSERT_TRUE(cluster.ok()) << cluster.error().message;
  EXPECT_EQ((*cluster)["spec"]["pod"]["spec"], Json({{"a", {1, "b"}}}));
  Json fleet = kube::MakeObject(resources::kEtcdFleets, {"default", "f"});
  fleet["spec"]["defaults"] = {{"storage", {{"size", "20Gi"}}}, {"pod", {{"spec", piece}}}};
  const auto made = client_->Create(resources::kEtcdFleets, fleet);
  ASSERT_TRUE(made.ok()) << made.error().message;
  EXPECT_EQ((*made)["spec"]["defaults"], fleet["spec"]["defaults"]) << "without any default";
  EXPECT_EQ((*made)["spec"]["maxUpdating"], 1);
}

}  // namespace
}  // namespace quorate::op::api
