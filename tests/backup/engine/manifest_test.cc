#include "backup/snapshot/manifest.h"

#include <gmock/gmock.h>

#include "backup/contract/failure.h"
#include "backup/snapshot/report.h"
#include "backup/snapshot/save.h"

namespace quorate::backup {
namespace {

snapshot::Manifest Example() {
  snapshot::Manifest manifest;
  manifest.created = "2026-11-21T08:43:00Z";
  manifest.cluster_id = "48276a8f75b6a87";
  manifest.name_space = "prod";
  manifest.cluster_name = "db";
  manifest.cluster_uid = "u-1";
  manifest.member = "db-x1";
  manifest.member_id = "2e12";
  manifest.server_version = "3.6.14";
  manifest.storage_version = "3.6.0";
  manifest.revision = 42;
  manifest.size_bytes = 20512;
  manifest.stored_bytes = 1192;
  manifest.sha256 = "83";
  manifest.database_sha256 = "3e";
  manifest.hashes = {{3883384233U, 6}, {1, -1}};
  manifest.tool = "quoratectl 0.1.0";
  return manifest;
}

TEST(ManifestTest, SurvivesARoundTrip) {
  EXPECT_EQ(snapshot::ParseManifest(snapshot::ToJson(Example())).value(), Example());
}

TEST(ManifestTest, ABackupBeforeAReturnKeepsWhereTheClusterWentBackTo) {
  snapshot::Manifest manifest = Example();
  EXPECT_EQ(snapshot::ToJson(manifest).find("returnsTo"), std::string::npos);
  manifest.returns_to = "prod/db/u-1/20261120T030000Z-30-0badcafe --time=2026-11-20T04:00:00Z";
  EXPECT_EQ(snapshot::ParseManifest(snapshot::ToJson(manifest)).value(), manifest);
  const codec::SealKey key{"k", std::string(codec::kSealKeyBytes, 'k')};
  EXPECT_EQ(snapshot::OpenManifest(snapshot::SealManifest(manifest, key), key)->returns_to,
            manifest.returns_to);
}

// Tools that were released before there was encryption read and compare these bytes.
TEST(ManifestTest, WithoutEncryptionTheTextIsThatOfTheFirstFormat) {
  snapshot::Manifest manifest = Example();
  manifest.hashes.pop_back();
  EXPECT_EQ(snapshot::ToJson(manifest), R"({
  "format": "quorate.dev/backup/v1",
  "created": "2026-11-21T08:43:00Z",
  "cluster": {
    "id": "48276a8f75b6a87",
    "namespace": "prod",
    "name": "db",
    "uid": "u-1"
  },
  "member": {
    "name": "db-x1",
    "id": "2e12",
    "version": "3.6.14"
  },
  "snapshot": {
    "object": "snapshot.db.zst",
    "compression": "zstd",
    "revision": 42,
    "sizeBytes": 20512,
    "storedBytes": 1192,
    "sha256": "83",
    "databaseSha256": "3e",
    "storageVersion": "3.6.0",
    "hashKV": [
      {
        "hash": 3883384233,
        "compactRevision": 6
      }
    ]
  },
  "tool": "quoratectl 0.1.0"
}
)");
}

codec::SealKey ManifestKey(char byte) {
  return {"2027-01", std::string(codec::kSealKeyBytes, byte)};
}

TEST(ManifestTest, OnlyTheKeyRevealsWhatDependsOnTheContent) {
  snapshot::Manifest example = Example();
  example.database_sha256 = "0123456789abcdef";
  const std::string text = snapshot::SealManifest(example, ManifestKey('a'));
  EXPECT_THAT(text, testing::HasSubstr("\"format\": \"quorate.dev/backup/v2\""));
  EXPECT_THAT(text, testing::HasSubstr("\"key\": \"2027-01\""));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("0123456789abcdef")));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("3883384233")));

  const snapshot::Manifest closed = snapshot::ParseManifest(text).value();
  EXPECT_EQ(closed.revision, example.revision);
  EXPECT_EQ(closed.key_id, ManifestKey('a').Id());
  EXPECT_EQ(closed.database_sha256, "");
  EXPECT_EQ(snapshot::ToJson(closed), text);
  const snapshot::Manifest open = snapshot::OpenManifest(text, ManifestKey('a')).value();
  EXPECT_EQ(open.database_sha256, example.database_sha256);
  EXPECT_EQ(open.hashes, example.hashes);
  EXPECT_EQ(snapshot::OpenManifest(text, ManifestKey('b')).error().code, Code::kFailedPrecondition);
}

