#include "server/gateway/unary_call.h"

#include <utility>

#include "server/gateway/error_response.h"
#include "server/gateway/large_response.h"
#include "server/gateway/transcoder.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kLargeBytes = std::size_t{1} << 20;

class HttpUnary final : public HttpCall {
 public:
  HttpUnary(CallStart start, std::string request)
      : HttpCall(std::move(start)), request_(std::move(request)) {
    counters().received.fetch_add(1, std::memory_order_relaxed);
  }

  std::string& request() { return request_; }
  void Hold(const budget::ReservationPtr& memory) { memory_ = memory; }  // before the answer

  // Any thread. The JSON is rendered on the connection's loop, since the raft+apply loop has other
  // work.
  void Answer(Result<std::string> answer) {
    if (!ClaimAnswer()) return;
    loop().Dispatch([self = shared_from_this(), this, answer = std::move(answer)] {
      if (!open()) return;
      if (answer.ok()) {
        Send(*answer);
      } else {
        SendError(answer.error());
      }
    });
  }

  void AnswerFrom(const std::shared_ptr<ByteSource>& message) {
    if (!ClaimAnswer()) return;
    loop().Dispatch([self = shared_from_this(), this, message] {
      if (open()) Send(message->ReadAll());
    });
  }

 private:
  void Send(std::string_view message) {
    const budget::ReservationPtr memory = std::move(memory_);
    counters().sent.fetch_add(1, std::memory_order_relaxed);
    http::HttpResponse response =
        http::HttpResponse::Json(200, JsonFromMessage(message, *route().type->output_type()));
    response.headers.Set("Grpc-Metadata-Content-Type", "application/grpc");
    Ended(0);
    if (response.body.size() < kLargeBytes) return exchange().Respond(std::move(response));
    SendLargeResponse(shared_exchange(), std::move(response), memory);
  }

  void SendError(const Error& error) override {
    Ended(static_cast<int>(error.code));
    exchange().Respond(ErrorResponse(error));
  }

  std::string request_;
  budget::ReservationPtr memory_;
};

class UnaryHandle final : public CallHandle<rpc::UnaryCall, HttpUnary> {
 public:
  using CallHandle::CallHandle;
  ~UnaryHandle() override {
    call_->Answer(Error{Code::kUnavailable, std::string(rpc::kServerStopping)});
  }
  UnaryHandle(const UnaryHandle&) = delete;
  UnaryHandle& operator=(const UnaryHandle&) = delete;

  std::string& request() override { return call_->request(); }
  void Reply(std::string message) override { call_->Answer(std::move(message)); }
  void ReplyFrom(const std::shared_ptr<ByteSource>& message) override {
    call_->AnswerFrom(message);
  }
  void Fail(Error error) override { call_->Answer(std::move(error)); }
};

}  // namespace

void CallUnary(CallStart start, const rpc::UnaryHandler& handler, std::string request) {
  auto call = std::make_shared<HttpUnary>(std::move(start), std::move(request));
  call->Begin();
  handler(std::make_shared<UnaryHandle>(std::move(call)));
}

}  // namespace quorate::server::gateway
