// The whole way of a backup with real peers: etcd -> quoratectl -> MinIO -> quoratectl -> etcd.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "tests/peers/etcd.h"
#include "tests/peers/minio.h"
#include "tests/support/files.h"
#include "tests/support/root.h"

namespace quorate {
namespace {

using test::CommandResult;
using test::EtcdServer;
using test::MinioServer;
using test::Part;

class BackupTest : public testing::Test {
 protected:
  void SetUp() override {
    if (Part("etcd").empty()) FAIL() << test::kNoEtcd;
    if (Part("minio").empty()) FAIL() << test::kNoMinio;
    minio_ = std::make_unique<MinioServer>(Part("minio"));
    etcd_ = std::make_unique<EtcdServer>(Part("etcd"));
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    ASSERT_TRUE(minio_->AwaitReady()) << minio_->Log();
    for (int i = 0; i < 20; ++i) Etcdctl({"put", "key" + std::to_string(i % 7), std::to_string(i)});
    Etcdctl({"del", "key3"});
  }

  CommandResult Etcdctl(std::vector<std::string> words) {
    words.insert(words.begin(), {test::Program("etcdctl"), "--endpoints", etcd_->endpoint()});
    CommandResult result = test::RunCommand(words);
    EXPECT_EQ(result.exit, 0) << result.err;
    return result;
  }
  CommandResult Backup(std::vector<std::string> words, const std::string& secret = "") {
    words.insert(words.begin(),
                 {test::Program("quoratectl"), "--endpoints", etcd_->endpoint(),
                  "--command-timeout=2s", "backup", "--store", "s3://backups/p", "--s3-endpoint",
                  minio_->endpoint(), "--termination-log", report_});
    return test::RunCommand(
        words, "",
        {{"AWS_ACCESS_KEY_ID", MinioServer::kAccessKey},
         {"AWS_SECRET_ACCESS_KEY", secret.empty() ? MinioServer::kSecretKey : secret},
         {"TMPDIR", scratch_.path()},
         {"QUORATE_TIMELINES", timelines_},
         {"QUORATE_MANIFESTS", manifests_},
         {"QUORATE_DELETED_ACCOUNTS", deleted_accounts_},
         {"QUORATE_TARGET_CLUSTER", target_cluster_},
         {"QUORATE_CHECK_ROOT_PASSWORD", root_password_ ? "true" : ""},
         {"QUORATE_SET_ROOT_PASSWORD", sets_root_password_ ? "true" : ""},
         {"QUORATE_ROOT_PASSWORD", root_password_.value_or("")}});
  }
  void Upload(const std::string& file, const std::string& key) {
    EXPECT_EQ(
        test::RunCommand({"/usr/bin/curl", "-sf", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u",
                          std::string(MinioServer::kAccessKey) + ":" + MinioServer::kSecretKey,
                          "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-T", file,
                          minio_->endpoint() + "/backups/p/" + key})
            .exit,
        0);
  }
  std::string Report() const { return test::ContentOf(report_); }

  test::ScratchDirectory scratch_;
  std::string report_ = scratch_.path() + "/report";
  std::string timelines_;
  std::string manifests_ = R"({"kind":"List"})";
  std::string deleted_accounts_;
  std::string target_cluster_;
  std::optional<std::string> root_password_;  // for a test restore to check
  bool sets_root_password_ = false;
  std::unique_ptr<MinioServer> minio_;
  std::unique_ptr<EtcdServer> etcd_;
};

// The operator took the trial of such a file for a failure, because its report said revision 0.
TEST(VerifyTest, TheReportOnAnEtcdctlSnapshotTellsItsRevision) {
  const test::ScratchDirectory scratch;
  const std::string report = scratch.path() + "/report";
  for (const std::string mode : {"--checksum-only", "--checksum-only=false"}) {
    const auto verified = test::RunCommand(
        {test::Program("quoratectl"), "backup", "verify", "3.6.14.db.gz", mode, "--store",
         "dir://" + test::SourceRoot() + "/tests/samples/etcd", "--termination-log", report},
        "", {{"TMPDIR", scratch.path()}});
    EXPECT_EQ(verified.exit, 0) << verified.err;
    EXPECT_THAT(verified.out, testing::HasSubstr("up to revision 45"));
    EXPECT_THAT(test::ContentOf(report), testing::HasSubstr("\"revision\":45,"));
  }
}

// "ip:port, HASH, REVISION"
std::string HashOf(const std::string& endpoint, const std::string& revision) {
  const auto result = test::RunCommand(
      {test::Program("etcdctl"), "--endpoints", endpoint, "endpoint", "hashkv", "--rev", revision});
  return result.out.substr(result.out.find(',') + 1) + result.err;
}

TEST_F(BackupTest, ASavedBackupIsListedVerifiedAndRestoredIntoAnEtcdWithTheSameHash) {
  const auto saved =
      Backup({"save", "--cluster-namespace=ns", "--cluster-name=db", "--cluster-uid=u"});
  ASSERT_EQ(saved.exit, 0) << saved.err;
  EXPECT_THAT(Report(), testing::StartsWith("{\"ok\":true,\"location\":\"ns/db/u/20"));
  EXPECT_THAT(Report(), testing::HasSubstr("\"revision\":22,"));

  const auto listed = Backup({"list", "ns/db"});
  EXPECT_THAT(listed.out, testing::StartsWith("ns/db/u/20"));
  const auto verified = Backup({"verify", "ns/db/u/latest"});
  EXPECT_EQ(verified.exit, 0) << verified.err;
  EXPECT_THAT(verified.out, testing::HasSubstr("at revision 22 matches"));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(scratch_.path()), {}), 1)
      << "only the report may remain";

