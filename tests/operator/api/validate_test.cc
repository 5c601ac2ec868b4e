#include "operator/api/validate.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "tests/operator/api/access_cases.h"
#include "tests/operator/api/backup_cases.h"
#include "tests/operator/api/crd.h"
#include "tests/operator/api/restore_cases.h"
#include "tests/operator/api/store_cases.h"
#include "tests/operator/api/task_cases.h"

namespace quorate::op::api {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using ::testing::IsEmpty;

EtcdCluster GoodCluster() {
  EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.spec.version = "0.1.0";
  return cluster;
}

using Violations = std::vector<Violation>;

Violations OfCluster(const std::function<void(ClusterSpec&)>& spoil) {
  EtcdCluster cluster = GoodCluster();
  spoil(cluster.spec);
  return Validate(cluster);
}

Violations OfClusterChange(const std::function<void(EtcdCluster&)>& change) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  EtcdCluster after = before;
  change(after);
  return ValidateChange(before, after);
}

Violations TlsOffWithEtcd() {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  before.spec.server = ServerKind::kEtcd;
  EtcdCluster after = before;
  after.spec.tls.mode = TlsMode::kNone;
  return ValidateChange(before, after);
}

// Of a cluster whose members run etcd itself.
Violations OfEtcdChange(const char* from, const char* to) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  before.spec.server = ServerKind::kEtcd;
  before.spec.version = from;
  EtcdCluster after = before;
  after.spec.version = to;
  return ValidateChange(before, after);
}

RestoreSpec& Restore(ClusterSpec& spec) {
  return spec.bootstrap.emplace().restore.emplace();
}

void Limit(ClusterSpec& spec, const char* cpu) {
  spec.resources.limits["cpu"] = {cpu};
}

void Append(std::vector<Violations>& out, std::initializer_list<Violations> more) {
  out.insert(out.end(), more.begin(), more.end());
}

