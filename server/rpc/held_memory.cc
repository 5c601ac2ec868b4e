#include "server/rpc/held_memory.h"

#include <algorithm>

namespace quorate::server::rpc {
namespace {

constexpr int kChecksPerStall = 5;

}  // namespace

HeldMemory::HeldMemory(net::EventLoop& loop, std::chrono::milliseconds stall_timeout,
                       Progress progress, std::function<void()> evict)
    : stall_timeout_(stall_timeout),
      progress_(std::move(progress)),
      evict_(std::move(evict)),
      timer_(loop) {}

void HeldMemory::Add(budget::ReservationPtr reservation, std::uint64_t until) {
  held_.emplace_back(until, std::move(reservation));
  if (!timer_.active()) ScheduleCheck();
}

void HeldMemory::ReleaseTo(std::uint64_t sent_bytes) {
  while (!held_.empty() && held_.front().first <= sent_bytes) held_.pop_front();
}

void HeldMemory::ScheduleCheck() {
  timer_.Set(stall_timeout_ / kChecksPerStall, [this] { Check(); });
}

void HeldMemory::Check() {
  if (held_.empty()) return;
  const std::optional<std::uint64_t> before = std::exchange(last_progress_, progress_());
  stalled_ += stall_timeout_ / kChecksPerStall;
  if (!last_progress_ || last_progress_ != before) stalled_ = {};
  const auto is_wanted = [](const auto& held) { return held.second->wanted(); };
  const bool in_the_way = stalled_ >= stall_timeout_ && std::ranges::any_of(held_, is_wanted);
  if (!in_the_way && stalled_ < stall_max_) return ScheduleCheck();
  const std::function<void()> evict =
      evict_;  // NOLINT(performance-unnecessary-copy-initialization): it destroys evict_
  evict();
}

}  // namespace quorate::server::rpc
