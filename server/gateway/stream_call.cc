#include "server/gateway/stream_call.h"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "server/gateway/error_response.h"
#include "server/gateway/json_encoder.h"
#include "server/gateway/json_values.h"
#include "server/gateway/string_source.h"
#include "server/gateway/transcoder.h"

namespace quorate::server::gateway {
namespace {

// The task of RunInOrder has had its place in the loop's queue, so what it sends is not posted
// again.
thread_local bool runs_in_order = false;

void PostInOrder(net::EventLoop& loop, net::Task task) {
  if (runs_in_order) return task();
  loop.Post(std::move(task));
}

class HttpStream final : public HttpCall {
 public:
  HttpStream(CallStart start, const StreamLimits& limits)
      : HttpCall(std::move(start)),
        message_bytes_max_(limits.message_bytes_max),
        values_(limits.json_bytes_max) {}

  void Open(const rpc::StreamHandler& handler);
  // These give the handler its messages, after Open.
  void DeliverOnly(std::string message);
  void DeliverBody();

  // Functions of the handler.
  std::function<void(std::string)> on_message;
  std::function<void()> on_half_close;
  std::function<void()> on_drained;

  // Any thread.
  void Send(std::shared_ptr<ByteSource> message);
  void Hold(const budget::ReservationPtr& memory);
  void Finish(Status status);
  std::size_t buffered_bytes() const { return waiting_ + unsent_; }
  void Pause();
  void Resume();

 private:
  std::shared_ptr<HttpStream> Self() {
    return std::static_pointer_cast<HttpStream>(shared_from_this());
  }

  void Deliver();
  Result<std::optional<std::string>> NextMessage();
  void Pump();
  void WriteLine(ByteSource& message);
  void StartAnswer(int status);
  void SendError(const Error& error) override;
  void DropCallbacks() override;

  const std::size_t message_bytes_max_;
  JsonValues values_;
  std::optional<std::string> only_message_;
  bool delivering_ = false;
  bool delivered_ = false;  // at least one message
  bool half_closed_ = false;
  bool paused_ = false;
  bool started_ = false;                 // the answer
  std::atomic<std::size_t> waiting_{0};  // bytes of messages that WriteLine has not seen yet
  std::atomic<std::size_t> unsent_{0};   // bytes that the socket has not taken
  std::list<std::shared_ptr<ByteSource>> messages_;
  std::optional<Status> end_;  // follows the messages
  // Positions for HeldMemory.
  std::uint64_t queued_messages_ = 0;
};

class StreamHandle final : public CallHandle<rpc::Stream, HttpStream> {
 public:
  using CallHandle::CallHandle;
  ~StreamHandle() override {
    call_->Finish(Error{Code::kUnavailable, std::string(rpc::kServerStopping)});
  }
  StreamHandle(const StreamHandle&) = delete;
  StreamHandle& operator=(const StreamHandle&) = delete;

