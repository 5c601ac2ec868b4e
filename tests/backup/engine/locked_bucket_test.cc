// Every object of a real MinIO's bucket with Object Lock is deleted, and quoratectl recovers them.
#include <gmock/gmock.h>

#include <csignal>
#include <fstream>
#include <regex>

#include "foundation/base/content_md5.h"
#include "tests/peers/etcd.h"
#include "tests/peers/minio.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate {
namespace {

using test::CommandResult;
using test::MinioServer;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

class LockedBucketTest : public testing::Test {
 protected:
  void SetUp() override {
    if (test::Part("etcd").empty()) FAIL() << test::kNoEtcd;
    if (test::Part("minio").empty()) FAIL() << test::kNoMinio;
    minio_.emplace(test::Part("minio"));
    etcd_.emplace(test::Part("etcd"));
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    ASSERT_TRUE(minio_->AwaitReady()) << minio_->Log();
    ASSERT_EQ(S3("PUT", "locked", {"-H", "x-amz-bucket-object-lock-enabled: true"}), "");
    ASSERT_EQ(Send("PUT", "locked?object-lock=",
                   "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
                   "<DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention>"
                   "</Rule></ObjectLockConfiguration>"),
              "");
  }

  std::string S3(const std::string& method, const std::string& path, Words more = {}) const {
    more.insert(more.begin(),
                {"/usr/bin/curl", "-sS", "--noproxy", "*", "-X", method, "--aws-sigv4",
                 "aws:amz:us-east-1:s3", "-u",
                 std::string(MinioServer::kAccessKey) + ":" + MinioServer::kSecretKey, "-H",
                 "x-amz-content-sha256: UNSIGNED-PAYLOAD", minio_->endpoint() + "/" + path});
    const CommandResult result = test::RunCommand(more);
    return result.out + result.err;
  }
  std::string Send(const std::string& method, const std::string& path, const std::string& body) {
    return S3(method, path,
              {"-H", "Content-Type: application/xml", "-H", "Content-MD5: " + ContentMd5(body),
               "--data-binary", body});
  }
  static Words TextsOf(const std::string& element, const std::string& xml) {
    const std::regex pattern("<" + element + ">([^<]*)<");
    return {std::sregex_token_iterator(xml.begin(), xml.end(), pattern, 1), {}};
  }
  Words Keys() const { return TextsOf("Key", S3("GET", bucket_ + "?list-type=2")); }
  void Delete(const Words& keys) const {
    for (const std::string& key : keys) ASSERT_EQ(S3("DELETE", bucket_ + "/" + key), "");
  }
  Words Line(Words words) const {
    words.insert(words.begin(),
                 {test::Program("quoratectl"), "--endpoints", etcd_->endpoint(), "backup",
                  "--store=s3://" + bucket_ + "/p", "--s3-endpoint", minio_->endpoint()});
    return words;
  }
  // The output of the command, which must exit with this code.
  std::string Backup(const Words& words, int exit = 0) const {
    const CommandResult result = test::RunCommand(Line(words), "", variables_);
    EXPECT_EQ(result.exit, exit) << result.err;
    return result.out + result.err;
  }
  std::string Save() const {
    const std::string out = Backup({"save", "--cluster-name=db", "--cluster-uid=u"});
    const std::size_t begin = out.find("Location ") + 9;
    return out.substr(begin, out.find('\n', begin) - begin);
  }
  // Each write gets a segment of its own.
  void WriteAndArchive(int writes) {
    test::ChildProcess archiver(
        Line({"archive", "--cluster-name=db", "--cluster-uid=u", "--interval=1s"}),
        scratch_.path() + "/archiver.log", variables_);
    for (int revision = 2; revision < 2 + writes; ++revision) {
      test::RunCommand({test::Program("quoratectl"), "--endpoints", etcd_->endpoint(), "put",
                        "key" + std::to_string(revision), "v"});
      ASSERT_TRUE(test::WaitFor(
          [&] {
            return Backup({"ranges"}).find(", 1, " + std::to_string(revision) + ",") !=
                   std::string::npos;
          },
          std::chrono::seconds(60)));
    }
    archiver.Signal(SIGTERM);
    archiver.Wait();
  }

