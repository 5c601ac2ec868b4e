#include "foundation/etcdclient/round.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace quorate::etcdclient {
namespace {

constexpr std::chrono::milliseconds kHeadStart{50};
constexpr std::chrono::milliseconds kHeadStartOverLeftEndpoint{1000};
// gRPC cannot cancel a wait for a channel's state, so it cannot wait for one of several channels.
constexpr std::chrono::milliseconds kPollInterval{10};

}  // namespace

Round::Round(std::vector<std::shared_ptr<Dialer>> dialers, std::size_t preferred)
    : dialers_(std::move(dialers)) {
  for (std::size_t i = 0; i < dialers_.size(); ++i) {
    left_.push_back((preferred + i) % dialers_.size());
  }
}

Round::Choice Round::Await(std::chrono::milliseconds timeout) const {
  using std::chrono::milliseconds;
  if (left_.size() == 1) return Poll(timeout, /*avoids_last=*/false);
  const std::shared_ptr<Dialer>& last = dialers_[left_.back()];
  bool avoids_last = last != nullptr && last->IsConnected();
  const auto begin = std::chrono::steady_clock::now();
  for (milliseconds wait = std::min(timeout, kHeadStart);;) {
    const Choice choice = Poll(wait, avoids_last);
    const auto spent = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - begin);
    if (choice.connected != Connected::kPending || (spent >= timeout && !avoids_last))
      return choice;
    avoids_last = avoids_last && spent < std::min(timeout / 2, kHeadStartOverLeftEndpoint);
    wait = std::clamp(timeout - spent, milliseconds(0), kPollInterval);
  }
}

void Round::Remove(std::size_t index) {
  std::erase(left_, index);
}

Round::Choice Round::Poll(std::chrono::milliseconds wait, bool avoids_last) const {
  std::optional<std::size_t> pending;
  for (const std::size_t index : left_) {
    if (dialers_[index] == nullptr || (avoids_last && pending && index == left_.back())) continue;
    const Connected connected =
        dialers_[index]->AwaitConnection(pending ? std::chrono::milliseconds(0) : wait);
    if (connected == Connected::kYes) return {index, connected};
    if (connected == Connected::kPending && !pending) pending = index;
  }
  if (pending) return {*pending, Connected::kPending};
  return {left_.front(), Connected::kRefused};
}

}  // namespace quorate::etcdclient
