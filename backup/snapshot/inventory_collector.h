// InventoryCollector: queries a member for the leases, users, roles and alarms in its snapshot.
//
// These cannot be read at a revision. So each is queried twice: before the snapshot is requested,
// and after its first bytes have arrived, when the snapshot has already been taken. Whatever is in
// both responses existed all along, with one exception: a lease can be revoked and granted again
// with the same ID. That takes two log entries, so it cannot have happened if the member applied
// none in between. Otherwise CompareInventory expects only the leases that have keys, because a key
// never outlives its lease. Users and roles are covered by the auth revision, which increases with
// every change to them.
//
// Behind a proxy, several members may answer, and the snapshot may come from a lagging one. The
// inventory is then empty.
//
// A refused or unanswered query is not an error; the Inventory just lacks that part. A million
// leases make a 12 MB response, of which only a sample is kept.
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
  // Call this when the first bytes of the snapshot have arrived. Further calls do nothing.
  void CollectAfter();

  // Empty before CollectAfter.
  const offline::Inventory& known() const { return known_; }

 private:
  struct Leases {
    std::uint64_t count = 0;
    std::vector<std::int64_t> named;  // in the order of their hashes
  };

  template <typename Response, typename Request>
  std::optional<Response> Query(const etcdclient::Method& method, const Request& request);
  std::optional<std::uint64_t> FetchAppliedIndex();
  std::optional<Leases> FetchLeases();
  std::optional<offline::AuthInventory> FetchAuth();
  void CompareLeases();
  std::optional<std::vector<std::uint64_t>> FetchCorruptMembers();

  etcdclient::Client& client_;
  const std::string endpoint_;
  bool unresponsive_ = false;  // a query went unanswered, so no more are sent
  bool finished_ = false;
  std::uint64_t member_ = 0;              // the responding member; 0: not known yet
  bool several_ = false;                  // another member has answered too
  std::optional<std::uint64_t> applied_;  // the member's applied index before the snapshot
  std::optional<Leases> leases_;
  std::optional<offline::AuthInventory> auth_;
  std::optional<std::vector<std::uint64_t>> corrupt_;
  offline::Inventory known_;
};

}  // namespace quorate::backup::snapshot
