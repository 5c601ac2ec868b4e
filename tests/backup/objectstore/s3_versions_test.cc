// Version listings and refusals in the form that the Amazon S3 API reference gives them.
// tests/backup/engine/locked_bucket_test.cc uses a real MinIO.
#include <gmock/gmock.h>

#include "backup/objectstore/s3_store.h"
#include "backup/objectstore/versioned_store.h"
#include "tests/backup/objectstore/fake_cloud.h"

namespace quorate::backup::objectstore {
namespace {

class S3VersionsTest : public testing::Test {
 protected:
  static std::string Listed(const std::string& element, const std::string& key,
                            const std::string& id, int second, bool is_latest = false) {
    return "<" + element + "><Key>p/" + key + "</Key><VersionId>" + id + "</VersionId><IsLatest>" +
           (is_latest ? "true" : "false") + "</IsLatest><LastModified>2027-01-01T00:00:0" +
           std::to_string(second) + ".000Z</LastModified></" + element + ">";
  }
  void Answer(const std::string& body, int status = 200) {
    http::HttpResponse& response = responses_.emplace_back();
    response.status = status;
    response.body = body;
  }
  void AnswerPage(const std::string& entries, const std::string& next_version = "") {
    const std::string next =
        "<IsTruncated>true</IsTruncated><NextKeyMarker>p/a</NextKeyMarker>"
        "<NextVersionIdMarker>" +
        next_version + "</NextVersionIdMarker>";
    Answer("<ListVersionsResult>" + (next_version.empty() ? "" : next) + entries +
           "</ListVersionsResult>");
  }
  // Call it after the answers are set. The last one is repeated.
  VersionedStore& Open() {
    cloud_.emplace([responses = responses_, next = std::size_t{0}](const auto&) mutable {
      return responses[std::min(next++, responses.size() - 1)];
    });
    store_ =
        MakeS3Store({.bucket = "b", .prefix = "p", .endpoint = cloud_->url(), .anonymous = true})
            .value();
    responses_.clear();
    return dynamic_cast<VersionedStore&>(*store_);
  }
  Status Scan(const VersionQuery& query = {}) {
    return Open().ScanVersions(query, [this](VersionedObject object) {
      objects_.push_back(std::move(object));
      return true;
    });
  }

  std::vector<http::HttpResponse> responses_;
  std::optional<FakeCloud> cloud_;
  std::unique_ptr<ObjectStore> store_;
  std::vector<VersionedObject> objects_;
};

TEST_F(S3VersionsTest, FindsTheMarkersAboveTheNewestDataAcrossPages) {
  AnswerPage(Listed("DeleteMarker", "a", "m3", 5, true), "m3");
  AnswerPage(Listed("DeleteMarker", "a", "m2", 4) + Listed("Version", "a", "v2", 3), "v2");
  AnswerPage(Listed("DeleteMarker", "a", "m1", 2) + Listed("Version", "a", "v1", 1) +
             Listed("Version", "b", "v", 2, true) + Listed("DeleteMarker", "b", "m", 2) +
             Listed("DeleteMarker", "c", "null", 1, true));
  ASSERT_TRUE(Scan().ok());
  ASSERT_EQ(objects_.size(), 3U);
  EXPECT_EQ(objects_[0].key, "a");
  EXPECT_THAT(objects_[0].markers, testing::ElementsAre("m2", "m3"));
  EXPECT_EQ(objects_[0].deleted, ParseInstant("2027-01-01T00:00:04Z"));
  EXPECT_FALSE(objects_[1].deleted) << "it was written again";
  EXPECT_TRUE(objects_[2].deleted && !objects_[2].written) << "its data has expired";
  EXPECT_THAT(std::string(cloud_->Requests().back().query()),
              testing::AllOf(testing::HasSubstr("key-marker=p%2Fa&"),
                             testing::HasSubstr("version-id-marker=v2&")));
}

TEST_F(S3VersionsTest, NeverTakesAPartOfTheListForTheWhole) {
  AnswerPage(Listed("Version", "a", "v", 1), "v");
  EXPECT_FALSE(Scan().ok()) << "the same page comes again and again";
  Answer("<ListVersionsResult>" + Listed("Version", "a", "v", 1));
  EXPECT_FALSE(Scan().ok());
  Answer("<ListBucketResult></ListBucketResult>");
  EXPECT_FALSE(Scan().ok()) << "the service ignores the parameter";
  AnswerPage(Listed("DeleteMarker", "a", "", 1, true));
  EXPECT_FALSE(Scan().ok());
  AnswerPage(Listed("Version", "a", "v", 1), "v");
  EXPECT_TRUE(Scan({.pages_max = 1}).ok());
}

TEST_F(S3VersionsTest, ARefusalNamesThePermission) {
  Answer("<Error><Code>AccessDenied</Code></Error>", 403);
  EXPECT_THAT(Scan().error().message, testing::HasSubstr("s3:ListBucketVersions"));
  Answer("<DeleteResult><Error><Key>p/a</Key><Code>AccessDenied</Code></Error></DeleteResult>");
  const Status refused = Open().Undelete(std::vector(1001, VersionedObject{.markers = {"m"}}));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, Code::kPermissionDenied);
  EXPECT_THAT(refused.error().message, testing::HasSubstr("s3:DeleteObjectVersion"));
  EXPECT_EQ(cloud_->Requests().size(), 1U);
}

}  // namespace
}  // namespace quorate::backup::objectstore
