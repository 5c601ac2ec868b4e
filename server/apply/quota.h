// Quota: how much a request adds to the store, by etcd's accounting, against --quota-backend-bytes.
//
// Costs are estimates: a put costs its key and value plus 256 bytes, a lease 64, a transaction as
// much as its dearer branch. Reads and deletions cost nothing, so that a full store can be emptied.
//
// The size of the store is the size that a snapshot of it would have. This size follows from the
// applied entries alone: it is the same on every member, whatever the files look like, and a
// compaction lowers it as it removes rows. etcd takes the size of its file instead, which only a
// defragmentation makes smaller.
//
// Thread: any.
// Source: etcd server/storage/quota.go.
#pragma once

#include <atomic>
#include <cstdint>

#include "proto/rpc.pb.h"

namespace quorate::server::apply {

inline constexpr std::int64_t kQuotaDefault = std::int64_t{2} << 30U;
inline constexpr std::uint64_t kLeaseCost = 64;

std::uint64_t PutCost(std::size_t key_bytes, std::size_t value_bytes);
std::uint64_t TxnCost(const etcdserverpb::TxnRequest& txn);

// The approximate size of a snapshot. history_bytes: see mvcc::KeyIndex.
std::uint64_t StoreBytes(std::uint64_t history_bytes, std::size_t leases);

class Quota {
 public:
  // limit: --quota-backend-bytes; 0: the default; negative: no limit.
  explicit Quota(std::int64_t limit);

  void SetUsed(std::uint64_t bytes) { used_.store(bytes, std::memory_order_relaxed); }
  std::uint64_t used() const { return used_.load(std::memory_order_relaxed); }

  // Reports whether the disk itself is nearly full. While it is, this member proposes only requests
  // that cost nothing.
  void SetDiskScarce(bool scarce) {
    disk_scarce_.store(scarce, std::memory_order_relaxed);
    disk_looks_.fetch_add(1, std::memory_order_release);
  }
  // Whether a request of this cost still fits.
  bool Admits(std::uint64_t cost) const;
  bool disk_scarce() const { return disk_scarce_.load(std::memory_order_relaxed); }
  // How often SetDiskScarce has been called.
  std::uint64_t disk_looks() const { return disk_looks_.load(std::memory_order_acquire); }
  // In bytes; 0: no limit.
  std::int64_t limit() const { return shown_limit_ < 0 ? 0 : shown_limit_; }
  // The limit as etcd reports it: negative when there is none.
  std::int64_t shown_limit() const { return shown_limit_; }

 private:
  const std::int64_t shown_limit_;
  std::atomic<std::uint64_t> used_{0};
  std::atomic<bool> disk_scarce_{false};
  std::atomic<std::uint64_t> disk_looks_{0};
};

}  // namespace quorate::server::apply
