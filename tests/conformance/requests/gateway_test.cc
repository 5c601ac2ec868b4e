// Sends the same bodies to the JSON gateways of etcd and Quorate, and compares the responses.
#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <regex>

#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

struct Post {
  const char* path;
  const char* body;
};

// In this order: later ones build on what earlier ones wrote.
constexpr Post kPosts[] = {
    {"/v3/kv/put", R"({"key":"Zm9v","value":"YmFy"})"},
    {"/v3/kv/put", R"({"key":"Zm9v","value":"YmF6","prevKv":true,"lease":"0"})"},
    {"/v3/kv/range", R"({"key":"Zm9v"})"},
    {"/v3/kv/range", R"({"key":"AA","range_end":"AA==","count_only":true,"sort_order":"DESCEND"})"},
    {"/v3/kv/range", R"({"key":"Zm9v","revision":"99"})"},
    {"/v3/kv/range", R"({"key":"bm9uZQ=="})"},
    {"/v3/kv/txn",
     R"({"compare":[{"target":"CREATE","key":"Zm9v","createRevision":"2"}],)"
     R"("success":[{"requestPut":{"key":"YQ==","value":"MQ=="}},{"request_range":{"key":"YQ=="}}],)"
     R"("failure":[{"request_delete_range":{"key":"YQ=="}}]})"},
    {"/v3/kv/txn", R"({"success":[{"request_txn":{}}]})"},
    {"/v3/kv/deleterange", R"({"key":"YQ==","prev_kv":true})"},
    {"/v3/kv/compaction", R"({"revision":3})"},
    {"/v3/kv/compaction", R"({"revision":"3"})"},
    {"/v3/lease/grant", R"({"ID":7,"TTL":"600"})"},
    {"/v3/kv/put", R"({"key":"bA==","lease":7})"},
    {"/v3/lease/timetolive", R"({"ID":"7","keys":true})"},
    {"/v3/kv/lease/leases", ""},
    {"/v3/lease/keepalive", R"({"ID":"7"})"},
    {"/v3/lease/keepalive", R"({"ID":"8"}{"ID":"7"})"},
    {"/v3/lease/revoke", R"({"ID":"7"})"},
    {"/v3/lease/revoke", R"({"ID":"7"})"},
    {"/v3/cluster/member/list", "{}"},
    {"/v3/cluster/member/remove", R"({"ID":"1"})"},
    {"/v3/maintenance/alarm", "{}"},
    {"/v3/maintenance/hashkv", "{}"},
    {"/v3/auth/status", "{}"},
    {"/v3/auth/enable", "{}"},
    {"/v3/auth/role/add", R"({"name":"r"})"},
    {"/v3/auth/role/grant", R"({"name":"r","perm":{"permType":"READWRITE","key":"YQ=="}})"},
    {"/v3/auth/role/get", R"({"role":"r"})"},
    {"/v3/auth/user/add", R"({"name":"root","password":"p"})"},
    {"/v3/auth/user/grant", R"({"user":"root","role":"root"})"},
    {"/v3/auth/user/get", R"({"name":"root"})"},
    {"/v3/lock/unlock", R"({"key":"bm9uZQ=="})"},
    {"/v3/election/leader", R"({"name":"bm9uZQ=="})"},
    // Common mistakes.
    {"/v3/kv/put", ""},
    {"/v3/kv/put", "key=foo"},
    {"/v3/kv/put", "{\"key\":\"Zm9v\""},
    {"/v3/kv/put", R"({"key":"foo"})"},
    {"/v3/kv/put", R"({"key":"fo!o"})"},
    {"/v3/kv/put", R"({"key":7})"},
    {"/v3/kv/put", R"({"keys":"Zm9v","key":"Yg==","value":null})"},
    {"/v3/kv/put", R"({"key":"Yg==","lease":"x"})"},
    {"/v3/kv/put", R"({"key":"Yg==","lease":1.5})"},
    {"/v3/kv/put", R"({"key":"Yg==","key":"Yg=="})"},
    {"/v3/kv/range", R"({"key":"Yg==","sort_order":"UP"})"},
    {"/v3/kv/range", "[]"},
    {"/v3/kv/range", "{} {"},
    {"/v3/kv/nothing", "{}"},
    {"/v3beta/kv/range", R"({"key":"Zm9v"})"},
    {"/v3/auth/enable", "{}"},  // from here on the calls have no token
    {"/v3/kv/range", R"({"key":"Zm9v"})"},
    {"/v3/auth/authenticate", R"({"name":"root","password":"wrong"})"},
};

class JsonGatewayTest : public testing::Test {
 protected:
  void SetUp() override {
    if (Part("etcd").empty()) FAIL() << kNoEtcd;
    loop_.Start();
  }
  void TearDown() override { loop_.Stop(); }

  void StartBoth(const std::vector<std::string>& flags = {}) {
    etcd_ = std::make_unique<EtcdServer>(Part("etcd"), flags);
    ours_ = std::make_unique<EtcdServer>(Program("quorate-server"), flags);
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    ASSERT_TRUE(ours_->AwaitHealthy()) << ours_->Log();
  }

