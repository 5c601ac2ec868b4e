#include "server/gateway/large_response.h"

#include <chrono>
#include <cstddef>
#include <utility>

#include "foundation/net/event_loop.h"
#include "server/rpc/held_memory.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kPieceBytes = std::size_t{256} << 10;
constexpr std::size_t kWaitingBytesMax = std::size_t{1} << 20;
constexpr auto kReadTimeout = std::chrono::minutes(1);

class LargeAnswer : public std::enable_shared_from_this<LargeAnswer> {
 public:
  LargeAnswer(std::shared_ptr<http::HttpExchange> exchange, std::string body)
      : exchange_(std::move(exchange)),
        body_(std::move(body)),
        timer_(exchange_->loop()),
        held_(
            exchange_->loop(), rpc::kStallTimeout,
            [this] { return sent_ - exchange_->buffered_bytes(); },
            [exchange = exchange_] { exchange->Abort(); }) {}

  // The exchange keeps this object until the response is sent or the client disconnects.
  void Begin(int status, http::Headers headers, const budget::ReservationPtr& memory) {
    if (memory != nullptr) held_.Add(memory, body_.size());
    headers.Set("Content-Length", std::to_string(body_.size()));
    exchange_->StartResponse(status, std::move(headers));
    exchange_->OnDrained([self = shared_from_this()] { self->Continue(); });
    Continue();
  }

 private:
  void Continue() {
    if (sent_ == body_.size()) return;
    while (sent_ < body_.size() && exchange_->buffered_bytes() < kWaitingBytesMax) {
      std::string piece = body_.substr(sent_, kPieceBytes);
      sent_ += piece.size();
      exchange_->Send(std::move(piece));
    }
    if (sent_ < body_.size()) {
      return timer_.Set(kReadTimeout, [exchange = exchange_] { exchange->Abort(); });
    }
    timer_.Cancel();
    held_.ReleaseTo(sent_);
    exchange_->Finish();
  }

  const std::shared_ptr<http::HttpExchange> exchange_;
  const std::string body_;
  std::size_t sent_ = 0;
  net::Timer timer_;
  rpc::HeldMemory held_;
};

}  // namespace

void SendLargeResponse(std::shared_ptr<http::HttpExchange> exchange, http::HttpResponse response,
                       const budget::ReservationPtr& memory) {
  std::make_shared<LargeAnswer>(std::move(exchange), std::move(response.body))
      ->Begin(response.status, std::move(response.headers), memory);
}

}  // namespace quorate::server::gateway
