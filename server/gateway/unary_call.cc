#include "server/gateway/unary_call.h"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/gateway/error_response.h"
#include "server/gateway/json_encoder.h"
#include "server/gateway/string_source.h"
#include "server/gateway/transcoder.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kUncountedRequestBytesMax = 4096;

class HttpUnary final : public HttpCall {
 public:
  HttpUnary(CallStart start, std::string request)
      : HttpCall(std::move(start)), request_(std::move(request)) {
    counters().received.fetch_add(1, std::memory_order_relaxed);
  }

  std::string& request() { return request_; }

  // These three may be called on any thread. The JSON is rendered on the connection's loop, since
  // the raft+apply loop has other work.
  void Hold(const budget::ReservationPtr& memory) {
    OnLoop([this, memory] {
      held().Add(memory);
      is_reserved_ = true;
    });
  }
  void Reply(std::size_t total, std::shared_ptr<ByteSource> part) {
    replied_bytes_ += part->size();
    if (replied_bytes_ >= total && !ClaimAnswer()) return;
    OnLoop([this, total, part = std::move(part)] {
      if (const Status queued = Queue(total, part); !queued.ok()) SendError(queued.error());
    });
  }
  void Fail(Error error) {
    if (ClaimAnswer()) OnLoop([this, error = std::move(error)] { SendError(error); });
  }

 private:
  template <typename Task>
  void OnLoop(Task task) {
    loop().Post([self = shared_from_this(), this, task = std::move(task)] {
      if (open()) task();
    });
  }

  Status Queue(std::size_t total, const std::shared_ptr<ByteSource>& part) {
    if (!encoder_) {
      const auto& type = *route().type->output_type();
      const bool is_small = part->size() == total && total <= rpc::kSmallReplyBytesMax;
      if (!is_small && !is_reserved_)
        held().Add(
            TRY(rpc::ChargeReply(*start().memory->write_responses, start().client(), total)));
      counters().sent.fetch_add(1, std::memory_order_relaxed);
      auto response =
          http::HttpResponse::Json(200, is_small ? JsonFromMessage(part->ReadAll(), type) : "");
      response.headers.Set("Grpc-Metadata-Content-Type", "application/grpc");
      if (is_small) {
        Ended(0);
        exchange().Respond(std::move(response));
        return {};
      }
      encoder_.emplace(type, total);
      exchange().StartResponse(response.status, std::move(response.headers));
      exchange().OnDrained([self = shared_from_this(), this] { OnLoop([this] { Pump(); }); });
    }
    parts_.push_back(part);
    Pump();
    return {};
  }

  void Pump() {
    while (!parts_.empty() && HasSocketRoom()) {
      ByteSource& part = *parts_.front();
      std::string piece(std::min(part.size() - part_offset_, JsonEncoder::kPieceBytes), '\0');
      part.Read(piece);
      part_offset_ += piece.size();
      if (part_offset_ == part.size()) {
        parts_.pop_front();
        part_offset_ = 0;
      }
      std::string text;
      encoder_->Add(piece, text);
      Write(std::move(text));
    }
    if (!encoder_->done() || exchange().buffered_bytes() > 0) return;
    Ended(0);
    exchange().Finish();
  }

  void SendError(const Error& error) override {
    Ended(static_cast<int>(error.code));
    if (encoder_) return exchange().Abort();  // the status has been sent
    exchange().Respond(ErrorResponse(error));
  }

  void DropCallbacks() override {
    HttpCall::DropCallbacks();
    parts_.clear();
  }

  std::string request_;
  std::atomic<std::size_t> replied_bytes_{0};
  bool is_reserved_ = false;
  std::optional<JsonEncoder> encoder_;  // of a large response
  std::list<std::shared_ptr<ByteSource>> parts_;
  std::size_t part_offset_ = 0;  // in the first of them
};

class UnaryHandle final : public CallHandle<rpc::UnaryCall, HttpUnary> {
 public:
  using CallHandle::CallHandle;
  ~UnaryHandle() override {
    call_->Fail(Error{Code::kUnavailable, std::string(rpc::kServerStopping)});
  }
  UnaryHandle(const UnaryHandle&) = delete;
  UnaryHandle& operator=(const UnaryHandle&) = delete;

  std::string& request() override { return call_->request(); }
  void Reply(std::string message) override {
    const auto whole = std::make_shared<StringSource>(std::move(message));
    call_->Reply(whole->size(), whole);
  }
  void ReplyPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    call_->Reply(total, part);
  }
  void Fail(Error error) override { call_->Fail(std::move(error)); }
};

}  // namespace

void CallUnary(CallStart start, const rpc::UnaryHandler& handler, std::string request) {
  if (start.request_memory == nullptr && request.size() > kUncountedRequestBytesMax) {
    budget::Pool& pool = *start.memory->open_calls;
    const budget::Client client =
        budget::MakeClient("", start.exchange->connection().remote_address());
    if (pool.IsCrowdedByFlow(client.flow))
      return start.exchange->Respond(ErrorResponse(errors::TooManyRequests()));
    start.request_memory = pool.Charge(client, 2 * request.size());  // the handler makes a copy
  }
  auto call = std::make_shared<HttpUnary>(std::move(start), std::move(request));
  call->Begin();
  handler(std::make_shared<UnaryHandle>(std::move(call)));
}

}  // namespace quorate::server::gateway
