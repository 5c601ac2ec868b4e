// RangeRead: answers a Range, a read-only Txn or one page of a RangeStream.
//
//   reads::ServeRange(member, request, std::move(recipient));
//
// The read measures its response, and then writes it in parts, only as fast as the client takes
// them. Each part has its own reservation, from its first row until the transport has sent it.
//
// A waiting read gives way to a compaction and to other sorts. If it has not begun, it starts again
// later. Otherwise it lists its remaining rows, and reads them from a snapshot of the database.
//
// The server and the simulator both read through these functions.
//
// Ownership: the read queue owns the read, and the read owns its recipient.
// Thread: the raft+apply loop.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "foundation/base/byte_source.h"
#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/reads.h"
#include "server/budget/client_memory.h"
#include "server/node/node.h"
#include "server/reads/read_queue.h"

namespace quorate::server::reads {

// What a read borrows from its member.
struct Member {
  ReadQueue* queue;
  const apply::Reads* reads;
  const node::Node* node;
  const budget::ClientMemory* memory;
};

// Where a response goes.
class Recipient {
 public:
  virtual ~Recipient() = default;
  virtual budget::Client client() const = 0;
  virtual bool cancelled() const = 0;
  // Called before the first byte leaves, because permissions may have changed since the request.
  virtual Status CheckPermitted() const = 0;
  // Keeps the memory until the client has read the response.
  virtual void Hold(const budget::ReservationPtr& memory) = 0;
  virtual void Send(std::string response) = 0;
  // The next part of a response of `total` bytes. It counts as sent when it is destroyed.
  virtual void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) = 0;
  virtual void Fail(Error error) = 0;
};

void ServeRange(const Member& member, const etcdserverpb::RangeRequest& request,
                std::unique_ptr<Recipient> recipient);

// `start` describes a response at the current revision. It may be called more than once.
using StartResponse = std::function<Result<std::unique_ptr<apply::ResponseTask>>()>;
void ServeResponse(const Member& member, StartResponse start, std::unique_ptr<Recipient> recipient);

}  // namespace quorate::server::reads