  void OnMessage(std::function<void(std::string)> message) override {
    call_->on_message = std::move(message);
  }
  void OnHalfClose(std::function<void()> closed) override {
    call_->on_half_close = std::move(closed);
  }
  void OnDrained(std::function<void()> drained) override { call_->on_drained = std::move(drained); }
  void Send(std::string message) override {
    call_->Send(std::make_shared<StringSource>(std::move(message)));
  }
  void Send(std::shared_ptr<const std::string> message) override {
    call_->Send(std::make_shared<StringSource>(std::move(message)));
  }
  void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    if (part->size() == total) return call_->Send(part);
    rpc::Stream::SendPart(total, part);
  }
  // The message, and its line of JSON.
  std::size_t memory_factor() const override { return 3; }
  void Finish(Status status) override { call_->Finish(std::move(status)); }
  const void* send_queue() const override { return &loop(); }
  void RunInOrder(const net::Task& task) override {
    loop().Post([task] {
      runs_in_order = true;
      task();
      runs_in_order = false;
    });
  }
  std::size_t buffered_bytes() const override { return call_->buffered_bytes(); }
  void PauseMessages() override { call_->Pause(); }
  void ResumeMessages() override { call_->Resume(); }
};

void HttpStream::Open(const rpc::StreamHandler& handler) {
  Begin();
  exchange().OnDrained([self = Self()] {
    self->Pump();
    if (self->on_drained) self->on_drained();
  });
  handler(std::make_shared<StreamHandle>(Self()));
}

void HttpStream::DeliverOnly(std::string message) {
  only_message_ = std::move(message);
  values_.End();
  loop().Post([self = Self()] { self->Deliver(); });
}

void HttpStream::DeliverBody() {
  exchange().StreamBody(
      [self = Self()](std::string_view bytes) {
        self->values_.Add(bytes);
        self->Deliver();
        return !self->paused_;
      },
      [self = Self()](const Status& status) {
        if (!status.ok()) return;  // the client has gone
        self->values_.End();
        self->Deliver();
      });
}

// Gives the handler all messages that are complete, then the end.
void HttpStream::Deliver() {
  if (std::exchange(delivering_, true)) return;
  while (open() && !paused_ && !half_closed_) {
    Result<std::optional<std::string>> message = NextMessage();
    if (message.ok() && message->has_value()) {
      counters().received.fetch_add(1, std::memory_order_relaxed);
      delivered_ = true;
      if (on_message) on_message(std::move(**message));
      continue;
    }
    if (message.ok() && !values_.ended()) break;
    half_closed_ = true;
    const bool refused =
        !message.ok() && (!delivered_ || message.error().code == Code::kResourceExhausted);
    if (refused) {
      // Deferred, because this may run inside the exchange's callback, which ending the response
      // destroys.
      loop().Post([self = Self(), error = message.error()] { self->FailNow(error); });
    } else if (on_half_close) {
      on_half_close();
    }
  }
  delivering_ = false;
}

// nullopt: there is none, or none yet.
Result<std::optional<std::string>> HttpStream::NextMessage() {
  if (only_message_) return std::exchange(only_message_, std::nullopt);
  const std::optional<std::string> json = TRY(values_.Next());
  if (!json) return std::optional<std::string>();
  return std::optional<std::string>(
      TRY(MessageFromJson(*json, *route().type->input_type(), message_bytes_max_)));
}

void HttpStream::Pause() {
  loop().Dispatch([self = Self()] { self->paused_ = true; });
}

void HttpStream::Resume() {
  loop().Dispatch([self = Self()] {
    self->paused_ = false;
    self->Deliver();
    if (!self->paused_) self->exchange().ResumeBody();
  });
}

// Send and Finish always post, so that their order is kept whatever threads call them.
void HttpStream::Send(std::shared_ptr<ByteSource> message) {
  if (cancelled()) return;
  waiting_ += message->size();
  PostInOrder(loop(), [self = Self(), message = std::move(message)] {
    if (!self->open() || self->end_) return;
    self->messages_.push_back(message);
    self->held().HoldUntil(++self->queued_messages_);
    self->Pump();
  });
}

void HttpStream::Hold(const budget::ReservationPtr& memory) {
  PostInOrder(loop(), [self = Self(), this, memory] {
    if (open()) held().Add(memory);
  });
}

void HttpStream::Finish(Status status) {
  if (!ClaimAnswer()) return;
  loop().Post([self = Self(), status = std::move(status)] {
    self->end_ = status;
    self->Pump();
  });
}

void HttpStream::Pump() {
  if (!open()) return;
  if (HasSocketRoom()) held().ReleaseTo(queued_messages_ - messages_.size());
  for (; !messages_.empty() && HasSocketRoom(); messages_.pop_front())
    WriteLine(*messages_.front());
  unsent_ = exchange().buffered_bytes();
  if (!end_ || !messages_.empty()) return;
  if (!end_->ok()) return SendError(end_->error());
  StartAnswer(200);
  Ended(0);
  exchange().Finish();
}

// A line is written whole, because clients such as etcd3gw parse each HTTP chunk by itself.
void HttpStream::WriteLine(ByteSource& message) {
  counters().sent.fetch_add(1, std::memory_order_relaxed);
  StartAnswer(200);
  std::string line = "{\"result\":";
  AppendJson(message, *route().type->output_type(), line);
  line += "}\n";
  Write(std::move(line));
  unsent_ = exchange().buffered_bytes();
  waiting_ -= message.size();
}

void HttpStream::StartAnswer(int status) {
  if (std::exchange(started_, true)) return;
  http::Headers headers = {{"Content-Type", "application/json"}};
  if (status == 200) headers.Set("Grpc-Metadata-Content-Type", "application/grpc");
  exchange().StartResponse(status, std::move(headers));
}

void HttpStream::SendError(const Error& error) {
  StartAnswer(HttpStatusOf(error.code));
  exchange().Send("{\"error\":" + ErrorJson(error) + "}\n");
  Ended(static_cast<int>(error.code));
  exchange().Finish();
}

void HttpStream::DropCallbacks() {
  HttpCall::DropCallbacks();
  on_message = nullptr;
  on_half_close = nullptr;
  on_drained = nullptr;
  messages_.clear();
}

}  // namespace

void CallServerStream(CallStart start, const rpc::StreamHandler& handler, std::string request) {
  const auto call = std::make_shared<HttpStream>(std::move(start), StreamLimits{});
  call->Open(handler);
  call->DeliverOnly(std::move(request));
}

void CallBidiStream(CallStart start, const rpc::StreamHandler& handler,
                    const StreamLimits& limits) {
  const auto call = std::make_shared<HttpStream>(std::move(start), limits);
  call->Open(handler);
  call->DeliverBody();
}

}  // namespace quorate::server::gateway
