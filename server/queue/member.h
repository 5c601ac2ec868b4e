// Member: what a queue needs of the member that a client has asked.
//
// The requests are made with the rights of that client.
//
// Thread: the raft+apply loop. Answers and tasks come there too, never from inside the call.
#pragma once

#include <functional>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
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

  virtual void Post(std::function<void()> task) = 0;
  virtual watch::Hub& hub() = 0;
};

}  // namespace quorate::server::queue
