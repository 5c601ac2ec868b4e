#include "server/gateway/http_call.h"

#include <utility>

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
  counters().Ended(code);
  if (start_.timed) counters().Took(net::EventLoop::Now() - began_);
  DropCallbacks();
}

}  // namespace quorate::server::gateway
