#include "server/budget/pool.h"

#include <algorithm>

#include "foundation/base/check.h"

namespace quorate::server::budget {

class Pool::Grant final : public Reservation {
 public:
  Grant(std::shared_ptr<Pool> pool, Flow flow, std::size_t bytes)
      : pool_(std::move(pool)), flow_(flow), bytes_(bytes) {}
  ~Grant() override { pool_->Release(flow_, bytes_); }
  Grant(const Grant&) = delete;
  Grant& operator=(const Grant&) = delete;

  bool wanted() const override { return pool_->IsWanted(flow_); }

 private:
  const std::shared_ptr<Pool> pool_;
  const Flow flow_;
  const std::size_t bytes_;
};

std::size_t Pool::Clamp(std::size_t bytes) const {
  return std::clamp<std::size_t>(bytes, 1, capacity_);
}

bool Pool::IsWithinShare(const Account& account, std::size_t bytes) const {
  return account.held == 0 || account.held + bytes <= free();
}

ReservationPtr Pool::TryReserve(Flow flow, std::size_t bytes) {
  bytes = Clamp(bytes);
  const MutexLock lock(mutex_);
  if (exhausted_ || bytes > free()) return nullptr;
  auto& entry = *accounts_.try_emplace(flow).first;
  if (!entry.second.waiters.empty() || !IsWithinShare(entry.second, bytes)) return nullptr;
  return Take(entry, bytes);
}

void Pool::Reserve(Flow flow, std::size_t bytes, Granted granted) {
  {
    const MutexLock lock(mutex_);
    auto& entry = *accounts_.try_emplace(flow).first;
    entry.second.waiters.push_back({Clamp(bytes), std::move(granted)});
    entry.second.waiting_bytes += Clamp(bytes);
    ++usage_.waiting;
    ++usage_.delayed;
    if (entry.second.waiters.size() == 1) Schedule(entry);
    if (std::exchange(dispatching_, true)) return;
  }
  Dispatch();
}

void Pool::Schedule(Accounts::value_type& entry) {
  order_.emplace(virtual_time_ + entry.second.waiters.front().bytes, &entry);
}

ReservationPtr Pool::Take(Accounts::value_type& entry, std::size_t bytes) {
  entry.second.held += bytes;
  usage_.reserved_bytes += bytes;
  CHECK(usage_.reserved_bytes <= capacity_);
  return std::make_shared<Grant>(shared_from_this(), entry.first, bytes);
}

void Pool::Release(Flow flow, std::size_t bytes) {
  {
    const MutexLock lock(mutex_);
    const auto found = accounts_.find(flow);
    CHECK(found != accounts_.end() && found->second.held >= bytes);
    found->second.held -= bytes;
    usage_.reserved_bytes -= bytes;
    if (found->second.held == 0 && found->second.waiters.empty()) accounts_.erase(found);
    if (order_.empty() || std::exchange(dispatching_, true)) return;
  }
  Dispatch();
}

// Runs on one thread at a time, so callbacks that drop their reservations do not recurse.
void Pool::Dispatch() {
  while (true) {
    auto [granted, reservation] = GrantNext();
    if (reservation == nullptr) return;
    granted(std::move(reservation));
  }
}

std::pair<Pool::Granted, ReservationPtr> Pool::GrantNext() {
  const MutexLock lock(mutex_);
  exhausted_ = false;
  for (auto next = order_.begin(); next != order_.end(); ++next) {
    auto& entry = *next->second;
    Account& account = entry.second;
    const std::size_t bytes = account.waiters.front().bytes;
    if (!IsWithinShare(account, bytes)) continue;
    exhausted_ = bytes > free();
    if (exhausted_) break;  // later requests must not take what it waits for
    virtual_time_ = std::max(virtual_time_, next->first);
    order_.erase(next);
    Granted granted = std::move(account.waiters.front().granted);
    account.waiters.pop_front();
    account.waiting_bytes -= bytes;
    --usage_.waiting;
    if (!account.waiters.empty()) Schedule(entry);
    return {std::move(granted), Take(entry, bytes)};
  }
  dispatching_ = false;
  return {};
}

void Pool::DropWaiters() {
  std::list<Waiter> dropped;  // destroyed without the lock, because they may own reservations
  const MutexLock lock(mutex_);
  for (auto& [flow, account] : accounts_) {
    dropped.splice(dropped.end(), account.waiters);
    account.waiting_bytes = 0;
  }
  order_.clear();
  std::erase_if(accounts_, [](const auto& entry) { return entry.second.held == 0; });
  usage_.waiting = 0;
  exhausted_ = false;
}

bool Pool::IsWanted(Flow flow) const {
  const MutexLock lock(mutex_);
  return exhausted_ || !accounts_.at(flow).waiters.empty();
}

std::size_t Pool::waiting_bytes(Flow flow) const {
  const MutexLock lock(mutex_);
  const auto found = accounts_.find(flow);
  return found == accounts_.end() ? 0 : found->second.waiting_bytes;
}

Pool::Usage Pool::usage() const {
  const MutexLock lock(mutex_);
  return usage_;
}

}  // namespace quorate::server::budget