void AppendClusterCases(std::vector<Violations>& out) {
  EtcdCluster badly_named = GoodCluster();
  badly_named.meta.name = "1st";
  Append(
      out,
      {
          Validate(badly_named),
          OfCluster([](ClusterSpec& s) { s.image.tag = "latest"; }),
          OfCluster([](ClusterSpec& s) { s.storage.size = {"1Mi"}; }),
          OfCluster([](ClusterSpec& s) { s.config.quota_backend = {"9Gi"}; }),
          OfCluster([](ClusterSpec& s) { s.storage.auto_grow = AutoGrowSpec{{"8Gi"}}; }),
          OfCluster([](ClusterSpec& s) { s.config.heartbeat_interval = Duration(9); }),
          OfCluster([](ClusterSpec& s) { s.config.election_timeout = seconds(51); }),
          OfCluster([](ClusterSpec& s) { s.config.election_timeout = Duration(499); }),
          OfCluster([](ClusterSpec& s) { s.config.max_request_bytes = {"11Mi"}; }),
          OfCluster([](ClusterSpec& s) { s.quotas.emplace().default_limit = {"400m"}; }),
          OfCluster([](ClusterSpec& s) {
            s.quotas.emplace().prefixes.push_back({"/a/", {"400"}});
          }),
          OfCluster([](ClusterSpec& s) {
            s.config.auto_compaction = {CompactionMode::kRevision, "1h"};
          }),
          OfCluster([](ClusterSpec& s) { s.config.extra_args["data-dir"] = "/x"; }),
          OfCluster([](ClusterSpec& s) { s.pod.labels["quorate.dev/role"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.pod.annotations["quorate.dev/start"] = "x"; }),
          OfCluster(
              [](ClusterSpec& s) { s.services.client.labels["app.kubernetes.io/name"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.services.client.annotations["quorate.dev/x"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.inherited_metadata.emplace().labels["a"] = "/"; }),
          OfCluster([](ClusterSpec& s) { s.inherited_metadata.emplace().annotations["/"] = ""; }),
          OfCluster([](ClusterSpec& s) { Restore(s); }),
          OfCluster([](ClusterSpec& s) { Restore(s).store_ref.emplace(LocalRef{"s"}); }),
          OfCluster([](ClusterSpec& s) { s.image.repository = "registry:5000/q:0.1.0"; }),
          OfCluster([](ClusterSpec& s) { s.resources.requests["cpu"] = {"2"}, Limit(s, "1"); }),
          OfCluster([](ClusterSpec& s) { s.scheduling.node_selector["disk"] = "/ssd"; }),
          OfCluster([](ClusterSpec& s) { s.pod.labels["probe"] = "/metrics"; }),
          OfCluster([](ClusterSpec& s) { s.pod.annotations["two words"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.services.client.labels["-x"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.services.client.annotations["a/b/c"] = "x"; }),
          OfCluster([](ClusterSpec& s) { s.repair.grace_period = seconds(9); }),
          OfCluster([](ClusterSpec& s) { s.repair.node_loss_after = seconds(9); }),
          OfClusterChange([](EtcdCluster& c) { c.spec.version = "0.3.0"; }),
          OfClusterChange([](EtcdCluster& c) { c.spec.storage.size = {"7Gi"}; }),
          OfClusterChange([](EtcdCluster& c) { Restore(c.spec).backup_ref = LocalRef{"b"}; }),
          OfClusterChange(
              [](EtcdCluster& c) { c.spec.bootstrap.emplace().migrate_from.emplace(); }),
          OfClusterChange([](EtcdCluster& c) { c.spec.bootstrap.emplace().handover = "spring"; }),
          OfCluster([](ClusterSpec& s) { s.bootstrap.emplace().handover = "spring"; }),
          OfCluster([](ClusterSpec& s) {
            s.bootstrap.emplace().continue_from = ContinueSpec{{"s"}};
            s.bootstrap->adopt = false;
          }),
          TlsOffWithEtcd(),
          OfCluster([](ClusterSpec& s) {
            s.tls.cert_duration = std::chrono::minutes(30);
            s.tls.ca_overlap = Duration(0);
          }),
          OfCluster([](ClusterSpec& s) { s.tls.ca_duration = s.tls.cert_duration; }),
          OfCluster([](ClusterSpec& s) { s.tls.mode = TlsMode::kSecrets; }),
          OfCluster([](ClusterSpec& s) { s.tls.mode = TlsMode::kCertManager; }),
          OfCluster([](ClusterSpec& s) {
            s.tls.plaintext_clients = PlaintextClients::kAllow;
            s.auth.enabled = true;
          }),
          OfCluster([](ClusterSpec& s) {
            s.tls.mode = TlsMode::kNone;
            s.auth.enabled = true;
          }),

          OfCluster([](ClusterSpec& s) {
            Restore(s).backup_ref = LocalRef{"b"};
            s.bootstrap->restore->time = Time{};
            s.bootstrap->restore->revision = 7;
          }),
          OfCluster([](ClusterSpec& s) {
            Restore(s) = {.backup_ref = LocalRef{"b"}, .revision = 7, .newest = true};
          }),
          OfCluster([](ClusterSpec& s) {
            s.maintenance.windows = {{"@daily", "UTC", hours(0)}};
          }),
          OfCluster([](ClusterSpec& s) {
            s.archive = ArchiveSpec{{"s"}, hours(1)};
          }),
          OfCluster([](ClusterSpec& s) {
            s.archive = ArchiveSpec{{"s"}, seconds(10), std::chrono::minutes(59)};
          }),
          OfCluster([](ClusterSpec& s) {
            s.archive = ArchiveSpec{{"s"}, seconds(10), hours(1), LocalRef{"s"}};
          }),
          OfCluster([](ClusterSpec& s) {
            s.network_policy.clients = {{{{"app", "x"}}, {}, "10.0.0.0/8"}};
          }),
          OfCluster([](ClusterSpec& s) { s.server = ServerKind::kEtcd; }),
          OfCluster([](ClusterSpec& s) {
            s.server = ServerKind::kEtcd;
            s.version = "3.6.5";
            s.config.read_only = true;
          }),
          OfClusterChange([](EtcdCluster& c) { c.spec.server = ServerKind::kEtcd; }),
          OfEtcdChange("3.5.16", "3.7.1"),
      });
}

void AppendClientAccessCases(std::vector<Violations>& out) {
  const auto of_secret = [](const ConnectionSecretSpec& secret) {
    return OfCluster([&](ClusterSpec& s) { s.connection_secret = secret; });
  };
  Append(out, {
                  OfCluster([](ClusterSpec& s) { s.tls.issuer_scope = IssuerScope::kServer; }),
                  OfCluster([](ClusterSpec& s) {
                    s.tls.mode = TlsMode::kCertManager;
                    s.tls.issuer_ref = IssuerRef{"corp"};
                    s.tls.private_key = PrivateKeySpec{KeyAlgorithm::kRsa, 256};
                  }),
                  OfCluster([](ClusterSpec& s) {
                    s.version = "0.3.0";
                    s.auth.client_certificate = ClientCertificatePolicy::kOptional;
                  }),
                  OfCluster([](ClusterSpec& s) {
                    s.tls.mode = TlsMode::kNone;
                    s.tls.client_ca = true;
                  }),
                  of_secret({.keys = {{"ca.crt", "tls.crt"}}}),
                  of_secret({.keys = {{"../a", "tls.crt"}}}),
                  of_secret({.keys = {{"user", "username"}}}),
                  of_secret({.labels = {{"quorate.dev/cluster", "b"}}}),
                  of_secret({.labels = {{"a", "b c"}}}),
                  of_secret({.annotations = {{"quorate.dev/issued", "b"}}}),
                  of_secret({.annotations = {{"a b", "c"}}}),
              });
}

void CollectMessages(const Json& schema, bool with_transitions, std::set<std::string>& out) {
  if (schema.is_object() && schema.contains("x-kubernetes-validations")) {
    for (const Json& rule : schema["x-kubernetes-validations"]) {
      const bool is_transition = rule["rule"].dump().find("oldSelf") != std::string::npos;
      if (with_transitions || !is_transition) out.insert(rule["message"].get<std::string>());
    }
  }
  if (schema.is_structured()) {
    for (const Json& inner : schema) CollectMessages(inner, with_transitions, out);
  }
}

TEST(ValidateTest, TheOperatorMakesExactlyTheChecksOfTheCrdRules) {
  std::vector<Violations> cases;
  AppendClusterCases(cases);
  AppendClientAccessCases(cases);
  AppendAccessCases(cases);
  AppendStoreCases(cases);
  AppendBackupCases(cases);
  AppendRestoreCases(cases);
  AppendTaskCases(cases);
  std::set<std::string> ours;
  for (const Violations& violations : cases) {
    EXPECT_EQ(violations.size(), 1u) << Describe(violations);
    for (const Violation& violation : violations) ours.insert(violation.message);
  }
  std::set<std::string> rules;
  for (const std::string& plural : Plurals()) {
    if (plural == "etcdfleets") continue;  // its spec has the hint `unchecked`
    CollectMessages(SchemaOf(LoadCrd(plural)), plural == "etcdclusters", rules);
  }
  EXPECT_EQ(ours, rules);
}

TEST(ValidateTest, DefaultsAreValid) {
  EXPECT_THAT(Validate(GoodCluster()), IsEmpty());
  EXPECT_THAT(Validate(GoodStore()), IsEmpty());
  EXPECT_THAT(Validate(StoreWithKeysFromProgram()), IsEmpty());
  EXPECT_THAT(Validate(GoodBackup()), IsEmpty());
  EXPECT_THAT(Validate(GoodSchedule()), IsEmpty());
}

TEST(ValidateTest, SlashesAtTheEndsOfAStoresPlacesMeanNothing) {
  EtcdBackupStore store = GoodStore();
  for (const char* prefix : {"", "/", "prod/", "/prod/etcd/"}) {
    store.spec.s3->prefix = prefix;
    EXPECT_EQ(Describe(Validate(store)), "") << prefix;
  }
  store.spec.s3->endpoint = "http://minio:9000/";
  EXPECT_EQ(Describe(Validate(store)), "");
  store.spec.s3->endpoint = "http://minio:9000/bucket";
  EXPECT_NE(Describe(Validate(store)), "");
}

TEST(ValidateTest, LimitsOfTheSchemaAreCheckedToo) {
  EtcdBackupStore store = StoreWithKeysFromProgram();
  store.spec.encryption->keys_from = KeyProgramSpec{"", {}, {"../2026"}, ""};
  EXPECT_EQ(Validate(store).size(), 3u) << Describe(Validate(store));
  EXPECT_EQ(Describe(OfCluster([](ClusterSpec& s) { s.replicas = 10; })),
            "spec.replicas: must be between 0 and 9");
  EXPECT_EQ(Describe(OfCluster([](ClusterSpec& s) { s.version = ""; })),
            "spec.version: is required");
  EXPECT_EQ(OfCluster([](ClusterSpec& s) { s.version = "3.6"; }).size(), 1u);
  EXPECT_EQ(OfCluster([](ClusterSpec& s) { s.config.snapshot_count = 1; }).size(), 1u);
}

TEST(ValidateTest, AVersionMayRiseOneMinorAndFallWithinIt) {
  const auto change = [](const char* version) {
    return OfClusterChange([&](EtcdCluster& c) { c.spec.version = version; });
  };
  EXPECT_THAT(change("0.2.0"), IsEmpty());
  EXPECT_THAT(change("0.1.7"), IsEmpty());
  EXPECT_EQ(change("1.1.0").size(), 1u);
  EXPECT_EQ(change("0.0.9").size(), 1u);
}

// A typing error in the minor version took one member down, and the way back was refused.
TEST(ValidateTest, AVersionThatNoMemberHasRunCanBeTakenBack) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  before.spec.version = "0.2.0";
  EtcdCluster after = before;
  after.spec.version = "0.1.0";
  EXPECT_EQ(ValidateChange(before, after).size(), 1u) << "nobody knows what has run";
  before.status.newest_version = "0.1.3";
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
  before.status.newest_version = "0.2.0";
  EXPECT_EQ(ValidateChange(before, after).size(), 1u);
}

TEST(ValidateTest, EverythingIsFreeUntilTheClusterIsFormed) {
  const EtcdCluster before = GoodCluster();
  EtcdCluster after = before;
  after.spec.bootstrap.emplace();
  after.spec.version = "3.6.14";
  after.spec.storage.size = {"1Gi"};
  after.spec.storage.storage_class_name = "fast";
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
}

TEST(ValidateTest, RestoreAndAdoptCanBeRemovedFromAFormedCluster) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  Restore(before.spec).backup_ref = LocalRef{"b"};
  before.spec.bootstrap->adopt = true;
  EXPECT_THAT(Validate(before), IsEmpty());
  EtcdCluster after = before;
  after.spec.bootstrap->adopt.reset();
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
  after.spec.bootstrap.reset();
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
}

TEST(ValidateTest, TlsMayBeSwitchedOffAndOn) {
  EXPECT_THAT(OfClusterChange([](EtcdCluster& c) { c.spec.tls.mode = TlsMode::kNone; }), IsEmpty());
}

TEST(ValidateTest, VolumesMayGrowAndGoToAnotherClass) {
  EXPECT_THAT(OfClusterChange([](EtcdCluster& c) {
                c.spec.storage.size = {"9Gi"};
                c.spec.storage.storage_class_name = "fast";
              }),
              IsEmpty());
  EXPECT_THAT(OfClusterChange([](EtcdCluster& c) { c.spec.storage.size = {"8192Mi"}; }), IsEmpty());
}

// Volumes that grow by themselves are larger than storage.size, which says how they began.
TEST(ValidateTest, ASizeThatVolumesHaveOutgrownCanStillChange) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "cafe";
  before.status.volume_size = {"18Gi"};
  before.spec.storage.auto_grow = AutoGrowSpec{{"64Gi"}};
  EtcdCluster after = before;
  after.spec.storage.size = {"10Gi"};
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
  after.spec.storage.auto_grow.reset();
  EXPECT_EQ(ValidateChange(before, after).size(), 1u) << "now it would ask for smaller volumes";
  after.spec.storage.size = before.spec.storage.size;
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
}

TEST(ValidateTest, AQuotaMayBeAsLargeAsTheLargestVolume) {
  const auto with = [](const char* quota) {
    return OfCluster([quota](ClusterSpec& s) {
      s.storage.auto_grow = AutoGrowSpec{{"64Gi"}};
      s.config.quota_backend = {quota};
    });
  };
  EXPECT_THAT(with("60Gi"), IsEmpty());
  EXPECT_EQ(with("65Gi").size(), 1u);
}

TEST(ValidateTest, HistoryCanBeKeptForEver) {
  for (const CompactionMode mode : {CompactionMode::kPeriodic, CompactionMode::kRevision}) {
    EXPECT_THAT(OfCluster([mode](ClusterSpec& s) {
                  s.config.auto_compaction = {mode, "0"};
                }),
                IsEmpty());
  }
}

// 1000Gi instead of 100Gi: the provider refused it, and the size could not be lowered again.
TEST(ValidateTest, ASizeThatNoVolumeHasCanBeTakenBack) {
  EtcdCluster before = GoodCluster();
  before.status.cluster_id = "c0de";
  before.status.volume_size = {"8Gi"};
  EtcdCluster after = before;
  before.spec.storage.size = {"1000Gi"};
  after.spec.storage.size = {"100Gi"};
  EXPECT_THAT(ValidateChange(before, after), IsEmpty());
  before.status.volume_size = {"1000Gi"};
  EXPECT_EQ(ValidateChange(before, after).size(), 1u);
}

TEST(ValidateTest, ARepositoryMayHaveAPortAndWithADigestATag) {
  EXPECT_THAT(OfCluster([](ClusterSpec& s) { s.image.repository = "localhost:5000/quorate"; }),
              IsEmpty());
  EXPECT_THAT(OfCluster([](ClusterSpec& s) {
                s.image.repository = "quorate:0.1.0";
                s.image.digest = "sha256:" + std::string(64, '0');
              }),
              IsEmpty());
}

TEST(ValidateTest, LabelKeysAndValuesKubernetesRefusesAreFound) {
  const auto with = [](const std::string& key, const std::string& value) {
    return OfCluster([&](ClusterSpec& s) { s.pod.labels[key] = value; }).size();
  };
  for (const std::string& key :
       {std::string("a/b/c"), std::string("/a"), std::string("a/"), std::string("Example.com/a"),
        std::string("a..b/c"), std::string("-a"), std::string(64, 'a'), std::string("a b")}) {
    EXPECT_EQ(with(key, "x"), 1u) << key;
  }
  for (const std::string& value : {std::string("a-"), std::string("a:b"), std::string(64, 'a')}) {
    EXPECT_EQ(with("a", value), 1u) << value;
  }
}

TEST(ValidateTest, LabelsAndAnnotationsAreTakenAsKubernetesTakesThem) {
  EXPECT_THAT(OfCluster([](ClusterSpec& s) {
                s.pod.labels = {{"team", ""}, {"example.com/tier", "a_b.c-1"}, {"A", "B"}};
                s.pod.annotations = {{"Example.com/Any", "any text: /metrics"}};
              }),
              IsEmpty());
}

TEST(ValidateTest, AFormedClusterAcceptsOnlyTheNewestStateAsItsNewSource) {
  EtcdCluster formed;
  formed.status.cluster_id = "cafe";
  EtcdCluster edited = formed;
  edited.spec.bootstrap.emplace().restore = {.store_ref = LocalRef{"s"}, .path = "db/a"};
  EXPECT_NE(Describe(ValidateChange(formed, edited)), "");
  edited.spec.bootstrap->restore->newest = true;
  EXPECT_EQ(Describe(ValidateChange(formed, edited)), "");
  EtcdCluster reverted = edited;
  reverted.spec.bootstrap->restore = {.store_ref = LocalRef{"s"}, .path = "db/a/latest"};
  EXPECT_NE(Describe(ValidateChange(edited, reverted)), "");
  edited.status.reached.restore_source = "db/a/latest";
  EXPECT_EQ(Describe(ValidateChange(edited, reverted)), "") << "the cluster was created from it";
}

TEST(ValidateTest, MigrateFromCanBeRemovedAfterTheMigrationAndComeBackWithARollback) {
  EtcdCluster without;
  without.status.cluster_id = "cafe";
  without.status.defaults = "3-history";
  EtcdCluster with = without;
  with.spec.bootstrap.emplace().migrate_from = MigrateSpec{{"http://a:2379"}, {}};
  EXPECT_EQ(Describe(ValidateChange(with, without)), "");
  EXPECT_EQ(Describe(ValidateChange(without, with)), "");
  with.status.operation.emplace().type = OperationType::kMigrate;
  EXPECT_NE(Describe(ValidateChange(with, without)), "");
}

}  // namespace
}  // namespace quorate::op::api
