// The parts of H2Stream and H2Connection that reserve, hold and count memory.
#include <algorithm>
#include <functional>

#include "foundation/base/log_rate_limiter.h"
#include "server/rpc/h2_connection.h"
#include "server/rpc/h2_stream.h"
#include "server/rpc/host_list.h"

namespace quorate::server::rpc {

// A request that does not fit the stream's first window stays with its client until there is memory
// for it. Calls that may last for ever reserve nothing.
void H2Stream::ReserveRequest() {
  if (request_memory_ != RequestMemory::kNone || connection_ == nullptr) return;
  const std::size_t bytes = messages_.announced_bytes();
  budget::Pool* const pool = connection_->options().request_pool.get();
  if (kind_ != Kind::kUnary || bytes <= kStreamWindowBytes) return;
  if (pool == nullptr || method_served_->endless) return ReceiveRequest(nullptr);
  // The user is not known yet, but users on one host have different tokens.
  const std::hash<std::string_view> hash;
  const budget::Flow flow =
      hash(WithoutPort(transport_->remote_address())) + hash(headers_.Get("token"));
  const std::size_t cost = 2 * bytes;  // the handler makes a copy
  if (auto memory = pool->TryReserve(flow, cost)) return ReceiveRequest(std::move(memory));
  request_memory_ = RequestMemory::kWaiting;
  pool->Reserve(flow, cost, [weak = weak_from_this()](budget::ReservationPtr memory) {
    const std::shared_ptr<H2Stream> self = weak.lock();
    if (self == nullptr || self->cancelled()) return;
    self->context_->loop.Post([self, memory = std::move(memory)] { self->ReceiveRequest(memory); });
  });
}

void H2Stream::ReceiveRequest(budget::ReservationPtr memory) {
  if (connection_ == nullptr || answer_.finished()) return;
  request_memory_ = RequestMemory::kGranted;
  if (memory != nullptr) {
    held().Add(std::move(memory));
    messages_.ReserveAnnounced();
  }
  connection_->OpenWindow(*this, messages_.announced_bytes());
}

void H2Stream::Hold(budget::ReservationPtr memory) {
  if (connection_ == nullptr || answer_.finished()) return;
  if (kind_ == Kind::kUnary) {
    answer_.reserved = true;
    held().Add(std::move(memory));
  } else if (answer_.queue.bytes() > 0) {
    held().Add(std::move(memory), sent_bytes_ + answer_.queue.bytes());
  }
}

// A larger response is in a pool, or in the AnswerBudget.
std::size_t H2Stream::UnreservedBytes() const {
  constexpr std::size_t kCallBytes = 4096;  // this stream, nghttp2's, and the handler's state
  const bool is_reserved = request_memory_ == RequestMemory::kGranted && held_ != nullptr;
  const std::size_t request = is_reserved ? 0 : messages_.size() + 2 * request_bytes_;
  return kCallBytes + request + std::min<std::size_t>(answer_.queue.bytes(), kStreamWindowBytes);
}

std::size_t H2Connection::UnreservedBytes() const {
  std::size_t bytes = 0;
  for (const H2Stream* stream = streams_.first(); stream != nullptr; stream = stream->links.next)
    bytes += stream->UnreservedBytes();
  return bytes;
}

HeldMemory& H2Stream::held() {
  const auto progress = [this]() -> std::optional<std::uint64_t> {
    if (answer_.queue.bytes() > 0 || answer_.finished()) return sent_bytes_;
    if (kind_ == Kind::kUnary && !request_.has_value()) return messages_.size();
    return std::nullopt;
  };
  if (held_ == nullptr) {
    held_ = std::make_unique<HeldMemory>(context_->loop, connection_->options().stall_timeout,
                                         progress, [this] { Evict(); });
  }
  return *held_;
}

// The client may never read the reset, so everything is released now. After INTERNAL_ERROR, etcd's
// client resumes a watch where it was.
void H2Stream::Evict() {
  static log::LogRateLimiter lines;
  lines.Write(net::EventLoop::Now(), log::Level::kWarn,
              "reset a call whose client has stopped reading or sending",
              {{"remote-addr", transport_->remote_address()}, {"method", headers_.path()}});
  ++connection_->counters().stalled_calls;
  count_.End(static_cast<int>(Code::kInternal));
  Reset();
  Closed();
}

}  // namespace quorate::server::rpc
