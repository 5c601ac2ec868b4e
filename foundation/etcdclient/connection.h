// Connection: makes the gRPC channel for one endpoint, and helps to use it.
//
// Thread: any.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/endpoint.h"

namespace grpc {
class Channel;
class CompletionQueue;
class Status;
}  // namespace grpc

namespace quorate::etcdclient {

// Makes a channel to a gRPC target that has addresses, not names. Its connection is not shared with
// any other channel. TLS and :authority use the endpoint's host, whatever the target is.
using ChannelFactory = std::function<std::shared_ptr<grpc::Channel>(const std::string& target)>;
// Errors: kInvalidArgument for a TLS text that cannot be used.
Result<ChannelFactory> MakeChannelFactory(const Options& options, const Endpoint& endpoint);

// Shuts the queue down and waits until its calls have completed.
void Drain(grpc::CompletionQueue& queue);

void Pause(std::chrono::milliseconds duration);

// Between calls, no thread reads from the connections. This function handles what has arrived
// meanwhile, without waiting. Most of all it notices closed connections, because a write sent into
// one would fail with an unknown outcome.
void NoticeWhatArrived();

enum class Connected {
  kYes,
  kRefused,  // the last attempt failed; a call now fails at once and gives the reason
  kPending,  // still connecting when the time was up
};
Connected AwaitConnection(grpc::Channel& channel, std::chrono::milliseconds timeout);

// Converts a gRPC status. For a passed deadline and a cancelled call, the text becomes etcd's.
// REQUIRES: !status.ok().
Error ToError(const grpc::Status& status);

// Whether the request may have been processed. False for errors that gRPC gives when there was no
// connection, or when the server refused the stream.
bool MayHaveLeft(const Error& error);

}  // namespace quorate::etcdclient