  const std::string expected = HashOf(etcd_->endpoint(), "22");
  const std::string data = scratch_.path() + "/data";
  const EtcdServer::Ports ports;
  const std::string peer = "http://127.0.0.1:" + std::to_string(ports.peer);
  const std::vector<std::string> restore = {"restore",
                                            "ns/db/u/latest",
                                            "--data-dir",
                                            data,
                                            "--initial-cluster",
                                            "default=" + peer,
                                            "--initial-advertise-peer-urls",
                                            peer,
                                            "--initial-cluster-token",
                                            "t2"};
  const auto restored = Backup(restore);
  ASSERT_EQ(restored.exit, 0) << restored.err;
  EXPECT_THAT(restored.out, testing::HasSubstr(", revision 22"));
  const auto again = Backup(restore);
  EXPECT_EQ(again.exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"DirectoryInUse\""));
  auto skipping = restore;
  skipping.push_back("--skip-existing");
  EXPECT_EQ(Backup(skipping).exit, 0);

  EtcdServer reborn(Part("etcd"), {"--data-dir=" + data}, ports);
  ASSERT_TRUE(reborn.AwaitHealthy()) << reborn.Log();
  EXPECT_EQ(HashOf(reborn.endpoint(), "22"), expected);
}

TEST_F(BackupTest, ATestRestoreFailsIfRootCouldNotLogInToTheRestoredData) {
  const auto save = [&](const std::string& name) {
    return Backup({"save", "--cluster-namespace=ns", "--cluster-name=" + name, "--cluster-uid=u",
                   "--user=root:old"});
  };
  const auto verify = [&](const std::string& name, std::optional<std::string> password) {
    root_password_ = std::move(password);
    const int exit = Backup({"verify", "ns/" + name + "/latest"}).exit;
    return exit == 0 ? "passed" : Report();
  };
  Etcdctl({"user", "add", "root:old"});
  Etcdctl({"user", "grant-role", "root", "root"});
  ASSERT_EQ(save("open").exit, 0) << Report();
  Etcdctl({"auth", "enable"});
  ASSERT_EQ(save("locked").exit, 0) << Report();

  EXPECT_THAT(verify("locked", "new"),
              testing::AllOf(testing::HasSubstr(R"("reason":"RootPasswordMismatch")"),
                             testing::HasSubstr("another password")));
  EXPECT_THAT(verify("locked", ""), testing::HasSubstr("spec.auth.useRootPassword"));
  EXPECT_EQ(verify("locked", "old"), "passed");
  EXPECT_EQ(verify("locked", std::nullopt), "passed") << "as for a cluster with TLS";
  EXPECT_EQ(verify("open", "new"), "passed");
  EXPECT_EQ(verify("open", ""), "passed");
  sets_root_password_ = true;
  EXPECT_EQ(verify("locked", "new"), "passed");
  EXPECT_EQ(verify("locked", ""), "passed") << "the operator generates one before the restore";
}

