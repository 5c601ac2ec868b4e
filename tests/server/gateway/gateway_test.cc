// The gateway over HTTP, in front of handlers that echo their input.
#include "server/gateway/gateway.h"

#include <atomic>
#include <string>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/gateway/string_source.h"
#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::gateway {
namespace {

using http::HttpResponse;

class GatewayTest : public testing::Test {
 protected:
  void Serve(const Options& options = {}, rpc::ServerOptions server = {}) {
    Register(*router_, *router_, options);
    harness_ = std::make_unique<rpc::RpcHarness>(server, router_);
  }

  HttpResponse Ask(const std::string& path, std::string body, http::Headers headers = {},
                   const std::string& method = "POST") {
    // It only ends a hung test: megabytes of JSON take long under ThreadSanitizer.
    constexpr std::chrono::minutes kTimeout(5);
    std::promise<Result<HttpResponse>> promise;
    client_.Fetch(harness_->listener->local(), {method, path, std::move(headers), std::move(body)},
                  kTimeout, 100 << 20,
                  [&](Result<HttpResponse> response) { promise.set_value(std::move(response)); });
    auto response = promise.get_future().get();
    EXPECT_TRUE(response.ok()) << response.error().message;
    return response.ok() ? std::move(*response) : HttpResponse{};
  }
  // "200 {...}".
  std::string ResponseText(const std::string& path, std::string body, http::Headers headers = {},
                           const std::string& method = "POST") {
    const HttpResponse response = Ask(path, std::move(body), std::move(headers), method);
    return std::to_string(response.status) + " " + response.body;
  }

  const std::shared_ptr<rpc::Router> router_ = std::make_shared<rpc::Router>();
  std::unique_ptr<rpc::RpcHarness> harness_;
  net::RunningLoop loop_{"client"};
  http::HttpClient client_{loop_.loop, {}};
};

// Answers with the key, and with the metadata of this name as the value.
rpc::UnaryHandler Echo(const std::string& metadata) {
  return [metadata](const std::shared_ptr<rpc::UnaryCall>& call) {
    etcdserverpb::PutRequest request;
    EXPECT_TRUE(request.ParseFromString(call->request()));
    etcdserverpb::PutResponse response;
    response.mutable_prev_kv()->set_key(request.key());
    response.mutable_prev_kv()->set_value(std::string(call->metadata(metadata)));
    EXPECT_TRUE(call->has_metadata("grpcgateway-accept"));
    EXPECT_EQ(call->path(), "/etcdserverpb.KV/Put");
    call->Reply(response.SerializeAsString());
  };
}

TEST_F(GatewayTest, ACallReachesItsHandlerWithItsToken) {
  router_->Unary("/etcdserverpb.KV/Put", Echo("authorization"));
  Serve();
  const HttpResponse response =
      Ask("/v3/kv/put?x=1", R"({"key":"YQ=="})", {{"Authorization", "t"}});
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.body, R"({"prev_kv":{"key":"YQ==","value":"dA=="}})");
  EXPECT_EQ(response.headers.Get("Content-Type"), "application/json");
  EXPECT_EQ(response.headers.Get("Grpc-Metadata-Content-Type"), "application/grpc");
  EXPECT_EQ(ResponseText("/v3beta/kv/put", R"({"key":"YQ=="} and more)"),
            R"(200 {"prev_kv":{"key":"YQ=="}})");
  EXPECT_EQ(ResponseText("/v3/kv/put", ""), R"(200 {"prev_kv":{}})");
  const rpc::MethodCounters& counters =
      *router_->FindMethod("/etcdserverpb.KV/Put")->second.counters;
  EXPECT_EQ(counters.started, 3);
  EXPECT_EQ(counters.handled[0], 3);
}

TEST_F(GatewayTest, OtherHeadersBecomeMetadataByTheirPrefix) {
  router_->Unary("/etcdserverpb.KV/Put", Echo("hasleader"));
  Serve();
  EXPECT_EQ(ResponseText("/v3/kv/put", "{}", {{"Grpc-Metadata-HasLeader", "true"}}),
            R"(200 {"prev_kv":{"value":"dHJ1ZQ=="}})");
}

