// Place: a place in a queue that the cluster keeps, compatible with etcd's mutex and election.
//
// Each client in the queue has a key "<name>/<lease in hex>", which is bound to its lease. The key
// that was created first is at the front of the queue: its client has the lock, or is the leader. A
// client that exits loses its place, because its lease expires.
//
//   auto lease = TRY(HeldLease::Grant(client, 10s));
//   auto place = TRY(Place::Take(client, "jobs", lease->id(), "me"));
//   TRY(place.AwaitFront([&] { return Status(); }));
//   ...
//   TRY(place.Leave());
//
// Ownership: borrows the client.
// Thread: one.
// Source: etcd's client/v3/concurrency (Mutex, Election), whose clients can wait in the same queue
//   as ours.
#pragma once

#include <functional>
#include <string>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::etcdclient {

class Place {
 public:
  // Is called about five times a second while waiting, and after each failed call during an outage.
  // An Error ends the waiting and is returned.
  using GoOn = std::function<Status()>;

  // Takes a place at the end of the queue, or finds the place that this lease already has.
  static Result<Place> Take(Client& client, const std::string& name, LeaseId lease,
                            std::string value);

  // Waits until this place is at the front, and returns its key. Errors: kFailedPrecondition when
  // the key is gone because its lease has ended.
  Result<etcdserverpb::RangeResponse> AwaitFront(const GoOn& go_on);
  // Deletes the key, if it is still the one that Take created.
  Status Leave();

  const std::string& key() const { return key_; }

 private:
  Place(Client& client, std::string name, LeaseId lease);

  Client* client_;
  std::string name_;
  std::string key_;
  Revision created_{};
};

// Watches the front of the queue `name`: calls `leads` with each new front, and with each new value
// of the front. Ends with the first Error that go_on returns.
Status ObserveFront(Client& client, const std::string& name,
                    const std::function<Status(const etcdserverpb::RangeResponse&)>& leads,
                    const Place::GoOn& go_on);

}  // namespace quorate::etcdclient