TEST_F(BackupTest, ARestoreGivesRootTheClustersPasswordAndKeepsTheOtherAccounts) {
  Etcdctl({"user", "add", "root:old"});
  Etcdctl({"user", "grant-role", "root", "root"});
  Etcdctl({"user", "add", "app:word"});
  Etcdctl({"user", "grant-role", "app", "root"});
  Etcdctl({"auth", "enable"});
  const auto saved = Backup({"save", "--cluster-namespace=ns", "--cluster-name=db",
                             "--cluster-uid=u", "--user=root:old"});
  ASSERT_EQ(saved.exit, 0) << saved.err;
  for (const std::string format : {"etcd", "quorate"}) {
    SCOPED_TRACE(format);
    const std::string data = scratch_.path() + "/" + format;
    const EtcdServer::Ports ports;
    const std::string peer = "http://127.0.0.1:" + std::to_string(ports.peer);
    const auto restore = [&](const std::string& password, bool sets) {
      root_password_ = password;
      sets_root_password_ = sets;
      return Backup({"restore", "ns/db/u/latest", "--data-dir=" + data,
                     "--database-format=" + format, "--initial-cluster=default=" + peer,
                     "--initial-advertise-peer-urls=" + peer});
    };
    for (const bool sets : {false, true}) {
      ASSERT_EQ(restore("", sets).exit, 1) << "nobody could log in";
      EXPECT_THAT(Report(), testing::HasSubstr(R"("reason":"RootPasswordMismatch")"));
    }
    const auto restored = restore("generated", true);
    ASSERT_EQ(restored.exit, 0) << restored.err;
    EXPECT_THAT(restored.out + restored.err + Report(),
                testing::Not(testing::HasSubstr("generated")));

    EtcdServer reborn(format == "etcd" ? Part("etcd") : test::Program("quorate-server"),
                      {"--data-dir=" + data}, ports);
    ASSERT_TRUE(reborn.AwaitHealthy()) << reborn.Log();
    const auto can_read = [&](const std::string& user) {
      return test::RunCommand({test::Program("etcdctl"), "--endpoints", reborn.endpoint(),
                               "--user=" + user, "get", "key1"})
                 .exit == 0;
    };
    EXPECT_TRUE(can_read("root:generated"));
    EXPECT_FALSE(can_read("root:old"));
    EXPECT_TRUE(can_read("app:word"));
  }
}

TEST_F(BackupTest, ReportsTellTheOperatorTheTimelineAndWhetherThereIsNewerData) {
  const std::vector<std::string> save = {"save", "--cluster-namespace=ns", "--cluster-name=db",
                                         "--cluster-uid=u"};
  timelines_ = R"([{"id":"t1","start":"yesterday"}])";
  EXPECT_THAT(Backup(save).err, testing::HasSubstr("InvalidArguments: QUORATE_TIMELINES: "));
  timelines_ = R"([{"id":"t1","cause":"Restore","start":"2020-01-01T00:00:00Z"}])";
  ASSERT_EQ(Backup(save).exit, 0);
  EXPECT_THAT(Report(), testing::HasSubstr(R"("timeline":"t1")"));
  Etcdctl({"put", "later", "1"});
  timelines_.clear();
  ASSERT_EQ(Backup(save).exit, 0);
  EXPECT_THAT(Report(), testing::HasSubstr(R"("timeline":"t1")")) << "the store has its record";

  target_cluster_ = "ns/db";
  ASSERT_EQ(Backup({"verify", "ns/db", "--revision=22", "--timeline=t1"}).exit, 0);
  EXPECT_THAT(Report(), testing::HasSubstr(R"("newerRevision":"23")"));
  ASSERT_EQ(Backup({"verify", "ns/db/latest"}).exit, 0);
  EXPECT_THAT(Report(), testing::Not(testing::HasSubstr("newer")));
  ASSERT_EQ(Backup({"moments", "ns/db"}).exit, 0);
  EXPECT_THAT(Report(), testing::HasSubstr(R"("timeline":"t1","firstRevision":23)"));
}

