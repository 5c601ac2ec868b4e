// One connection to the client port with the JSON gateway and gRPC's reflection: unary and streamed
// bodies, WebSockets, timeouts, compressed messages, and the Host and Origin headers. Whatever
// comes, a handler gets no message above the limit, and the connection ends.
#include <google/protobuf/message.h>

#include <memory>

#include "foundation/base/check.h"
#include "server/gateway/gateway.h"
#include "server/gateway/reflection.h"
#include "server/gateway/routes.h"
#include "server/rpc/server.h"
#include "tests/fuzz/http2.h"
#include "tests/fuzz/pipe.h"
#include "tests/fuzz/target.h"

namespace quorate::server::gateway {
namespace {

namespace http2 = fuzz::http2;
using google::protobuf::Message;

constexpr std::size_t kMessageBytesMax = 1024;
constexpr std::string_view kPaths[] = {
    "/v3/kv/range",        "/v3/kv/put",           "/v3/kv/txn",        "/v3/watch",
    "/v3/lease/keepalive", "/v3/election/observe", "/v3/auth/user/add", "/v3/lock/lock"};

std::unique_ptr<Message> MakeMessage(const google::protobuf::Descriptor* type) {
  return std::unique_ptr<Message>(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
}

// The request's bytes, if they are also a valid response.
std::string Answer(const Route& route, const std::string& request) {
  CHECK(request.size() <= kMessageBytesMax);
  const auto response = MakeMessage(route.type->output_type());
  if (!response->ParseFromString(request)) return "";
  response->DiscardUnknownFields();
  return response->SerializeAsString();
}

void AddMethod(rpc::Router& router, const Route& route) {
  if (!route.type->server_streaming()) {
    return router.Unary(route.method, [&route](const std::shared_ptr<rpc::UnaryCall>& call) {
      call->Reply(Answer(route, call->request()));
    });
  }
  router.Streaming(route.method, [&route](const std::shared_ptr<rpc::Stream>& stream) {
    stream->OnMessage(
        [&route, stream](const std::string& message) { stream->Send(Answer(route, message)); });
    stream->OnHalfClose([stream] { stream->Finish({}); });
  });
}

std::shared_ptr<const rpc::Router> MakeRouter() {
  auto router = std::make_shared<rpc::Router>();
  for (const std::string_view path : kPaths) AddMethod(*router, *FindRoute(path));
  RegisterReflection(*router);
  Register(*router, *router, {.message_bytes_max = kMessageBytesMax});
  router->AllowOrigins({"http://a"});
  router->AllowHosts({"a"});
  return router;
}

rpc::ServerOptions MakeOptions() {
  rpc::ServerOptions options;
  options.message_bytes_max = kMessageBytesMax;
  options.http.header_bytes_max = 8192;
  return options;
}

std::string ReflectionCall(fuzz::Feed& feed) {
  std::string headers = "\x83\x86";  // POST, http
  headers += http2::Header(":path", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo");
  headers += http2::Header(":authority", "a");
  headers += http2::Header("content-type", "application/grpc");
  if (feed.Flag()) headers += http2::Header("grpc-timeout", feed.Text());
  if (feed.Flag()) headers += http2::Header("grpc-encoding", "gzip");
  std::string bytes(http2::kPreface);
  bytes += http2::Frame(http2::kSettings, 0, 0, {});
  bytes += http2::Frame(http2::kHeaders, http2::kEndHeaders, 1, headers);
  for (int i = 0; i < 4 && !feed.empty(); ++i) {
    const bool compressed = feed.Flag();
    bytes += http2::Frame(http2::kData, 0, 1, http2::GrpcMessage(feed.Text(), compressed));
  }
  return bytes + http2::Frame(http2::kData, http2::kEndStream, 1, {});
}

// A request whose framing is right, unless the feed's own header lines break it.
std::string Post(fuzz::Feed& feed, bool is_websocket) {
  std::string bytes = is_websocket ? "GET " : "POST ";
  bytes.append(kPaths[feed.Below(std::size(kPaths))]).append(" HTTP/1.1\r\nHost: a\r\n");
  bytes += feed.Text();
  const std::string_view body = feed.Rest();
  if (is_websocket) {
    bytes +=
        "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
  } else {
    bytes += "Content-Length: " + std::to_string(body.size()) + "\r\n";
  }
  return bytes.append("\r\n").append(body);
}

std::string Request(fuzz::Feed& feed) {
  const std::uint64_t choice = feed.Below(4);
  if (choice == 2) return ReflectionCall(feed);
  return choice == 3 ? std::string(feed.Rest()) : Post(feed, choice == 1);
}

FUZZ_TARGET(gateway_session) {
  static rpc::Server& server = *new rpc::Server(MakeOptions(), MakeRouter());
  fuzz::Feed feed(input);
  const fuzz::Feed shape(feed.Text());
  fuzz::Session::Get().Run(
      [](std::shared_ptr<net::Connection> pipe) { server.Accept(std::move(pipe)); }, shape,
      Request(feed));
  CHECK(server.connection_count() == 0);
  CHECK(server.counters().streams_open == 0);
}

}  // namespace
}  // namespace quorate::server::gateway
