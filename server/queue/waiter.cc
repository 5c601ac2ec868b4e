#include "server/queue/waiter.h"

#include <utility>

namespace quorate::server::queue {

void Waiter::Start() {
  if (!given_up_) Go(contender_.Begin());
}

void Waiter::Go(const Contender::Step& step) {
  if (given_up_) return Leave();
  std::visit([this](const auto& next) { Take(next); }, step);
}

template <typename Request>
void Waiter::Ask(const Request& request) {
  member_->Ask(request, [self = shared_from_this()](const auto& answer) {
    self->Go(answer.ok() ? self->contender_.Answered(*answer) : Contender::Step(answer.error()));
  });
}

void Waiter::Take(const Deletion& deletion) {
  woken_ = false;
  watch_ = member_->hub().Open(*this);
  watch::CreateRequest request;
  request.key = deletion.key;
  request.start_revision = deletion.from.value;
  request.no_put = true;
  member_->hub().Create(*watch_, request);
}

// A watch canceled by compaction also triggers a new read.
bool Waiter::Offer(watch::Response& response) {
  if (woken_ || (response.events.empty() && !response.canceled)) return true;
  woken_ = true;
  member_->Post([self = shared_from_this()] {
    if (self->given_up_) return;
    self->StopWatching();
    self->Go(self->contender_.FindPredecessor());
  });
  return true;
}

void Waiter::StopWatching() {
  if (watch_.has_value()) member_->hub().Close(*watch_);
  watch_.reset();
}

void Waiter::Take(const Front& front) {
  End(front);
}

void Waiter::Take(const Error& error) {
  Leave();
  End(error);
}

void Waiter::End(Result<Front> result) {
  if (const Done done = std::exchange(done_, nullptr)) done(std::move(result));
}

void Waiter::GiveUp() {
  if (std::exchange(given_up_, true)) return;
  StopWatching();
  done_ = nullptr;
  Leave();
}

void Waiter::Leave() {
  if (auto dequeue = contender_.Leave()) member_->CleanUp(std::move(*dequeue));
}

}  // namespace quorate::server::queue
