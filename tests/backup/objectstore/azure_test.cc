// Azure's authorization methods, against a fake on 127.0.0.1. The contract test runs the store
// against an emulator that verifies signatures.
#include <gmock/gmock.h>

#include <fstream>
#include <map>

#include "backup/objectstore/open_store.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/objectstore/fake_cloud.h"
#include "tests/peers/process.h"

namespace quorate::backup::objectstore {
namespace {

using http::HttpRequest;
using http::HttpResponse;
using testing::HasSubstr;
using Variables = std::map<std::string, std::string>;

Result<std::unique_ptr<ObjectStore>> OpenAzureAt(const FakeCloud& cloud,
                                                 const Variables& variables) {
  static io::RealDisk disk;
  const auto environment = [&](const std::string& name) {
    const auto found = variables.find(name);
    return found == variables.end() ? std::nullopt : std::optional<std::string>(found->second);
  };
  return OpenStore({.store = "azure://acc/etcd/prod", .azure_endpoint = cloud.url()}, disk,
                   environment);
}

Status PutInto(const FakeCloud& cloud, const Variables& variables) {
  const auto store = TRY(OpenAzureAt(cloud, variables));
  return store->Put("k", "v");
}

TEST(AzureIdentityTest, AWorkloadIdentityIsExchangedForAToken) {
  FakeCloud cloud([](const HttpRequest& request) {
    HttpResponse response;
    if (request.method == "POST") response.body = R"({"access_token":"azure","expires_in":3599})";
    return response;
  });
  const test::ScratchDirectory scratch;
  std::ofstream(scratch.path() + "/token") << "a.b.c";
  const Status put = PutInto(cloud, {{"AZURE_CLIENT_ID", "client"},
                                     {"AZURE_TENANT_ID", "tenant"},
                                     {"AZURE_AUTHORITY_HOST", cloud.url() + "/"},
                                     {"AZURE_FEDERATED_TOKEN_FILE", scratch.path() + "/token"}});
  ASSERT_TRUE(put.ok()) << put.error().message;
  const auto requests = cloud.Requests();
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(requests[0].target, "/tenant/oauth2/v2.0/token");
  EXPECT_THAT(requests[0].body, HasSubstr("client_assertion=a.b.c&"));
  EXPECT_EQ(requests[1].target, "/etcd/prod/k");
  EXPECT_EQ(requests[1].headers.Get("authorization"), "Bearer azure");
}

TEST(AzureIdentityTest, ASasTokenIsSentInTheUrlButOmittedFromErrors) {
  FakeCloud cloud([](const HttpRequest&) {
    return HttpResponse{403,
                        {},
                        "<?xml version=\"1.0\"?><Error><Code>AuthenticationFailed</Code><Message>"
                        "Signature not valid.\nRequestId:1</Message></Error>"};
  });
  const Status put = PutInto(cloud, {{"AZURE_STORAGE_SAS_TOKEN", "?sv=1&sig=a%2Bb\n"}});
  ASSERT_FALSE(put.ok());
  EXPECT_EQ(put.error().message,
            "azure://acc/etcd/prod/k: HTTP status 403 AuthenticationFailed: Signature not valid.");
  EXPECT_EQ(cloud.Requests().at(0).target, "/etcd/prod/k?sv=1&sig=a%2Bb");
}

TEST(AzureStoreTest, DirectoriesOfAHierarchicalNamespaceAreNotObjects) {
  FakeCloud cloud([](const HttpRequest& request) {
    HttpResponse response;
    if (request.method == "HEAD") {
      response.headers.Add("x-ms-resource-type", "directory");
      return response;
    }
    response.body =
        "<EnumerationResults><Blobs><Blob><Name>prod/main</Name><Properties><ResourceType>"
        "directory</ResourceType></Properties></Blob><Blob><Name>prod/main/a</Name><Properties>"
        "<Content-Length>3</Content-Length><ResourceType>file</ResourceType></Properties></Blob>"
        "</Blobs></EnumerationResults>";
    return response;
  });
  const auto store = OpenAzureAt(cloud, {{"AZURE_STORAGE_SAS_TOKEN", "sig=a"}}).value();
  const auto head = store->Head("main");
  ASSERT_FALSE(head.ok());
  EXPECT_EQ(head.error().code, Code::kNotFound);
  EXPECT_EQ(store->List("").value(), (std::vector<ObjectInfo>{{"main/a", 3}}));
}

}  // namespace
}  // namespace quorate::backup::objectstore
