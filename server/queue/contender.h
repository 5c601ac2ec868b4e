// Contender: one client's way to the front of a queue, step by step. PURE.
//
// Locks and elections are queues: the client at the front has the lock, or is the leader. Place
// says which request comes next, and is told the answer:
//
//   Place place({.name = "jobs", .lease = LeaseId{7}});
//   place.Begin()           TxnRequest: create the key "jobs/7"
//   place.Answered(txn)     RangeRequest: who is directly before this key?
//   place.Answered(range)   Deletion: wait until "jobs/5" is deleted
//   place.FindPredecessor()            RangeRequest: who is before it now?
//   place.Answered(range)   RangeRequest: does "jobs/7" still exist?
//   place.Answered(range)   Front
//
// Each client waits only for the one directly before it, so the end of a place wakes one client. A
// client that is alone in its queue is at the front after the first answer.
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
  LeaseId lease;     // 0: a new one of a minute, which nobody renews
  std::string value = {};
  // An election: if the lease has a place already, its value is replaced. A lock leaves it alone.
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

  // Gives up the place: returns the request for that; nullopt: there is no place.
  std::optional<etcdserverpb::TxnRequest> Leave();

 private:
  enum class Phase : std::uint8_t { kTaking, kProclaiming, kLooking, kConfirming };

  Step Take();
  Step Taken(const etcdserverpb::TxnResponse& answer);
  Step Proclaim();
  Step Confirm();
  Step Confirmed(const etcdserverpb::RangeResponse& answer);
  Step AtFront() const;
  Step Lost();

  EnqueueRequest enqueue_;
  Phase phase_ = Phase::kTaking;
  std::string key_;
  Revision created_;  // 0: the place was not taken yet, or is lost
  bool alone_ = false;
  bool waited_ = false;
  etcdserverpb::ResponseHeader header_;  // for the client's answer
};

}  // namespace quorate::server::queue
