// Member: what a queue needs from the member that serves its client.
//
// Ask makes its request with the permissions of that client.
//
// Thread: the raft+apply loop. Callbacks and tasks run there too, never synchronously.
#pragma once

#include <functional>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/queue/contender.h"
#include "server/watch/hub.h"

namespace quorate::server::queue {

class Member {
 public:
  template <typename Response>
  using Answer = std::function<void(Result<Response>)>;

  virtual ~Member() = default;

  virtual void Ask(const etcdserverpb::RangeRequest& request,
                   Answer<etcdserverpb::RangeResponse> answer) = 0;
  virtual void Ask(const etcdserverpb::TxnRequest& request,
                   Answer<etcdserverpb::TxnResponse> answer) = 0;
  virtual void Ask(const etcdserverpb::LeaseGrantRequest& request,
                   Answer<etcdserverpb::LeaseGrantResponse> answer) = 0;

  // Deletes a waiter's key on the member's own authority, since the client's token may have
  // expired. It is retried until it is applied, even after this object is gone.
  virtual void CleanUp(Dequeue dequeue) = 0;

  virtual void Post(std::function<void()> task) = 0;
  virtual watch::Hub& hub() = 0;
};

}  // namespace quorate::server::queue
