#include "server/lease/lessor.h"

#include <algorithm>
#include <bit>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/site.h"
#include "proto/lease.pb.h"

namespace quorate::server::lease {
namespace {

using storage::Family;

// At most this many leases expire in one second after a change of leader; further ones expire
// later, so that their revocations do not come all at once.
constexpr std::size_t kExpirySpreadPerSecond = 1000;

std::string RowKey(LeaseId id) {
  std::string key;
  AppendBigEndian64(key, static_cast<std::uint64_t>(id.value));
  return key;
}

void StoreRow(LeaseId id, std::int64_t ttl, std::int64_t remaining_ttl, storage::Batch& batch) {
  leasepb::Lease row;
  row.set_id(id.value);
  row.set_ttl(ttl);
  row.set_remainingttl(remaining_ttl);
  batch.Put(Family::kLease, RowKey(id), row.SerializeAsString());
}

}  // namespace

Lessor::Lessor(const Options& options, const io::Clock& clock) : options_(options), clock_(clock) {}

Status Lessor::Load(const storage::Reader& store) {
  leases_.clear();
  queue_.clear();
  primary_ = false;
  const auto cursor = store.Scan(Family::kLease, "", "");
  for (; cursor->Valid(); cursor->Next()) {
    leasepb::Lease row;
    const std::string_view value = cursor->value();
    if (!row.ParseFromArray(value.data(), static_cast<int>(value.size())) || row.id() == 0) {
      return Error{Code::kDataLoss, "lease row " + ToHex(cursor->key()) + " is damaged"};
    }
    Lease& lease = leases_[LeaseId{row.id()}];
    lease.ttl = std::max(row.ttl(), options_.ttl_min);
    lease.remaining_ttl = row.remainingttl();
  }
  return cursor->status();
}

Result<std::int64_t> Lessor::Grant(LeaseId id, std::int64_t ttl, storage::Batch& batch) {
  if (id.value == 0) return errors::LeaseNotFound();
  if (ttl > kTtlMax) return errors::LeaseTtlTooLarge();
  if (leases_.contains(id)) return errors::LeaseExists();
  ++counts_.granted;
  Lease& lease = leases_[id];
  lease.ttl = std::max(ttl, options_.ttl_min);
  const auto bucket = std::bit_width(static_cast<std::uint64_t>(lease.ttl - 1));
  ++counts_.ttls[std::min(static_cast<std::size_t>(bucket), LeaseCounts::kTtlBuckets)];
  counts_.ttl_sum += static_cast<double>(lease.ttl);
  if (primary_) Schedule(id, lease, clock_.Now() + std::chrono::seconds(lease.ttl));
  StoreRow(id, lease.ttl, 0, batch);
  return lease.ttl;
}

Result<KeyList> Lessor::Revoke(LeaseId id, storage::Batch& batch) {
  const auto found = leases_.find(id);
  if (found == leases_.end()) return errors::LeaseNotFound();
  Schedule(id, found->second, kNever);
  ++counts_.revoked;
  KeyList keys = found->second.keys.List();
  leases_.erase(found);
  batch.Delete(Family::kLease, RowKey(id));
  return keys;
}

void Lessor::Checkpoint(LeaseId id, std::int64_t remaining_ttl, storage::Batch& batch) {
  const auto found = leases_.find(id);
  if (found == leases_.end()) return;
  Lease& lease = found->second;
  lease.remaining_ttl = remaining_ttl;
  if (remaining_ttl > 0 && lease.proposed_checkpoints > 0) --lease.proposed_checkpoints;
  StoreRow(id, lease.ttl, remaining_ttl, batch);
}

bool Lessor::Exists(LeaseId lease) const {
  return leases_.contains(lease);
}

void Lessor::Attach(LeaseId lease, std::string_view key) {
  const auto found = leases_.find(lease);
  CHECK(found != leases_.end());
  found->second.keys.Add(key);
}

void Lessor::Detach(LeaseId lease, std::string_view key) {
  const auto found = leases_.find(lease);
  if (found != leases_.end()) found->second.keys.Remove(key);
}

void Lessor::Promote(std::chrono::nanoseconds extend) {
  primary_ = true;
  const Instant now = clock_.Now();
  if (options_.checkpoint_interval.count() > 0)
    next_checkpoints_ = now + options_.checkpoint_interval;
  std::vector<std::pair<Instant, LeaseId>> ends;
  ends.reserve(leases_.size());
  for (auto& [id, lease] : leases_) {
    lease.proposed_checkpoints = 0;  // the entries of earlier terms are applied or lost
    const std::int64_t left = lease.remaining_ttl > 0 ? lease.remaining_ttl : lease.ttl;
    ends.emplace_back(now + std::chrono::seconds(left) + extend, id);
  }
  std::sort(ends.begin(), ends.end());
  Instant window = now;
  std::size_t in_window = 0;
  for (auto& [expiry, id] : ends) {
    if (expiry >= window + std::chrono::seconds(1)) {
      window = expiry;
      in_window = 0;
    }
    if (++in_window > kExpirySpreadPerSecond) {
      window += std::chrono::seconds(1);
      in_window = 1;
    }
    Schedule(id, leases_.at(id), std::max(expiry, window));
  }
}

void Lessor::Demote() {
  primary_ = false;
  queue_.clear();
  for (auto& [id, lease] : leases_) lease.expiry = lease.queued = kNever;
}

Result<std::int64_t> Lessor::Renew(LeaseId id) {
  if (!primary_) return Error{Code::kUnknown, "not a primary lessor"};
  const auto found = leases_.find(id);
  if (found == leases_.end()) return errors::LeaseNotFound();
  Lease& lease = found->second;
  if (HasExpired(id, lease)) return errors::LeaseNotFound();  // its revocation follows
  ++counts_.renewed;
  Schedule(id, lease, clock_.Now() + std::chrono::seconds(lease.ttl));
  return lease.ttl;
}

bool Lessor::HasExpired(LeaseId id, const Lease& lease) const {
  // A lease that TakeExpired has returned stays expired, because its revocation may still commit.
  if (expiry_paused_ && lease.queued == lease.expiry) return false;
  return lease.expiry <= holds_.Horizon(clock_.Now()) && !renewing_.contains(id);
}

bool Lessor::BeginRenewal(LeaseId id) {
  const auto found = leases_.find(id);
  if (found != leases_.end() && HasExpired(id, found->second)) return false;
  renewing_.insert(id);  // also if this member has yet to apply the grant
  return true;
}

void Lessor::EndRenewal(LeaseId id) {
  const auto found = renewing_.find(id);
  CHECK(found != renewing_.end());
  renewing_.erase(found);
}

std::optional<Lessor::View> Lessor::Find(LeaseId id, bool with_keys) const {
  const auto found = leases_.find(id);
  if (found == leases_.end()) return std::nullopt;
  const Lease& lease = found->second;
  View view{lease.ttl, lease.ttl, {}};
  if (lease.expiry != kNever) {
    const auto left = std::chrono::floor<std::chrono::seconds>(lease.expiry - clock_.Now());
    // Not below 0: -1 means that the lease does not exist, and it exists until its revocation is
    // applied.
    view.remaining_ttl = std::max<std::int64_t>(left.count(), 0);
  }
  if (with_keys) view.keys = lease.keys.List();
  return view;
}

std::optional<std::string_view> Lessor::FirstKeyFrom(LeaseId id, std::string_view from) const {
  const auto found = leases_.find(id);
  if (found == leases_.end()) return std::nullopt;
  return found->second.keys.FirstFrom(from);
}

std::vector<LeaseId> Lessor::List() const {
  std::vector<std::pair<Instant, LeaseId>> ends;
  ends.reserve(leases_.size());
  for (const auto& [id, lease] : leases_) ends.emplace_back(lease.expiry, id);
  std::sort(ends.begin(), ends.end());
  std::vector<LeaseId> ids;
  ids.reserve(ends.size());
  for (const auto& [expiry, id] : ends) ids.push_back(id);
  return ids;
}

std::vector<LeaseId> Lessor::TakeExpired(std::size_t count, std::chrono::nanoseconds retry) {
  std::vector<LeaseId> expired;
  if (expiry_paused_) return expired;
  if (QUORATE_SITE("lease.expires_later")) return expired;
  const Instant now = clock_.Now();
  const Instant horizon = holds_.Horizon(now);
  for (const auto& [due, id] : queue_) {
    if (expired.size() == count || due > horizon) break;
    if (!renewing_.contains(id)) expired.push_back(id);
  }
  for (const LeaseId id : expired) {
    Lease& lease = leases_.at(id);
    if (lease.queued == lease.expiry) ++counts_.expired;
    Queue(id, lease, now + retry);
  }
  return expired;
}

std::vector<LeaseCheckpoint> Lessor::TakeCheckpoints(std::size_t count) {
  const Instant now = clock_.Now();
  if (!primary_ || now < next_checkpoints_) return {};
  std::vector<LeaseCheckpoint> due;
  auto next = checkpoints_from_ ? leases_.lower_bound(*checkpoints_from_) : leases_.begin();
  for (; next != leases_.end() && count > 0; ++next, --count) {
    Lease& lease = next->second;
    const bool is_long = std::chrono::seconds(lease.ttl) > options_.checkpoint_interval;
    if (!is_long || lease.expiry == kNever || lease.expiry <= now) continue;
    const std::int64_t left = std::chrono::ceil<std::chrono::seconds>(lease.expiry - now).count();
    if (left >= lease.ttl) continue;
    ++lease.proposed_checkpoints;
    due.push_back({next->first, left});
  }
  checkpoints_from_ = next == leases_.end() ? std::nullopt : std::optional(next->first);
  if (!checkpoints_from_) next_checkpoints_ = now + options_.checkpoint_interval;
  return due;
}

bool Lessor::HasCheckpoint(LeaseId id) const {
  const auto found = leases_.find(id);
  return found != leases_.end() &&
         (found->second.remaining_ttl > 0 || found->second.proposed_checkpoints > 0);
}

void Lessor::Schedule(LeaseId id, Lease& lease, Instant expiry) {
  lease.expiry = options_.run_out ? expiry : kNever;
  Queue(id, lease, lease.expiry);
}

void Lessor::Queue(LeaseId id, Lease& lease, Instant at) {
  if (lease.queued != kNever) queue_.erase({lease.queued, id});
  lease.queued = at;
  if (at != kNever) queue_.emplace(at, id);
}

}  // namespace quorate::server::lease
