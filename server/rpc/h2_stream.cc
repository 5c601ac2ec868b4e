#include "server/rpc/h2_stream.h"

#include "server/rpc/grpc_wire.h"
#include "server/rpc/h2_connection.h"
#include "server/rpc/handles.h"

namespace quorate::server::rpc {

H2Stream::H2Stream(H2Connection& connection, std::int32_t id)
    : connection_(&connection),
      transport_(connection.transport()),
      context_(connection.context()),
      id_(id),
      messages_(connection.options().message_bytes_max, connection.memory().stream_window_bytes()) {
}

void H2Stream::HeadersDone() {
  if (kind_ != Kind::kPending || cancelled()) return;  // these are the request's trailers
  if (!AdmitInput(0)) return;
  Recount();
  const bool grpc = headers_.is_grpc() && connection_->options().serve_grpc;
  if (grpc || !connection_->options().serve_http) {
    DispatchGrpc();
  } else {
    DispatchHttp();
  }
}

void H2Stream::DispatchGrpc() {
  if (!headers_.is_grpc()) {
    answer_.http_status = "415";
    FailNow(Code::kInvalidArgument, "invalid gRPC request content-type \"" +
                                        std::string(headers_.Get("content-type")) + "\"");
    return;
  }
  if (headers_.method() != "POST") {
    answer_.http_status = "405";
    FailNow(Code::kInternal, "Received a HEADERS frame with :method \"" +
                                 std::string(headers_.method()) + "\" which should be POST");
    return;
  }
  if (!TakeEncoding()) return;
  const auto* found = connection_->router().FindMethod(headers_.path());
  if (found == nullptr) {
    const Error unknown = connection_->router().UnknownMethod(headers_.path());
    FailNow(unknown.code, unknown.message);
    return;
  }
  if (const std::string_view timeout = headers_.Get("grpc-timeout"); !timeout.empty()) {
    const auto parsed = ParseTimeout(timeout);
    if (!parsed.has_value()) {
      FailNow(Code::kInternal, "malformed grpc-timeout: \"" + std::string(timeout) + "\"");
      return;
    }
    deadline_.Set(*context_, net::EventLoop::Now() + *parsed, this);
  }
  ++connection_->counters().calls;
  method_served_ = &found->second;
  if (method_served_->streaming) {
    kind_ = Kind::kStreaming;
    count_.Start(*method_served_->counters, connection_->options().time_calls);
    method_served_->streaming(MakeStreamHandle(shared_from_this()));
  } else {
    kind_ = Kind::kUnary;  // the handler runs when the message is complete
  }
}

bool H2Stream::TakeEncoding() {
  const std::string_view encoding = headers_.Get("grpc-encoding");
  if (messages_.SetEncoding(encoding)) return true;
  answer_.names_encodings = true;
  FailNow(Code::kUnimplemented, "grpc: Decompressor is not installed for grpc-encoding \"" +
                                    std::string(encoding) + "\"");
  return false;
}

void H2Stream::DispatchHttp() {
  kind_ = Kind::kHttp;
  connection_->router().ServeHttp(MakeHttpHandle(shared_from_this()));
}

std::size_t H2Stream::Data(std::string_view bytes) {
  if (cancelled() || answer_.finished() || kind_ == Kind::kPending || !AdmitInput(bytes.size()))
    return bytes.size();
  if (kind_ == Kind::kHttp) {
    // The handler reserves the memory of a larger body.
    request_bytes_ =
        std::min(request_bytes_ + bytes.size(), connection_->memory().stream_window_bytes());
    Recount();
    body_.Add(bytes);
    DeliverBody();
    return 0;
  }
  if (kind_ == Kind::kUnary && !request_.has_value()) {
    if (const auto message = messages_.Whole(bytes)) {
      request_.emplace(*message);
      HandleRequest();
      return bytes.size();
    }
  }
  messages_.Add(bytes);
  DeliverMessages();
  ReserveRequest();
  return request_memory_ == RequestMemory::kNone ? messages_.TakeFreed() : 0;
}

void H2Stream::DeliverMessages() {
  messages_.Deliver([this](Result<std::string>& message) {
    if (message.ok()) {
      Deliver(std::move(*message));
    } else {
      FailNow(message.error().code, message.error().message);
    }
    return !answer_.finished();
  });
  Recount();
}

void H2Stream::Deliver(std::string message) {
  if (kind_ == Kind::kUnary && !request_.has_value()) {
    request_ = std::move(message);
    HandleRequest();
    return;
  }
  method_served_->counters->received.fetch_add(1, std::memory_order_relaxed);
  if (kind_ == Kind::kUnary) {
    FailNow(Code::kInternal, "grpc: client streamed more than one message to a unary method");
    return;
  }
  connection_->counters().received_bytes += message.size();
  if (on.message) on.message(std::move(message));
}

void H2Stream::HandleRequest() {
  method_served_->counters->received.fetch_add(1, std::memory_order_relaxed);
  request_bytes_ = request_->size();
  Recount();
  connection_->counters().received_bytes += request_bytes_;
  count_.Start(*method_served_->counters, connection_->options().time_calls);
  method_served_->unary(MakeUnaryHandle(shared_from_this()));
}

void H2Stream::HalfClosed() {
  remote_closed_ = true;
  if (cancelled()) return;
  if (kind_ == Kind::kUnary) {
    if (!request_.has_value() && !messages_.paused()) FailNow(Code::kInternal, "unexpected EOF");
    return;
  }
  if (kind_ == Kind::kHttp) {
    DeliverBody();
    return;
  }
  if (kind_ != Kind::kStreaming || messages_.paused() || half_close_told_) return;
  half_close_told_ = true;
  if (!messages_.empty()) {
    FailNow(Code::kInternal, "unexpected EOF");
  } else if (on.half_close) {
    on.half_close();
  }
}

void H2Stream::Closed() {
  if (connection_ == nullptr) return;  // it was evicted
  deadline_.Drop(*context_);
  messages_.Clear();
  count_.End(static_cast<int>(Code::kCancelled));
  connection_->memory().Recount(counted_bytes_, 0);
  connection_ = nullptr;
  // True even after an answer: nothing more can be sent.
  state_.Cancel();
  answer_.queue.Clear();
  held_.reset();
  const bool unanswered = !state_.answered() || (kind_ == Kind::kHttp && !answer_.finished());
  if (kind_ != Kind::kPending && unanswered) NotifyCancel();
  ClearCallbacks();
}

void H2Stream::ClearCallbacks() {
  on.message = nullptr;
  on.half_close = nullptr;
  on.drained = nullptr;
  on.cancel = nullptr;
  body_.ClearHandler();
}

void H2Stream::NotifyCancel() {
  body_.End(Error{Code::kUnavailable, "unexpected EOF"});
  if (const auto cancel = std::exchange(on.cancel, nullptr)) cancel();
}

void H2Stream::DeadlinePassed() {
  deadline_.Passed();
  if (answer_.message_left > 0) return;  // the client enforces it, as for a whole reply
  FailNow(Code::kDeadlineExceeded, "context deadline exceeded");
}

void H2Stream::FailNow(Code code, std::string_view text) {
  if (!ClaimAnswer()) return;
  state_.Cancel();
  Finish(static_cast<int>(code), text);
  const bool known = kind_ == Kind::kStreaming || (kind_ == Kind::kUnary && request_.has_value());
  if (known) NotifyCancel();
}

void H2Stream::Refuse() {
  if (connection_ == nullptr) return;
  count_.End(static_cast<int>(Code::kUnavailable));
  connection_->NoteUnavailable();
  connection_->ResetStream(*this, NGHTTP2_REFUSED_STREAM);
}

void H2Stream::Do(Action::Kind kind, std::string bytes, int code) {
  if (cancelled()) return;
  if (kind == Action::Kind::kMessage || kind == Action::Kind::kReply) {
    const std::size_t prefix = kind_ == Kind::kHttp ? 0 : kPrefixBytes;
    state_.AddBuffered(bytes.size() + prefix);
  }
  Action action;
  action.stream = shared_from_this();
  action.kind = kind;
  action.code = code;
  action.bytes = std::move(bytes);
  Submit(std::move(action));
}

void H2Stream::DoShared(std::shared_ptr<const std::string> shared) {
  if (cancelled()) return;
  state_.AddBuffered(shared->size() + kPrefixBytes);
  Action action;
  action.stream = shared_from_this();
  action.kind = Action::Kind::kMessage;
  action.shared = std::move(shared);
  Submit(std::move(action));
}

void H2Stream::DoPart(std::size_t total, std::shared_ptr<ByteSource> part) {
  if (cancelled()) return;
  state_.AddBuffered(part->size());
  DoRun([this, total, part = std::move(part)] { QueuePart(total, part); });
}

// On another thread, the action is queued for the loop. On the loop, it is applied at once, after
// the actions that were queued before.
void H2Stream::Submit(Action action) {
  if (!context_->loop.InLoop()) {
    context_->Push(std::move(action));
    return;
  }
  context_->DrainInbox();
  action.stream = nullptr;
  Apply(std::move(action));
}

void H2Stream::DoRun(net::Task run) {
  if (context_->loop.InLoop()) {
    context_->DrainInbox();
    run();
    return;
  }
  Action action;
  action.stream = shared_from_this();
  action.run = std::move(run);
  context_->Push(std::move(action));
}

void H2Stream::Apply(Action action) {
  if (action.kind == Action::Kind::kRun) {
    action.run();
    return;
  }
  if (connection_ == nullptr || answer_.finished()) return;
  switch (action.kind) {
    case Action::Kind::kMessage:
      Queue(std::move(action.bytes), std::move(action.shared));
      StartAnswer();
      break;
    case Action::Kind::kReply:
      if (!AdmitReply(action.bytes.size())) break;
      Queue(std::move(action.bytes), nullptr);
      Finish(0, "");
      break;
    case Action::Kind::kFinish:
      Finish(action.code, action.bytes);
      break;
    case Action::Kind::kPause:
      messages_.Pause();
      break;
    case Action::Kind::kResume:
      if (!messages_.Resume()) break;
      DeliverMessages();
      if (connection_ == nullptr) break;
      connection_->Consume(*this, messages_.TakeFreed());
      if (remote_closed_) HalfClosed();
      break;
    case Action::Kind::kRun:
      break;
  }
}

void H2Stream::QueuePart(std::size_t total, std::shared_ptr<ByteSource> part) {
  if (connection_ == nullptr || answer_.finished()) return;
  answer_.message_reserved = true;  // its source owns the bytes
  if (answer_.message_left == 0) {
    if (kind_ == Kind::kUnary && !AdmitReply(total)) return state_.Cancel();
    CountMessage(total);
    state_.AddBuffered(answer_.queue.PushPrefix(total));
    answer_.message_left = total;
  }
  answer_.message_left -= answer_.queue.Push(std::move(part));
  answer_.reserved_until = answer_.end();
  if (answer_.message_left > 0) return StartAnswer();
  MessageQueued();
  if (kind_ == Kind::kUnary) return Finish(0, "");
  StartAnswer();
}

void H2Stream::CountMessage(std::size_t bytes) {
  connection_->counters().sent_bytes += bytes;
  method_served_->counters->sent.fetch_add(1, std::memory_order_relaxed);
}

void H2Stream::Queue(std::string bytes, std::shared_ptr<const std::string> shared) {
  const bool grpc = kind_ != Kind::kHttp;
  if (grpc) CountMessage(shared != nullptr ? shared->size() : bytes.size());
  answer_.queue.Push(std::move(bytes), std::move(shared), grpc);
  MessageQueued();
}

void H2Stream::Finish(int code, std::string_view text) {
  if (connection_ == nullptr || answer_.finished()) return;
  if (code == static_cast<int>(Code::kUnavailable)) connection_->NoteUnavailable();
  answer_.Finish(code, text);
  count_.End(code);
  deadline_.Drop(*context_);
  // grpc-go ignores a status that follows half a message, and reports Internal, which etcd's client
  // does not retry. Only reads are answered in parts, so it is safe to repeat the call.
  if (answer_.message_left > 0 && code == static_cast<int>(Code::kUnavailable))
    return connection_->ResetStream(*this, NGHTTP2_REFUSED_STREAM);
  StartAnswer();
}

// Submits the headers if that has not been done, or tells nghttp2 that there are more bytes.
void H2Stream::StartAnswer() {
  if (kind_ == Kind::kHttp && !answer_.started()) return;  // SendHttpHeaders comes first
  if (answer_.Start()) {
    connection_->SubmitGrpcHeaders(*this, answer_.finished() && answer_.queue.bytes() == 0);
  } else if (answer_.TakeWaitedFor()) {
    connection_->ResumeSending(*this);
  }
}

void H2Stream::WriteOut(net::Connection& out, std::string_view frame_header, std::size_t bytes) {
  answer_.queue.WriteTo(out, bytes, frame_header);
  answer_.sent_bytes += bytes;
  if (held_ != nullptr) held_->ReleaseTo(answer_.sent_bytes);
  state_.RemoveBuffered(bytes);
  Recount();
  if (on.drained && answer_.queue.TakeDrained()) connection_->NotifyWhenSent(shared_from_this());
}

void H2Stream::Sent() {
  answer_.queue.StartPeak();
  if (connection_ != nullptr && !answer_.finished() && on.drained) on.drained();
}

}  // namespace quorate::server::rpc
