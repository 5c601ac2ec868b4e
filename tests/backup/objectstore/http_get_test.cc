// Short documents over HTTP and TLS, from a local test server.
#include "backup/objectstore/http_get.h"

#include <gmock/gmock.h>

#include "tests/foundation/net/fixture.h"

namespace quorate::backup::objectstore {
namespace {

// Answers /metrics, and nothing else.
void Answer(const std::shared_ptr<http::HttpExchange>& exchange) {
  http::HttpResponse response;
  response.status = exchange->request().path() == "/metrics" ? 200 : 404;
  response.body = "answer";
  exchange->Respond(std::move(response));
}

TEST(HttpGetTest, ReturnsTheDocumentOrSaysWhyThereIsNone) {
  const net::HttpHarness harness(Answer);
  const std::string server = net::ToUrl(harness.listener->local());
  const auto answer = HttpGet(server + "/metrics", {});
  ASSERT_TRUE(answer.ok()) << answer.error().message;
  EXPECT_EQ(*answer, "answer");
  EXPECT_EQ(HttpGet(server + "/nothing", {}).error().message, server + "/nothing: HTTP status 404");
  EXPECT_EQ(HttpGetPage(server + "/nothing", {})->status, 404);
  EXPECT_EQ(HttpGetPage(server + "/nothing", {})->body, "answer");
  EXPECT_THAT(HttpGet("http://127.0.0.1:1/metrics", {}).error().message,
              testing::StartsWith("http://127.0.0.1:1/metrics: "));
  EXPECT_FALSE(HttpGet("file:///etc/hostname", {}).ok());
}

}  // namespace
}  // namespace quorate::backup::objectstore
