#include "server/budget/pool.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::budget {
namespace {

constexpr std::size_t kWaitersBeforeDropMin = 64;

bool IsAtLeastHalfOfAverage(std::size_t part, std::size_t total, std::size_t parts) {
  return 2 * part * parts >= total;
}

}  // namespace

class Pool::Grant final : public Reservation {
 public:
  Grant(std::shared_ptr<Pool> pool, Client client, std::size_t bytes, std::size_t occupied,
        bool charged, std::optional<SharedId> shared_id)
      : pool_(std::move(pool)),
        client_(client),
        bytes_(bytes),
        occupied_(occupied),
        charged_(charged),
        shared_id_(shared_id) {}
  ~Grant() override { pool_->Release(*this); }
  Grant(const Grant&) = delete;
  Grant& operator=(const Grant&) = delete;

  bool IsWanted(std::optional<std::uint64_t> ignored_connection) const override {
    return pool_->IsWanted(*this, ignored_connection);
  }

 private:
  friend Pool;
  bool oversized() const { return bytes_ > occupied_; }

  const std::shared_ptr<Pool> pool_;
  const Client client_;
  const std::size_t bytes_;
  const std::size_t occupied_;
  const bool charged_;
  const std::optional<SharedId> shared_id_;
};

std::size_t Pool::Account::HeldBy(std::uint64_t connection) const {
  const auto found = held_by_connection.find(connection);
  return found == held_by_connection.end() ? 0 : found->second;
}

std::size_t Pool::Account::MostHeldByOne() const {
  std::size_t most = 0;
  for (const auto& [connection, bytes] : held_by_connection) most = std::max(most, bytes);
  return most;
}

bool Pool::Shared::IsHeldBy(Flow flow) const {
  const auto first = reservations.lower_bound({flow, 0});
  return first != reservations.end() && first->first.first == flow;
}

std::size_t Pool::Occupies(std::size_t bytes) const {
  return std::clamp<std::size_t>(bytes, 1, capacity_ / 2);
}

Pool::Blocker Pool::FindBlocker(Client client, std::size_t bytes) const {
  if (bytes > Occupies(bytes) && oversized_ > 0) return Blocker::kOversized;
  const std::size_t needed = occupied_ + Occupies(bytes);
  const auto found = accounts_.find(client.flow);
  if (found == accounts_.end() || found->second.held == 0)
    return needed > capacity_ ? Blocker::kAnyone : Blocker::kNone;
  const Account& account = found->second;
  const std::size_t own = account.HeldBy(client.connection);
  if (own > 0)
    return needed + account.held + own > capacity_ ? Blocker::kConnection : Blocker::kNone;
  if (needed + account.held <= capacity_) return Blocker::kNone;
  // What one stalled connection holds never blocks its flow, even if others share it.
  const std::size_t weight = account.held - (account.MostHeldByOne() / 2);
  return needed + weight > capacity_ ? Blocker::kFlow : Blocker::kNone;
}

// Sharing takes no further memory. But it keeps the bytes for longer, so the usual shares apply.
bool Pool::MayShare(Client client, const Shared& shared) const {
  const auto found = accounts_.find(client.flow);
  if (found == accounts_.end() || shared.reservations.contains({client.flow, client.connection}))
    return true;
  const Account& account = found->second;
  return account.HeldBy(client.connection) <= capacity_ / 3 &&
         (account.held <= capacity_ / 2 || shared.IsHeldBy(client.flow));
}

ReservationPtr Pool::TryReserve(Client client, std::size_t bytes,
                                std::optional<SharedId> shared_id) {
  const MutexLock lock(mutex_);
  if (shared_id && shared_.contains(*shared_id)) {
    if (!MayShare(client, shared_.at(*shared_id))) return nullptr;
  } else if (exhausted_ || FindBlocker(client, bytes) != Blocker::kNone ||
             !accounts_[client.flow].waiters.empty()) {
    return nullptr;
  }
  return Take(client, bytes, /*charged=*/false, shared_id);
}

void Pool::Reserve(Client client, std::size_t bytes, Granted granted, IsCancelled is_cancelled) {
  bool has_doubled = false;
  {
    const MutexLock lock(mutex_);
    RoundRobin<Waiter>& waiters = accounts_[client.flow].waiters;
    waiters.Push(client.connection, {bytes, std::move(granted), std::move(is_cancelled)});
    if (waiters.size() == 1) Schedule(client.flow);
    ++usage_.delayed;
    has_doubled = ++usage_.waiting > kWaitersBeforeDropMin + (2 * waiting_after_drop_);
  }
  if (has_doubled) DropCancelled();
  Dispatch();
}

