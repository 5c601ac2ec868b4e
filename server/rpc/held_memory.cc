#include "server/rpc/held_memory.h"

#include <algorithm>

namespace quorate::server::rpc {
namespace {

constexpr int kChecksPerStall = 5;
constexpr std::uint64_t kEndUnknown = UINT64_MAX;
// An incomplete response may hold a snapshot of the database, and so disk space.
constexpr auto kIncompleteStallMax = std::chrono::minutes(10);

}  // namespace

// A refusal loses the result of a write, so the pool may overflow first. Meanwhile HeldMemory
// resets the calls of those who do not read.
Result<budget::ReservationPtr> ChargeReply(budget::Pool& pool, budget::Client client,
                                           std::size_t bytes) {
  if (auto memory = pool.TryCharge(client, bytes, 2 * pool.capacity())) return memory;
  return Error{Code::kResourceExhausted,
               "the request was applied, but too many earlier responses are still unread; "
               "read them before sending more requests"};
}

HeldMemory::HeldMemory(net::EventLoop& loop, std::chrono::milliseconds stall_timeout,
                       Progress progress, std::function<void()> evict)
    : stall_timeout_(stall_timeout),
      progress_(std::move(progress)),
      evict_(std::move(evict)),
      timer_(loop) {}

void HeldMemory::Add(budget::ReservationPtr reservation) {
  held_.emplace_back(kEndUnknown, std::move(reservation));
  if (!timer_.active()) ScheduleCheck();
}

void HeldMemory::HoldUntil(std::uint64_t sent_bytes) {
  for (auto held = held_.rbegin(); held != held_.rend() && held->first == kEndUnknown; ++held)
    held->first = sent_bytes;
}

void HeldMemory::ReleaseTo(std::uint64_t sent_bytes) {
  while (!held_.empty() && held_.front().first <= sent_bytes) held_.pop_front();
}

void HeldMemory::ScheduleCheck() {
  timer_.Set(stall_timeout_ / kChecksPerStall, [this] { Check(); });
}

void HeldMemory::Check() {
  if (held_.empty()) return;
  const std::optional<Transfer> before = std::exchange(last_progress_, progress_());
  stalled_ += stall_timeout_ / kChecksPerStall;
  if (!last_progress_ || !before || last_progress_->position != before->position) stalled_ = {};
  const auto is_wanted = [this](const auto& held) {
    return held.second->IsWanted(last_progress_->paused_connection);
  };
  const bool in_the_way = stalled_ >= stall_timeout_ && std::ranges::any_of(held_, is_wanted);
  const bool abandoned = stalled_ >= kIncompleteStallMax && held_.back().first == kEndUnknown;
  if (!in_the_way && !abandoned) return ScheduleCheck();
  const std::function<void()> evict =
      evict_;  // NOLINT(performance-unnecessary-copy-initialization): it destroys evict_
  evict();
}

}  // namespace quorate::server::rpc