TEST(ManifestTest, NoByteOfAnEncryptedBackupsManifestCanBeChanged) {
  const std::string text = snapshot::SealManifest(Example(), ManifestKey('a'));
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string changed = text;
    changed[i] = static_cast<char>(changed[i] ^ 1);
    EXPECT_FALSE(snapshot::OpenManifest(changed, ManifestKey('a')).ok()) << i << " " << changed;
  }
  std::string older = text;
  older.replace(older.find("\"revision\": 42"), 14, "\"revision\": 41");
  EXPECT_EQ(snapshot::OpenManifest(older, ManifestKey('a')).error().message,
            "manifest.json was changed after it was written");
  EXPECT_FALSE(snapshot::OpenManifest(text + " ", ManifestKey('a')).ok());
}

TEST(ManifestTest, SaysWhyATextIsNone) {
  EXPECT_EQ(snapshot::ParseManifest("").error().code, Code::kDataLoss);
  EXPECT_EQ(snapshot::ParseManifest("[]").error().code, Code::kDataLoss);
  EXPECT_THAT(snapshot::ParseManifest("{}").error().message,
              testing::HasSubstr("quorate.dev/backup/v1"));
  std::string json = snapshot::ToJson(Example());
  const std::size_t at = json.find("\"sha256\"");
  json.replace(at, 8, "\"sha1\"");
  EXPECT_THAT(snapshot::ParseManifest(json).error().message, testing::HasSubstr("sha256"));
}

// One such object in a bucket ended every listing of it, by running out of stack.
TEST(ManifestTest, ADeepTextIsNoneWhateverIsDeepInIt) {
  for (const std::string part : {"cluster", "member", "snapshot", "hashKV"}) {
    std::string deep = R"({"format":"quorate.dev/backup/v1","created":"x",)";
    if (part == "hashKV") {
      deep += R"("snapshot":{"revision":1,"sizeBytes":1,"storedBytes":1,"sha256":"",)"
              R"("databaseSha256":"",)";
    } else {
      deep += R"("snapshot":{},)";
    }
    deep += '"' + part + "\":";
    for (int i = 0; i < 150'000; ++i) deep += R"({"a":)";
    deep += "1" + std::string(part == "hashKV" ? 150'002 : 150'001, '}');
    EXPECT_EQ(snapshot::ParseManifest(deep).error().code, Code::kDataLoss) << part;
  }
}

TEST(ManifestTest, AFormatOfALaterVersionIsNotCalledDamaged) {
  const auto parsed = snapshot::ParseManifest(R"({"format":"quorate.dev/backup/v3"})");
  EXPECT_EQ(parsed.error().code, Code::kUnimplemented);
  EXPECT_THAT(parsed.error().message, testing::HasSubstr("use a newer quoratectl"));
}

TEST(ReportTest, IsOneLineWithTheFieldsThatOperatorsRead) {
  EXPECT_EQ(snapshot::SuccessReport("prod/db/u-1/x", Example()),
            "{\"ok\":true,\"location\":\"prod/db/u-1/x\",\"revision\":42,\"sizeBytes\":20512,"
            "\"storedBytes\":1192,\"sha256\":\"83\",\"clusterId\":\"48276a8f75b6a87\","
            "\"clusterUid\":\"u-1\",\"member\":\"db-x1\",\"memberId\":\"2e12\","
            "\"serverVersion\":\"3.6.14\"}\n");
  EXPECT_EQ(snapshot::FailureReport({Code::kPermissionDenied, "no\nway"}),
            "{\"ok\":false,\"reason\":\"AccessDenied\",\"message\":\"no\\nway\"}\n");
}

TEST(ReportTest, ReasonsTellWhoFailed) {
  EXPECT_EQ(failure::StoreReason(Code::kUnavailable), "StoreUnreachable");
  EXPECT_EQ(failure::StoreReason(Code::kNotFound), "BucketNotFound");
  EXPECT_EQ(failure::ClusterReason(Code::kUnavailable), "ClusterUnreachable");
  EXPECT_EQ(failure::Damaged("").reason, "BackupDamaged");
  EXPECT_EQ(failure::NotFound("").reason, "BackupNotFound");
  EXPECT_EQ(failure::KeyMissing("").reason, "KeyMissing");
  EXPECT_EQ(failure::DiskReason(Code::kResourceExhausted), "DiskFull");
}

TEST(ReportTest, FitsATerminationMessage) {
  EXPECT_LT(snapshot::FailureReport({Code::kUnknown, std::string(9000, 'x')}).size(), 4096U);
}

}  // namespace
}  // namespace quorate::backup