ReservationPtr Pool::Shrink(const ReservationPtr& memory, std::size_t bytes,
                            std::optional<SharedId> shared_id) {
  const auto* grant = dynamic_cast<const Grant*>(memory.get());
  CHECK(grant != nullptr && grant->pool_.get() == this);
  if (bytes > grant->bytes_) return memory;
  const MutexLock lock(mutex_);
  return Take(grant->client_, bytes, /*charged=*/false, shared_id);
}

std::shared_ptr<const void> Pool::Demand(Client client) {
  const MutexLock lock(mutex_);
  return {this, [self = shared_from_this(), demand = demands_.insert(client.connection)](Pool*) {
            const MutexLock ending(self->mutex_);
            self->demands_.erase(demand);
          }};
}

ReservationPtr Pool::Charge(Client client, std::size_t bytes) {
  const MutexLock lock(mutex_);
  return Take(client, bytes, /*charged=*/true);
}

ReservationPtr Pool::TryCharge(Client client, std::size_t bytes, std::size_t ceiling_bytes) {
  const MutexLock lock(mutex_);
  const bool fits = usage_.reserved_bytes == 0 || usage_.reserved_bytes + bytes <= ceiling_bytes;
  const bool is_bystander = bytes <= capacity_ / 8 && !Crowds(client.flow);
  return fits || is_bystander ? Take(client, bytes, /*charged=*/true) : nullptr;
}

// One flow stops below 11/8 of the capacity, so it takes several to shut out those that hold
// little.
bool Pool::Crowds(Flow flow) const {
  if (occupied_ <= capacity_ / 8 * 7) return false;
  if (occupied_ > capacity_ / 8 * 11) return true;
  const auto found = accounts_.find(flow);
  return found != accounts_.end() &&
         IsAtLeastHalfOfAverage(found->second.held, occupied_, accounts_.size());
}

bool Pool::IsCrowdedByFlow(Flow flow) const {
  const MutexLock lock(mutex_);
  return Crowds(flow);
}

bool Pool::IsCrowdedByConnection(Client client) const {
  const MutexLock lock(mutex_);
  if (!Crowds(client.flow) || !accounts_.contains(client.flow)) return false;
  const Account& account = accounts_.at(client.flow);
  return IsAtLeastHalfOfAverage(account.HeldBy(client.connection), account.held,
                                account.held_by_connection.size());
}

// REQUIRES: `grant` is not counted in shared_.
Pool::Exclusive Pool::FindExclusive(const Grant& grant) const {
  if (!grant.shared_id_) return {};
  const Shared& shared = shared_.at(*grant.shared_id_);
  return {!shared.reservations.contains({grant.client_.flow, grant.client_.connection}),
          !shared.IsHeldBy(grant.client_.flow), shared.reservations.empty()};
}

ReservationPtr Pool::Take(Client client, std::size_t bytes, bool charged,
                          std::optional<SharedId> shared_id) {
  std::size_t occupied = Occupies(bytes);
  if (shared_id)
    occupied = shared_.try_emplace(*shared_id, Shared{occupied, {}}).first->second.occupied;
  auto grant =
      std::make_shared<Grant>(shared_from_this(), client, bytes, occupied, charged, shared_id);
  const Exclusive exclusive = FindExclusive(*grant);
  if (shared_id) ++shared_.at(*shared_id).reservations[{client.flow, client.connection}];
  Account& account = accounts_[client.flow];
  if (exclusive.in_connection) account.held_by_connection[client.connection] += occupied;
  if (exclusive.in_flow) account.held += occupied;
  if (exclusive.in_pool) {
    occupied_ += occupied;
    if (grant->oversized()) ++oversized_;
    usage_.reserved_bytes += bytes;
  }
  return grant;
}

void Pool::Release(const Grant& grant) {
  {
    const MutexLock lock(mutex_);
    const Client client = grant.client_;
    if (grant.shared_id_) {
      auto& reservations = shared_.at(*grant.shared_id_).reservations;
      if (--reservations.at({client.flow, client.connection}) > 0) return;
      reservations.erase({client.flow, client.connection});
    }
    const Exclusive exclusive = FindExclusive(grant);
    Account& account = accounts_.at(client.flow);
    std::size_t& own = account.held_by_connection.at(client.connection);
    CHECK(own >= grant.occupied_);
    own -= grant.occupied_;
    if (own == 0) account.held_by_connection.erase(client.connection);
    if (exclusive.in_flow) account.held -= grant.occupied_;
    if (account.held == 0 && account.waiters.empty()) accounts_.erase(client.flow);
    if (exclusive.in_pool) {
      occupied_ -= grant.occupied_;
      if (grant.oversized()) --oversized_;
      usage_.reserved_bytes -= grant.bytes_;
      if (grant.shared_id_) shared_.erase(*grant.shared_id_);
    }
    if (order_.empty()) return;
  }
  Dispatch();
}

