// Contender: the state machine that takes one client to the front of a queue. PURE.
//
// Locks and elections are queues: the client at the front holds the lock, or is the leader. A
// Contender returns the next request, and is given its response:
//
//   Contender c({.name = "jobs", .lease = LeaseId{7}});
//   c.Begin()             TxnRequest: create the key "jobs/7"
//   c.Answered(txn)       RangeRequest: who is directly ahead of this key?
//   c.Answered(range)     Deletion: wait until "jobs/5" is deleted
//   c.FindPredecessor()   RangeRequest: who is ahead of it now?
//   c.Answered(range)     RangeRequest: does "jobs/7" still exist?
//   c.Answered(range)     Front
//
// Each client waits only for the one directly before it, so deleting a key wakes only one client. A
// client that is alone in its queue is at the front after the first answer.
//
// A lease has one key in a queue, so a client that repeats its call finds the key of the earlier
// one, whose deletion may still be on its way. The later call takes the key over by writing it
// again, and a call deletes a key only while the last write is its own. It never deletes a key
// that it has taken over and that is at the front, because the earlier call may have succeeded.
//
// Thread: values.
// Source: etcd client/v3/concurrency/{mutex,election,key,session}.go (behaviour).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/rpc.pb.h"

namespace quorate::server::queue {

struct EnqueueRequest {
  std::string name;  // of the queue
  LeaseId lease;     // 0: a new one-minute lease that is never renewed
  std::string value = {};
  // An election: if the lease already has a key, its value is replaced. A lock leaves it unchanged.
  bool election = false;
};

struct Front {
  etcdserverpb::ResponseHeader header;
  std::string key;
  Revision created;  // the revision at which the key was created
  LeaseId lease;
};

// Waits until the key is deleted at this revision or later.
struct Deletion {
  std::string key;
  Revision from;
};

// The requests that delete a client's key.
struct Dequeue {
  etcdserverpb::TxnRequest first;
  // Spares a key that has reached the front. By the time of a retry, the client may hold the lock
  // with this very key through etcd or an earlier release, which take a key over without a write.
  etcdserverpb::TxnRequest retry;
};

// The request for a new lease, when a client names none.
etcdserverpb::LeaseGrantRequest NewLease();

class Contender {
 public:
  // After a Front or an Error there is no further step.
  using Step = std::variant<etcdserverpb::LeaseGrantRequest, etcdserverpb::TxnRequest,
                            etcdserverpb::RangeRequest, Deletion, Front, Error>;

  explicit Contender(EnqueueRequest enqueue) : enqueue_(std::move(enqueue)) {}

  Step Begin();
  Step Answered(const etcdserverpb::LeaseGrantResponse& answer);
  Step Answered(const etcdserverpb::TxnResponse& answer);
  Step Answered(const etcdserverpb::RangeResponse& answer);
  // Finds the client directly before this one. Call it when the awaited key has been deleted, or
  // can no longer be watched.
  Step FindPredecessor();

  // Returns nullopt if this call has not written the key.
  std::optional<Dequeue> Leave();

 private:
  enum class Phase : std::uint8_t { kTaking, kTakingOver, kLooking, kConfirming };

  Step Take();
  Step Taken(const etcdserverpb::TxnResponse& answer);
  Step TakeOver(const mvccpb::KeyValue& own);
  Step Confirm();
  Step Confirmed(const etcdserverpb::RangeResponse& answer);
  Step AtFront() const;
  Step Lost();

  EnqueueRequest enqueue_;
  Phase phase_ = Phase::kTaking;
  std::string key_;
  Revision created_;
  Revision written_;  // by this call; 0: not yet, or the key is lost
  bool alone_ = false;
  bool waited_ = false;
  etcdserverpb::ResponseHeader header_;  // for the client's answer
};

}  // namespace quorate::server::queue
