#include "server/gateway/gateway.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/http/websocket.h"
#include "server/gateway/budgeted_body.h"
#include "server/gateway/error_response.h"
#include "server/gateway/json_values.h"
#include "server/gateway/routes.h"
#include "server/gateway/stream_call.h"
#include "server/gateway/transcoder.h"
#include "server/gateway/unary_call.h"
#include "server/rpc/grpc_wire.h"

namespace quorate::server::gateway {
namespace {

using ExchangePtr = std::shared_ptr<http::HttpExchange>;

constexpr std::string_view kPrefix = "/v3/";
constexpr std::string_view kBetaPrefix = "/v3beta/";
constexpr std::size_t kJsonBytesPerByte = 8;

// From the header Grpc-Timeout.
Result<Deadline> DeadlineOf(const http::HttpRequest& request) {
  const std::string_view timeout = request.headers.Get("Grpc-Timeout");
  if (timeout.empty()) return Deadline();
  const auto parsed = rpc::ParseTimeout(timeout);
  if (!parsed) {
    return Error{Code::kInvalidArgument, "invalid grpc-timeout: " + std::string(timeout)};
  }
  return Deadline(net::EventLoop::Now() + *parsed);
}

// The message of a body that should have one. An empty body is an empty message, and what follows
// the first value is ignored.
Result<std::string> OnlyMessage(std::string_view body, const Route& route, std::size_t bytes_max) {
  JsonValues values(body.size());
  values.Add(body);
  values.End();
  const auto json = TRY(values.Next());
  if (!json) return std::string();
  return MessageFromJson(*json, *route.type->input_type(), bytes_max);
}

class Gateway {
 public:
  Gateway(const rpc::Router& methods, Options options)
      : methods_(methods), options_(std::move(options)) {}

  void Serve(ExchangePtr exchange) const {
    const bool is_websocket = http::AsksForWebSocket(exchange->request());
    if (is_websocket) {
      exchange = http::AcceptWebSocket(exchange, options_.message_bytes_max * kJsonBytesPerByte);
      if (exchange == nullptr) return;
    }
    const Status served = TryToServe(exchange, is_websocket);
    if (!served.ok()) exchange->Respond(ErrorResponse(served.error()));
  }

 private:
  Status TryToServe(const ExchangePtr& exchange, bool is_websocket) const {
    const http::HttpRequest& request = exchange->request();
    const auto& tls = exchange->connection().tls();
    if (tls && !tls->common_name.empty() && options_.certificates_name_users()) {
      exchange->Respond(http::HttpResponse::Text(
          400,
          "CommonName of client sending a request against gateway will be ignored and not used as "
          "expected"));
      return {};
    }
    std::string path = request.DecodedPath();
    if (path.starts_with(kBetaPrefix)) path.replace(0, kBetaPrefix.size(), kPrefix);
    const Route* route = FindRoute(path);
    if (route == nullptr) return Error{Code::kNotFound, "Not Found"};
    if (request.method != "POST") return Error{Code::kUnimplemented, "Method Not Allowed"};
    const auto* method = methods_.FindMethod(route->method);
    if (method == nullptr) return methods_.UnknownMethod(route->method);
    const Deadline deadline = TRY(DeadlineOf(request));
    Call({.exchange = exchange,
          .route = route,
          .counters = method->second.counters.get(),
          .timed = options_.time_calls,
          .deadline = deadline,
          .router = &methods_,
          .memory = &options_.memory},
         method->second, is_websocket);
    return {};
  }

  // The router, and so the method, outlives the request.
  void Call(const CallStart& received, const rpc::Router::Method& method, bool is_websocket) const {
    const bool is_endless =
        method.endless || is_websocket || received.route->type->client_streaming();
    if (is_endless && !options_.endless->Add(received.exchange)) return received.exchange->Abort();
    // Lease renewals in a body of known length end by themselves.
    const bool is_whole =
        !is_websocket && received.exchange->request().headers.Has("content-length");
    if (method.endless || (is_endless && !is_whole)) received.exchange->MarkEndless();
    const std::size_t bytes_max = options_.message_bytes_max;
    const std::size_t json_bytes_max = bytes_max * kJsonBytesPerByte;
    if (received.route->type->client_streaming()) {
      return CallBidiStream(received, method.streaming,
                            {.json_bytes_max = json_bytes_max, .message_bytes_max = bytes_max});
    }
    auto run = [start = received, &method, bytes_max](
                   const Result<std::string>& body,
                   const budget::ReservationPtr& memory = nullptr) mutable {
      if (method.unary && !method.endless) start.request_memory = memory;
      auto message = body.ok() ? OnlyMessage(*body, *start.route, bytes_max) : body;
      if (!message.ok()) return start.exchange->Respond(ErrorResponse(message.error()));
      if (method.unary) {
        CallUnary(start, method.unary, std::move(*message));
      } else {
        CallServerStream(start, method.streaming, std::move(*message));
      }
    };
    // A WebSocket has no end of the body: its first message is the request, and arrives whole.
    if (is_websocket) return received.exchange->ReadBody(json_bytes_max, std::move(run));
    ReadBudgetedBody(received, json_bytes_max, std::move(run));
  }

  const rpc::Router& methods_;
  const Options options_;
};

}  // namespace

void Register(rpc::Router& pages, const rpc::Router& methods, const Options& options) {
  const auto gateway = std::make_shared<const Gateway>(methods, options);
  for (const std::string_view prefix : {kPrefix, kBetaPrefix}) {
    pages.Http(prefix, [gateway](const ExchangePtr& exchange) { gateway->Serve(exchange); });
  }
}

}  // namespace quorate::server::gateway
