// HeldLease: keeps a lease alive as long as this object exists and the cluster can be reached.
//
//   auto lease = TRY(HeldLease::Grant(client, 10s));
//   ... put with lease->id() ...
// the lease has ended, and its keys are gone
//
// A thread renews the lease after each third of its time, and repeats renewals that fail. The lease
// counts as lost when its whole time has passed without a renewal, because the servers may have
// ended it by then (etcdclient/renewal.h), and when a server says that it is gone.
//
// Ownership: borrows the client. The destructor ends the thread and revokes the lease.
// Thread: any.
// Source: etcd's client/v3/concurrency (sessions).
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <thread>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/renewal.h"

namespace quorate::etcdclient {

class HeldLease {
 public:
  // ttl: at least a second. The server may grant more.
  static Result<std::unique_ptr<HeldLease>> Grant(Client& client, std::chrono::seconds ttl);
  ~HeldLease();
  HeldLease(const HeldLease&) = delete;
  HeldLease& operator=(const HeldLease&) = delete;

  LeaseId id() const { return id_; }
  bool lost() const { return lost_; }

 private:
  HeldLease(Client& client, LeaseId id, Renewal renewal);

  void Renew(Renewal renewal);
  // Returns false when the object is being destroyed.
  bool Pause(std::chrono::milliseconds time);

  Client& client_;
  const LeaseId id_;
  std::atomic<bool> lost_ = false;
  Mutex mutex_;
  Condition condition_;
  bool ending_ QUORATE_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace quorate::etcdclient
