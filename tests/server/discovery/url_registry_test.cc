// The registry behind a discovery URL, against a small server with etcd 2's answers.
#include "server/discovery/url_registry.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "tests/foundation/net/fixture.h"

namespace quorate::server::discovery {
namespace {

using nlohmann::json;

// etcd 2's keys below /v2/keys/disc/t. As a proxy it also takes the URLs of other servers.
class FakeService {
 public:
  FakeService() : harness_([this](const auto& exchange) { Serve(exchange); }) {}

  std::string server() const {
    return "http://127.0.0.1:" + std::to_string(harness_.listener->local().port);
  }
  std::string url() const { return server() + "/v2/keys/disc/t"; }

  std::map<std::string, std::string> keys;  // by name; set before the first request
  std::vector<std::string> order;           // of the members
  std::string seen;                         // methods and targets

 private:
  void Serve(const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->ReadBody(1 << 20, [this, exchange](const Result<std::string>& body) {
      exchange->Respond(Answer(exchange->request(), body.ok() ? *body : ""));
    });
  }

  http::HttpResponse Answer(const http::HttpRequest& request, const std::string& body) {
    seen += request.method + " " + request.target + "\n";
    const std::string path(request.path());
    const std::size_t begin = path.find("/v2/keys/disc/t");
    if (begin == std::string::npos) {
      http::HttpResponse moved = http::HttpResponse::Text(307, "");
      moved.headers.Set("Location", url() + path.substr(path.find("/moved") + 6));
      return moved;
    }
    const std::string key = path.substr(begin + 15);
    if (request.method == "PUT") {
      if (keys.contains(key)) return Failure(105, "Key already exists");
      keys[key] = body;
      order.push_back(key);
      return http::HttpResponse::Json(201, json{{"node", {{"key", key}}}}.dump());
    }
    if (key.empty()) return http::HttpResponse::Json(200, Folder().dump());
    if (!keys.contains(key)) return Failure(100, "Key not found");
    return http::HttpResponse::Json(200, json{{"node", {{"value", keys[key]}}}}.dump());
  }

  static http::HttpResponse Failure(int code, const std::string& text) {
    const json body = {{"errorCode", code}, {"message", text}, {"cause", "/t"}, {"index", 3}};
    return http::HttpResponse::Json(404, body.dump());
  }

  // The newest first, so that the order must come from createdIndex.
  json Folder() const {
    json nodes = json::array({{{"key", "/disc/t/_config"}, {"dir", true}, {"createdIndex", 4}}});
    for (std::size_t i = order.size(); i > 0; --i) {
      nodes.push_back({{"key", "/disc/t" + order[i - 1]},
                       {"value", keys.at(order[i - 1])},
                       {"createdIndex", 10 + i}});
    }
    return {{"action", "get"}, {"node", {{"dir", true}, {"nodes", nodes}}}};
  }

  net::HttpHarness harness_;
};

class UrlRegistryTest : public testing::Test {
 protected:
  std::unique_ptr<Registry> Open(const std::string& url, const std::string& proxy = "") {
    auto opened = OpenUrlRegistry(url, proxy, loop_.loop, pause_);
    EXPECT_TRUE(opened.ok());
    return std::move(*opened);
  }

  net::RunningLoop loop_{"test"};
  Pause pause_ = [](std::chrono::milliseconds) { return true; };
  FakeService service_;
};

TEST_F(UrlRegistryTest, SpeaksToEtcd2) {
  const auto registry = Open(service_.url() + "/");
  EXPECT_EQ(registry->Size().value(), std::nullopt);
  EXPECT_EQ(registry->SizeKey(), service_.url() + "/_config/size");
  service_.keys["/_config/size"] = "3";
  EXPECT_EQ(registry->Size().value(), "3");
  EXPECT_TRUE(registry->Register({"b2", "b=http://b:1"}).ok());
  EXPECT_TRUE(registry->Register({"a1", "a=http://a:1"}).ok());
  EXPECT_EQ(registry->Register({"a1", "a=http://a:1"}).error(),
            (Error{Code::kAlreadyExists, "discovery: found duplicate id"}));
  EXPECT_EQ(service_.keys["/a1"], "value=a%3Dhttp%3A%2F%2Fa%3A1");
  const auto members = registry->Members().value();
  ASSERT_EQ(members.size(), 2U);
  EXPECT_EQ(members[0].id, "b2");
  EXPECT_EQ(members[1].id, "a1");
  EXPECT_THAT(service_.seen, testing::HasSubstr("PUT /v2/keys/disc/t/b2?prevExist=false\n"));
}

TEST_F(UrlRegistryTest, FollowsARedirect) {
  service_.keys["/_config/size"] = "3";
  EXPECT_EQ(Open(service_.server() + "/moved")->Size().value(), "3");
}

TEST_F(UrlRegistryTest, MayUseAProxy) {
  service_.keys["/_config/size"] = "5";
  const std::string proxy = service_.server().substr(7);
  const auto registry = Open("http://nowhere.example/v2/keys/disc/t", proxy);
  EXPECT_EQ(registry->Size().value(), "5");
  EXPECT_EQ(service_.seen, "GET http://nowhere.example:80/v2/keys/disc/t/_config/size\n");
  const auto secure = OpenUrlRegistry("https://nowhere.example/t", proxy, loop_.loop, pause_);
  ASSERT_FALSE(secure.ok());
  EXPECT_THAT(secure.error().message, testing::HasSubstr("--discovery-proxy can only be used"));
}

// Regression: copying such a response overflowed the stack and crashed the process.
TEST_F(UrlRegistryTest, AnAnswerThatIsNestedVeryDeeplyIsRefused) {
  constexpr std::size_t kLevels = 1'000'000;
  const net::HttpHarness web([](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->Respond(http::HttpResponse::Json(200, R"({"node":{"value":"3","x":)" +
                                                        std::string(kLevels, '[') +
                                                        std::string(kLevels, ']') + "}}"));
  });
  const auto size = Open(net::ToUrl(web.listener->local()) + "/t")->Size();
  ASSERT_FALSE(size.ok());
  EXPECT_EQ(size.error().code, Code::kInvalidArgument);
}

TEST_F(UrlRegistryTest, AnUnrelatedUrlIsNotARegistry) {
  const net::HttpHarness web([](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->Respond(http::HttpResponse::Text(404, "page not found"));
  });
  const std::string url = net::ToUrl(web.listener->local());
  const Error refusal = Open(url + "/t")->Size().error();
  EXPECT_EQ(refusal.code, Code::kInvalidArgument);
  EXPECT_THAT(refusal.message, testing::StartsWith("discovery: bad discovery endpoint: " + url +
                                                   " answers 404 for /t; "));
  EXPECT_THAT(refusal.message, testing::HasSubstr("--quorate-discovery-service"));
  const auto without_token = OpenUrlRegistry("http://127.0.0.1:1/", "", loop_.loop, pause_);
  ASSERT_FALSE(without_token.ok());
  EXPECT_THAT(without_token.error().message, testing::HasSubstr("names no token; use"));
}

}  // namespace
}  // namespace quorate::server::discovery
