// InventoryCollector: asks a member for the leases, users, roles and alarms of its snapshot.
//
// These have no revision at which one could ask for them. So each question is asked twice: before
// the member is asked for its snapshot, and when the first bytes of it are here, for then the
// snapshot's moment has passed. What both answers have was there all the time, with one exception:
// a lease can be revoked and granted again with its old id. That takes two entries of the log, so
// it cannot have happened if the member applied none meanwhile. Otherwise CompareInventory expects
// only leases with keys, because a key never outlives its lease. Users and roles have the auth
// revision, which grows with each of their changes.
//
// Behind a proxy, several members may answer, and the snapshot may come from one that lags behind
// the others. Then nothing is known.
//
// A question that is refused or not answered is no error: the Inventory then lacks that part. A
// million leases are an answer of 12 MB, of which only some are kept.
//
// Thread: one.
// Source: etcd server/lease/lessor.go, server/auth/store.go, server/etcdserver/server.go
//   (behaviour of 3.4 to 3.7; AuthStatus came with 3.5).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/offline/inventory.h"
#include "foundation/etcdclient/client.h"

namespace quorate::backup::snapshot {

class InventoryCollector {
 public:
  // Borrows the client.
  InventoryCollector(etcdclient::Client& client, std::string endpoint)
      : client_(client), endpoint_(std::move(endpoint)) {}

  void CollectBefore();
  // Call it when the first bytes of the snapshot are here. A later call does nothing.
  void CollectAfter();

  // Empty before CollectAfter.
  const offline::Inventory& known() const { return known_; }

 private:
  struct Leases {
    std::uint64_t count = 0;
    std::vector<std::int64_t> named;  // in the order of their hashes
  };

  template <typename Response, typename Request>
  std::optional<Response> Ask(const etcdclient::Method& method, const Request& request);
  std::optional<std::uint64_t> FetchAppliedIndex();
  std::optional<Leases> FetchLeases();
  std::optional<offline::AuthInventory> FetchAuth();
  void CompareLeases();
  std::optional<std::vector<std::uint64_t>> FetchCorruptMembers();

  etcdclient::Client& client_;
  const std::string endpoint_;
  bool silent_ = false;  // the member did not answer once, so it is asked no more
  bool finished_ = false;
  std::uint64_t member_ = 0;              // that answers; 0: not known yet
  bool several_ = false;                  // another member has answered too
  std::optional<std::uint64_t> applied_;  // the last entry that the member had applied before
  std::optional<Leases> leases_;
  std::optional<offline::AuthInventory> auth_;
  std::optional<std::vector<std::uint64_t>> corrupt_;
  offline::Inventory known_;
};

}  // namespace quorate::backup::snapshot