TEST_F(BackupTest, TheStoreHasTheManifestsAndTheNewestPointOfAnEarlierCluster) {
  ASSERT_EQ(Backup({"save", "--cluster-namespace=ns", "--cluster-name=db", "--cluster-uid=u"}).exit,
            0);
  EXPECT_THAT(
      Backup({"resolve", "ns/db", "-w", "json"}).out,
      testing::AllOf(testing::StartsWith(R"({"cluster":"ns/db","copies":[{"folder":"ns/db/u",)"),
                     testing::HasSubstr(R"(],"folder":"ns/db/u","manifests":{"kind":"List"},)"),
                     testing::HasSubstr(R"("manifestsFolder":"ns/db/u",)"),
                     testing::HasSubstr(R"("newestRevision":22,)")));
  etcd_ = std::make_unique<EtcdServer>(Part("etcd"));
  ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
  ASSERT_EQ(Backup({"save", "--cluster-namespace=ns", "--cluster-name=db", "--cluster-uid=v"}).exit,
            0);
  EXPECT_THAT(Report(), testing::HasSubstr(R"("newerRevision":"22")"));
  EXPECT_THAT(Backup({"restore-keys", "ns/db/u", "key1", "--newest"}).out,
              testing::HasSubstr("1 key created"));
}

TEST_F(BackupTest, HashesStillMatchAfterACompactionAndWritesSinceThen) {
  Etcdctl({"compaction", "15", "--physical"});
  Etcdctl({"put", "key9", "late"});
  ASSERT_EQ(Backup({"save"}).exit, 0);
  const auto verified = Backup({"verify", "latest"});
  EXPECT_THAT(verified.out, testing::HasSubstr("at revision 23 matches")) << verified.err;
}

TEST_F(BackupTest, ADamagedObjectIsRefusedAndLeavesNothing) {
  ASSERT_EQ(Backup({"save"}).exit, 0);
  const std::string list = Backup({"list"}).out;
  const std::string location = list.substr(0, list.find(','));
  // Another cluster's snapshot under this one's name: sound in itself, but not what the manifest
  // describes.
  Upload("/etc/hostname", location + "/snapshot.db.zst");
  const std::string data = scratch_.path() + "/data";
  const auto restored = Backup({"restore", location, "--data-dir", data});
  EXPECT_EQ(restored.exit, 1);
  EXPECT_THAT(restored.err, testing::StartsWith("Error: BackupDamaged: backup s3://backups/p/"));
  EXPECT_THAT(Report(), testing::StartsWith("{\"ok\":false,\"reason\":\"BackupDamaged\""));
  EXPECT_TRUE(std::filesystem::is_empty(data));
  EXPECT_EQ(Backup({"verify", location}).exit, 1);
}

TEST_F(BackupTest, AnEncryptedBackupAndItsCopyElsewhereNeedTheKey) {
  const std::string keys = "--encryption-keys=" + scratch_.path();
  std::ofstream(scratch_.path() + "/k1") << std::string(32, 'a');
  std::ofstream(scratch_.path() + "/k2") << std::string(64, 'b') << "\n";
  ASSERT_EQ(Backup({"save", keys, "--encryption-key=k1"}).exit, 0);
  EXPECT_THAT(Report(), testing::HasSubstr("\"encryptionKey\":\"k1\""));
  Etcdctl({"put", "k", "v"});
  ASSERT_EQ(Backup({"save", keys, "--encryption-key=k2"}).exit, 0);

  const std::string other = "dir://" + scratch_.path() + "/other";
  const auto copied = Backup({"copy", "--all", "--to", other, "--upload-limit=10Mi"});
  ASSERT_EQ(copied.exit, 0) << copied.err;
  const std::string list = Backup({"list", "--store", other}).out;
  EXPECT_EQ(list, Backup({"list"}).out);
  const std::string oldest = list.substr(0, list.find(','));
  for (const std::string& location : {oldest, std::string("latest")}) {
    const std::string command = "--encryption-key-command=cat " + scratch_.path() + "/{key}";
    for (const std::string& source : {keys, command}) {
      EXPECT_THAT(Backup({"verify", location, "--store", other, source}).out,
                  testing::EndsWith(" matches\n"));
    }
  }
  EXPECT_EQ(Backup({"restore", "latest", "--data-dir", scratch_.path() + "/data"}).exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"KeyMissing\""));
  EXPECT_FALSE(std::filesystem::exists(scratch_.path() + "/data"));
}

TEST_F(BackupTest, ASnapshotFileOfEtcdctlIsRestoredWithoutAManifest) {
  const std::string file = scratch_.path() + "/old.db";
  Etcdctl({"snapshot", "save", file});
  ASSERT_EQ(test::RunCommand({"/usr/bin/gzip", file}).exit, 0);
  Upload(file + ".gz", "old/etcd.db.gz");
  const auto restored =
      Backup({"restore", "old/etcd.db.gz", "--data-dir", scratch_.path() + "/data"});
  ASSERT_EQ(restored.exit, 0) << restored.err;
  EXPECT_THAT(restored.out, testing::HasSubstr(", revision 22"));
  EXPECT_EQ(Backup({"verify", "old/etcd.db.gz"}).exit, 0);
}