bool Pool::IsWanted(const Grant& grant, std::optional<std::uint64_t> ignored) const {
  const MutexLock lock(mutex_);
  const Client owner = grant.client_;
  if (exhausted_) return true;
  if (grant.charged_) return Crowds(owner.flow);
  if (demands_.size() > (ignored ? demands_.count(*ignored) : 0)) return true;
  const Account& account = accounts_.at(owner.flow);
  if (grant.oversized()) return usage_.waiting > (ignored ? account.waiters.count(*ignored) : 0);
  // A connection that holds more waits because of its own share.
  return std::ranges::any_of(account.waiters.turns(), [&](std::uint64_t connection) {
    return connection != ignored && account.HeldBy(connection) <= account.HeldBy(owner.connection);
  });
}

void Pool::Schedule(Flow flow) {
  const RoundRobin<Waiter>& waiters = accounts_.at(flow).waiters;
  order_.emplace(virtual_time_ + Occupies(waiters.front(waiters.turns().front()).bytes), flow);
}

// Runs on one thread at a time, so callbacks that drop their reservations do not recurse.
void Pool::Dispatch() {
  {
    const MutexLock lock(mutex_);
    if (std::exchange(dispatching_, true)) return;
  }
  while (std::optional<Served> served = ServeNext()) {
    if (served->memory != nullptr) served->waiter.granted(std::move(served->memory));
  }
}

// Later requests must not take the bytes that an earlier one waits for. So the search leaves a flow
// at a request that waits for that flow, and ends at one that waits for anyone.
std::optional<Pool::Served> Pool::ServeNext() {
  const MutexLock lock(mutex_);
  exhausted_ = false;
  for (auto turn = order_.begin(); turn != order_.end() && !exhausted_; ++turn) {
    const RoundRobin<Waiter>& waiters = accounts_.at(turn->second).waiters;
    for (const std::uint64_t connection : waiters.turns()) {
      const Client client{turn->second, connection};
      const Waiter& waiter = waiters.front(connection);
      if (waiter.cancelled()) return Serve(turn, client, /*grants=*/false);
      const Blocker blocker = FindBlocker(client, waiter.bytes);
      if (blocker == Blocker::kNone) return Serve(turn, client, /*grants=*/true);
      exhausted_ = blocker == Blocker::kAnyone;
      if (exhausted_ || blocker == Blocker::kFlow) break;
    }
  }
  dispatching_ = false;
  return std::nullopt;
}

Pool::Served Pool::Serve(Order::iterator turn, Client client, bool grants) {
  Account& account = accounts_.at(client.flow);
  Served served{account.waiters.Pop(client.connection), nullptr};
  --usage_.waiting;
  if (grants) {
    served.memory = Take(client, served.waiter.bytes);
    CHECK(occupied_ <= capacity_);
    virtual_time_ = std::max(virtual_time_, turn->first);
  }
  order_.erase(turn);
  if (!account.waiters.empty()) {
    Schedule(client.flow);
  } else if (account.held == 0) {
    accounts_.erase(client.flow);
  }
  return served;
}

void Pool::DropCancelled() {
  DropIf([](const Waiter& waiter) { return waiter.cancelled(); });
}

void Pool::DropWaiters() {
  DropIf([](const Waiter& /*waiter*/) { return true; });
}

void Pool::DropIf(bool (*matches)(const Waiter&)) {
  std::list<Waiter> dropped;  // destroyed without the lock, because they may own reservations
  {
    const MutexLock lock(mutex_);
    for (auto next = order_.begin(); next != order_.end();) {
      const auto turn = next++;
      Account& account = accounts_.at(turn->second);
      dropped.splice(dropped.end(), account.waiters.ExtractIf(matches));
      if (!account.waiters.empty()) continue;
      if (account.held == 0) accounts_.erase(turn->second);
      order_.erase(turn);
    }
    usage_.waiting -= dropped.size();
    waiting_after_drop_ = usage_.waiting;
  }
  Dispatch();
}

void Pool::Resize(std::size_t capacity) {
  {
    const MutexLock lock(mutex_);
    capacity_ = capacity;
  }
  Dispatch();
}

std::size_t Pool::capacity() const {
  const MutexLock lock(mutex_);
  return capacity_;
}

Pool::Usage Pool::usage() const {
  const MutexLock lock(mutex_);
  return usage_;
}

}  // namespace quorate::server::budget
