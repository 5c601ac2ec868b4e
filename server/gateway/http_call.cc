#include "server/gateway/http_call.h"

#include <utility>

#include "foundation/base/log_rate_limiter.h"

namespace quorate::server::gateway {
namespace {

// etcd's server knows by this name that a call came through the gateway.
constexpr std::string_view kFromGateway = "grpcgateway-accept";

// The header that becomes metadata of this name.
std::string HeaderOf(std::string_view name) {
  constexpr std::string_view kForwarded = "grpcgateway-";
  if (name == "authorization") return std::string(name);
  if (name.starts_with(kForwarded)) return std::string(name.substr(kForwarded.size()));
  return "Grpc-Metadata-" + std::string(name);
}

}  // namespace

HttpCall::HttpCall(CallStart start)
    : start_(std::move(start)),
      remote_address_(start_.exchange->connection().remote_address()),
      tls_(start_.exchange->connection().tls()),
      timer_(start_.exchange->loop()) {}

void HttpCall::Begin() {
  counters().started.fetch_add(1, std::memory_order_relaxed);
  if (start_.timed) began_ = net::EventLoop::Now();
  exchange().OnCancel([self = shared_from_this()] { self->ClientGone(); });
  if (!start_.deadline) return;
  timer_.Set(*start_.deadline - net::EventLoop::Now(), [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self != nullptr) self->FailNow({Code::kDeadlineExceeded, "context deadline exceeded"});
  });
}

std::string_view HttpCall::metadata(std::string_view name) const {
  return exchange().request().headers.Get(HeaderOf(name));
}

bool HttpCall::has_metadata(std::string_view name) const {
  return name == kFromGateway || exchange().request().headers.Has(HeaderOf(name));
}

void HttpCall::OnCancel(std::function<void()> cancelled) {
  if (this->cancelled()) {
    loop().Post(std::move(cancelled));
  } else if (open_) {
    on_cancel_ = std::move(cancelled);
  }
}

bool HttpCall::HasSocketRoom() const {
  constexpr std::size_t kBufferedBytesMax = std::size_t{32} << 10U;
  return exchange().buffered_bytes() < kBufferedBytesMax;
}

void HttpCall::Write(std::string text) {
  written_bytes_ += text.size();
  if (!text.empty()) exchange().Send(std::move(text));
}

rpc::HeldMemory& HttpCall::held() {
  const auto progress = [this] {
    const std::size_t buffered = exchange().buffered_bytes();
    return buffered > 0 ? std::optional(rpc::HeldMemory::Transfer{written_bytes_ - buffered})
                        : std::nullopt;
  };
  const auto evict = [this] {
    static log::LogRateLimiter lines;
    lines.Write(net::EventLoop::Now(), log::Level::kWarn,
                "reset a call whose client has stopped reading or sending",
                {{"remote-addr", remote_address_}, {"method", route().method}});
    shared_from_this()->Abort();
  };
  if (!held_) held_.emplace(loop(), rpc::kStallTimeout, progress, evict);
  return *held_;
}

void HttpCall::FailNow(const Error& error) {
  if (!ClaimAnswer()) return;
  cancelled_.store(true, std::memory_order_release);
  const auto cancelled = std::exchange(on_cancel_, nullptr);
  if (cancelled) cancelled();
  SendError(error);
}

void HttpCall::Abort() {
  ClientGone();
  exchange().Abort();
}

void HttpCall::ClientGone() {
  cancelled_.store(true, std::memory_order_release);
  const auto cancelled = std::exchange(on_cancel_, nullptr);
  if (ClaimAnswer() && cancelled) cancelled();
  Ended(static_cast<int>(Code::kCancelled));
}

void HttpCall::Ended(int code) {
  if (!std::exchange(open_, false)) return;
  timer_.Cancel();
  held_.reset();
  counters().Ended(code);
  if (start_.timed) counters().Took(net::EventLoop::Now() - began_);
  DropCallbacks();
}

}  // namespace quorate::server::gateway