TEST_F(GatewayTest, ErrorsHaveEtcdsFormat) {
  router_->Unary("/etcdserverpb.KV/Range", [](const std::shared_ptr<rpc::UnaryCall>& call) {
    call->Fail({Code::kUnauthenticated, "etcdserver: invalid auth token"});
  });
  router_->Unary("/etcdserverpb.KV/Put", [](const std::shared_ptr<rpc::UnaryCall>&) {});
  Options options;
  options.message_bytes_max = 100;
  Serve(options);
  const HttpResponse refused = Ask("/v3/kv/range", "{}");
  EXPECT_EQ(refused.status, 401);
  EXPECT_EQ(refused.body, R"({"code":16,"message":"etcdserver: invalid auth token"})");
  EXPECT_EQ(refused.headers.Get("WWW-Authenticate"), "etcdserver: invalid auth token");

  EXPECT_EQ(ResponseText("/v3/kv/put", "{}"),
            R"(503 {"code":14,"message":"the server is stopping; connect to another member"})");
  EXPECT_EQ(ResponseText("/v3/kv/nothing", "{}"), R"(404 {"code":5,"message":"Not Found"})");
  EXPECT_EQ(ResponseText("/v3/kv/put", "", {}, "GET"),
            R"(501 {"code":12,"message":"Method Not Allowed"})");
  EXPECT_EQ(ResponseText("/v3/kv/txn", "{}"),
            R"(501 {"code":12,"message":"unknown method Txn for service etcdserverpb.KV"})");
  EXPECT_EQ(ResponseText("/v3/kv/put", "key=a"),
            R"(400 {"code":3,"message":"invalid character 'k' looking for beginning of value"})");
  EXPECT_EQ(ResponseText("/v3/kv/put", "{}", {{"Grpc-Timeout", "soon"}}),
            R"(400 {"code":3,"message":"invalid grpc-timeout: soon"})");
  EXPECT_EQ(ResponseText("/v3/kv/put", R"({"key":")" + std::string(200, 'a') + R"("})"),
            R"j(429 {"code":8,"message":"grpc: received message larger than max (153 vs. 100)"})j");
  EXPECT_EQ(ResponseText("/v3/kv/put", std::string(1000, ' ')),
            R"(429 {"code":8,"message":"http: request body too large"})");
}

TEST_F(GatewayTest, ACallEndsAtItsDeadline) {
  std::atomic<int> cancelled{0};
  std::shared_ptr<rpc::UnaryCall> kept;
  router_->Unary("/v3lockpb.Lock/Lock", [&](std::shared_ptr<rpc::UnaryCall> call) {
    call->OnCancel([&cancelled] { ++cancelled; });
    kept = std::move(call);
  });
  Serve();
  EXPECT_EQ(ResponseText("/v3/lock/lock", "{}", {{"Grpc-Timeout", "20m"}}),
            R"(504 {"code":4,"message":"context deadline exceeded"})");
  EXPECT_EQ(cancelled, 1);
  harness_->loop.loop.RunSync([&kept] { kept.reset(); });
}

TEST_F(GatewayTest, AResponseMayExceedTheConnectionsBufferLimit) {
  etcdserverpb::RangeResponse range;
  range.add_kvs()->set_value(std::string(12 << 20, 'v'));
  router_->Unary("/etcdserverpb.KV/Range", [&](const std::shared_ptr<rpc::UnaryCall>& call) {
    call->Reply(range.SerializeAsString());
  });
  rpc::ServerOptions server;
  server.http.output_bytes_max = 4 << 20;
  Serve({}, server);
  const HttpResponse response = Ask("/v3/kv/range", "{}");
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.body.size(), std::string(R"({"kvs":[{"value":""}]})").size() + (16 << 20));
}

