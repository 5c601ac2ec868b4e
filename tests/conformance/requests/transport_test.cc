// Compares etcd and Quorate below the client library: HTTP responses and half-closed streams.
#include <gtest/gtest.h>

#include <future>

#include "foundation/etcdclient/client.h"
#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"

namespace quorate::test {
namespace {

class TransportTest : public testing::Test {
 protected:
  void SetUp() override {
    if (Part("etcd").empty()) FAIL() << kNoEtcd;
    etcd_ = std::make_unique<EtcdServer>(Part("etcd"), std::vector<std::string>{});
    ours_ = std::make_unique<EtcdServer>(Program("quorate-server"), std::vector<std::string>{});
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    ASSERT_TRUE(ours_->AwaitHealthy()) << ours_->Log();
    loop_.Start();
  }
  void TearDown() override { loop_.Stop(); }

  // Status, headers that a client acts on, and the body.
  std::string Ask(const EtcdServer& server, const std::string& method, const std::string& target) {
    http::HttpClient client(loop_, {});
    std::promise<Result<http::HttpResponse>> promise;
    client.Fetch(net::ParseHostPort(server.endpoint()).value(), {method, target, {}, ""},
                 std::chrono::seconds(10), 1 << 20,
                 [&](Result<http::HttpResponse> answer) { promise.set_value(std::move(answer)); });
    const auto answer = promise.get_future().get();
    if (!answer.ok()) return answer.error().message;
    std::string text = std::to_string(answer->status) + "\n";
    for (const char* name :
         {"Allow", "Content-Type", "X-Content-Type-Options", "Access-Control-Allow-Origin",
          "Access-Control-Allow-Methods", "Access-Control-Allow-Headers"}) {
      text += std::string(name) + ": " + std::string(answer->headers.Get(name)) + "\n";
    }
    return text + answer->body;
  }

  std::unique_ptr<EtcdServer> etcd_;
  std::unique_ptr<EtcdServer> ours_;
  net::EventLoop loop_{"client"};
};

TEST_F(TransportTest, HttpResponsesMatchEtcd) {
  for (const char* target :
       {"/health", "/health?serializable=true", "/livez", "/readyz/non_learner",
        "/livez/serializable_read?verbose", "/livez/nothing", "/nothing"}) {
    for (const char* method : {"GET", "POST", "OPTIONS", "PUT"}) {
      EXPECT_EQ(Ask(*ours_, method, target), Ask(*etcd_, method, target)) << method << target;
    }
  }
  for (const char* method : {"POST", "OPTIONS", "HEAD"}) {
    EXPECT_EQ(Ask(*ours_, method, "/version"), Ask(*etcd_, method, "/version")) << method;
  }
}

TEST_F(TransportTest, AFullMemberIsUnhealthyWithTheSameMessage) {
  for (EtcdServer* server : {etcd_.get(), ours_.get()}) {
    auto client = etcdclient::MakeClient({.endpoints = {server->endpoint()}}).value();
    etcdserverpb::AlarmRequest alarm;
    alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
    alarm.set_alarm(etcdserverpb::NOSPACE);
    ASSERT_TRUE(client->Call<etcdserverpb::AlarmResponse>(etcdclient::kAlarm, alarm).ok());
  }
  for (const char* target : {"/health", "/health?exclude=NOSPACE", "/livez", "/readyz"}) {
    EXPECT_EQ(Ask(*ours_, "GET", target), Ask(*etcd_, "GET", target)) << target;
  }
}

// grpcurl and Python's stub.Watch(iter([request])) send their request and close their side: the
// watch ended at once, without an event.
TEST_F(TransportTest, AWatchContinuesAfterItsClientHalfCloses) {
  for (EtcdServer* server : {etcd_.get(), ours_.get()}) {
    auto client = etcdclient::MakeClient({.endpoints = {server->endpoint()}}).value();
    auto stream = client->Open(etcdclient::kWatch, {}).value();
    etcdserverpb::WatchRequest request;
    request.mutable_create_request()->set_key("a");
    ASSERT_TRUE(stream->Write(request).ok());
    ASSERT_TRUE(stream->CloseWrites().ok());
    etcdserverpb::WatchResponse response;
    const auto next = [&] {
      const auto read = stream->Next(response, std::chrono::seconds(10));
      return read.ok() && *read == etcdclient::Stream::Read::kMessage;
    };
    ASSERT_TRUE(next());
    EXPECT_TRUE(response.created());
    for (const char* value : {"1", "2"}) {
      etcdserverpb::PutRequest put;
      put.set_key("a");
      put.set_value(value);
      ASSERT_TRUE(client->Put(put).ok());
      ASSERT_TRUE(next()) << server->Log();
      ASSERT_EQ(response.events_size(), 1);
      EXPECT_EQ(response.events(0).kv().value(), value);
    }
  }
}

}  // namespace
}  // namespace quorate::test
