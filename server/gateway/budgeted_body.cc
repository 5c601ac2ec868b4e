#include "server/gateway/budgeted_body.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "server/rpc/held_memory.h"

namespace quorate::server::gateway {
namespace {

constexpr std::size_t kUnreservedBodyBytesMax = std::size_t{64} << 10U;

// The exchange's callbacks own it.
class BudgetedBody : public std::enable_shared_from_this<BudgetedBody> {
 public:
  BudgetedBody(CallStart start, std::size_t bytes_max, BodyRead done)
      : start_(std::move(start)), bytes_max_(bytes_max), done_(std::move(done)) {
    const std::string_view length = start_.exchange->request().headers.Get("Content-Length");
    std::from_chars(length.data(), length.data() + length.size(), announced_);
    announced_ = std::min(announced_, bytes_max_);
  }

  // Returns false to pause.
  bool Add(std::string_view bytes) {
    const auto self = shared_from_this();
    if (!done_) return true;
    body_.append(bytes);
    if (body_.size() > bytes_max_)
      End(Error{Code::kResourceExhausted, "http: request body too large"});
    const bool is_small = std::max(body_.size(), announced_) <= kUnreservedBodyBytesMax;
    if (!done_ || is_small || std::exchange(asked_, true)) return true;
    Reserve();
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
  void Reserve() {
    const auto granted = [weak = weak_from_this(),
                          &loop = start_.exchange->loop()](budget::ReservationPtr memory) {
      loop.Post([weak, memory = std::move(memory)] {
        if (const auto self = weak.lock()) self->Resume(memory);
      });
    };
    // The body and its message. Later the proposal takes the body's place.
    start_.memory->requests->Reserve(start_.client(),
                                     2 * (announced_ > 0 ? announced_ : bytes_max_), granted,
                                     [weak = weak_from_this()] { return weak.expired(); });
  }

  void Resume(const budget::ReservationPtr& memory) {
    if (!done_) return;
    memory_ = memory;
    body_.reserve(announced_);
    held_.emplace(
        start_.exchange->loop(), rpc::kStallTimeout,
        [this] { return rpc::HeldMemory::Transfer{body_.size()}; },
        [this] { start_.exchange->Abort(); });
    held_->Add(memory);
    start_.exchange->ResumeBody();
  }

  const CallStart start_;
  const std::size_t bytes_max_;
  std::size_t announced_ = 0;  // by Content-Length
  bool asked_ = false;         // for memory
  BodyRead done_;
  std::string body_;
  budget::ReservationPtr memory_;
  std::optional<rpc::HeldMemory> held_;
};

}  // namespace

void ReadBudgetedBody(const CallStart& start, std::size_t bytes_max, BodyRead done) {
  const auto body = std::make_shared<BudgetedBody>(start, bytes_max, std::move(done));
  start.exchange->StreamBody([body](std::string_view bytes) { return body->Add(bytes); },
                             [body](const Status& status) { body->End(status); });
}

}  // namespace quorate::server::gateway