// A JSON watch could not get past a revision whose line exceeded that limit.
TEST_F(GatewayTest, AMessageOfAStreamMayExceedTheConnectionsBufferLimit) {
  etcdserverpb::WatchResponse events;
  events.add_events()->mutable_kv()->set_value(std::string(12 << 20, 'v'));
  router_->Streaming("/etcdserverpb.Watch/Watch", [&](const std::shared_ptr<rpc::Stream>& stream) {
    for (int i = 0; i < 2; ++i) stream->Send(events.SerializeAsString());
    stream->Finish({});
  });
  rpc::ServerOptions server;
  server.http.output_bytes_max = 4 << 20;
  Serve({}, server);
  const std::string frame = R"({"result":{"events":[{"kv":{"value":""}}]}})";
  EXPECT_EQ(Ask("/v3/watch", "{}").body.size(), 2 * (frame.size() + (16 << 20) + 1));
}

TEST_F(GatewayTest, AResponseIsConvertedOnlyAsFastAsItsClientReads) {
  etcdserverpb::RangeResponse row;
  row.add_kvs()->set_value(std::string(1 << 20, 'v'));
  const auto bytes = std::make_shared<const std::string>(row.SerializeAsString());
  router_->Unary("/etcdserverpb.KV/Range", [&](const std::shared_ptr<rpc::UnaryCall>& call) {
    for (int i = 0; i < 100; ++i)
      call->ReplyPart(100 * bytes->size(), std::make_shared<StringSource>(bytes));
  });
  Serve();
  {
    const rpc::RawClient client(*harness_);
    client.Send("POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}");
    ASSERT_NE(client.ReadUntil(R"({"kvs":[{"value":"dnZ2)"), "");
    for (int turn = 0; turn < 1000; ++turn) harness_->loop.loop.RunSync([] {});
    EXPECT_GT(bytes.use_count(), 80) << "the parts that are not converted yet";
  }
  EXPECT_TRUE(test::WaitFor([&] { return bytes.use_count() == 1; }));
}

TEST_F(GatewayTest, AResponseThatFailsHalfwayDoesNotLookComplete) {
  router_->Unary("/etcdserverpb.KV/Range", [](const std::shared_ptr<rpc::UnaryCall>& call) {
    call->ReplyPart(100, std::make_shared<StringSource>(std::string("\x18\x01")));
    call->Fail({Code::kUnavailable, "the rest is missing"});
  });
  Serve();
  const rpc::RawClient client(*harness_);
  client.Send("POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}");
  EXPECT_EQ(client.ReadUntil("\r\n0\r\n\r\n"), "");
}

TEST_F(GatewayTest, ClientsWhoseCertificateWouldNameAUserAreRefused) {
  router_->Unary("/etcdserverpb.KV/Put", Echo("token"));
  std::atomic<bool> names_users{false};
  Options options;
  options.certificates_name_users = [&names_users] { return names_users.load(); };
  Register(*router_, *router_, options);
  const net::Certificates files;
  const rpc::RpcHarness harness({}, router_, tls::TlsServer::Make(files.MutualServer()).value());
  http::HttpClient client(loop_.loop, {.tls = tls::TlsClient::Make(files.Client(true)).value()});
  const auto status = [&] {
    std::promise<Result<HttpResponse>> promise;
    client.Fetch(harness.listener->local(), {"POST", "/v3/kv/put", {}, "{}"},
                 std::chrono::seconds(10), 1 << 20,
                 [&](Result<HttpResponse> response) { promise.set_value(std::move(response)); });
    return promise.get_future().get().value().status;
  };
  EXPECT_EQ(status(), 200);
  names_users = true;
  EXPECT_EQ(status(), 400);
}

// Answers each request with its lease's number, and ends after the client's half-close.
void RenewAll(const std::shared_ptr<rpc::Stream>& stream) {
  stream->OnMessage([stream](const std::string& message) {
    etcdserverpb::LeaseKeepAliveRequest request;
    EXPECT_TRUE(request.ParseFromString(message));
    etcdserverpb::LeaseKeepAliveResponse response;
    response.set_id(request.id());
    stream->Send(response.SerializeAsString());
  });
  stream->OnHalfClose([stream] { stream->Finish({}); });
}

TEST_F(GatewayTest, AStreamAnswersInLines) {
  router_->Streaming("/etcdserverpb.Lease/LeaseKeepAlive", RenewAll);
  Serve();
  const std::string lines = "200 {\"result\":{\"ID\":\"1\"}}\n{\"result\":{\"ID\":\"2\"}}\n";
  EXPECT_EQ(ResponseText("/v3/lease/keepalive", R"({"ID":1}{"ID":"2"})"), lines);
  EXPECT_EQ(ResponseText("/v3/lease/keepalive", R"({"ID":1} {"ID":2} nonsense)"), lines)
      << "as in etcd, only what comes before counts";
  EXPECT_EQ(ResponseText("/v3/lease/keepalive", ""), "200 ");
  EXPECT_EQ(ResponseText("/v3/lease/keepalive", R"({"ID":"x"})"),
            "400 {\"error\":{\"code\":3,\"message\":\"proto: (line 1:7): invalid value for int64 "
            "field ID: \\\"x\\\"\"}}\n");
}

TEST_F(GatewayTest, AStreamReportsItsErrorInTheLastLine) {
  router_->Streaming("/etcdserverpb.Maintenance/Snapshot",
                     [](const std::shared_ptr<rpc::Stream>& stream) {
                       stream->OnMessage([stream](const std::string&) {
                         etcdserverpb::SnapshotResponse piece;
                         piece.set_blob("abc");
                         stream->Send(piece.SerializeAsString());
                         stream->Finish(Error{Code::kUnavailable, "etcdserver: no leader"});
                       });
                     });
  Serve();
  EXPECT_EQ(ResponseText("/v3/maintenance/snapshot", ""),
            "200 {\"result\":{\"blob\":\"YWJj\"}}\n"
            "{\"error\":{\"code\":14,\"message\":\"etcdserver: no leader\"}}\n");
  EXPECT_EQ(ResponseText("/v3/maintenance/snapshot", "["),
            R"(400 {"code":3,"message":"unexpected EOF"})");
}

// A server that stopped waited three seconds for each JSON watch, and served nobody meanwhile.
TEST_F(GatewayTest, AStopAbortsRunningAndLaterWatches) {
  std::atomic<int> open{0};
  router_->Streaming("/etcdserverpb.Watch/Watch", [&](const std::shared_ptr<rpc::Stream>& stream) {
    stream->OnCancel([&open, stream] { --open; });
    ++open;
  });
  const Options options;
  Serve(options);
  std::atomic<int> aborted{0};
  const auto watch = [&] {
    client_.Fetch(harness_->listener->local(), {"POST", "/v3/watch", {}, "{}"},
                  std::chrono::hours(1), 1024,
                  [&](const Result<HttpResponse>& response) { aborted += response.ok() ? 0 : 1; });
  };
  watch();
  ASSERT_TRUE(test::WaitFor([&] { return open == 1; }));
  options.endless->AbortAll();
  watch();
  EXPECT_TRUE(test::WaitFor([&] { return aborted == 2 && open == 0; }));
}

TEST_F(GatewayTest, AStreamWaitsForItsHandlerAndEndsWithItsClient) {
  std::atomic<int> created{0};
  std::atomic<int> cancelled{0};
  router_->Streaming("/etcdserverpb.Watch/Watch", [&](const std::shared_ptr<rpc::Stream>& stream) {
    stream->PauseMessages();
    stream->OnMessage([&created, stream](const std::string& message) {
      ++created;
      stream->Send(message);
    });
    stream->OnCancel([&cancelled] { ++cancelled; });
    stream->loop().Post([stream] { stream->ResumeMessages(); });
  });
  Serve();
  std::promise<void> line;
  auto call = client_.Start(harness_->listener->local(),
                            {"POST", "/v3/watch", {}, R"({"create_request":{}})"}, {},
                            {.on_head = {},
                             .on_data = [&line](std::string_view) { line.set_value(); },
                             .on_end = [](const Status&) {},
                             .on_drained = {}});
  line.get_future().get();
  EXPECT_EQ(created, 1);
  EXPECT_EQ(cancelled, 0);
  call->Cancel();
  EXPECT_TRUE(test::WaitFor([&cancelled] { return cancelled == 1; }));
  loop_.loop.RunSync([&call] { call.reset(); });
}

}  // namespace
}  // namespace quorate::server::gateway
