// The messages of the store check when a step fails, against a fake store. The contract test runs
// the check against working stores.
#include "backup/objectstore/check_store.h"

#include <gtest/gtest.h>

#include <map>

#include "backup/objectstore/s3_store.h"
#include "tests/backup/objectstore/fake_cloud.h"

namespace quorate::backup::objectstore {
namespace {

using http::HttpRequest;
using http::HttpResponse;

// A bucket with one object, which refuses the requests of one method.
class CheckStoreTest : public testing::Test {
 protected:
  HttpResponse Answer(const HttpRequest& request) {
    if (request.method == refused_) {
      HttpResponse failure{
          403, {}, "<Error><Code>AccessDenied</Code><Message>no</Message></Error>"};
      if (!date_.empty()) failure.headers.Add("Date", date_);
      return failure;
    }
    if (request.method == "PUT") content_ = request.body;
    HttpResponse response;
    const bool list = request.query().find("list-type") != std::string::npos;
    response.body = list ? "<ListBucketResult><Contents><Key>check</Key><Size>1</Size></Contents></"
                           "ListBucketResult>"
                         : content_;
    return response;
  }
  Result<StoreCheckResult> Check() {
    S3Options options;
    options.bucket = "b";
    options.endpoint = cloud_.url();
    options.anonymous = true;
    return CheckStore(*MakeS3Store(options).value(), "check");
  }

  std::string refused_;
  std::string date_;
  std::string content_;
  FakeCloud cloud_{[this](const HttpRequest& request) { return Answer(request); }};
};

TEST_F(CheckStoreTest, ARefusalNamesTheStepAndTheMissingPermission) {
  refused_ = "PUT";
  const auto findings = Check();
  ASSERT_FALSE(findings.ok());
  EXPECT_EQ(findings.error(),
            (Error{Code::kPermissionDenied,
                   "cannot write objects: s3://b/check: HTTP status 403 AccessDenied: no; allow "
                   "these credentials to write objects here"}));
  refused_ = "GET";
  EXPECT_TRUE(Check().error().message.starts_with("cannot read objects: "));
  EXPECT_EQ(cloud_.Requests().back().method, "DELETE") << "the object must not stay";
}

// Such a store protects backups from an attacker who obtains the credentials.
TEST_F(CheckStoreTest, AStoreThatForbidsDeletionIsUsable) {
  refused_ = "DELETE";
  const auto findings = Check();
  ASSERT_TRUE(findings.ok()) << findings.error().message;
  EXPECT_TRUE(findings->delete_error.starts_with("cannot delete objects: "));
}

TEST_F(CheckStoreTest, ClockSkewHasItsOwnError) {
  refused_ = "PUT";
  date_ = "Wed, 24 Dec 2098 00:00:00 GMT";
  const auto findings = Check();
  ASSERT_FALSE(findings.ok());
  EXPECT_EQ(findings.error().code, Code::kFailedPrecondition);
  EXPECT_TRUE(findings.error().message.ends_with(" behind the store's; set the clock"));
}

TEST(WriteOnceBucketTest, PassesEveryCheck) {
  std::map<std::string, std::string> objects;
  FakeCloud cloud([&](const HttpRequest& request) {
    const std::string key(request.path().substr(request.path().rfind('/') + 1));
    if (request.method == "PUT" && objects.emplace(key, request.body).second) return HttpResponse();
    if (request.method != "GET") return HttpResponse{403, {}, ""};
    if (objects.contains(key)) return HttpResponse{200, {}, objects[key]};
    std::string list = "<ListBucketResult>";
    for (const auto& object : objects)
      list += "<Contents><Key>" + object.first + "</Key></Contents>";
    return HttpResponse{200, {}, list + "</ListBucketResult>"};
  });
  S3Options options;
  options.bucket = "b";
  options.endpoint = cloud.url();
  options.anonymous = true;
  const auto store = MakeS3Store(options).value();
  for (int check = 1; check <= 2; ++check) {
    const auto findings = CheckStore(*store, MakeCheckName());
    EXPECT_TRUE(findings.ok()) << findings.error().message;
  }
}

}  // namespace
}  // namespace quorate::backup::objectstore