TEST_F(BackupTest, AMissingUserIsReportedAsAccessDenied) {
  Etcdctl({"user", "add", "root:secret"});
  Etcdctl({"auth", "enable"});
  EXPECT_THAT(Backup({"save"}).err, testing::AllOf(testing::HasSubstr("ClusterAccessDenied: "),
                                                   testing::HasSubstr("add --user")));
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"ClusterAccessDenied\""));
  EXPECT_EQ(Backup({"save", "--user=root:secret"}).exit, 0);
}

TEST_F(BackupTest, AFailureNamesWhoFailed) {
  EXPECT_EQ(Backup({"save"}, "wrong").exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"AccessDenied\""));
  EXPECT_EQ(Backup({"restore", "no/such", "--data-dir", scratch_.path() + "/d"}).exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"BackupNotFound\""));
  etcd_->Kill();
  EXPECT_EQ(Backup({"save"}).exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"ClusterUnreachable\""));
  EXPECT_EQ(Backup({"list"}).out, "") << "a failed run leaves no backup";
  minio_->Kill();
  EXPECT_EQ(Backup({"list"}).exit, 1);
  EXPECT_THAT(Report(), testing::HasSubstr("\"reason\":\"StoreUnreachable\""));
}

TEST_F(BackupTest, RetainKeepsTheNewest) {
  for (int i = 0; i < 3; ++i) {
    Etcdctl({"put", "k", std::to_string(i)});
    ASSERT_EQ(Backup({"save", "--cluster-name=c", "--cluster-uid=u"}).exit, 0);
  }
  EXPECT_EQ(Backup({"retain", "c/u"}).exit, 128);
  EXPECT_THAT(Backup({"retain", "c/u", "--keep-last=2", "--dry-run"}).out,
              testing::MatchesRegex("c/u/[^/]+Z-23-[0-9a-f]+ would be deleted\n"));
  EXPECT_EQ(Backup({"retain", "c/u", "--keep-last=2"}).exit, 0);
  const std::string left = Backup({"list"}).out;
  EXPECT_EQ(std::count(left.begin(), left.end(), '\n'), 2);
  EXPECT_THAT(left, testing::Not(testing::HasSubstr("Z-23-")));
}

// A cluster that was re-created from a hand-written manifest got its deleted users back.
TEST_F(BackupTest, ARestoreDropsTheAccountsThatWereDeletedSinceTheBackup) {
  for (const char* user : {"root", "ann", "bob", "eve", "joe"})
    Etcdctl({"user", "add", user, "--no-password"});
  for (const char* role : {"admin", "reader"}) {
    Etcdctl({"role", "add", role});
    Etcdctl({"user", "grant-role", "ann", role});
  }
  const auto save = [&](const std::string& uid, const std::string& record) {
    manifests_ =
        R"({"items":[{"metadata":{"annotations":{"quorate.dev/accounts":")" + record + R"("}}}]})";
    EXPECT_EQ(
        Backup({"save", "--cluster-namespace=ns", "--cluster-name=db", "--cluster-uid=" + uid})
            .exit,
        0);
  };
  save("u", R"({\"deletedUsers\":[\"eve\",\"root\"],\"deletedRoles\":[\"admin\"]})");
  save("recreated", R"({\"deletedUsers\":[\"bob\"]})");
  deleted_accounts_ = R"({"deletedUsers":["joe"]})";
  const std::string data = "--data-dir=" + scratch_.path() + "/data";
  const auto restored = Backup({"restore", "ns/db/u/latest", data});
  ASSERT_EQ(restored.exit, 0) << restored.err;

  const std::string hash = HashOf(etcd_->endpoint(), "22");
  etcd_ = std::make_unique<EtcdServer>(Part("etcd"), std::vector<std::string>{data});
  ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
  EXPECT_EQ(Etcdctl({"user", "list"}).out, "ann\nroot\n");
  EXPECT_EQ(Etcdctl({"role", "list"}).out, "reader\n");
  EXPECT_EQ(Etcdctl({"user", "get", "ann"}).out, "User: ann\nRoles: reader\n");
  EXPECT_EQ(HashOf(etcd_->endpoint(), "22"), hash);
}

}  // namespace
}  // namespace quorate
