// GrpcStream: a Stream over gRPC.
//
// All operations of a stream complete in the stream's own queue, in which its thread waits. So Next
// can have a timeout without a further thread. If Next gives up, its read stays under way, and a
// later Next takes the result.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace grpc {
class Channel;
class CompletionQueue;
}  // namespace grpc

namespace quorate::etcdclient {

using Metadata = std::map<std::string, std::string>;

// Starts the call and waits until it has reached the server. If the server refuses the call, the
// first Next may be what returns that error.
//
// `unavailable` runs if the stream fails with Unavailable, or is destroyed while the caller has
// waited in vain for the response to a request.
Result<std::unique_ptr<Stream>> OpenStream(std::shared_ptr<grpc::Channel> channel,
                                           const Method& method, const Metadata& metadata,
                                           std::function<void()> unavailable);

}  // namespace quorate::etcdclient