  // Status, headers and body, without what differs between two runs of the same server.
  std::string Ask(const EtcdServer& server, const std::string& method, const Post& post,
                  http::Headers headers = {}) {
    return Ask(server.endpoint(), method, post, std::move(headers));
  }
  std::string Ask(const std::string& endpoint, const std::string& method, const Post& post,
                  http::Headers headers = {}) {
    http::HttpClient client(loop_, {});
    std::promise<Result<http::HttpResponse>> promise;
    client.Fetch(net::ParseHostPort(endpoint).value(),
                 {method, post.path, std::move(headers), post.body}, std::chrono::seconds(20),
                 1 << 20,
                 [&](Result<http::HttpResponse> answer) { promise.set_value(std::move(answer)); });
    const auto answer = promise.get_future().get();
    if (!answer.ok()) return answer.error().message;
    std::string text = std::to_string(answer->status) + "\n";
    for (const char* name : {"Content-Type", "Grpc-Metadata-Content-Type", "WWW-Authenticate",
                             "Access-Control-Allow-Origin"}) {
      text += std::string(name) + ": " + std::string(answer->headers.Get(name)) + "\n";
    }
    return text + MaskVolatile(answer->body);
  }

  static std::string MaskVolatile(std::string body) {
    // Go's protobuf library adds random spaces to JSON and errors, so that nobody relies on them.
    body = std::regex_replace(body, std::regex("([,:]) (?=[\"{\\[])"), "$1");
    body = std::regex_replace(body, std::regex("proto:\\s*(\xc2\xa0)*"), "proto: ");
    body = std::regex_replace(body, std::regex(R"re("(cluster_id|member_id|ID)":"\d{2,}")re"),
                              R"("$1":"*")");
    // Raft terms, and the remaining TTL of leases.
    body = std::regex_replace(body, std::regex(R"re("(raft_term|TTL)":"\d+")re"), R"("$1":"*")");
    return std::regex_replace(body, std::regex(R"(localhost:\d+|127\.0\.0\.1:\d+)"), "HOST");
  }

  std::unique_ptr<EtcdServer> etcd_;
  std::unique_ptr<EtcdServer> ours_;
  net::EventLoop loop_{"client"};
};

TEST_F(JsonGatewayTest, ResponsesMatchEtcd) {
  ASSERT_NO_FATAL_FAILURE(StartBoth());
  for (const Post& post : kPosts) {
    EXPECT_EQ(Ask(*ours_, "POST", post), Ask(*etcd_, "POST", post)) << post.path << post.body;
  }
  const Post range = {"/v3/kv/range", "{}"};
  for (const char* method : {"GET", "PUT", "OPTIONS"}) {
    EXPECT_EQ(Ask(*ours_, method, range), Ask(*etcd_, method, range)) << method;
  }
  for (const char* token : {"wrong", "Bearer wrong"}) {
    const http::Headers headers = {{"Authorization", token}};
    EXPECT_EQ(Ask(*ours_, "POST", range, headers), Ask(*etcd_, "POST", range, headers)) << token;
  }
}

// Reads the first two lines of a watch: the created response and one event.
TEST_F(JsonGatewayTest, AWatchGetsTheSameEvents) {
  ASSERT_NO_FATAL_FAILURE(StartBoth());
  const auto listen = [this](const EtcdServer& server) {
    const net::Endpoint endpoint = net::ParseHostPort(server.endpoint()).value();
    Ask(server, "POST", {"/v3/kv/put", R"({"key":"Zm9v","value":"YmFy"})"});
    http::HttpClient client(loop_, {});
    std::promise<std::string> heard;
    auto call = client.Start(
        endpoint,
        {"POST", "/v3/watch", {}, R"({"create_request":{"key":"Zm9v","start_revision":"1"}})"},
        {.total_timeout = std::chrono::seconds(20)},
        {.on_head = {},
         .on_data =
             [&heard, all = std::string(), done = false](std::string_view bytes) mutable {
               all += bytes;
               if (done || std::count(all.begin(), all.end(), '\n') < 2) return;
               done = true;
               heard.set_value(all);
             },
         .on_end = {},
         .on_drained = {}});
    auto future = heard.get_future();
    const bool ready = future.wait_for(std::chrono::seconds(25)) == std::future_status::ready;
    call->Cancel();
    loop_.RunSync([&call] { call.reset(); });
    return ready ? MaskVolatile(future.get()) : server.Log();
  };
  EXPECT_EQ(listen(*ours_), listen(*etcd_));
}

TEST_F(JsonGatewayTest, CanBeTurnedOff) {
  ASSERT_NO_FATAL_FAILURE(StartBoth({"--enable-grpc-gateway=false"}));
  const Post range = {"/v3/kv/range", "{}"};
  EXPECT_THAT(Ask(*ours_, "POST", range), testing::StartsWith("404"));
  EXPECT_EQ(Ask(*ours_, "POST", range), Ask(*etcd_, "POST", range));
}

TEST_F(JsonGatewayTest, IsServedOnTheClientPortButNotTheMetricsPort) {
  const Post range = {"/v3/kv/range", R"({"key":"YQ=="})"};
  const auto answers = [&](const std::string& program) {
    const std::string http = "127.0.0.1:" + std::to_string(FreePort());
    const std::string metrics = "127.0.0.1:" + std::to_string(FreePort());
    const EtcdServer server(program, {"--listen-client-http-urls=http://" + http,
                                      "--listen-metrics-urls=http://" + metrics});
    const bool served = WaitFor([&] { return Ask(http, "POST", range).starts_with("200"); });
    EXPECT_TRUE(served) << server.Log();
    return std::pair(Ask(http, "POST", range), Ask(metrics, "POST", range).substr(0, 3));
  };
  const auto ours = answers(Program("quorate-server"));
  EXPECT_EQ(ours, answers(Part("etcd")));
  EXPECT_EQ(ours.second, "404");
}

}  // namespace
}  // namespace quorate::test
