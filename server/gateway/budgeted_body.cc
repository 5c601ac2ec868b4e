#include "server/gateway/budgeted_body.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "server/rpc/held_memory.h"
#include "server/rpc/host_list.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kUnreservedBodyBytesMax = std::size_t{64} << 10U;

// The exchange's callbacks own it, and `done` owns the exchange.
class BudgetedBody : public std::enable_shared_from_this<BudgetedBody> {
 public:
  BudgetedBody(http::HttpExchange& exchange, std::size_t bytes_max, budget::Pool* pool,
               BodyRead done)
      : exchange_(exchange), bytes_max_(bytes_max), pool_(pool), done_(std::move(done)) {}

  // Returns false to pause.
  bool Add(std::string_view bytes) {
    const auto self = shared_from_this();
    if (!done_) return true;
    body_.append(bytes);
    if (body_.size() > bytes_max_)
      End(Error{Code::kResourceExhausted, "http: request body too large"});
    if (body_.size() <= kUnreservedBodyBytesMax || pool_ == nullptr) return true;
    Reserve(*std::exchange(pool_, nullptr));
    return false;
  }

  void End(const Status& status) {
    held_.reset();
    Result<std::string> body = std::exchange(body_, {});
    if (!status.ok()) body = status.error();
    if (const BodyRead done = std::exchange(done_, nullptr))
      done(body, std::exchange(memory_, nullptr));
  }

 private:
  void Reserve(budget::Pool& pool) {
    const http::Headers& headers = exchange_.request().headers;
    const std::string_view length = headers.Get("Content-Length");
    std::size_t bytes = bytes_max_;
    std::from_chars(length.data(), length.data() + length.size(), bytes);
    const std::hash<std::string_view> hash;
    const budget::Flow flow = hash(rpc::WithoutPort(exchange_.connection().remote_address())) +
                              hash(headers.Get("Authorization"));
    // The buffer grows to twice the body. Later the message and its proposal take its place.
    pool.Reserve(
        flow, 2 * std::min(bytes, bytes_max_),
        [weak = weak_from_this(), &loop = exchange_.loop()](budget::ReservationPtr memory) {
          if (weak.expired()) return;
          loop.Post([weak, memory = std::move(memory)] {
            if (const auto self = weak.lock()) self->Resume(memory);
          });
        });
  }

  void Resume(const budget::ReservationPtr& memory) {
    if (!done_) return;
    memory_ = memory;
    held_.emplace(
        exchange_.loop(), rpc::kStallTimeout, [this] { return body_.size(); },
        [this] { exchange_.Abort(); });
    held_->Add(memory);
    exchange_.ResumeBody();
  }

  http::HttpExchange& exchange_;
  const std::size_t bytes_max_;
  budget::Pool* pool_;  // null once the memory is asked for
  BodyRead done_;
  std::string body_;
  budget::ReservationPtr memory_;
  std::optional<rpc::HeldMemory> held_;
};

}  // namespace

void ReadBudgetedBody(const std::shared_ptr<http::HttpExchange>& exchange, std::size_t bytes_max,
                      budget::Pool* pool, BodyRead done) {
  const auto body = std::make_shared<BudgetedBody>(
      *exchange, bytes_max, pool,
      [exchange, done = std::move(done)](const auto& text, const auto& memory) {
        done(text, memory);
      });
  exchange->StreamBody([body](std::string_view bytes) { return body->Add(bytes); },
                       [body](const Status& status) { body->End(status); });
}

}  // namespace quorate::server::gateway