  test::ScratchDirectory scratch_;
  std::optional<MinioServer> minio_;
  std::optional<test::EtcdServer> etcd_;
  std::string bucket_ = "locked";
  std::map<std::string, std::string> variables_ = {
      {"AWS_ACCESS_KEY_ID", MinioServer::kAccessKey},
      {"AWS_SECRET_ACCESS_KEY", MinioServer::kSecretKey},
      {"TMPDIR", scratch_.path()}};
};

TEST_F(LockedBucketTest, EveryArchivedWriteIsRestoredAfterAllObjectsWereDeleted) {
  Backup({"check"});
  EXPECT_THAT(Backup({"list"}), Not(HasSubstr("undelete"))) << "a check leaves a delete marker";
  const std::string base = Save();
  WriteAndArchive(3);
  const Words keys = Keys();
  const std::string version =
      TextsOf("VersionId", S3("GET", "locked?prefix=p%2Fdb&versions=")).at(0);
  EXPECT_THAT(S3("DELETE", "locked/" + keys[0] + "?versionId=" + version), HasSubstr("WORM"));
  Delete(keys);
  Delete(keys);
  ASSERT_THAT(Keys(), testing::IsEmpty());

  for (const char* listing : {"list", "ranges", "resolve"})
    EXPECT_THAT(Backup({listing, "db"}), HasSubstr("\"quoratectl backup undelete db\""));
  for (const Words& words :
       {Words{"verify", "db", "--newest"}, {"verify", "db/latest"}, {"verify", base}})
    EXPECT_THAT(Backup(words, 1), AllOf(HasSubstr("BackupNotFound"), HasSubstr("undelete db")));
  EXPECT_THAT(Backup({"catalog"}), HasSubstr(R"("deletedBackups":true)"));
  EXPECT_THAT(Backup({"list", "d"}), Not(HasSubstr("undelete")));
  EXPECT_THAT(Backup({"undelete", "d"}), testing::StartsWith("0 objects undeleted"));
  EXPECT_THAT(Backup({"undelete", "--dry-run", "-w", "json"}),
              HasSubstr(R"([{"folder":"db/u","backups":1,"segments":3,)"));
  EXPECT_THAT(Keys(), testing::IsEmpty());

  Backup({"undelete", "db/"});
  EXPECT_EQ(Keys(), keys);
  EXPECT_THAT(Backup({"verify", "db", "--newest"}), HasSubstr("up to revision 4"));
  EXPECT_THAT(Backup({"undelete"}), testing::StartsWith("0 objects undeleted"));
}

TEST_F(LockedBucketTest, SinceLeavesEarlierDeletionsAlone) {
  const std::string expired = Save();
  const std::string kept = Save();
  Backup({"delete", expired});
  const Words keys = Keys();
  Delete(keys);
  const Words times =
      TextsOf("LastModified",
              S3("GET", "locked?prefix=" + std::regex_replace(keys[0], std::regex("/"), "%2F") +
                            "&versions="));
  EXPECT_THAT(Backup({"undelete", "--since", times.at(0)}), HasSubstr("2 objects stay deleted"));
  EXPECT_THAT(Backup({"list"}), AllOf(HasSubstr(kept), Not(HasSubstr(expired))));
  EXPECT_THAT(Backup({"undelete", "--since=yesterday"}, 128), HasSubstr("--since"));
  EXPECT_THAT(Backup({"undelete", "--since=2200-01-01T00:00:00Z"}, 128), HasSubstr("future"));
}

TEST_F(LockedBucketTest, MoreVersionsThanOneRequestTakes) {
  // curl expands the range, and sends one request for each name.
  const std::string records = "locked/p/db/u/origins/[1000-1519].json";
  ASSERT_EQ(Send("PUT", records, "{}"), "");
  for (int round = 0; round < 2; ++round) ASSERT_EQ(S3("DELETE", records), "");
  ASSERT_THAT(Keys(), testing::IsEmpty());
  EXPECT_THAT(Backup({"undelete"}), HasSubstr("520 objects undeleted"));
  EXPECT_EQ(Keys().size(), 520U);
}

TEST_F(LockedBucketTest, AMissingPermissionIsNamedAndDoesNotFailAListing) {
  Save();
  Delete(Keys());
  variables_ = {{"QUORATE_S3_ANONYMOUS", "true"}};
  const auto allow = [&](const std::string& actions) {
    ASSERT_EQ(Send("PUT", "locked?policy=",
                   R"({"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*",)"
                   R"("Resource":"arn:aws:s3:::locked","Action":[)" +
                       actions + "]}]}"),
              "");
  };
  EXPECT_THAT(Backup({"undelete"}, 1), HasSubstr("s3:ListBucketVersions"));
  allow(R"("s3:ListBucket")");
  EXPECT_THAT(Backup({"list"}), HasSubstr("no complete backup"));
  allow(R"("s3:ListBucket","s3:ListBucketVersions")");
  EXPECT_THAT(Backup({"undelete"}, 1),
              AllOf(HasSubstr("AccessDenied"), HasSubstr("s3:DeleteObjectVersion")));
  EXPECT_THAT(Keys(), testing::IsEmpty());
}

TEST_F(LockedBucketTest, AStoreWithoutVersionsSaysSo) {
  bucket_ = MinioServer::kBucket;
  Save();
  Delete(Keys());
  EXPECT_THAT(Backup({"list"}), Not(HasSubstr("undelete")));
  EXPECT_THAT(Backup({"undelete"}, 1), HasSubstr("the bucket has no versioning"));
  EXPECT_THAT(Backup({"undelete", "--store=dir://" + scratch_.path()}, 128),
              HasSubstr("only with s3:// stores"));
}

}  // namespace
}  // namespace quorate
