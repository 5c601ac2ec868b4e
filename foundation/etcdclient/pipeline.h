// Pipeline: makes many calls at once over a few connections, for load generators.
//
// It does not retry, change the endpoint or log in: the caller gets the outcome of each call as it
// is. If the cluster uses authentication, the options must have a token, for example from
// Client::LogIn. A response is parsed only on request.
//
// Thread: one; gRPC uses threads of its own.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::etcdclient {

class Pipeline {
 public:
  virtual ~Pipeline() = default;  // waits for the running calls

  // Sends the request; Next returns `tag` when the answer has arrived. The connection is chosen by
  // the tag, modulo the number of connections. timeout: for this call; 0: no limit.
  virtual void Start(const Method& method, const google::protobuf::MessageLite& request,
                     std::uint64_t tag, std::chrono::milliseconds timeout = {}) = 0;

  struct Done {
    std::uint64_t tag = 0;
    Status status;
  };
  // Returns the next completed call; nullopt: none within the timeout.
  virtual std::optional<Done> Next(std::chrono::microseconds timeout) = 0;

  // Parses the response of the call that Next returned last, if it succeeded. Returns false when
  // the response does not have this type.
  virtual bool Parse(google::protobuf::MessageLite& response) = 0;
};

// Spreads the connections over the endpoints in the options, of which there must be at least one.
// Returns when all connections are open.
Result<std::unique_ptr<Pipeline>> MakePipeline(const Options& options, int connections);

}  // namespace quorate::etcdclient
