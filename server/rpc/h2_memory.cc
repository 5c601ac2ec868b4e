// The parts of H2Stream that reserve, hold and count memory.
#include <algorithm>
#include <functional>

#include "foundation/base/log_rate_limiter.h"
#include "server/rpc/h2_connection.h"
#include "server/rpc/h2_stream.h"

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kCallBytes = 3072;  // this stream, nghttp2's, and the handler's state
// An open call may hold this much even if its connection crowds the pool.
constexpr std::size_t kSmallInputBytes = 4096;
constexpr std::size_t kUnreadRepliesBytes = std::size_t{64} << 10U;

}  // namespace

budget::Client H2Stream::client() const {
  const std::string_view token = headers_.Get(headers_.Has("token") ? "token" : "authorization");
  return connection_->router().ClientOf(token, *transport_);
}

void H2Stream::Recount() {
  if (connection_ == nullptr) return;
  std::size_t bytes = kCallBytes + answer_.unreserved_bytes();
  // The handler makes a copy of the request.
  if (request_memory_ != RequestMemory::kGranted)
    bytes += messages_.memory_bytes() + (2 * request_bytes_);
  connection_->memory().Recount(std::exchange(counted_bytes_, bytes), bytes);
}

bool H2Stream::AdmitInput(std::size_t bytes) {
  if (request_memory_ == RequestMemory::kWaiting || request_memory_ == RequestMemory::kGranted)
    return true;
  // A stream may get many small requests in one frame, and passes them on at once.
  const std::size_t input = messages_.size() + (kind_ == Kind::kStreaming ? 0 : bytes);
  const bool holds_little =
      input <= kSmallInputBytes && answer_.unreserved_bytes() <= kUnreadRepliesBytes;
  if ((kind_ != Kind::kPending && holds_little) || !connection_->memory().IsCrowding()) return true;
  static log::LogRateLimiter lines;
  lines.Write(net::EventLoop::Now(), log::Level::kWarn,
              "refused a call because its client's open calls hold too much memory",
              {{"remote-addr", transport_->remote_address()}, {"method", headers_.path()}});
  // gRPC repeats a refused call by itself, even a write, so it must have had no effect.
  const bool has_begun = kind_ == Kind::kStreaming || kind_ == Kind::kHttp || request_.has_value();
  Discard(has_begun ? NGHTTP2_INTERNAL_ERROR : NGHTTP2_REFUSED_STREAM, Code::kUnavailable);
  return false;
}

// A large request is handled only when there is memory for it. Until then, all but its first window
// stays with its client. Calls that may last for ever reserve nothing.
void H2Stream::ReserveRequest() {
  if (request_memory_ != RequestMemory::kNone || connection_ == nullptr) return;
  const std::size_t bytes = messages_.announced_bytes();
  if (kind_ != Kind::kUnary || bytes <= kDefaultWindowBytes) return;
  if (method_served_->endless) return ReceiveRequest(nullptr);
  budget::Pool* const pool = connection_->options().memory.requests.get();
  const budget::Client sender = client();
  const std::size_t cost = 2 * bytes;  // the handler makes a copy
  if (auto memory = pool->TryReserve(sender, cost)) return ReceiveRequest(std::move(memory));
  request_memory_ = RequestMemory::kWaiting;
  messages_.Pause();
  const auto granted = [weak = weak_from_this()](budget::ReservationPtr memory) {
    const std::shared_ptr<H2Stream> self = weak.lock();
    if (self == nullptr || self->cancelled()) return;
    self->context_->loop.Post([self, memory = std::move(memory)] { self->ReceiveRequest(memory); });
  };
  pool->Reserve(sender, cost, granted, [weak = weak_from_this()] { return weak.expired(); });
}

void H2Stream::ReceiveRequest(budget::ReservationPtr memory) {
  if (connection_ == nullptr || answer_.finished()) return;
  request_memory_ = memory == nullptr ? RequestMemory::kUnreserved : RequestMemory::kGranted;
  if (memory != nullptr) {
    held().Add(std::move(memory));
    messages_.ReserveAnnounced();
    Recount();
  }
  connection_->OpenWindow(*this, messages_.announced_bytes());
  if (!messages_.Resume()) return;
  DeliverMessages();
  if (remote_closed_) HalfClosed();
}

void H2Stream::Hold(budget::ReservationPtr memory) {
  if (connection_ == nullptr || answer_.finished()) return;
  answer_.message_reserved = true;
  held().Add(std::move(memory));
}

bool H2Stream::AdmitReply(std::size_t bytes) {
  const ServerOptions& options = connection_->options();
  if (bytes > options.answer_bytes_max) {
    Finish(static_cast<int>(Code::kResourceExhausted),
           "grpc: trying to send message larger than max (" + std::to_string(bytes) + " vs. " +
               std::to_string(options.answer_bytes_max) + ")");
    return false;
  }
  if (answer_.message_reserved || bytes <= kSmallReplyBytesMax || kind_ == Kind::kHttp) return true;
  const auto memory = ChargeReply(*options.memory.write_responses, client(), bytes);
  if (memory.ok()) {
    Hold(*memory);
  } else {
    Finish(static_cast<int>(memory.error().code), memory.error().message);
  }
  return memory.ok();
}

void H2Stream::MessageQueued() {
  if (std::exchange(answer_.message_reserved, false)) answer_.reserved_until = answer_.end();
  if (held_ != nullptr) held_->HoldUntil(answer_.end());
  Recount();
}

HeldMemory& H2Stream::held() {
  const auto progress = [this]() -> std::optional<HeldMemory::Transfer> {
    if (answer_.queue.bytes() > 0 || answer_.finished()) return connection_->OutputProgress(*this);
    if (kind_ == Kind::kUnary && !request_.has_value())
      return HeldMemory::Transfer{messages_.size()};
    return std::nullopt;
  };
  if (held_ == nullptr) {
    held_ = std::make_unique<HeldMemory>(context_->loop, connection_->options().stall_timeout,
                                         progress, [this] { Evict(); });
  }
  return *held_;
}

// After INTERNAL_ERROR, etcd's client resumes a watch where it was.
void H2Stream::Evict() {
  static log::LogRateLimiter lines;
  lines.Write(net::EventLoop::Now(), log::Level::kWarn,
              "reset a call whose client has stopped reading or sending",
              {{"remote-addr", transport_->remote_address()}, {"method", headers_.path()}});
  ++connection_->counters().stalled_calls;
  Discard(NGHTTP2_INTERNAL_ERROR, Code::kInternal);
}

// The client may never read the reset, so everything is released now.
void H2Stream::Discard(std::uint32_t reset_code, Code counted_as) {
  count_.End(static_cast<int>(counted_as));
  connection_->ResetStream(*this, reset_code);
  Closed();
}

}  // namespace quorate::server::rpc
